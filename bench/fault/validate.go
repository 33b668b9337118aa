package fault

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Limits describes the cluster and the run that [Validate] checks a schedule against.
type Limits struct {
	Nodes  int      // the initial voters are numbered 1 to Nodes
	Period smr.Time // length of the measured period

	Witnesses int // the nodes without data, which are numbered after the others

	Verbs       []Verb          // supported verbs; nil means [Basic]
	Refused     map[Verb]string // supported verbs that this run cannot use, with the reason
	UntilHealed bool            // whether "until healed" is supported
	Regions     []string        // region of each replica; nil or empty names mean that there are no regions
	Topology    []string        // all regions, including those without a replica

	ClientRegions []string // the regions that have clients
}

// Basic lists the verbs that need only the cluster and its links.
var Basic = []Verb{Crash, Pause, Isolate, Partition, Cut, Delay, Loss, Duplicate, Reorder, Slow}

// Disk lists the verbs that affect a replica's storage.
var Disk = lists.Filter(Verbs(), func(v Verb) bool { return v.Subject() == OnStorage })

// Operations lists the verbs that are operations; see [Verb.Operation].
var Operations = lists.Filter(Verbs(), Verb.Operation)

// MaxInstances is the maximum total number of fault occurrences in a schedule.
const MaxInstances = 100_000

// Validate returns one error for each fault that cannot be injected, joined into a single error.
// Each message is the fault in canonical form, a colon and the reason.
//
// Validate follows the membership through the schedule and rejects the operations that are certain
// to be impossible. After an operation on the leader or on a follower, it is not known which
// replicas are members, so a later operation may pass here and fail in the run.
func Validate(faults []Fault, l Limits) error {
	if l.Verbs == nil {
		l.Verbs = Basic
	}
	faults = slices.Clone(faults)
	layout := Plan(faults, l.Nodes, nil)
	layout.Replicas += l.Witnesses
	var errs []error
	total := 0
	for _, f := range faults {
		if why := f.wrong(l, layout); why != "" {
			errs = append(errs, fmt.Errorf("%s: %s", f, why))
			continue
		}
		total += f.count(l.Period)
		if total > MaxInstances {
			errs = append(errs, fmt.Errorf("%s: the schedule would inject more than %d faults in %s", f, MaxInstances, formatTime(l.Period)))
			break
		}
	}
	if len(errs) > 0 { // the membership cannot be followed through operations that are wrong by themselves
		return errors.Join(errs...)
	}
	return errors.Join(validateOperations(faults, l)...)
}

func (f Fault) wrong(l Limits, layout Layout) string {
	switch {
	case !slices.Contains(l.Verbs, f.Verb):
		return fmt.Sprintf("%s is not supported here; use %s", f.Verb, or(lists.Map(l.Verbs, Verb.String)))
	case l.Refused[f.Verb] != "":
		return l.Refused[f.Verb]
	case f.UntilHealed && !l.UntilHealed:
		return `"until healed" is not supported here; use "for" and a time`
	case f.At >= l.Period:
		return fmt.Sprintf("starts at %s, but the measured period ends at %s", formatTime(f.At), formatTime(l.Period))
	case f.Every == 0 && f.Jitter >= l.Period-f.At:
		return fmt.Sprintf("with its jitter, it could start after the measured period, which ends at %s", formatTime(l.Period))
	case f.In != "" && len(l.Topology) == 0:
		return noRegions
	case f.In != "" && !slices.Contains(l.Topology, f.In):
		return fmt.Sprintf("the topology has no region %s, only %s%s", f.In, strings.Join(l.Topology, ", "), didYouMean(f.In, l.Topology))
	}
	if why := f.wrongRegions(l); why != "" {
		return why
	}
	for _, t := range f.targets() {
		if why := t.wrong(l, layout); why != "" {
			return why
		}
	}
	if f.Verb == Drain && f.Target.coversAll(l, layout) {
		return "no node would be left to lead; drain fewer nodes"
	}
	if f.Verb.Restarts() {
		return f.outlasts(l.Period, layout)
	}
	return ""
}

// outlasts returns an error message if the replicas of the restart f would be down for all that is left of the period.
func (f Fault) outlasts(period smr.Time, layout Layout) string {
	turns := f.turns(layout.FewestVoters)
	if f.For <= (period-f.At-1)/smr.Time(max(turns, 1)) {
		return ""
	}
	who := "the node is"
	if turns > 1 {
		who = fmt.Sprintf("%d nodes are each", turns)
	}
	return fmt.Sprintf("%s down for %s and must then catch up, but the measured period ends at %s; use --duration %.0fs or more",
		who, formatTime(f.For), formatTime(period), time.Duration(f.PeriodForRestart(layout.MostVoters)).Seconds())
}

// coversAll reports whether t is a set or a region that contains every replica.
func (t Target) coversAll(l Limits, layout Layout) bool {
	if t.Role == Region {
		return len(without(l.Regions, t.Regions)) == 0
	}
	return t.Role == Nodes && len(t.Nodes) == layout.Replicas
}

const noRegions = "this run has no regions; add --topology"

func (t Target) wrong(l Limits, layout Layout) string {
	for _, id := range t.Nodes {
		if int(id) > layout.Replicas {
			return strings.TrimSuffix(fmt.Sprintf("there is no node %d: the cluster has nodes 1 to %d", id, layout.Replicas), " to 1")
		}
	}
	switch {
	case t.Role == Witness && l.Witnesses == 0:
		return "the cluster has no witness; only a server config (--server) can declare one"
	case t.Role == Minority && layout.MostVoters+l.Witnesses < 3:
		return fmt.Sprintf("a cluster of %d has no minority", layout.MostVoters+l.Witnesses)
	case t.Role == Follower && layout.MostVoters < 2:
		return "a cluster of 1 has no follower"
	}
	return ""
}

// count returns the number of occurrences that start within period, ignoring jitter.
func (f Fault) count(period smr.Time) int {
	switch {
	case f.At >= period:
		return 0
	case f.Every == 0:
		return 1
	}
	return int(min((period-1-f.At)/f.Every+1, MaxInstances+1))
}
