package gate

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// feature is an ability of a protocol that only some runs use.
type feature struct {
	name     string
	workload string // a protocol has the feature if it accepts this workload of the [Suite]
	usedBy   func(c *bench.Config, r *result.Run) bool
	internal bool // a run cannot see whether a program of --exec has or uses it
}

var features = []feature{
	{name: "values", workload: "values", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.KeyValue() }},
	{name: "log reads", workload: "values", usedBy: reads(smr.ReadLog)},
	{name: "index reads", workload: "index-reads", usedBy: reads(smr.ReadIndex)},
	{name: "lease reads", workload: "lease-reads", usedBy: reads(smr.ReadLease)},
	{name: "follower reads", workload: "follower-reads", usedBy: reads(smr.ReadFollower)},
	{name: "stale reads", workload: "stale-reads", usedBy: reads(smr.ReadStale)},
	{name: "groups", workload: "groups", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.Groups > 1 }},
	{name: "idle groups", workload: "idle-groups", usedBy: hasIdleGroups},
	{name: "sleeping groups", workload: "sleeping-groups", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.Grouping(1).Sleep }},
	{name: "transfers", workload: "transfer", usedBy: schedules(fault.Verb.MovesLeader)},
	{name: "group transfers", workload: "drain", usedBy: movesGroups},
	{name: "membership changes", workload: "membership", usedBy: schedules(fault.Verb.ChangesMembers)},
	{name: "failover", workload: "crash", usedBy: failsOver},
	{name: "log catch-up", workload: "log-catch-up", usedBy: catchesUpFromLog},
	{name: "snapshot catch-up", workload: "snapshot", usedBy: installsSnapshot, internal: true},
	{name: "disk", workload: "disk", usedBy: usesDisk, internal: true},
	{name: "regions", workload: "regions", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.Regions() > 0 }},
	{name: "out-of-order commit", workload: "out-of-order", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.OutOfOrder }},
	{name: "batch wait", workload: "batch-wait", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.BatchWait > 0 }},
	{name: "limited pipeline", workload: "stop-and-wait", usedBy: func(c *bench.Config, _ *result.Run) bool { return c.Pipeline > 0 }},
	{name: "forwarding", workload: "forward-always", usedBy: func(_ *bench.Config, r *result.Run) bool { return r.Forwarded > 0 }},
	{name: "overload", workload: "overload", usedBy: overloaded},
}

func reads(mode smr.ReadMode) func(*bench.Config, *result.Run) bool {
	return func(c *bench.Config, r *result.Run) bool {
		return r.Reads != nil && cmp.Or(c.ReadMode, smr.ReadLog) == mode
	}
}

func schedules(match func(fault.Verb) bool) func(*bench.Config, *result.Run) bool {
	return func(c *bench.Config, _ *result.Run) bool {
		schedule, _ := c.Schedule() // the run has validated it
		return slices.ContainsFunc(schedule, func(f fault.Fault) bool { return match(f.Verb) })
	}
}

func hasIdleGroups(c *bench.Config, _ *result.Run) bool {
	return c.ActiveGroups > 0 && c.ActiveGroups < c.Groups
}

func movesGroups(c *bench.Config, r *result.Run) bool { return c.Groups > 1 && len(r.Operations) > 0 }

func usesDisk(_ *bench.Config, r *result.Run) bool { return r.Storage != nil }

func installsSnapshot(_ *bench.Config, r *result.Run) bool { return r.Totals.Installs > 0 }

// outages returns the injected faults that took replicas out of service.
func outages(r *result.Run) []result.Fault {
	takesOut := func(v fault.Verb) bool {
		return v.Subject() == fault.OnProcess || v.Impact() == fault.Suspends || v.Impact() == fault.Cuts && !v.NeedsArrow()
	}
	actions := lists.Map(lists.Filter(fault.Verbs(), takesOut), fault.Verb.String)
	return lists.Filter(r.Faults, func(f result.Fault) bool { return f.Skipped == "" && slices.Contains(actions, f.Action) })
}

// failsOver reports whether other replicas may have had to take over from one that was out of service.
func failsOver(_ *bench.Config, r *result.Run) bool {
	return slices.ContainsFunc(outages(r), func(f result.Fault) bool { return f.Role != "follower" })
}

// catchesUpFromLog reports whether a replica returned within the measured period and needed no snapshot.
func catchesUpFromLog(c *bench.Config, r *result.Run) bool {
	return hasReturningReplica(c, r) && r.Totals.Installs == 0
}

// hasReturningReplica reports whether a replica was out of service, and returned within the measured period.
func hasReturningReplica(_ *bench.Config, r *result.Run) bool {
	return slices.ContainsFunc(outages(r), func(f result.Fault) bool { return f.Until != nil })
}

// overloaded reports whether the load, and not a fault, has overloaded the cluster.
func overloaded(_ *bench.Config, r *result.Run) bool {
	fellBehind := r.State == result.StateOverloaded || len(r.Overloads) > 0
	return fellBehind && len(r.Faults) == 0
}

// featureUse names a feature of one protocol.
type featureUse struct{ feature, protocol string }

// noteFeatures records the features that the compared runs of a configuration used.
func (g *ledger) noteFeatures(c *bench.Config, runs []result.Run) {
	for i := range runs {
		for _, f := range features {
			if f.usedBy(c, &runs[i]) {
				g.used = append(g.used, featureUse{f.name, runs[i].Protocol})
			}
		}
	}
}

// omittedFeatures returns the features that the protocols have and that no compared run used.
func (s suite) omittedFeatures(protocols []string, used []featureUse) (omitted []result.GateFeature) {
	for _, f := range features {
		w := lists.Find(Suite, func(w Workload) bool { return w.Name == f.workload })
		missing := lists.Filter(protocols, func(p string) bool {
			hidden := f.internal && p == smr.ExecName
			return !hidden && !slices.Contains(used, featureUse{f.name, p}) && s.accepts(p, w)
		})
		if len(missing) > 0 {
			omitted = append(omitted, result.GateFeature{Name: f.name, Protocols: missing})
		}
	}
	return omitted
}
