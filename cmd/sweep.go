//go:build !js

package cmd

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/sweepreport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Defaults of sweeps.
const (
	liveRepeat   = 3
	liveDuration = 2 * time.Second
	liveWarmup   = 500 * time.Millisecond
)

// sweeping holds the arguments of consbench sweep.
type sweeping struct {
	*invocation
	over      config.Repeated
	findMax   config.Repeated
	findMin   config.Repeated
	precision float64
	metrics   []string
	jobs      int

	failOnError bool
}

const sweepAbout = `Run a benchmark for each value of one or two settings. The report is a table of
throughput and latency that compares the curves with the first one. It names the
load at which latency starts to rise (the knee) and the load at which the
cluster is overloaded. --verbose adds a plot and a table for each curve.

With --find-max, the sweep instead searches for the highest value of one setting
at which the run meets a threshold, such as one on latency. --find-min
searches for the lowest value, such as the least bandwidth that is enough.

SCENARIO is a scenario or a result of consbench run with the other settings.`

const sweepExamples = `  consbench sweep -p raft,multipaxos --over clients=1..1024:log11
  consbench sweep cluster.yaml --over nodes=3,5,7
  consbench sweep --network inproc --over rate=10k..1M:log8
  consbench sweep --cost epyc --over rate=10k..1M:log8
  consbench sweep --network tcp --over clients=1,4,16 --over size=64B,16KiB
  consbench sweep --over nodes=3,5,7 --cost epyc --clients max
  consbench sweep --over nodes=3,5,7,9 --over delay=1ms,10ms
  consbench sweep --over nodes=3,5,7 --metrics commit.p99 --svg nodes.svg
  consbench sweep --network inproc --find-max 'p99<=5ms' --over rate=10k..2M
  consbench sweep --find-min 'throughput>=20k/s' --over clients=1..256`

const sweepGrammar = `
SETTING is a flag name without the dashes. VALUES is a list or a numeric range:
  --over clients=1,2,4,8         a list
  --over rate=1k..100k:log8      8 logarithmically spaced values
  --over delay=1ms..10ms:lin4    4 evenly spaced values
  --over rate=1k..100k           the range of --find-max or --find-min
The first --over is the x-axis. A second --over draws one curve for each of its
values. If you omit --over, --find-max searches rate=1k..10M. In a simulation
without --cost or --bandwidth, nothing limits throughput, so the default range
is only rate=1k..64k. With --rate-file, it is rate-scale=1..20. In a range of
election-timeout, a value such as 100ms stands for the timeouts 100ms-200ms.
`

const sweepEnding = `
The knee is the point with the highest ratio of throughput to mean response time
(Kleinrock 1979). A run with --rate is overloaded if the cluster acknowledges
less than 98% of that rate, so that the backlog grows. Simulated runs are
deterministic and run in parallel, and a search starts its likely next runs on
idle CPUs. Live runs execute one at a time.

Exit status: 0 success, 1 failure, 2 usage error, 3 a run was INCORRECT,
4 the runs cannot show that the threshold holds, 130 interrupted (completed runs
are kept). A sweep fails if all runs of a curve fail, or if no value meets the
threshold. Without a threshold, it also fails if a run is UNDECIDED, which
means that a correctness check could not be completed. With --fail-on-error, it
fails if any run fails or is UNDECIDED.
With an external cluster: 1 a run was ABORTED to protect the cluster, 5 a run
left the cluster UNHEALTHY.
`

func (p program) sweepCommand() command {
	k, out := &sweeping{jobs: runtime.GOMAXPROCS(0)}, &output{saves: "the sweep and all samples", hasPlots: true, hasCharts: true}
	return command{
		use: "sweep [SCENARIO ...] --over SETTING=VALUES [flags]", short: "vary a setting and plot throughput and latency",
		about: sweepAbout, examples: sweepExamples, ending: sweepEnding,
		intro:  func(int) string { return sweepGrammar },
		groups: slices.Concat([]string{"Sweep"}, config.Groups, []string{"Output"}),
		output: out,
		checkArgs: func(args []string) error {
			for _, arg := range args {
				if strings.Contains(arg, "=") && !scenario.Is(arg) {
					return fmt.Errorf("unexpected argument %q: did you mean --over %s?", arg, config.Quote(arg))
				}
			}
			return p.checkScenarios(args)
		},
		settings:      slices.Concat(k.runSettings(), out.settings(), k.settings()),
		takesScenario: true,
		settingsUse:   config.InSweep,
		varies:        k.varies,
		ignores:       k.replaces,
		prepare: func(c *invocation) (action, error) {
			k.invocation = c
			if inheritsPeak(c.scenario, c.Input) {
				k.replaceSavedPeak()
			}
			o, err := k.options(out)
			if err == nil {
				err = c.refuseLiveOnly(&o.Base, func(setting string) bool { return sweepsSeveral(o.Over, setting) })
			}
			if err == nil && len(o.Objective) == 0 && c.addFailover(k.timeoutConfigs(o.Over), !c.IsSet("duration")) {
				o, err = k.options(out)
			}
			return func(ctx context.Context, ex *execution) (*outcome, error) {
				return k.runAtSuitableLoad(ctx, ex, o, out)
			}, err
		},
	}
}

// sweepsSeveral reports whether one of the axes has several values of a setting.
func sweepsSeveral(over []sweep.Axis, setting string) bool {
	return slices.ContainsFunc(over, func(a sweep.Axis) bool { return a.Setting == setting && len(a.Values) != 1 })
}

// timeoutConfigs returns the configuration of each election timeout, if a sweep varies only that.
func (k *sweeping) timeoutConfigs(over []sweep.Axis) []config.Config {
	if len(over) != 1 || over[0].Setting != "election-timeout" {
		return nil
	}
	return lists.Map(over[0].Values, func(v sweep.Value) config.Config {
		c, _ := k.With(over[0].Setting, v.Text).Resolve()
		return c
	})
}

// runSettings returns the settings of consbench run with this command's defaults.
func (k *sweeping) runSettings() config.Settings {
	return config.RunSettings.With(func(s *config.Setting) {
		switch s.Name {
		case "duration":
			s.DefaultLive(liveDuration, hasFaults)
		case "warmup":
			s.DefaultLive(liveWarmup, hasFaults)
		case "repeat":
			s.Help, s.DefaultHelp = "number of runs for each value, with consecutive seeds", "6 where a simulation needs them for verdicts, else 1; 3 in live runs"
			s.Derive = func(c *config.Config, _ config.IsSet) {
				if c.Network != bench.NetworkSim {
					c.Repeat = liveRepeat
				}
			}
		}
	})
}

// settings returns the settings that only this command has.
func (k *sweeping) settings() config.Settings {
	return grouped("Sweep", config.Settings{
		{
			Name: "over", FlagOnly: true,
			Help: "the setting to vary and its values; can be given twice",
			Kind: "setting=values", Example: "rate=1k..100k:log8",
			Var: &k.over,
		},
		{
			Name: "find-max", FlagOnly: true,
			Help: "find the highest value in the --over range that meets this threshold, such as 'p99<=5ms' (repeat the flag to require several)",
			Kind: "metric<=value", Example: "p99<=5ms",
			Var: &k.findMax,
		},
		{
			Name: "find-min", FlagOnly: true,
			Help: "like --find-max, but find the lowest value",
			Kind: "metric<=value", Example: "p99<=5ms",
			Var: &k.findMin,
		},
		{
			Name: "precision",
			Help: "stop the search when a passing value and a failing value are this close",
			Kind: "percent", Example: "2%", DefaultHelp: "2% in simulation, 5% in live runs",
			Var: (*workload.Probability)(&k.precision),
		},
		{
			Name: "metrics", FlagOnly: true,
			Help: "metrics to show in the tables and charts instead of throughput and latency",
			Kind: "names", Example: "throughput,p99,messages/commit",
			Var: &k.metrics,
		},
		failOnErrorSetting(&k.failOnError),
		verboseSetting(new(bool), "also show the plot, a table for each curve and the machine"),
		{
			Name: "jobs", Aside: true,
			Help:    "number of simulated runs to execute in parallel, as far as memory allows",
			Example: "2", DefaultHelp: "number of CPUs",
			Var: &k.jobs,
		},
	})
}

// run runs the sweep and builds its report.
func (k *sweeping) run(ctx context.Context, ex *execution, o sweep.Options) (*outcome, error) {
	adoptFloors(o.Base.Dir)
	bench.Floors(o.Base.Dir) // measure the hardware before parallel runs start
	o.Progress = ex.progress.sweep
	o.Run = ex.runner(k.protocols)
	rerun := k.rerun(&o)
	annotate := func(file *result.Sweep) any {
		file.Metrics = lists.Map(o.Metrics, func(m measure.Metric) string { return m.Name })
		file.Rerun = rerun
		return file
	}
	o.Interim = experimentSaver(ex, o.Base.Network, annotate)
	file, err := sweep.Run(ctx, o)
	if file == nil {
		return nil, failed(err)
	}
	out := &outcome{file: annotate(file)}
	file.Rerun = keepSweepDefaults(file, file.Rerun)
	file.Rerun = ex.loops.appendFlag(file.Rerun)
	file.Notes = append(file.Notes, ex.loops.notes()...)
	out.document = sweepreport.Sweep(file, o.Metrics, file.Rerun)
	out.status, out.messages = judgeSweep(file, ex.status())
	if k.failOnError {
		out.requireValidRuns(finding.FailedRunsOfSweep(file))
	}
	file.Exit = out.status
	return out, nil
}

// rerun returns the command of a sweep, without the flags that depend on its result.
func (k *sweeping) rerun(o *sweep.Options) []string {
	flags := config.RerunFlags(o.Base)
	// A search chooses the duration and the warm-up unless a flag sets them, even to their defaults.
	loses := func(name string) bool {
		return k.IsSet(name) && !slices.ContainsFunc(flags, func(f config.Flag) bool { return f.Setting.Name == name })
	}
	losesDuration := len(o.Objective) > 0 && loses("duration")
	losesNetwork := slices.ContainsFunc(liveOnlySettings, func(setting string) bool { return sweepsSeveral(o.Over, setting) })
	// A flag can have the default of the base configuration, although a swept value would give it another one.
	losesDerived := slices.ContainsFunc(k.RunFlags(), func(f config.Flag) bool {
		return f.Setting.Derive != nil && f.Setting.Name != "duration" && loses(f.Setting.Name)
	})
	if o.Base.Saturate || losesDuration || losesNetwork || losesDerived || loses("clients") {
		flags = k.With("seed", fmt.Sprint(o.Base.Seed)).RunFlags()
	}
	if k.scenario != nil {
		flags = k.RunFlags()
	}
	return k.commandLine("sweep", k.CommandFlags(), flags)
}

// judgeSweep returns the exit status of a sweep and the errors that explain it. A search expects
// to overload the cluster, so its undecided runs only miss the objective.
func judgeSweep(s *result.Sweep, signalled int) (int, []error) {
	runs := 0
	count, first := map[string]int{}, map[string]string{} // by status
	var none, inconclusive []error
	p := problems{}
	base := s.Config.Value()
	for _, c := range s.Curves {
		name := base.NameOf(c.Protocol)
		for _, point := range c.Points {
			for _, sample := range point.Samples {
				runs++
				p.addSafety(name, &sample.Sample)
				if count[sample.Status]++; count[sample.Status] == 1 {
					first[sample.Status] = fmt.Sprintf("%s, %s %s, seed %d: %s", name, s.Over[0].Setting, point.Value, sample.Seed, sample.Detail)
				}
			}
		}
		if doubts := c.Doubts(); len(doubts) > 0 {
			inconclusive = append(inconclusive, fmt.Errorf("%s: the threshold is inconclusive at %s %s, because %s",
				name, s.Over[0].Setting, c.Found.Value, doc.And(doubts)))
		}
		if c.Found != nil && c.Found.Value == "" && c.Found.Missed() != "" && c.Found.Unfinished == "" {
			none = append(none, fmt.Errorf("%s: no tested value of %s meets the threshold", name, s.Over[0].Setting))
		} else if why := whyAllFailed(&c); why != "" {
			none = append(none, fmt.Errorf("%s: all runs failed: %s", finding.CurveName(s, &c), why))
		}
	}
	if n := count[result.Undecided]; n > 0 && (len(s.Objective) == 0 || count[result.Good] == 0) {
		p.add(result.OutcomeUndecided, "%d of %d runs were UNDECIDED: %s", n, runs, first[result.Undecided])
	}
	switch n := count[result.Incorrect]; {
	case n > 0:
		p.add(result.OutcomeIncorrect, "%d of %d runs were INCORRECT: %s", n, runs, first[result.Incorrect])
	case s.Interrupted:
		p.add(result.OutcomeInterrupted, "interrupted: the result contains only the completed runs")
	case count[result.Failed] == runs:
		p.add(result.OutcomeFailed, "all runs failed: %s", first[result.Failed])
	default:
		p[result.OutcomeFailed] = none
	}
	status, messages := p.exit(signalled)
	if status == exitGood && len(inconclusive) > 0 {
		return exitInconclusive, inconclusive
	}
	return status, messages
}

// whyAllFailed returns the error of the first run of a curve if all its runs have failed, and otherwise "".
func whyAllFailed(c *result.SweepCurve) string {
	samples := lists.FlatMap(c.Points, func(p result.SweepPoint) []result.SweepSample { return p.Samples })
	if len(samples) == 0 || slices.ContainsFunc(samples, func(s result.SweepSample) bool { return s.Status != result.Failed }) {
		return ""
	}
	return samples[0].Detail
}

// sweep shows the progress of a sweep.
func (p *progress) sweep(s sweep.Progress) {
	done := workload.Count(uint64(s.Done))
	if s.Of > 0 {
		done += " of " + workload.Count(uint64(s.Of))
	}
	p.tell(done + " runs  " + s.Now)
}
