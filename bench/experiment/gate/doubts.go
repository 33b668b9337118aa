package gate

import (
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
		c.setUndecided("the limit is met, but " + doc.And(lists.Unique(reasons)))
	}
}

// runDoubts holds the doubts of a threshold, with one entry for each run.
type runDoubts [][]string

// ofMedian returns the reasons if at least half of the runs have some. Fewer runs do not decide a median.
func (all runDoubts) ofMedian() []string {
	doubted := lists.Filter(all, func(reasons []string) bool { return len(reasons) > 0 })
	if 2*len(doubted) < len(all) {
		return nil
	}
	return lists.FlatMap(doubted, func(reasons []string) []string { return reasons })
}
