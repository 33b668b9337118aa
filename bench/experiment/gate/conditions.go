package gate

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// setting is one way in which a workload differs from the default run. It holds descriptions from the most to the least
// specific, such as "--loss 2%" and "--loss". Unlike a [condition], it also describes a scenario of the user's own.
type setting []string

// incidentalFlags only adapt a workload to the gate or to its other flags, so they do not explain a regression.
var incidentalFlags = []string{
	"protocol", "exec", "maelstrom", "network", "seed", "repeat", "duration", "warmup", "arrival", "jitter", "keys", "retain",
}

// aTransfer describes a workload in which a leader hands over to another replica.
const aTransfer = "a leadership transfer"

// subjectNames describes what different verbs with one subject have in common.
var subjectNames = map[fault.Subject]string{
	fault.OnLeadership: aTransfer,
	fault.OnMembership: "a membership change",
	fault.OnProcess:    "a crash or a power loss",
	fault.OnLinks:      "a network fault",
	fault.OnStorage:    "a disk fault",
	fault.OnClockRate:  "a clock fault",
	fault.OnClockTime:  "a clock fault",
}

// settingsOf returns the settings of a workload. The fewer it has, the simpler it is.
func settingsOf(c bench.Config) (all []setting) {
	pins := config.Pins(0, config.Stored{Config: &c}) // They only keep a workload as simple as it was.
	for _, f := range config.RerunFlags(c) {
		isIncidental := slices.Contains(incidentalFlags, f.Setting.Name) || slices.Contains(pins, f)
		if name := f.Setting.Name; name != "fault" && !isIncidental {
			all = append(all, setting{f.String(), "--" + name})
		}
	}
	faults, _ := c.Schedule() // The workload has run, so its schedule is valid.
	for _, f := range faults {
		s := setting{"the fault '" + f.Verb.String() + "'", "a fault or operation"}
		if kind := subjectNames[f.Verb.Subject()]; kind != "" {
			s = slices.Insert(s, 1, kind)
		}
		if f.Groups == nil {
			s = slices.Insert(s, 0, "the fault '"+f.Verb.String()+" "+f.Target.String()+"'")
		}
		all = append(all, s)
	}
	return all
}

// conditions returns the settings of r, and what happened in it whichever setting caused that.
func (r *comparedRun) conditions() []setting {
	const aChange = "a change of the leader"
	elections := cmp.Or(r.old, r.fresh).Elections
	switch {
	case slices.ContainsFunc(elections, func(e result.Election) bool { return e.Operation != nil }):
		return append(slices.Clone(r.settings()), setting{aTransfer, aChange})
	case slices.ContainsFunc(elections, func(e result.Election) bool { return !e.Initial }):
		return append(slices.Clone(r.settings()), setting{aChange})
	}
	return r.settings()
}

// has reports whether the workload of r fits all the descriptions.
func (r *comparedRun) has(descriptions ...string) bool {
	own := slices.Concat(r.conditions()...)
	return !slices.ContainsFunc(descriptions, func(d string) bool { return !slices.Contains(own, d) })
}

func allHave(runs []*comparedRun, description string) bool {
	return !slices.ContainsFunc(runs, func(r *comparedRun) bool { return !r.has(description) })
}

func simplerFirst(a, b *comparedRun) int { return cmp.Compare(len(a.settings()), len(b.settings())) }

// sharedSettings returns the most specific description of each setting that all the runs have.
func sharedSettings(runs []*comparedRun) (shared []string) {
	var implied []string
	for _, s := range runs[0].conditions() {
		if i := slices.IndexFunc(s, func(d string) bool { return allHave(runs, d) }); i >= 0 {
			shared = append(shared, s[i])
			implied = append(implied, s[i+1:]...)
		}
	}
	return lists.Filter(lists.Unique(shared), func(d string) bool { return !slices.Contains(implied, d) })
}

// sharedConditions says what sets apart the workloads in which a protocol has the harms. It returns nil unless there
// are several of those.
func (x *exactLayer) sharedConditions(harms []*check, protocol string) *result.GateConditions {
	failing, all := onePerWorkload(x.runsOf(harms), protocol), onePerWorkload(x.compared, protocol)
	if len(failing) < 2 {
		return nil
	}
	matching := func(descriptions ...string) int {
		return lists.Count(all, func(r *comparedRun) bool { return r.has(descriptions...) })
	}
	// Any few workloads may share by chance what most of them have.
	shared := lists.Filter(sharedSettings(failing), func(d string) bool { return 2*matching(d) <= len(all) })
	return &result.GateConditions{
		Protocol: protocol, Shared: shared, Failing: len(failing), Matching: matching(shared...), Workloads: len(all),
	}
}

// onePerWorkload returns the first run of a protocol in each workload.
func onePerWorkload(runs []*comparedRun, protocol string) (first []*comparedRun) {
	runs = lists.Filter(runs, func(r *comparedRun) bool { return r.fresh.Protocol == protocol })
	for _, group := range lists.GroupBy(runs, func(r *comparedRun) *Source { return r.source }) {
		first = append(first, group.Values[0])
	}
	return first
}

// judgedForCause is the most runs that get further seeds only to explain a regression. It keeps a failing gate quick.
const judgedForCause = 6

// nextForCause returns the index of the simplest run in rest that is worth further seeds after a confirmed regression,
// or -1. The most harmed workloads tend to be the most complex ones, and to share conditions that only add to the harm.
// A run is therefore of interest if its first seed shows that harm, and it is simpler or lacks such a condition.
func (x *exactLayer) nextForCause(g *ledger, rest []*changedRun) int {
	worse := lists.Filter(g.checks, func(c *check) bool { return c.meaning == result.JudgedWorse })
	harms := greatestHarm(worse)
	confirmed := x.runsOf(harms)
	if len(confirmed) == 0 {
		return -1
	}
	simplest, shared := slices.MinFunc(confirmed, simplerFirst), sharedSettings(confirmed)
	metrics := lists.Filter(judgedMetrics, func(m measure.Metric) bool { return harmAlike(m, harms[0].metric) })
	candidates := lists.Filter(x.compared, func(r *comparedRun) bool {
		if !slices.Contains(rest, r.changed) || r.fresh.Protocol != harms[0].run.protocol {
			return false
		}
		return slices.ContainsFunc(metrics, r.looksWorse) && (simplerFirst(r, simplest) < 0 || !r.has(shared...))
	})
	if len(candidates) == 0 {
		return -1
	}
	return slices.Index(rest, slices.MinFunc(candidates, simplerFirst).changed)
}

// looksWorse reports whether the first seed of a changed run is worse by more than other random numbers usually explain.
func (r *comparedRun) looksWorse(m measure.Metric) bool {
	old := reference{config: &r.config, run: r.old, samples: r.changed.old.samples}
	chance := marginDeviations * stat.Deviation(known(old.samples, m.Name))
	return harmOf(m, old.samples[0], r.changed.now.samples[0]) > max(old.tolerance(m), chance)
}

// pickForCause moves the run of [exactLayer.nextForCause] to the front of rest, and reports whether there is one.
func (x *exactLayer) pickForCause(g *ledger, rest []*changedRun) bool {
	if x.pickedForCause == judgedForCause {
		return false
	}
	i := x.nextForCause(g, rest)
	if i < 0 {
		return false
	}
	x.pickedForCause++
	rest[0], rest[i] = rest[i], rest[0]
	return true
}
