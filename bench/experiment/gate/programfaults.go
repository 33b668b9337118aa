package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// liveFault is a workload of the live suite that takes the leader out of service for the rest of the run.
type liveFault struct{ workload, fault string }

var liveFaults = []liveFault{{"crash", "crash leader"}, {"partition", "isolate leader"}}

// leastFaultRate is the lowest rate, in commands per second, at which an outage is measured. An outage begins with the
// first command that is due, so rarer commands would miss most of it.
const leastFaultRate = 10

// chooseFaults returns the gate's own faults. If there are none, and the user has none either, it lists the reason in g.
func (p *programGate) chooseFaults(g *ledger, saved []*Source) []liveFault {
	c := &p.config
	hasScenario := !p.Suite && len(p.Replacing) == 0
	var why string
	switch {
	case len(c.Faults) > 0:
		return nil
	case hasScenario:
		why = "the scenario has no fault"
	case slices.Contains(p.Named, "fault"):
		why = "--fault none leaves out the runs with faults"
	case c.LoadVaries():
		why = "the gate adds no faults to a varying load; add one, such as --fault 'crash leader at 1s'"
	case c.Rate > 0 && c.Rate < leastFaultRate:
		why = fmt.Sprintf("the load is too light to show an outage; use --rate %d/s or more", leastFaultRate)
	default:
		return unsavedFaults(g, saved)
	}
	g.skipRun(p.Against, "failover", why)
	return nil
}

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

// The live failover runs last at least shortestFailover, and at most longestFailover times [suite.timeScale].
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
	overruns int           // the runs that their outage has outlasted
}

// measure runs c. An outage that outlasts a run is only a lower bound, so it doubles the duration and tries again, up to
// limit. A single overrun may be a split vote. After further ones, later runs are longer from the start, because
// repeating the runs with long outages would hide them.
func (f *failovers) measure(ctx context.Context, c bench.Config, limit time.Duration) (*result.File, error) {
	c.Warmup = failoverWarmup(c.Seed)
	c.Duration = f.duration
	file, err := f.run(ctx, c)
	for err == nil && values.LongestOutage(&file.Runs[0]).AtLeast && c.Duration < limit {
		f.overruns++
		c.Duration *= 2
		file, err = f.run(ctx, c)
	}
	if err == nil && f.overruns > 1 {
		outage := time.Duration(values.LongestOutage(&file.Runs[0]).Value)
		f.duration = min(c.Duration, max(f.duration, outage)*3/2)
	}
	return file, err
}

// failoverTrial returns the trial of a fault, and the runs of the revision and of the working tree that it uses.
// Of the user's thresholds, only those on outages apply to it.
func (p *programGate) failoverTrial(g *ledger, f liveFault) (t Trial, old, now *failovers) {
	duration := max(shortestFailover, p.config.ElectionMax*3/2)
	old = &failovers{run: p.sides.old, duration: duration}
	now = &failovers{run: p.sides.now, duration: duration}
	runOld := func(ctx context.Context, c bench.Config) (*result.File, error) {
		return old.measure(ctx, c, longestFailover*suite{p.Options}.timeScale())
	}
	runNew := func(ctx context.Context, c bench.Config) (*result.File, error) {
		return now.measure(ctx, c, 4*old.duration) // A lower bound of this size already exceeds the limit.
	}
	own := lists.Filter(p.Thresholds, func(t stat.Threshold) bool { return t.Metric.Kind == measure.LongestGap })
	defaults := g.defaultLimits(&p.config, mustParse(outageLimitOf(&p.config)), p.Allow)
	t = p.trial(runOld, runNew, chooseLimits(own, defaults, p.KeepDefaults).applied())
	t.Config = p.config
	t.Config.Faults = []string{f.fault + " at 100ms"}
	t.Config.Duration = duration
	t.expected = failoverWarnings
	if p.hasDefaultDelay() {
		t.Config.Delay = time.Millisecond // A long delay causes split votes, which add noise.
	}
	return t, old, now
}

// compareFailovers runs a fault, and compares the outages and the failed commands. It skips them if the fault does not
// suit the nodes, or if the revision's program does not recover from it.
//
// Beside flags that replace the standard suite, the user has not asked for these runs. They can then find a
// regression, but never leave the gate undecided.
func (p *programGate) compareFailovers(ctx context.Context, g *ledger, f liveFault) error {
	p.Progress.Stage("comparing live runs with " + strconv.Quote(f.fault))
	skip := func(format string, args ...any) error {
		g.skipFailover(f, fmt.Sprintf(format, args...))
		return nil
	}
	t, old, now := p.failoverTrial(g, f)
	var checks []*check
	file, err := t.one(ctx, t.Config, 0)
	if err == nil && values.LongestOutage(&file.Runs[0]).AtLeast {
		return skip("the revision's program did not recover from %q within %v", f.fault, old.duration)
	}
	if err == nil {
		now.duration = old.duration
		checks, err = p.measureFailovers(ctx, g, t)
	}
	revisionFailed := errors.Is(err, errOldSide) && (file == nil || !p.Suite)
	isOptional := !p.Suite || f != liveFaults[0] // One kind of failover is enough for a verdict.
	switch refusal, refused := errors.AsType[*program.LinksError](err); {
	case refused:
		return skip("%q is not possible, because %s", f.fault, refusal.Reason)
	case revisionFailed:
		return skip("%q did not work with the revision's program: %v", f.fault, err)
	case errors.Is(err, ErrNothing):
		return skip("the runs with %q have no value for %s", f.fault, t.Thresholds[0].Metric.Name)
	case errors.Is(err, ErrBudget) && isOptional:
		g.Unmeasured = nil
		g.warnf("--budget left no time for the live runs with %q; %s.", f.fault, fitBudget)
		g.noteUnrun(f.workload, smr.ExecName)
		return nil
	}
	for _, c := range checks {
		c.run.workload = f.workload
		if c.outcome != outcomeInconclusive || p.Suite {
			g.add(c)
			continue
		}
		g.warnf("%d pairs of live runs with %q could not show whether %s is within its threshold.",
			c.pairs, f.fault, c.metric.Name)
		g.noteUnrun(f.workload, smr.ExecName)
	}
	g.noteLiveFeatures(&t.Config, file, checks)
	return err
}

// measureFailovers returns the check of the outage, and that of the failed commands unless the first has failed.
func (p *programGate) measureFailovers(ctx context.Context, g *ledger, t Trial) ([]*check, error) {
	test := failureTest{afterFault: true}
	t.Old = test.observe(0, t.Old)
	t.New = test.observe(1, t.New)
	checks, err := p.measure(ctx, g, p.timed(t, p.timeLeft()))
	if err != nil || slices.ContainsFunc(checks, (*check).failed) {
		return checks, err
	}
	failures, err := liveFailures(ctx, p.timed(t, p.timeLeft()), &test)
	return append(checks, failures...), err
}

// skipFailover lists the runs with a fault as skipped and as not covered.
func (g *ledger) skipFailover(f liveFault, why string) {
	g.skipRun(g.Against, "failover", why)
	g.noteUnrun(f.workload, smr.ExecName)
}

// judgedFailover reports whether the gate has decided about a failover of the program.
func (g *ledger) judgedFailover() bool {
	isTrial := func(c *check) bool { return c.run.elections && c.run.protocol == smr.ExecName }
	return slices.Contains(g.used, featureUse{result.FeatureFailover, smr.ExecName}) || slices.ContainsFunc(g.checks, isTrial)
}

// limitsOutage reports whether a check judges how long a fault stops the service.
func limitsOutage(c *check) bool {
	return c.metric.Kind == measure.LongestGap || c.metric.Kind == measure.PerFailover
}

// noteOmittedFailover lists failover as not covered if the gate has checked a program, but none of its failovers. The
// usual list lacks it for a program that cannot be simulated.
func (g *ledger) noteOmittedFailover(o *Options) {
	c := g.Coverage
	isListed := lists.Find(c.OmittedFeatures, func(f result.GateFeature) bool { return f.Name == result.FeatureFailover }) != nil
	if o.Exec != "" && !g.judgedFailover() && !isListed {
		c.OmittedFeatures = append(c.OmittedFeatures, result.GateFeature{Name: result.FeatureFailover, Protocols: []string{smr.ExecName}})
	}
}
