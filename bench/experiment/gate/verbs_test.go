package gate

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

func isVerbWorkload(w Workload) bool {
	all := slices.Concat(faultWorkloads(), eventWorkloads, quorumWorkloads())
	return slices.ContainsFunc(all, func(v Workload) bool { return v.Name == w.Name })
}

// occurrence is a way in which a verb took effect in a run.
type occurrence struct {
	protocol, action, manner string
}

// The manners of an occurrence.
const (
	once          = "at all"
	healed        = "and heals it"
	lasting       = "until the end of the run"
	voterIsAbsent = "while a voter is down"
)

// requiredManners returns the ways in which the suite must use a verb.
func requiredManners(verb fault.Verb) []string {
	switch {
	case verb.Operation():
		return []string{once, voterIsAbsent}
	case verb.Instant():
		return []string{once}
	}
	return []string{healed, lasting}
}

// occurrencesIn returns the faults and operations that took effect in a run. The load must go on after they begin.
func occurrencesIn(r *result.Run) (all []occurrence) {
	add := func(action, manner string) { all = append(all, occurrence{r.Protocol, action, manner}) }
	const leastLoad = 100e6 // in nanoseconds
	for _, f := range r.Faults {
		if f.Skipped != "" || f.At > r.Measured-leastLoad {
			continue
		}
		add(f.Action, once)
		if f.Until == nil {
			add(f.Action, lasting)
		} else if *f.Until <= r.Measured-leastLoad {
			add(f.Action, healed)
		}
	}
	for _, o := range r.Operations {
		if o.Status != result.OperationDone {
			continue
		}
		add(o.Action, once)
		lastsThroughout := func(f result.Fault) bool { return f.At < *o.At && f.Until == nil }
		if slices.ContainsFunc(outages(r), lastsThroughout) {
			add(o.Action, voterIsAbsent)
		}
	}
	return all
}

func TestSuiteSparesAProtocolWhatItCannotSurvive(t *testing.T) {
	for excluded, workloads := range map[smr.Faults][]string{
		smr.LeaderCrashes: {"follower+delay", "voter-down+add"},
		smr.HungLogs:      {"leader+disk-stall"},
		smr.LostLogs:      {"follower+disk-lose", "corrupt-log"},
		smr.Cuts:          {"leader+cut", "follower+partition"},
	} {
		p := raft.Protocol
		p.CannotSurvive = excluded
		all, kept := workloadNames(suiteOptions(raft.Protocol)), workloadNames(suiteOptions(p))
		for _, name := range workloads {
			if !slices.Contains(all, name) || slices.Contains(kept, name) {
				t.Errorf("CannotSurvive %b does not remove %s", excluded, name)
			}
		}
	}
}
