package gate

import (
	"context"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
)

// liveLayer compares the two sides in live runs.
type liveLayer struct{ *Options }

// compareLive compares the two sides in live runs that fit in budget.
func (l liveLayer) compareLive(
	ctx context.Context, g *ledger, old, now Program, defaults []stat.Threshold, budget time.Duration,
) error {
	limits := l.liveLimits(g, defaults)
	if l.Config.Network == bench.NetworkSim || l.skipsLiveRuns(g) {
		return nil
	}
	bench.Floors(l.Config.Dir) // measure the hardware now, so that it does not delay the first pair
	checks, err := l.measureSteady(ctx, g, l.timed(l.trial(old, now, limits.applied()), budget), limits)
	g.add(checks...)
	return err
}

// liveLimits combines the user's thresholds with the default limits of live runs.
func (l liveLayer) liveLimits(g *ledger, defaults []stat.Threshold) liveLimits {
	var own []stat.Threshold
	for _, t := range l.Thresholds {
		if VirtualOnly(t.Metric.Name) {
			g.skipRun(l.Against, "live runs", t.Metric.Name+" is checked only in simulation, because live runs cannot reproduce it")
			continue
		}
		own = append(own, t)
	}
	return chooseLimits(own, g.defaultLimits(&l.Config, defaults, l.Allow), l.KeepDefaults)
}

// trial returns a trial of the gate's configuration, without a deadline.
func (l liveLayer) trial(old, now Program, thresholds []stat.Threshold) Trial {
	return Trial{
		Source: l.Against, Config: l.Config, Old: old, New: now,
		Thresholds: thresholds, Pairs: l.Pairs, Progress: l.Progress.Pair,
	}
}

// measureSteady measures the runs that the user's flags describe. It lengthens them if that is needed and the user
// has not chosen their length.
func (l liveLayer) measureSteady(ctx context.Context, g *ledger, t Trial, limits liveLimits) ([]*check, error) {
	t.mayLengthen = !slices.Contains(l.Named, "duration") && !t.Config.LoadVaries() && len(t.Config.Faults) == 0
	t.limits = limits
	t.narrow = func(measured []stat.Threshold) []stat.Threshold {
		return slices.Concat(limits.own, g.knownLimits(l.Against, limits.defaults, measured))
	}
	checks, err := l.measure(ctx, g, t)
	return skipRedefined(g, checks, limits), err
}

// LiveMetrics returns the metrics that have a default limit in the live runs of a program of --exec, or else of
// a build of consbench.
func LiveMetrics(program bool) []string {
	limits := Defaults()
	if program {
		limits = mustParse(slices.Concat(programLimits, tailLimits, []string{outageLimit, writeOutageLimit})...)
	}
	names := lists.Map(limits, func(t stat.Threshold) string { return t.Metric.Name })
	return append(names, "read.p50", "write.p50")
}

// skipsLiveRuns reports whether a regression has been confirmed, and then lists the live runs as skipped.
func (l liveLayer) skipsLiveRuns(g *ledger) bool {
	if !g.regressed() {
		return false
	}
	g.skipAfterRegression(l.Against, "live runs", "")
	return true
}
