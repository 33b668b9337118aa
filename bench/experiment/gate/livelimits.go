package gate

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
)

// liveLimits are the limits of live runs, whether the gate has made those or found them in two files.
type liveLimits struct {
	own      []stat.Threshold // the user's
	defaults []stat.Threshold // the default limits that apply

	// These fields are as in [paired.Limit]. Only the default limits have floors.
	floors           map[string]time.Duration // by metric
	pools, disturbed bool

	pairs int // the pairs that a batch should have; 0 for files
}

// chooseLimits returns the limits of live runs. Each of the user's own replaces the default limit of its metric, unless
// those are kept.
func chooseLimits(own, defaults []stat.Threshold, keepsDefaults bool) liveLimits {
	applies := func(t stat.Threshold) bool {
		isReplaced := !keepsDefaults && limitsMetric(own, t.Metric)
		return !isReplaced && !slices.Contains(own, t)
	}
	return liveLimits{own: own, defaults: lists.Filter(defaults, applies)}
}

// applied returns the limits that decide the verdict.
func (l liveLimits) applied() []stat.Threshold { return slices.Concat(l.own, l.defaults) }

// isDefault reports whether t is one of the default limits.
func (l liveLimits) isDefault(t stat.Threshold) bool { return slices.Contains(l.defaults, t) }

// of returns the limit that a threshold stands for.
func (l liveLimits) of(t stat.Threshold) paired.Limit {
	limit := paired.Limit{Threshold: t, Pools: l.pools, Disturbed: l.disturbed}
	if l.isDefault(t) {
		limit.Floor = l.floors[t.Metric.Name]
	}
	return limit
}

// check returns the check of a series against a threshold, at a confidence level.
func (l liveLimits) check(run runID, t stat.Threshold, s *paired.Series, confidence float64) *check {
	limit := l.of(t)
	r, err := limit.Judge(s, confidence)
	c := &check{
		run: run, metric: t.Metric, limit: limitOf(t), outcome: outcomeOf(r.Outcome), disturbed: r.IsDisturbed,
		figures:     figures{old: r.Figures[0], new: r.Figures[1], redefined: s.Redefined},
		ordinaryGap: s.OrdinaryGap, pairs: limit.Pairs(s), batches: 1,
	}
	switch {
	case err != nil:
		c.note = err.Error()
		return c
	case s.Redefined && t.Relative:
		c.note = otherRevisions
		return c
	case r.IsFloored || limit.IsPooled(s): // The reader gets the change of the figures that are shown.
		c.change = change(c.old.Value, c.new.Value)
		c.belowFloor = c.new.Value < float64(limit.Floor)
	case !s.Redefined:
		c.change = relative(r.Ratio.Value)
	}
	if c.note = c.valueNote(); c.note != "" { // A lower bound has no interval.
		return c
	}
	if r.Ratio.Bounded() && !s.Redefined && !r.IsFloored {
		c.interval = interval{relative(r.Ratio.Low), relative(r.Ratio.High), confidence}
	}
	var notes []string
	if limit.IsPooled(s) {
		notes = append(notes, "of the commands of all runs together")
	} else {
		c.setPower(r)
	}
	switch {
	case notes == nil && c.outcome == outcomeInconclusive && c.pairs < l.pairs:
		notes = append(notes, fmt.Sprintf("--budget allowed only %d of %d pairs", c.pairs, l.pairs))
	case r.IsFloored:
		notes = append(notes, floorNote(limit.Floor))
	}
	c.note = strings.Join(notes, "; ")
	return c
}

func floorNote(floor time.Duration) string {
	return fmt.Sprintf("the threshold treats values below %v as %[1]v", floor)
}

// setPower stores the smallest regression that the pairs of c would have caught, and how many pairs would decide c.
func (c *check) setPower(r paired.Ruling) {
	t := c.limit.threshold
	visible := t.Catches(r.Ratio, batches, stat.DefaultPower)
	if math.IsNaN(visible) { // The limit is absolute or demands an improvement.
		visible = r.Ratio.Visible(stat.DefaultPower)
	}
	if !r.IsFloored {
		c.visible = paired.Finite(visible)
	}
	if c.outcome == outcomeInconclusive && t.Relative {
		c.needs = r.Ratio.PairsFor(t.Limit-1, stat.DefaultPower)
		if c.needs <= c.pairs && c.needs > 0 {
			c.needs = 2 * c.pairs
		}
	}
}

func relative(ratio float64) *float64 { return paired.Finite(ratio - 1) }
