package sweep

import (
	"context"
	"fmt"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/workload"
)

// A probe is an extra simulation that shows whether a rate is sustainable, if a steady run leaves that open.

// probeHeadroom is the share by which the probe of a search exceeds the rate that it tests. Even a decisive run
// tolerates a growth of 0.5%, and a cluster without spare capacity never drains the backlog of a burst or an outage.
const probeHeadroom = 0.01

// probeResult is the state that a probe found, with its evidence.
type probeResult struct {
	state    result.State
	evidence string
}

// needsProbe reports whether a good run leaves open whether its rate is sustainable. The long runs of a search always
// do, because only a probe tests the headroom.
func (r *runner) needsProbe(run *result.Run, cfg *bench.Config, rep int) bool {
	hasOneRate := cfg.Rate > 0 && !cfg.LoadVaries()
	isOpen := !run.State.Unsteady() && (rep >= longRep || !overload.Decisive(run, cfg))
	return r.virtual && hasOneRate && isOpen && (len(r.o.Objective) > 0 || overload.Suspected(run, cfg))
}

// probeFor returns the configuration of a decisive run at the rate of cfg: it has constant
// arrivals and no faults. run is the result of repetition rep of cfg.
func (r *runner) probeFor(run *result.Run, cfg bench.Config, rep int) bench.Config {
	asked := cfg.Duration
	cfg.Arrival, cfg.Faults, cfg.Propose = workload.ArrivalConstant, nil, nil
	cfg.Duration = roundUp(max(overload.Settling(run).Seconds(), overload.DecisiveCommands/cfg.Rate), longestSimulated)
	if len(r.o.Objective) > 0 { // Mixed sizes and background work call for more.
		cfg.Duration = max(cfg.Duration, min(asked, steadyLoad{&cfg, cfg.Rate}.need(r.boundAccuracy()).Duration))
		cfg.Rate *= 1 + probeHeadroom
	}
	if rep == missRep { // A probe of the usual length may have caused the miss.
		cfg.Duration = max(cfg.Duration, asked)
	}
	return cfg
}

// probeOverload adds the state of a probe to s, which is the sample of run.
func (r *runner) probeOverload(ctx context.Context, of subject, s *result.SweepSample, run *result.Run, cfg *bench.Config) error {
	if earlier, known := r.earlierProbe(of.name, s.Pair); known {
		s.SetState(earlier.state, earlier.evidence)
		return nil
	}
	c := r.probeFor(run, *cfg, s.Pair)
	probe, err := r.execute(ctx, of, c)
	if err != nil {
		return err
	}
	switch probe.Outcome() {
	case result.OutcomeCorrect:
		evidence := probe.StateEvidence
		if probe.State.Unsteady() && c.Rate > cfg.Rate {
			evidence += fmt.Sprintf(" in a test with %g%% more load", 100*probeHeadroom)
		}
		s.SetState(probe.State, evidence)
		r.saveProbe(of.name, s)
	case result.OutcomeIncorrect:
		*s = sampleOf(probe, &c, s.Pair)
		s.Detail += fmt.Sprintf(" (in the test for overload, which runs with "+
			"--arrival constant --rate %.10g/s --duration %s and no faults)",
			c.Rate, workload.FormatDuration(c.Duration))
	default:
		s.SetState(result.StateOverloaded, "with constant arrivals, "+probe.Reason())
	}
	return nil
}

// saveProbe keeps what the probe of the first run of a point found.
func (r *runner) saveProbe(point string, s *result.SweepSample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.Pair == 0 {
		r.probed[point] = probeResult{s.State, s.Overload}
	}
}

// earlierProbe returns the saved result of a probe, if rep is a run that a search added. A probe has neither
// random arrivals nor faults, so these runs need none of their own, unless they repeat a miss.
func (r *runner) earlierProbe(point string, rep int) (earlier probeResult, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	earlier, known = r.probed[point]
	return earlier, known && len(r.o.Objective) > 0 && rep >= r.o.Repeat && rep != missRep
}
