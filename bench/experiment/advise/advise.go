// Package advise recommends how to deploy a replicated log: where to place the replicas and the
// leader, which timeouts to use, how long failover takes, and how much load the cluster can
// handle.
//
// [Run] answers these questions in order of dependency. It ranks placements with the formulas in
// the internal package placement and confirms the best ones in simulation (places.go). It then
// chooses timeouts for the best placement (timers.go). With both fixed, it measures the effect of
// failures, the maximum load, and the difference between protocols (cases.go, load.go), and the
// response time with the leader in each other region (leader.go).
// Protocols without a leader get their own placement and timers (alternatives.go). All
// candidates get the same workload and seeds, and package compare plans the number of seeds and
// judges the differences (versus.go). Each answer records the command that reproduces its runs.
package advise

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/advise/internal/placement"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Options describe the deployment to advise on.
type Options struct {
	// Config returns the user's configuration with further settings applied, given as alternating
	// names and values.
	Config func(settings ...string) (bench.Config, error)

	Nodes []int // candidate cluster sizes, in ascending order

	Protocols
	Notes []string // for the report

	// Run executes runs, as [bench.Run] does. Elections runs failover trials and records in its
	// result the command that repeats them.
	Run       func(context.Context, bench.Config, bench.Progress) (*result.File, error)
	Elections func(context.Context, []elections.Config) (*result.Elections, error)
	Progress  func(now string)
}

// Run computes the advice. If ctx is canceled, it returns only [bench.ErrInterrupted].
func Run(ctx context.Context, o Options) (*result.Advice, error) {
	base, err := o.Config()
	if err != nil {
		return nil, err
	}
	// Set GOGC once, because parallel runs would overwrite each other's setting.
	defer debug.SetGCPercent(debug.SetGCPercent(base.GOGC))
	a := &advisor{
		Options: o, base: base, responseSeeds: seeds, limiter: parallel.NewLimiter(runtime.GOMAXPROCS(0)),
		advice: &result.Advice{Schema: result.AdviceSchema, Started: time.Now().UTC().Format(time.RFC3339), Disk: describeDisk(&base), Notes: append([]string{}, o.Notes...)},
		sides:  map[string]compare.Side{},
	}
	a.advice.Protocol, a.advice.Leaderless, a.advice.Rate = o.Main.Name, !o.Main.Routing().HasLeader(), base.Rate
	a.assumeConflicts()
	a.planDisk()
	if mix := base.Operations(); mix.HasReads() {
		a.advice.Reads = &result.AdvisedReads{Share: mix.ReadShare(), Mode: string(cmp.Or(base.ReadMode, smr.ReadLog))}
	}
	a.ctx, a.cancel = context.WithCancelCause(ctx)
	defer a.cancel(nil)
	for _, step := range []func() error{a.places, a.timers, a.otherProtocols, a.failuresAndLoad, a.judge} {
		if err := step(); err != nil {
			a.cancel(err)
			a.running.Wait()
			if ctx.Err() != nil {
				return nil, bench.ErrInterrupted
			}
			return nil, err
		}
	}
	a.note(a.skipped...)
	a.advice.RunWarnings = a.countWarnings()
	a.advice.Environment = bench.Describe(&base)
	if note := base.MatrixNote(); note != "" {
		a.note(note)
	}
	return a.advice, nil
}

type advisor struct {
	Options
	base    bench.Config
	ctx     context.Context
	cancel  context.CancelCauseFunc
	running sync.WaitGroup // the work that [advisor.start] has begun
	limiter *parallel.Limiter
	advice  *result.Advice

	world   *placement.World // nil without a topology
	skipped []string         // why alternatives were not compared

	assumed   []string        // settings that complete the workload of all candidates
	layouts   [][]string      // settings of each place, without timers
	place     []string        // settings of the place that was chosen
	chosen    []string        // likewise, with the timers
	predicted []time.Duration // the response time of each place, by its round trips; nil without a topology
	factor    int             // index in factors of the election timeout that was chosen

	alternativeLayouts [][]string // settings of each alternative, without timers

	steady        time.Duration // the least duration of a run that measures a steady state
	responseSeeds int           // of each candidate without faults
	arrivalChecks []arrivalCheck
	atMaxLoad     *result.SweepPoint // nil if no load met the limit

	mu    sync.Mutex
	sides map[string]compare.Side // the runs so far, by the command that repeats them
}

// otherProtocols measures the response times of the rival and the alternatives.
func (a *advisor) otherProtocols() error {
	a.alternatives()
	a.rival()
	a.checkArrivals(&a.Main, &a.recommended().AdvisedRun, a.chosen)
	if err := a.wait(); err != nil {
		return err
	}
	if err := a.addResponseSeeds(); err != nil {
		return err
	}
	if r := a.advice.Rival; r != nil {
		r.Response[0] = a.recommended().AdvisedRun
		r.Names = [2]string{a.side(&r.Response[0]).Name, a.side(&r.Response[1]).Name}
	}
	return nil
}

// failuresAndLoad measures the failures and the maximum load, all in parallel.
func (a *advisor) failuresAndLoad() error {
	a.crashes()
	a.etcd()
	a.otherLeaders()
	a.start(a.load)
	a.start(a.cases)
	if err := a.wait(); err != nil {
		return err
	}
	if err := a.addReturn(); err != nil {
		return err
	}
	for _, c := range a.arrivalChecks {
		a.note(c.notes()...)
	}
	mainCrash := a.recommended().Crash
	*mainCrash = a.advice.LeaderCrash().AdvisedRun
	_, crashes := a.compared()
	_, err := a.addSeeds(crashes, caseMetrics, crashSeeds)
	a.advice.LeaderCrash().AdvisedRun = *mainCrash
	return err
}

// start begins work in the background. An error cancels all other work.
func (a *advisor) start(work func() error) {
	a.running.Go(func() {
		if err := work(); err != nil {
			a.cancel(err)
		}
	})
}

// wait waits for all background work, and returns the first error.
func (a *advisor) wait() error {
	a.running.Wait()
	return context.Cause(a.ctx)
}

// carryOut waits for a free CPU and enough memory, and runs cfg.
func (a *advisor) carryOut(ctx context.Context, cfg bench.Config, p bench.Progress) (*result.File, error) {
	release := a.limiter.Acquire(parallel.RunMemory(&cfg))
	defer release()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return a.Run(ctx, cfg, p)
}

// run starts to simulate the workload of all candidates with further settings. After [advisor.wait], into
// holds a summary of the metrics.
func (a *advisor) run(into *result.AdvisedRun, now string, metrics []string, settings ...string) {
	a.start(func() error {
		cfg, err := a.Config(slices.Concat(a.assumed, settings)...)
		if err != nil {
			return err
		}
		if len(cfg.Protocols) != 1 {
			return fmt.Errorf("a candidate has the protocols %q, but must have exactly one", cfg.Protocols)
		}
		a.Progress(now)
		file, err := a.carryOut(a.ctx, cfg, nil)
		if err != nil {
			return err
		}
		return a.record(into, &cfg, file, metrics)
	})
}

// record keeps the runs of cfg for the comparisons, and summarizes them in into.
func (a *advisor) record(into *result.AdvisedRun, cfg *bench.Config, file *result.File, metrics []string) (err error) {
	into.More = config.Command("run", config.RerunFlags(*cfg))
	a.mu.Lock()
	a.sides[strings.Join(into.More, " ")] = compare.Side{Name: cfg.Protocols[0], Config: *cfg, File: file}
	a.mu.Unlock()
	runs := sideOf(file, cfg)
	into.Overloaded = runs.Unsteady(true)
	into.Stalled = into.Overloaded && runs.MostlyStalled()
	into.Values, err = measured(file, cfg.Protocols[0], metrics)
	return err
}

// respond starts to measure the response times of a candidate without faults.
func (a *advisor) respond(into *result.AdvisedRun, now string, settings ...string) {
	commands := float64(samples)
	if r := a.advice.Reads; r != nil && r.Share < 1 {
		commands = min(max(commands, tailSamples/min(r.Share, 1-r.Share)), mostSamples)
	}
	length := a.steady
	predictsEtcd := a.advice.Etcd != nil && into == &a.advice.Etcd.Usual
	if a.base.DatabaseSync > 0 || predictsEtcd {
		// With a database, responses pause for up to three syncs. That must be at most 2% of a run.
		const leastSyncs = 150
		length = max(length, (leastSyncs * a.base.SyncLatency).Round(time.Second))
	}
	a.run(into, now, latencies, slices.Concat(settings, []string{"duration", a.atLeast(commands, length), "repeat", strconv.Itoa(a.responseSeeds)})...)
}

// sideOf returns the runs of cfg as a side of a comparison.
func sideOf(file *result.File, cfg *bench.Config) result.Side {
	side := result.Side{Good: len(file.Runs)}
	for i := range file.Runs {
		side.Samples = append(side.Samples, compare.SampleOf(&file.Runs[i], cfg, i))
	}
	return side
}

// measured summarizes metrics over the runs of a protocol.
func measured(file *result.File, protocol string, metrics []string) (map[string]result.Seeds, error) {
	found := map[string]result.Seeds{}
	for _, name := range metrics {
		var known []float64
		var figures []values.Figure
		for i := range file.Runs {
			r := &file.Runs[i]
			if r.Protocol != protocol {
				continue
			}
			if err := r.Err(); err != nil {
				return nil, fmt.Errorf("%s, seed %d: %w", protocol, r.Seed, err)
			}
			if f, ok := values.Of(r, name); ok {
				known, figures = append(known, f.Value), append(figures, f)
			}
		}
		if len(known) > 0 {
			s := stat.Summarize(known)
			found[name] = result.Seeds{
				Count: s.Count, Low: s.Min, Median: s.Median, High: s.Max, Mean: new(stat.Mean(known)),
				AtLeast: values.Median(figures).AtLeast, HighAtLeast: values.AnyAtLeast(figures),
			}
		}
	}
	return found, nil
}

func duration(d time.Duration) string { return workload.FormatDuration(d) }

// atLeast returns the duration needed for the given number of commands, but at least shortest.
func (a *advisor) atLeast(commands float64, shortest time.Duration) string {
	d := time.Duration(commands / max(a.base.Rate, 1) * float64(time.Second))
	return duration(max(shortest, d.Round(time.Second)))
}

// recommended returns the recommended placement.
func (a *advisor) recommended() *result.AdvisedPlace { return &a.advice.Places[a.advice.Place] }

// note adds sentences to the notes of the advice.
func (a *advisor) note(texts ...string) { a.advice.Notes = append(a.advice.Notes, texts...) }
