package gate

import (
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// doubtsOf returns the reasons why a run that meets an absolute threshold does not show that it holds. A relative
// threshold has none, because both sides have run alike.
func doubtsOf(c *bench.Config, r *result.Run, t stat.Threshold) []string {
	if t.Relative {
		return nil
	}
	return finding.Judge(c, r, t).Doubts
}

// withholdIfDoubted makes a check that has passed inconclusive if there are reasons to doubt it.
func (c *check) withholdIfDoubted(reasons []string) {
	if c.outcome == outcomePass && len(reasons) > 0 {
		c.doubted = true
		c.setUndecided("the threshold is met, but " + doc.And(lists.Unique(reasons)))
	}
}

// doubtsOfMedian returns the doubts of a threshold if at least half of the runs have some. Fewer runs do not decide
// a median.
func doubtsOfMedian(c *bench.Config, runs []*result.Run, t stat.Threshold) []string {
	all := lists.Map(runs, func(r *result.Run) []string { return doubtsOf(c, r, t) })
	if 2*lists.Count(all, func(reasons []string) bool { return len(reasons) > 0 }) < len(all) {
		return nil
	}
	return slices.Concat(all...)
}

// invalidation returns the warning that makes a run INVALID, or nil.
func invalidation(r *result.Run) *result.Warning {
	return lists.Find(r.CodedWarnings(), func(w result.Warning) bool { return w.Code.Severity() == result.SeverityInvalidates })
}
