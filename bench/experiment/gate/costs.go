package gate

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// internalCosts are the costs that clients do not see. The bytes on the network are not among them, because users pay for
// those. Nor is heap.growth, because a leak has no bound.
var internalCosts = []string{
	allocs, allocsPerOp, heapLive, "messages/commit", "messages/op", "heartbeats/commit", "catch_up/commit",
	"fsyncs/commit", "fsyncs/op", "log_bytes/commit", "log_bytes/op",
}

// With --changes warn, an internal cost fails the gate only if it rises much in one workload, or rises in many.
const (
	largeRise       = 0.25
	widespreadShare = 0.1 // of the workloads of a protocol, and at least two
)

// isSmallRise reports whether c is an internal cost that is worse, or may be worse, but not by much.
func (c *check) isSmallRise() bool {
	if !slices.Contains(internalCosts, c.metric.Name) || !c.hasDefaultLimit() {
		return false
	}
	rise := c.change
	if c.meaning == result.JudgedInconclusive {
		rise = c.interval.high
	} else if !c.isRegression() {
		return false
	}
	return rise != nil && *rise < largeRise
}

// minorCosts returns the checks of g whose small rises are confined to few of several workloads.
func (x *exactLayer) minorCosts(g *ledger) (minor []*check) {
	if !x.WarnOfChanges || x.Update {
		return nil
	}
	type cost struct{ protocol, metric string }
	risen := lists.Filter(g.checks, func(c *check) bool { return c.isRegression() || c.isSmallRise() })
	for _, group := range lists.GroupBy(risen, func(c *check) cost { return cost{c.run.protocol, c.metric.Name} }) {
		affected := len(lists.Distinct(group.Values, func(c *check) [2]string { return [2]string{c.run.source, c.run.workload} }))
		workloads := len(onePerWorkload(x.compared, group.Key.protocol))
		widespread := affected >= 2 && float64(affected) >= widespreadShare*float64(workloads)
		if workloads > 1 && !widespread {
			minor = append(minor, lists.Filter(group.Values, (*check).isSmallRise)...)
		}
	}
	return minor
}

// failsAnyway reports whether one of the checks is a regression that no further workload can excuse.
func (x *exactLayer) failsAnyway(g *ledger, checks []*check) bool {
	minor := x.minorCosts(g)
	return slices.ContainsFunc(checks, func(c *check) bool { return c.isRegression() && !slices.Contains(minor, c) })
}

// excuseMinorCosts keeps the minor costs from failing the gate.
func (x *exactLayer) excuseMinorCosts(g *ledger) {
	for _, c := range x.minorCosts(g) {
		c.meaning, c.outcome = result.JudgedMinor, outcomeChanged
	}
}

// excuseCostsOfGain keeps the internal costs of two simulated files from failing the gate, however much they rose, if
// another setting has made clients better off. For example, a faster disk syncs smaller batches, and a higher throughput
// fills the log sooner. checks are those of the default limits.
func (p *filePair) excuseCostsOfGain(checks []*check) {
	isSetting := func(d config.Difference) bool { return d.Name != "seed" && d.Name != "repeat" }
	if !slices.ContainsFunc(config.Differences(*p.configs[0], *p.configs[1]), isSetting) {
		return
	}
	ofClients := lists.Filter(checks, func(c *check) bool { return finding.AffectsClients(new(c.row())) })
	mayBeWorse := func(c *check) bool { return c.meaning == result.JudgedWorse || c.meaning == result.JudgedInconclusive }
	isBetter := func(c *check) bool { return c.meaning == result.JudgedBetter }
	if !slices.ContainsFunc(ofClients, isBetter) || slices.ContainsFunc(ofClients, mayBeWorse) {
		return
	}
	for _, c := range checks {
		if slices.Contains(internalCosts, c.metric.Name) && c.hasDefaultLimit() && mayBeWorse(c) {
			c.meaning, c.outcome = result.JudgedMinor, outcomeChanged
		}
	}
}
