package gate

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
)

// Failover tests of a running cluster are compared by their outages and lost writes. Their other metrics mostly show which
// share of a run the outage took, so the runs need not have the same length.

// hasFailoversByHand reports whether each run of a running cluster had an outage or a change of server that no schedule
// has caused. A repetition has no failover unless the user causes one again.
func (p *filePair) hasFailoversByHand() bool {
	hasNone := func(r *result.Run) bool {
		return r.Running == nil || len(outage.Unscheduled(r)) == 0 && len(r.Running.LeaderChanges) == 0
	}
	return len(p.configs[0].Faults) == 0 && !slices.ContainsFunc(slices.Concat(p.Runs[0], p.Runs[1]), hasNone)
}

// endsWhenRecovered reports whether either file was saved with --until-recovered.
func (p *filePair) endsWhenRecovered() bool {
	return p.configs[0].UntilRecovered || p.configs[1].UntilRecovered
}

// areFailoverTests reports whether only the outages and the lost writes have default thresholds.
func (p *filePair) areFailoverTests() bool {
	areRunning := p.Runs[0][0].Running != nil && p.Runs[1][0].Running != nil
	return areRunning && (p.endsWhenRecovered() || p.hasFailoversByHand())
}

// setsLengthOfFailoverTest reports whether a setting only decides how long the runs of failover tests last.
func (p *filePair) setsLengthOfFailoverTest(setting string) bool {
	return p.areFailoverTests() && (setting == "duration" || setting == "until-recovered")
}

// checkFailoverThresholds returns an error for a relative threshold whose metric depends on the lengths of the runs, if
// those differ.
func (p *filePair) checkFailoverThresholds() error {
	lengthsDiffer := p.endsWhenRecovered() || p.configs[0].Duration != p.configs[1].Duration
	for _, t := range p.Thresholds {
		if lengthsDiffer && t.Relative && !t.Metric.Has(measure.OfOutages) && !t.Metric.Has(measure.OfLoss) {
			return fmt.Errorf("threshold %q: failover tests of different lengths can be compared only by their outages and "+
				"lost writes; remove it, or give it an absolute value", t)
		}
	}
	return nil
}

// judgeUnmeasuredFailovers makes the gate inconclusive if a new run may have missed a part of its outage. A relative
// threshold would take that for an improvement. An absolute one is left to [doubtsOf].
func (p *filePair) judgeUnmeasuredFailovers(g *ledger) {
	isRelative := func(t stat.Threshold) bool { return t.Relative && t.Metric.Has(measure.OfOutages) }
	if p.isReplaced(p.outageLimit().Metric) && !slices.ContainsFunc(p.Thresholds, isRelative) {
		return
	}
	codes := []result.WarningCode{result.WarnWarmupOutage, result.WarnNoRecovery, result.WarnHungRequests, result.WarnStaleConnections}
	for _, code := range codes {
		if !slices.ContainsFunc(p.Runs[1], func(r *result.Run) bool { return r.Warned(code) }) {
			continue
		}
		row, _ := code.Explain()
		c := p.newCheck(p.outageLimit().Metric)
		c.doubted = true
		c.setUndecided("in " + p.New.Name + ", " + row.Doubt)
		g.add(c)
	}
}

// outageLimit returns the default threshold on the outage.
func (p *filePair) outageLimit() stat.Threshold { return mustParse(outageLimitOf(p.configs[0]))[0] }
