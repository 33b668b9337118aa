package runreport

import (
	"fmt"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// notRun names the protocols that lack planned runs, because the command ended early.
func notRun(files []RunFile) doc.Facts {
	var items []string
	for _, f := range lists.Pointers(files) {
		for _, g := range lists.GroupBy(f.MissingRuns(), func(r result.Run) string { return r.Protocol }) {
			text := f.config.NameOf(g.Key)
			if planned := f.config.Repetitions(); planned > 1 {
				text = fmt.Sprintf("%d of %d runs of %s", len(g.Values), planned, text)
			}
			items = append(items, text)
		}
	}
	if len(items) == 0 {
		return nil
	}
	return doc.Doubt.Labeled("Not run", doc.And(items))
}

// notJudged returns a line for each threshold that was not checked against some runs, because they did not complete.
func notJudged(c *config.Config, file *result.File) []string {
	byThreshold := lists.GroupBy(file.Unjudged, func(x result.Expectation) string { return x.Threshold })
	return lists.Map(byThreshold, func(g lists.Group[string, result.Expectation]) string {
		names := lists.Distinct(g.Values, func(x result.Expectation) string { return c.NameOf(x.Protocol) })
		runs := doc.Plural(len(g.Values), "run") + " of " + wording.FirstFew(names)
		return g.Key + " was not judged for " + runs + " that did not complete"
	})
}
