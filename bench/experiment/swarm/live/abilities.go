package live

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// abilities determine the cases that suit a system.
type abilities struct {
	witnesses  int // the faults hit these nodes like any other
	verbs      []fault.Verb
	operations []fault.Verb
	disks      bool          // cases may also have [swarm.LiveDiskVerbs]
	heavy      bool          // cases may have heavy load
	election   time.Duration // the longest election timeout, to which the faults are scaled
	length     time.Duration // of a case that is shortened; 0 for a whole one
}

func (a *abilities) crashes() bool { return slices.Contains(a.verbs, fault.Crash) }

// discover finds the abilities of the system in a few simple runs. It returns nil if one of them ends the search.
func (s *session) discover(ctx context.Context) (*abilities, error) {
	first, noLinks := s.startFirst(ctx)
	if first.err != nil { // A node that cannot even start is set up wrongly, which is not a violation.
		return nil, first.err
	}
	if first.outcome != result.OutcomeCorrect {
		s.settle(ctx, first)
	}
	s.overhead = max(first.took-first.c.duration(), 0)
	s.estimateStart()
	a := &abilities{verbs: s.supportedVerbs(first, noLinks), witnesses: described.CountWitnesses(s.Base.Exec)}
	s.runBursts(ctx)
	if s.failure != nil {
		return nil, nil
	}
	a.election = s.chooseElection(ctx, first)
	if s.failure != nil {
		return nil, nil
	}
	s.summary.Election = a.election
	if reason := s.whyNoDisks(ctx, a); reason != "" {
		s.skip(diskChecks, reason)
	} else {
		a.disks = true
	}
	s.skip("torn writes, disk errors and clock faults", "they need access to the inside of a node")
	var err error
	a.operations, err = s.supportedOperations(a)
	return a, err
}

// linkProbe is the fault of the first run. It does no harm, but a run is refused if its link faults cannot work.
const linkProbe = "delay 1ms all at 0s for 100ms"

// startFirst returns the first run of the nodes, and why they cannot have link faults, or "" if they can. If the run is
// refused for that reason, it is repeated without its fault.
func (s *session) startFirst(ctx context.Context) (first *attempt, noLinks string) {
	noLinks = "the messages between the nodes do not pass through consbench"
	if s.Base.SystemOf(&s.Protocol).Has(capability.LinkModels) {
		c := s.newCase(0)
		c.Faults = []string{linkProbe}
		first = s.attempt(ctx, c)
		if noLinks = first.linkRefusal(); noLinks == "" {
			return first, ""
		}
	}
	return s.attempt(ctx, s.newCase(0)), noLinks
}

// withoutLinkFaults removes the link faults from verbs, and tells the user why. Those of earlier cases may have had no
// effect, so a pass does not cover them either.
func (s *session) withoutLinkFaults(verbs []fault.Verb, reason string) []fault.Verb {
	if !s.noLinks {
		s.estimate("the search continues without link faults, because %s", reason)
	}
	s.noLinks = true
	s.skip(string(result.LinkFaults), reason)
	return slices.DeleteFunc(verbs, func(v fault.Verb) bool { return v.Subject() == fault.OnLinks })
}

// supportedOperations returns the operations that the nodes have, and records which others are omitted.
func (s *session) supportedOperations(a *abilities) ([]fault.Verb, error) {
	system := s.Base.SystemOf(&s.Protocol)
	verbs := lists.Filter(fault.Operations, func(v fault.Verb) bool { return system.Has(v.Needs()) })
	if !a.crashes() || runtime.GOOS == "windows" {
		verbs = slices.DeleteFunc(verbs, fault.Verb.Restarts)
	}
	if s.Base.UpgradeTo != "" && !slices.Contains(verbs, fault.Restart) {
		return nil, errors.New("--upgrade-to: the nodes cannot restart, because they do not use their data directories")
	}
	reason := "consbench cannot ask these nodes for them"
	if path, isDescribed := config.DescriptionOf(s.Base.Exec); isDescribed {
		reason = "the server config lacks their keys"
		for _, file := range slices.DeleteFunc([]string{path, s.Base.UpgradeTo}, func(f string) bool { return f == "" }) {
			d, err := described.Load(file)
			if err != nil {
				return nil, err
			}
			verbs = slices.DeleteFunc(verbs, func(v fault.Verb) bool { return d.Lacks(v) != "" })
			if len(d.Witnesses) > 0 {
				verbs = slices.DeleteFunc(verbs, fault.Verb.ChangesMembers)
				reason = "the server config lacks their keys, or has witnesses"
			}
		}
	}
	omitted := lists.Filter([]fault.Verb{fault.Restart, fault.Transfer, fault.Replace}, func(v fault.Verb) bool {
		return !slices.Contains(verbs, v)
	})
	names := map[fault.Verb]string{
		fault.Restart: "orderly restarts", fault.Transfer: "transfers", fault.Replace: "membership changes",
	}
	if len(omitted) > 0 {
		s.skip(strings.Join(lists.Map(omitted, func(v fault.Verb) string { return names[v] }), ", "), reason)
	}
	return verbs, nil
}

// supportedVerbs returns the faults that the backend and the nodes of a run allow, and records why others are omitted.
func (s *session) supportedVerbs(first *attempt, noLinks string) []fault.Verb {
	system := s.Base.SystemOf(&s.Protocol)
	verbs := lists.Filter(fault.Basic, func(v fault.Verb) bool { return system.Has(v.Needs()) })
	omit := func(what, reason string, omitted ...fault.Verb) {
		s.skip(what, reason)
		verbs = slices.DeleteFunc(verbs, func(v fault.Verb) bool { return slices.Contains(omitted, v) })
	}
	declares := func(e program.Extension) bool { return slices.Contains(first.seen.Extensions, string(e)) }
	isProgram := system.Backend.In(capability.Programs)
	usesTCP := declares(program.Proxy) || !isProgram
	switch {
	case noLinks != "":
		verbs = s.withoutLinkFaults(verbs, noLinks)
	case usesTCP:
		omit("loss, duplication and reordering", "the nodes use TCP", fault.Loss, fault.Duplicate, fault.Reorder)
	}
	if isProgram && !declares(program.DataDir) {
		omit("crashes", "the nodes do not use their data directories", fault.Crash)
	}
	return verbs
}

// diskChecks names what a search omits if it cannot control the disks.
const diskChecks = "loss of unsynced writes, and slow and stalled disks"

// whyNoDisks returns why the cases cannot have [swarm.LiveDiskVerbs], or "" if they can. Only a run shows whether the
// kernel and the nodes allow them.
func (s *session) whyNoDisks(ctx context.Context, a *abilities) string {
	if !a.crashes() {
		return "the nodes do not use their data directories"
	}
	if runtime.GOOS != "linux" {
		return "they need Linux"
	}
	if !s.affords(max(s.margin(), s.overhead+a.election)) {
		return lacksTime
	}
	c := s.newCase(0)
	s.useDisks(c)
	c.Faults = []string{"power-loss any at 250ms for 1ms"}
	probe := s.attempt(ctx, c)
	if errors.Is(probe.err, cluster.ErrDiskControl) {
		return probe.diskRefusal()
	}
	if probe.outcome != result.OutcomeCorrect {
		s.settle(ctx, probe)
	}
	return ""
}
