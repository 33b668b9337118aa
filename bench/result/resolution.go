package result

import (
	"maps"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// coarseClock is the step above which a clock distorts the latencies of a live run.
const coarseClock = 10 * time.Microsecond

// SetClockStep tells the latencies of r the resolution of the machine's clock, as in [Floors.Clock]. It reports
// whether r ran in real time on a coarse clock. [Parse] calls it for each run.
func (r *Run) SetClockStep(step *int64) (coarse bool) {
	if step == nil || time.Duration(*step) <= coarseClock || r.Network == config.NetworkSim {
		return false
	}
	for _, l := range r.latencies() {
		if l != nil {
			l.clockStep = *step
		}
	}
	return true
}

// latencies returns the distributions of the times that r's commands took. Some may be nil.
func (r *Run) latencies() []*Latency {
	all := slices.Collect(maps.Values(r.Histograms))
	for _, name := range []string{"response", "service", "commit", "execution", "read", "write", "sync"} {
		all = append(all, r.NamedLatency(name))
	}
	for i := range r.Regions {
		region := &r.Regions[i]
		all = append(all, &region.Response, &region.Service, region.Read, region.Write)
	}
	for i := range r.Sizes {
		all = append(all, &r.Sizes[i].Response)
	}
	for _, p := range slices.Concat(r.Periods, r.CombinedPeriods) {
		all = append(all, p.Response, p.Read, p.Write, p.Commit)
	}
	return all
}

// Resolves reports whether the clock was precise enough to measure value, which is a statistic of l.
func (l *Latency) Resolves(value float64) bool {
	return measure.Resolves(smr.Time(l.clockStep), smr.Time(value))
}
