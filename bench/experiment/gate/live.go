package gate

import (
	"context"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// liveLayer compares the two sides in live runs.
type liveLayer struct{ *Options }

// compareLive compares the two sides in live runs that fit in budget. The thresholds apply unless the user gave
// any for live runs.
func (l liveLayer) compareLive(
	ctx context.Context, g *ledger, old, now Program, thresholds []stat.Threshold, budget time.Duration,
) error {
	if hasLiveThresholds(l.Thresholds) {
		if l.Config.Network != bench.NetworkSim {
			g.Warnings = append(g.Warnings, replacedLiveLimits(thresholds))
		}
		thresholds = nil
	}
	for _, t := range l.Thresholds {
		if VirtualOnly(t.Metric.Name) {
			g.Skipped = append(g.Skipped, result.GateSkip{Source: l.Against, Run: "live runs", Why: t.Metric.Name + " is checked only in simulation, because live runs cannot reproduce it"})
			continue
		}
		thresholds = append(thresholds, t)
	}
	if l.Config.Network == bench.NetworkSim || l.skipsLiveRuns(g) {
		return nil
	}
	bench.Floors(l.Config.Dir) // measure the hardware now, so that it does not delay the first pair
	trial := Trial{
		Source: l.Against, Config: l.Config, Old: old, New: now,
		Thresholds: thresholds, Pairs: l.Pairs, Deadline: time.Now().Add(budget), Progress: l.Progress.Pair,
	}
	checks, err := l.measure(ctx, g, trial)
	if !hasLiveThresholds(l.Thresholds) {
		checks = skipRedefined(g, checks)
	}
	g.add(checks...)
	return err
}

// hasLiveThresholds reports whether any of the user's thresholds applies to live runs.
func hasLiveThresholds(thresholds []stat.Threshold) bool {
	return slices.ContainsFunc(thresholds, func(t stat.Threshold) bool { return !VirtualOnly(t.Metric.Name) })
}

// skipsLiveRuns reports whether a regression has been confirmed, and then lists the live runs as skipped.
func (l liveLayer) skipsLiveRuns(g *ledger) bool {
	if !g.regressed() {
		return false
	}
	g.skipAfterRegression(l.Against, "live runs", "")
	return true
}
