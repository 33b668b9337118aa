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

// warnOfThresholds adds the [thresholdWarnings] to g. A threshold has replaced nothing if the user has kept the default
// limits, or if the runs were too few for those.
func (g *ledger) warnOfThresholds(thresholds []stat.Threshold, keepsDefaults bool) {
	replacing := lists.Filter(g.checks, func(c *check) bool {
		hasFewRuns := func(s result.GateSkip) bool { return s.Reason == result.SkipFewRuns && s.Run == c.run.title }
		return !keepsDefaults && !slices.ContainsFunc(g.Skipped, hasFewRuns)
	})
	g.Warnings = append(g.Warnings, thresholdWarnings(thresholds, replacing)...)
}

// compareWithin compares a simulation within the thresholds. With --threshold default, it adds the checks of the default
// limits that those have replaced.
func (o *Options) compareWithin(
	thresholds []stat.Threshold, compare func([]stat.Threshold) ([]*check, []result.GateSkip),
) ([]*check, []result.GateSkip) {
	if !o.KeepDefaults || len(thresholds) == 0 {
		return compare(thresholds)
	}
	checks, _ := compare(thresholds)
	defaults, skipped := compare(nil)
	replaced := lists.Filter(defaults, func(c *check) bool {
		return c.hasDefaultLimit() && slices.ContainsFunc(thresholds, func(t stat.Threshold) bool { return t.Metric == c.metric })
	})
	return append(checks, replaced...), skipped
}

// liveLimits are the limits of live runs, by their origin.
type liveLimits struct {
	own      []stat.Threshold // the user's
	defaults []stat.Threshold // the default limits that apply
	replaced []stat.Threshold // the default limits that do not; a miss is only reported
}

// chooseLimits returns the limits of live runs. The user's own replace the default limits, unless those are kept.
func chooseLimits(own, defaults []stat.Threshold, keepsDefaults bool) liveLimits {
	others := lists.Filter(defaults, func(t stat.Threshold) bool { return !slices.Contains(own, t) })
	if len(own) > 0 && !keepsDefaults {
		return liveLimits{own: own, replaced: others}
	}
	return liveLimits{own: own, defaults: others}
}

// applied returns the limits that decide the verdict.
func (l liveLimits) applied() []stat.Threshold { return slices.Concat(l.own, l.defaults) }

// isDefault reports whether t is one of the default limits, whether it applies or not.
func (l liveLimits) isDefault(t stat.Threshold) bool {
	return slices.Contains(l.defaults, t) || slices.Contains(l.replaced, t)
}

// warnOfReplaced adds a warning to g if the user's thresholds replace the default limits.
func (l liveLimits) warnOfReplaced(g *ledger) {
	if len(l.replaced) > 0 {
		g.warnOnce("In live runs, --threshold replaces all default limits: " +
			doc.And(lists.Map(l.replaced, stat.Threshold.String)) + ". To keep them, add --threshold default.")
	}
}

// noteReplaced records the check of a replaced default limit.
func (g *ledger) noteReplaced(c *check) {
	if c.failed() {
		g.missedDefaults = append(g.missedDefaults, c)
	} else {
		g.noteUnjudged(c)
	}
}
