package diagram

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
)

// This file has the captions for protocols whose replicas own slots or instances.

// mostNamed is the number of entries that one caption names.
const mostNamed = 3

var phaseVerbs = map[play.Phase]string{
	play.Promised: "promises for", play.PreAccepted: "pre-accepts", play.Accepted: "accepts", play.Committed: "commits",
}

// instances adds captions for the instances whose phase has changed, and for those that are executed.
func (p *annotated) instances(before, after *play.Replica, s *play.Step) {
	caption := func(verb string, names []string) {
		if len(names) > 0 {
			p.says, p.weight = append(p.says, verb+" "+listed(names)), max(p.weight, routine)
		}
	}
	for _, phase := range []play.Phase{play.Promised, play.PreAccepted, play.Accepted, play.Committed} {
		var names []string
		for _, now := range after.Open {
			i := slices.IndexFunc(before.Open, func(was play.Slot) bool { return was.Instance == now.Instance })
			changed := i >= 0 && before.Open[i].Phase != phase || i < 0 && before.MoreOpen == 0 // Otherwise it may only have come into view.
			decided := slices.ContainsFunc(s.Decided, func(d play.Decision) bool { return d.Instance == now.Instance })
			if now.Phase == phase && changed && !decided {
				names = append(names, instanceName(now.Instance, now.Value))
			}
		}
		caption(phaseVerbs[phase], names)
	}
	for _, d := range s.Decided {
		text := "commits " + instanceName(d.Instance, d.Value)
		if d.Path != "" {
			text += " on the " + d.Path + " path"
		}
		p.says, p.kind, p.weight = append(p.says, text), cmp.Or(p.kind, "commit"), max(p.weight, routine)
	}
}

// instanceName names an instance and its value, or the one of them that is known.
func instanceName(instance, value string) string {
	if instance == "" || value == "" {
		return instance + smr.Unquoted(value)
	}
	return instance + " (" + smr.Unquoted(value) + ")"
}

// executions describes what a replica has executed after index from.
func executions(r *play.Replica, from uint64) string {
	var names []string
	for i := max(from+1, r.First); i <= r.Commit; i++ {
		if s, _ := slot(r, i); s.Instance != "" {
			names = append(names, s.Instance)
		}
	}
	count := int(r.Commit - from)
	if len(names) < count {
		return fmt.Sprintf("has executed %d in all", r.Commit)
	}
	return "executes " + listed(names)
}

// ownedCommits describes the owned slots that a replica has committed after index from.
func ownedCommits(r *play.Replica, from uint64) string {
	var names []string
	var skips, noops int
	for i := from + 1; i <= r.Commit; i++ {
		switch s, _ := slot(r, i); s.Value {
		case "":
			return "commits up to slot " + fmt.Sprint(r.Commit)
		case smr.Name(nil):
			if s.Skipped {
				skips++
			} else {
				noops++
			}
		default:
			names = append(names, smr.Unquoted(s.Value))
		}
	}
	var parts []string
	if len(names) > 0 {
		parts = append(parts, listed(names))
	}
	if skips > 0 {
		parts = append(parts, doc.Plural(skips, "skip"))
	}
	if noops > 0 {
		parts = append(parts, doc.Plural(noops, "no-op"))
	}
	return "commits " + strings.Join(parts, " and ")
}

// listed joins the first few names, and counts the others.
func listed(names []string) string {
	return transcript.Join(names[:min(len(names), mostNamed)], len(names)-mostNamed)
}
