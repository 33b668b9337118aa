package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// The default limits for live runs of a program. Its throughput and tail latency have none, because they
// depend too much on pipes and process scheduling.
var (
	// programLimits detect added round trips.
	programLimits = []string{"response.p50<=+20%"}
	// messageLimits apply if the messages of the nodes can be counted.
	messageLimits = []string{"messages/commit<=+20%"}
	// byteLimits take their place for nodes that use the proxy.
	byteLimits = []string{"wire_bytes/commit<=+20%"}
	// usageLimits apply if the operating system reports the usage of the nodes.
	usageLimits = []string{"node_cpu/op<=+40%", "node_peak_rss<=+25%"}
	// failoverLimits apply to the runs with a fault. They limit the outage, which is known even if the
	// nodes do not report their elections. The limit is wide because election timeouts are random.
	failoverLimits = []string{"unavailable<=+50%"}
)

// steadyLimits returns the default limits on the figures that are known, and lists the others in g as skipped.
func (l liveLayer) steadyLimits(g *ledger, m measurable) []string {
	limits := programLimits
	add := func(known bool, more []string, figures, whyUnknown string) {
		if known {
			limits = slices.Concat(limits, more)
		} else if !hasLiveThresholds(l.Thresholds) {
			g.Skipped = append(g.Skipped, result.GateSkip{Source: l.Against, Run: "steady load", Metric: figures, Why: whyUnknown})
		}
	}
	add(!m.opaque, messageLimits, "messages/commit", "messages cannot be counted for nodes that open their own connections")
	if m.opaque {
		add(m.hasBytes, byteLimits, "bytes", "they can be counted only for connections through the proxy")
	}
	add(m.hasUsage, usageLimits, "CPU time and memory", "the operating system did not report them for the nodes")
	return limits
}

// compareProgramsLive compares the two programs in live runs, unless the network is simulated. With the standard
// suite and the default limits, the steady load gets half of the budget, and failovers get the rest. It
// leaves out the failovers that a saved baseline judges.
func (l liveLayer) compareProgramsLive(ctx context.Context, g *ledger, sides programs, saved ...*Source) error {
	if l.Config.Network == bench.NetworkSim || l.skipsLiveRuns(g) {
		return nil
	}
	limits := l.steadyLimits(g, sides.measurable)
	var test failureTest
	trial := Trial{
		Source: l.Against, Config: l.Config, Old: test.observe(0, sides.old), New: test.observe(1, sides.now),
		Pairs: l.Pairs, Deadline: time.Now().Add(l.Budget), Progress: l.Progress.Pair,
	}
	afterFault := failureTest{afterFault: true}
	withoutFaults := trial
	if len(l.Config.Faults) > 0 {
		trial.Old = afterFault.observe(0, trial.Old)
		trial.New = afterFault.observe(1, trial.New)
	}
	var faults []liveFault
	if l.Suite && !hasLiveThresholds(l.Thresholds) {
		faults = unsavedFaults(g, saved)
	}
	budget := l.Budget
	if faults != nil {
		budget /= 2
	}
	steadyErr := l.compareLive(ctx, g, trial.Old, trial.New, mustParse(limits...), budget)
	if steadyErr != nil && !errors.Is(steadyErr, ErrBudget) {
		return steadyErr
	}
	if len(l.Config.Faults) > 0 {
		if err := addFailures(ctx, g, trial, &afterFault, ""); err != nil {
			return err
		}
	}
	if err := addFailures(ctx, g, withoutFaults, &test, ""); err != nil {
		return err
	}
	if steadyErr != nil {
		return steadyErr
	}
	for _, f := range faults {
		if g.regressed() {
			g.skipAfterRegression(l.Against, "live failovers", f.workload)
		} else if err := l.compareFailovers(ctx, g, trial, sides, f); err != nil {
			return err
		}
	}
	return nil
}

// addFailures adds the check of [liveFailures] to g.
func addFailures(ctx context.Context, g *ledger, t Trial, test *failureTest, workload string) error {
	checks, err := liveFailures(ctx, t, test)
	for _, c := range checks {
		c.run.workload = workload
		g.add(c)
	}
	return err
}

// liveFault is a workload of the live suite that takes the leader out of service for the rest of the run.
type liveFault struct{ workload, fault string }

var liveFaults = []liveFault{{"crash", "crash leader"}, {"partition", "isolate leader"}}

// unsavedFaults returns the live faults whose workload is not among the saved baselines, and lists the others
// in g as skipped. A simulation judges an outage more precisely, and --update can accept a longer one.
func unsavedFaults(g *ledger, saved []*Source) (faults []liveFault) {
	var judges []string
	for _, f := range liveFaults {
		i := slices.IndexFunc(saved, func(s *Source) bool {
			return s.workloadName() == f.workload && slices.ContainsFunc(s.simulated(), func(r *result.Run) bool {
				return r.Protocol == smr.ExecName && failsOver(&s.Config, r)
			})
		})
		if i < 0 {
			faults = append(faults, f)
			continue
		}
		g.uses[saved[i]] = applied
		judges = append(judges, saved[i].Name)
	}
	if judges != nil {
		why := "live faults were not run, because gate --baseline judges the outages with " + listFiles(judges)
		g.Skipped = append(g.Skipped, result.GateSkip{Source: g.Against, Run: "failover", Why: why, Reason: result.SkipSavedSuite})
	}
	return faults
}

// The live failover runs last from shortestFailover to longestFailover, times [suite.timeScale].
// A node may have timeouts of its own.
const (
	shortestFailover = time.Second
	longestFailover  = 16 * time.Second
)

// failoverWarmup returns a warm-up of 100ms to 900ms that varies with the seed of a pair. Some libraries
// check for a silent leader only periodically. A crash at a fixed time after the first election would always
// meet the same phase of that timer, which can hide most of a change to the timeout.
func failoverWarmup(seed uint64) time.Duration {
	return 100*time.Millisecond + time.Duration(seed%5)*200*time.Millisecond
}

// failovers runs the failovers of one program.
type failovers struct {
	run      Program
	duration time.Duration // of the next run
}

// measure runs c. An outage that outlasts a run is only a lower bound, so it doubles the duration and tries
// again, up to limit. Later runs keep the longer duration.
func (f *failovers) measure(ctx context.Context, c bench.Config, limit time.Duration) (*result.File, error) {
	c.Warmup = failoverWarmup(c.Seed)
	for {
		c.Duration = f.duration
		file, err := f.run(ctx, c)
		if err != nil || !file.Runs[0].UnavailableAtLeast || f.duration >= limit {
			return file, err
		}
		f.duration *= 2
	}
}

// compareFailovers repeats a trial with a fault, and compares the outages and the failed commands. It skips them if
// the revision's program does not recover from that fault.
func (l liveLayer) compareFailovers(ctx context.Context, g *ledger, t Trial, sides programs, f liveFault) error {
	timeScale := suite(l).timeScale()
	t.Thresholds = l.allowing(g, mustParse(failoverLimits...))
	t.Config.Faults = []string{f.fault + " at 100ms"}
	t.Config.Duration = shortestFailover * timeScale
	t.Config.Delay = time.Millisecond // A long delay causes split votes, which add noise.
	old := failovers{run: sides.old, duration: t.Config.Duration}
	now := failovers{run: sides.now, duration: t.Config.Duration}
	t.Old = func(ctx context.Context, c bench.Config) (*result.File, error) {
		return old.measure(ctx, c, longestFailover*timeScale)
	}
	t.New = func(ctx context.Context, c bench.Config) (*result.File, error) {
		return now.measure(ctx, c, 4*old.duration) // A lower bound of this size already exceeds the limit.
	}
	file, err := t.one(ctx, t.Config, 0)
	if errors.Is(err, bench.ErrInterrupted) {
		return err
	}
	if err != nil || file.Runs[0].UnavailableAtLeast {
		why := fmt.Sprintf("the revision's program did not recover from %q within %v", f.fault, old.duration)
		if err != nil {
			why = fmt.Sprintf("%q did not work with the revision's program: %v", f.fault, err)
		}
		g.Skipped = append(g.Skipped, result.GateSkip{Source: l.Against, Run: "failover", Why: why})
		g.noteUnrun(f.workload, t.Config.Protocols...)
		return nil
	}
	now.duration = old.duration
	test := failureTest{afterFault: true}
	t.Old = test.observe(0, t.Old)
	t.New = test.observe(1, t.New)
	checks, err := l.measure(ctx, g, t)
	if errors.Is(err, ErrBudget) && f != liveFaults[0] { // One kind of failover is enough for a verdict.
		g.Unmeasured = nil
		g.Warnings = append(g.Warnings, fmt.Sprintf("--budget left no time for the live runs with %q.", f.fault))
		g.noteUnrun(f.workload, t.Config.Protocols...)
		return nil
	}
	for _, c := range checks {
		c.run.workload = f.workload
		g.add(c)
		if c.outcome != outcomeInconclusive {
			g.noteFeatures(&t.Config, file.Runs)
		}
	}
	if err != nil || g.regressed() {
		return err
	}
	return addFailures(ctx, g, t, &test, f.workload)
}
