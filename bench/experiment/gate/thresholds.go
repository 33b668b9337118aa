package gate

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// thresholdWarnings returns a warning for each threshold that is probably reversed, and one that names the
// simulated metrics in checks whose default limit a threshold replaced.
func thresholdWarnings(thresholds []stat.Threshold, checks []*check) (warnings []string) {
	var replaced []string
	for _, t := range thresholds {
		if likely := t.Likely(); likely != t {
			effect := "limits only improvements"
			if t.NeedsChange() {
				effect = "fails a build that has not changed"
			}
			warnings = append(warnings, fmt.Sprintf("--threshold %s %s. To limit a regression, write %s.",
				config.Quote(t.String()), effect, config.Quote(likely.String())))
		}
		_, region := measure.SplitRegion(t.Metric.Name) // a regional metric has no default limit
		simulated := slices.ContainsFunc(checks, func(c *check) bool {
			return c.run.layer == result.LayerExact && c.metric.Name == t.Metric.Name
		})
		if simulated && region == "" {
			replaced = append(replaced, t.Metric.Name)
		}
	}
	if len(replaced) > 0 {
		warnings = append(warnings,
			"In simulated runs, --threshold replaces the default limit of "+doc.And(lists.Unique(replaced))+".")
	}
	return warnings
}

// replacedLiveLimits returns the warning that the user's thresholds replace the default limits of live runs.
func replacedLiveLimits(defaults []stat.Threshold) string {
	limits := lists.Map(defaults, stat.Threshold.String)
	return "In live runs, --threshold replaces all default limits: " + doc.And(limits) + "."
}
