package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/run/collect"
	"github.com/consbench/consbench/bench/internal/run/evidence"
	"github.com/consbench/consbench/bench/internal/run/hardware"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/internal/run/retained"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/operate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// runner holds the parts of one run of one protocol. The phases act on them and return what they observe.
type runner struct {
	cfg      plan.Plan
	protocol smr.Protocol
	options  Options
	backend  backend
	started  time.Time
	report   reporter
	patient  stopwatch // measures time against the limits on waiting
	measured *measure.Period
	series   *measure.Series

	checks context.Context // ends when the final checks must give way to the cleanup; see [untilCleanup]

	// interim passes a result to [Options.Interim]. It is nil if there is none, or if it has been called. It also builds
	// that result, so that the simulator in a page, which only calls [Watch], does not contain the code for results.
	interim func(period)

	// These are set when the system starts.
	schedule    []fault.Fault
	logs        *launch.LogFiles // nil if the run has no log files
	bounds      hardware.Bounds
	evidence    *evidence.Recorder
	heap        *retained.Meter // nil unless the retained memory is measured
	journal     launch.Journal  // the record with which a simulation of --exec is compared; otherwise nil
	connections launch.Connections
	system      cluster.System
	clients     *cluster.Clients // the system's clients
	faults      *inject.Injector
	operator    *operate.Operator

	sampler   *activitySampler // set when the measured period begins
	lags      lagSampler       // likewise
	outages   outageWatch
	recovery  recoveryWatch
	following following
	catchUps  collect.CatchUps
	proposals []workload.Proposal // remaining --propose values, in time order
	proposed  []uint32            // sessions of the values already proposed
	watch     *measure.Watch      // detects stalls of this process in a live run

	measuredFrom time.Time // the start of the measured period by the machine's clock; zero in a simulation
}

func newRunner(cfg *Config, p smr.Protocol, o Options, progress Progress) *runner {
	r := &runner{
		cfg:       plan.Of(cfg),
		protocol:  p,
		options:   o,
		backend:   chooseBackend(cfg, &p),
		started:   time.Now(),
		checks:    context.Background(),
		report:    reporter{progress: progress, last: Update{Protocol: p.Name, Name: cfg.NameOf(p.Name)}},
		measured:  measure.NewPeriod(),
		series:    measure.NewSeries(smr.Time(cfg.Duration), seriesStep(cfg)),
		proposals: cfg.Proposals(),
	}
	if o.Events != nil {
		r.series.KeepRecent()
	}
	if o.Follower != nil {
		r.series.KeepUnread()
	}
	r.cfg.Colocated = o.Failovers != nil
	slices.SortStableFunc(r.proposals, func(a, b workload.Proposal) int { return cmp.Compare(a.At, b.At) })
	return r
}

// now returns the cluster's time, which is 0 while the cluster starts.
func (r *runner) now() smr.Time {
	if r.clients == nil {
		return 0
	}
	return r.clients.Now()
}

// step is the usual interval of the time series, and how often the runner checks on the cluster.
const step = smr.Time(100 * time.Millisecond)

// seriesStep returns the interval of the time series. With the usual one, two runs of a trace of one day would exceed
// the size limit of a result file.
func seriesStep(cfg *Config) smr.Time {
	if cfg.RateTrace != nil && cfg.Duration > time.Hour {
		return smr.Time(time.Second)
	}
	return step
}

// Limits on waiting. They are generous, because reaching one ends the run.
const (
	settleLimit = smr.Time(20 * time.Second)
	// backlogLimit ends the wait for the backlog of a warm-up that TCP is still delivering.
	backlogLimit = smr.Time(10 * time.Minute)
)

// ownLimits returns the time limits that the system has set for itself.
func (r *runner) ownLimits() cluster.Limits {
	if s, ok := r.system.(cluster.Limiter); ok {
		return s.Limits()
	}
	return cluster.Limits{}
}

// startLimit returns how long the cluster may take to start.
func (r *runner) startLimit() smr.Time {
	return cmp.Or(r.ownLimits().Start, cluster.UsualStartLimit(smr.Time(r.cfg.ElectionMax)))
}

// close releases the resources of the run.
func (r *runner) close(run *result.Run) {
	if r.watch != nil {
		r.watch.End()
	}
	if r.system != nil {
		_ = r.system.Close() // the verdict does not depend on a clean shutdown
	}
	if r.journal != nil {
		_ = r.journal.Close()
	}
	if err := r.logs.Close(); err != nil && run != nil {
		run.Warn(result.WarnRemark, "could not remove the log files: "+err.Error())
	}
}

// stopwatch measures the time in which this program actually runs, provided that it is read every
// step. A cluster cannot make progress while the program is suspended, so that time must not count
// against a limit.
type stopwatch struct{ last, ran smr.Time }

// at returns the time counted up to now.
func (s *stopwatch) at(now smr.Time) smr.Time {
	s.ran += min(max(now-s.last, 0), 2*step)
	s.last = now
	return s.ran
}

// await lets time pass until done() is true or the program has run for limit, and reports
// progress.
func (r *runner) await(ctx context.Context, phase Phase, limit smr.Time, done func() bool) (bool, error) {
	for start := r.patient.at(r.clients.Now()); ; {
		now := r.clients.Now()
		waited := r.patient.at(now) - start
		r.report.phase(phase, waited, limit)
		if waited >= limit {
			return false, nil
		}
		if ok, err := r.clients.Await(ctx, now+min(step, limit-waited), done); ok || err != nil {
			return ok, err
		}
		if err := r.connections.Err(r.cfg); err != nil {
			return false, err
		}
		if phase != Electing && phase != WarmingUp {
			continue
		}
		for _, s := range r.system.Replicas() {
			if s.Failed != nil {
				return false, fmt.Errorf("%v stopped before the measured period because its log failed: %w", s.ID, s.Failed)
			}
		}
	}
}

// leader returns the current leader, or None.
func (r *runner) leader() smr.NodeID {
	return cluster.Leader(r.system.Replicas(), r.protocol.Routing())
}
