package diagram

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/smr"
)

// weight ranks steps by importance, for diagrams that cannot show all of them.
type weight int

const (
	idle    weight = iota // heartbeats, and nothing changes
	routine               // entries and their acknowledgements
	major                 // a role, a vote, a crash, a fault
)

// annotated is a step with its captions and its weight.
type annotated struct {
	point
	weight  weight
	commits uint64 // entries that no replica knew to be committed before
}

// annotate describes what each of the steps before index to changes.
func annotate(t *play.Trace, to int) []annotated {
	led := false // whether there has been a leader to follow
	seen := make([]bool, t.Replicas+1)
	highest := uint64(0)
	states := make([]*play.Replica, t.Replicas+1)
	for i := range states {
		states[i] = &play.Replica{Role: smr.Follower.String()}
	}
	faults := faultCaptions(t)
	all := make([]annotated, to)
	for i := range all {
		s := &t.Steps[i]
		p := &all[i]
		p.step, p.node, p.came = i, s.Node, s.Received
		if s.Node == smr.None {
			if captions := faults[s.At]; len(captions) > 0 {
				p.says, p.weight, p.kind = captions, major, "fault"
				delete(faults, s.At)
			}
			continue
		}
		before := states[s.Node]
		after := cmp.Or(s.After, before)
		states[s.Node] = after
		if after.Commit > highest {
			p.commits, highest = after.Commit-highest, after.Commit
		}
		led = led || after.Role == smr.Leader.String()
		p.change(t, before, after, s, led, seen[s.Node])
		seen[s.Node] = seen[s.Node] || s.After != nil
		p.reads(before, after, s)
		p.isDown = !after.Up
		for _, m := range s.Sent {
			if t.Messages[m].Lost != 0 && t.Messages[m].Kind != smr.Heartbeat.String() {
				p.lost = append(p.lost, m)
			}
		}
		for _, m := range append(s.Received[:len(s.Received):len(s.Received)], s.Sent...) {
			if t.Messages[m].Kind != smr.Heartbeat.String() && t.Messages[m].Came != 0 { // requests to a crashed replica repeat indefinitely
				p.weight = max(p.weight, routine)
			}
		}
	}
	return all
}

// faultCaptions returns the captions of the faults that start or end at each time. They are drawn
// at the first cluster-wide step of that time. If there is no such step when a fault ends, the
// caption of its start gives the end time.
func faultCaptions(t *play.Trace) map[smr.Time][]string {
	hasStep := make(map[smr.Time]bool)
	for i := range t.Steps {
		if s := &t.Steps[i]; s.Node == smr.None {
			hasStep[s.At] = true
		}
	}
	captions := make(map[smr.Time][]string)
	for _, f := range t.Faults {
		start := f.Text
		switch {
		case f.To <= f.From || f.To >= t.To: // instantaneous, or active until the end of the run
		case hasStep[f.To]:
			captions[f.To] = append(captions[f.To], f.Text+" ends")
		default:
			start += fmt.Sprintf(" until %.1f ms", float64(f.To)/1e6)
		}
		captions[f.From] = append(captions[f.From], start)
	}
	return captions
}

// change adds captions for the differences between two states of a replica. seen is false if
// the earlier state is not part of the trace.
func (p *annotated) change(t *play.Trace, before, after *play.Replica, s *play.Step, led, seen bool) {
	term, verb := after.Ballot, "accepts "
	if t.Terms {
		term, verb = "term "+after.Ballot, "appends "
	}
	caption := func(kind, format string, args ...any) {
		p.says, p.weight, p.kind = append(p.says, fmt.Sprintf(format, args...)), major, kind
	}
	switch {
	case before.Up && !after.Up:
		caption("crash", "crashes")
		return
	case !before.Up && after.Up && seen:
		caption("restart", "restarts")
	case after.Role == before.Role && (after.Term == before.Term || after.Role != smr.Candidate.String()):
	case after.Role == smr.Leader.String():
		caption("leader", "leads in %s", term)
	case after.Role == smr.Candidate.String():
		caption("candidate", "campaigns in %s", term)
	case after.Role == smr.PreCandidate.String():
		caption("candidate", "starts a pre-vote")
	case before.Role == smr.Leader.String():
		caption("follower", "steps down")
	case before.Role == smr.Candidate.String():
		caption("follower", "stops campaigning")
	}
	if after.Vote != smr.None && after.Vote != s.Node && (after.Vote != before.Vote || after.Term != before.Term) {
		caption("vote", "votes for %v", after.Vote)
	}
	if led && after.Leader != smr.None && after.Leader != s.Node && after.Leader != before.Leader && after.Role == smr.Follower.String() {
		p.says = append(p.says, fmt.Sprintf("follows %v", after.Leader))
	}
	for _, value := range s.Proposed {
		if !holds(after, value) { // otherwise the log entry gets a caption
			p.says, p.weight, p.kind = append(p.says, "proposes "+smr.Unquoted(value)), max(p.weight, routine), "proposal"
		}
	}
	if t.Layout == play.Instances {
		p.instances(before, after, s)
	} else {
		p.log(t.Layout, before, after, verb)
	}
	if len(p.says) > 3 {
		p.says = append(p.says[:2:2], fmt.Sprintf("and %d more", len(p.says)-2))
	}
	if after.Commit > before.Commit && seen {
		switch t.Layout {
		case play.Instances:
			p.says = append(p.says, executions(after, before.Commit))
		case play.OwnedSlots:
			p.says = append(p.says, ownedCommits(after, before.Commit))
		case play.SharedLog:
			p.says = append(p.says, "commits "+values(after, before.Commit+1, after.Commit))
		}
		p.kind = cmp.Or(p.kind, "commit")
		p.weight = max(p.weight, routine)
	}
}

// reads adds captions for the start and the end of a lease, and for reads that bypass the log.
func (p *annotated) reads(before, after *play.Replica, s *play.Step) {
	caption := func(w weight, text string) { p.says, p.weight = append(p.says, text), max(p.weight, w) }
	switch {
	case before.Lease == 0 && after.Lease > 0:
		caption(major, "gets a lease")
	case before.Lease > 0 && after.Lease == 0 && after.Up:
		caption(major, "has no lease any more")
	}
	if len(s.Read) == 0 {
		return
	}
	text := "reads " + s.Read[0]
	if len(s.Read) > 1 {
		text = fmt.Sprintf("serves %d reads", len(s.Read))
	}
	if after.Lease > 0 {
		text += fmt.Sprintf(" (lease %.0f ms)", float64(after.Lease)/1e6)
	}
	caption(routine, text)
}

// log adds captions for new and overwritten log entries. verb is the word for adding an entry.
func (p *annotated) log(layout play.Layout, before, after *play.Replica, verb string) {
	for k, now := range after.Log {
		i := after.First + uint64(k)
		was, held := slot(before, i)
		if now.Value == was.Value && now.Ballot == was.Ballot || now.Ballot == "" {
			continue
		}
		p.weight = max(p.weight, routine)
		switch {
		case held && was.Ballot != "" && now.Value != was.Value:
			p.says = append(p.says, fmt.Sprintf("replaces %s with %s", smr.Unquoted(was.Value), smr.Unquoted(now.Value)))
		case held && was.Ballot != "":
		case layout == play.OwnedSlots:
			if now.Value != smr.Name(nil) || i > after.Commit { // A replica learns of a skip without accepting it.
				p.says = append(p.says, fmt.Sprintf("%s%s in slot %d", verb, smr.Unquoted(now.Value), i))
			}
		default:
			p.says = append(p.says, verb+smr.Unquoted(now.Value))
		}
	}
}

// holds reports whether a value is in a replica's log or among its open instances.
func holds(r *play.Replica, value string) bool {
	return slices.ContainsFunc(slices.Concat(r.Log, r.Open), func(s play.Slot) bool { return s.Value == value })
}

func slot(r *play.Replica, i uint64) (play.Slot, bool) {
	if i < r.First || i >= r.First+uint64(len(r.Log)) {
		return play.Slot{}, false
	}
	return r.Log[i-r.First], true
}

// values names entries from first to last.
func values(r *play.Replica, first, last uint64) string {
	if s, ok := slot(r, first); ok && first == last && s.Value != "" {
		return smr.Unquoted(s.Value)
	}
	return transcript.Range(first, last)
}
