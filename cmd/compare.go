//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/comparereport"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Defaults of comparisons.
const (
	simulatedPairs = 1
	maxPairs       = 10_000

	// Many short pairs give narrower confidence intervals than a few long ones.
	pairDuration = 500 * time.Millisecond
	pairWarmup   = 200 * time.Millisecond
)

// hasSchedule reports whether a run has a varying load or faults, which need the full duration.
func hasSchedule(c *config.Config) bool { return c.LoadVaries() || hasFaults(c) }

func hasFaults(c *config.Config) bool { return len(c.Faults) > 0 }

// comparing holds the arguments of consbench compare.
type comparing struct {
	pairs        int
	all          bool
	failOnError  bool
	metrics      []string
	scenarioList string    // the value of --scenarios
	tableSides   []sideArg // with --scenarios, the parsed arguments

	scenarios   bool // at least one side is a scenario
	repeat      int  // the highest repeat count of any side
	anyDuration bool // nothing fixes the duration of the runs
	onlyFaults  bool // nothing but their faults does
	anyWarmup   bool // nothing fixes their warm-up
	anyLoad     bool // nothing describes their load

	results []string // the saved results that serve as scenarios
	matched []string // see [result.Comparison.Matched]
}

func (p program) compareCommand() command {
	k, out := &comparing{failOnError: true}, &output{saves: "the comparison and all samples", hasCharts: true}
	return command{
		use: "compare A B [C ...] [flags]", short: "compare protocols, settings, scenarios or saved results",
		about: compareAbout, examples: compareExamples, ending: compareEnding,
		intro:        func(int) string { return compareSides },
		groups:       slices.Concat([]string{"Comparison"}, config.Groups, []string{"Output"}),
		output:       out,
		settings:     slices.Concat(k.runSettings(), out.settings(), k.settings()),
		completeArgs: p.completeSides,
		settingsUse:  config.InCompare,
		prepare: func(c *invocation) (action, error) {
			if c.meansAll(c.args) && !scenario.Is(c.args[0]) {
				c.args = c.ableProtocols(c.Input)
			}
			if err := k.readMetrics(c); err != nil {
				return nil, err
			}
			if c.IsSet("scenarios") {
				return k.prepareTable(c, out)
			}
			if areSweeps(c.args) {
				return k.sweeps(c, out)
			}
			if trials, err := k.electionSides(c); err != nil || trials != nil {
				return k.elections(c, trials), errors.Join(err, out.check(c.Input))
			}
			sides, err := k.comparableSides(c)
			if err == nil {
				err = k.checkMetrics(c, sides)
			}
			if c.HasFlag("dir") {
				err = errors.Join(err, c.CheckDir())
			}
			if err = c.Locate(err, k.check(c), out.check(c.Input)); err == nil {
				if err = compare.Check(sides); err != nil && k.matched != nil {
					err = fmt.Errorf("%w; to give all sides the file's settings, run: %s", err, strings.Join(k.matched, " "))
				}
			}
			return func(ctx context.Context, ex *execution) (*outcome, error) { return k.run(ctx, ex, c, sides) }, err
		},
	}
}

// comparableSides is like [comparing.sides], and makes sure that sides which are not saved runs can show their differences.
func (k *comparing) comparableSides(c *invocation) ([]compare.Side, error) {
	sides, err := k.sides(c)
	hasFile := slices.ContainsFunc(sides, func(s compare.Side) bool { return s.File != nil })
	if err != nil || hasFile || len(sides) == 0 {
		return sides, err
	}
	configs := lists.Map(sides, func(s compare.Side) config.Config { return s.Config })
	differs := func(setting string) bool { return finding.ChosenSettingDiffers(configs, setting) }
	if err := c.refuseLiveOnly(&configs[0], differs); err != nil || !c.addFailover(configs, k.anyDuration) {
		return sides, err
	}
	return k.sides(c)
}

// runSettings returns the settings of consbench run with this command's defaults.
func (k *comparing) runSettings() config.Settings {
	return config.RunSettings.With(func(s *config.Setting) {
		switch s.Name {
		case "repeat": // Only a scenario or a variable can set it.
			s.Hidden = true
		case "protocol":
			s.Help, s.DefaultHelp = "comma-separated protocols to run a scenario with", "from the scenario"
		case "duration":
			s.DefaultLive(pairDuration, hasSchedule)
			s.DefaultHelp += "; longer if a metric needs that, and for slow links, a light load or slow servers"
		case "warmup":
			s.DefaultLive(pairWarmup, hasSchedule)
		}
	})
}

// settings returns the settings that only this command has.
func (k *comparing) settings() config.Settings {
	return grouped("Comparison", config.Settings{
		{
			Name:    "pairs",
			Help:    "number of runs of each side. Live runs alternate between the sides; simulated runs use a different seed for each pair, and add pairs if the metrics need them to reach 30 failovers",
			Example: "40", DefaultHelp: "6 to 12 in simulation, up to 100 with faults, or up to 384 in an inconclusive row of --scenarios; 20 in live runs, or down to 10 if they are slow",
			Var: &k.pairs,
		},
		{
			Name: "scenarios", FlagOnly: true,
			Help: "compare the sides in each of these comma-separated scenarios, and show one row for each. \"standard\" stands for a set of loads and faults that suits all protocols",
			Kind: "list", Example: scenario.StandardName,
			Var: &k.scenarioList,
		},
		{
			Name: "metrics", FlagOnly: true,
			Help: "metrics to compare instead of the usual ones, such as p99@during; the report starts with the first",
			Kind: "names", Example: "p99,messages/commit",
			Var: &k.metrics,
		},
		failOnErrorSetting(&k.failOnError),
		verboseSetting(new(bool),
			"add the largest changes, the ratios with their intervals, all latencies of each region, the method and the machine"),
		switchSetting(&k.all, "all", "like --verbose, with all metrics instead of the key ones"),
	})
}

// completeSides completes the name of a side in a shell.
func (p program) completeSides(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	list, _ := p.completeProtocols(c, args, "")
	return append(list, scenario.Names()...), cobra.ShellCompDirectiveDefault // files too
}

const compareAbout = `Compare protocols, settings, scenarios or saved results. The arguments are called
"sides". Each later side is compared with the first, and all get the same
workload. If your settings give them different workloads, nothing is ranked.

One run of each side makes a pair. Simulated pairs have different seeds. Live
runs alternate between the sides after a warm-up. The report is a table with each
side's values, their change and a verdict: "better", "worse", "same" or
"inconclusive". Runs that are not CORRECT are left out, and the report says how
many there were.`

const compareExamples = `  consbench compare raft multipaxos paxos
  consbench compare raft multipaxos --scenarios standard
  consbench compare multipaxos mencius epaxos --topology wan5 --mix ycsb-a
  consbench compare raft epaxos -n 5 --cost epyc --clients max
  consbench compare raft:nodes=3 raft:nodes=5 --topology wan5
  consbench compare raft raft:batch=1,heartbeat=20ms --network inproc
  consbench compare raft multipaxos --fault 'crash leader every 1s for 300ms'
  consbench compare leader-crash --protocol raft,multipaxos
  consbench compare mine.yaml mine.yaml:nodes=5 --scenarios standard
  consbench compare old.json new.json -o comparison.json`

const compareSides = `
Sides:
  raft                         a protocol
  raft:batch=1,pre-vote=false  a protocol with its own settings (flag=value)
  raft:replica-regions=a,b,c   a setting may be a list
  'raft:fault=crash any at 1s' a side's own faults replace those of --fault
  exec=./my-node               your own implementation (see --exec)
  server=my-server.yaml        the server of this server config (see --server)
  leader-crash, mine.yaml      a built-in scenario or a scenario file
  mine.yaml:raft,batch=1       a scenario with another protocol or settings
  mine.yaml+leader-crash       a built-in scenario on the cluster of a file
  result.json                  a result saved with consbench run -o
  result.json:paxos            one protocol from a result that has several
  result.json:nodes=5          its settings with a change, such as this one or
                               protocol=paxos; all results are then run again
  elections.json:raft          a result of consbench elections; all other sides
                               must also be election results
  sweep.json                   a result of consbench sweep; there must be
                               exactly two sides, and both must be sweeps
If the only argument is a scenario or a file, each of its protocols is a side.
`

const compareEnding = `
Exit status: 0 success, 1 a run failed or was UNDECIDED, 2 usage error, 3 a run
was INCORRECT, 130 interrupted (the completed pairs are still compared). A run
is UNDECIDED if a correctness check could not be completed. With
--fail-on-error=false, the status is 0 if each side has a run that succeeded.
With an external cluster: 1 a run was ABORTED to protect the cluster, 5 a run
left the cluster UNHEALTHY.
`

// check validates the flags that are specific to compare.
func (k *comparing) check(c *invocation) error {
	var errs flagErrors
	errs.addIf(c.IsSet("pairs") && (k.pairs < 1 || k.pairs > maxPairs), "pairs", "%d is out of range: use 1 to %d", k.pairs, maxPairs)
	errs.addIf(c.HasFlag("protocol") && !k.scenarios, "protocol", "applies only to scenarios; give protocols as arguments, as in consbench compare raft multipaxos")
	errs.addIf(c.HasFlag("repeat"), "repeat", "is not supported by compare; use --pairs to set the number of runs or seeds")
	return errors.Join(errs...)
}

// readMetrics checks --metrics, and gives its metrics their full names.
func (k *comparing) readMetrics(c *invocation) error {
	if !c.IsSet("metrics") {
		return nil
	}
	var errs flagErrors
	for i, name := range k.metrics {
		m, err := measure.Find(name)
		errs.addIf(err != nil, "metrics", "%v", err)
		k.metrics[i] = m.Name
	}
	k.metrics = lists.Unique(k.metrics)
	errs.addIf(areSweeps(c.args), "metrics", "does not apply to two sweeps; use consbench report FILE --metrics for each")
	errs.addIf(c.IsSet("scenarios") && len(k.metrics) > 1, "metrics", "a row of --scenarios has one metric; name only one")
	return errors.Join(errs...)
}

// checkMetrics refuses a region or a period in --metrics that the first side will not have.
func (k *comparing) checkMetrics(c *invocation, sides []compare.Side) error {
	if len(sides) == 0 {
		return nil
	}
	return c.checkRegions("metrics", &sides[0].Config, nil, finding.MetricsNamed(k.metrics...)...)
}

// run runs the comparison and builds its report.
func (k *comparing) run(ctx context.Context, ex *execution, c *invocation, sides []compare.Side) (*outcome, error) {
	options, err := k.start(ctx, ex, c, sides)
	if err != nil {
		return nil, err
	}
	options.Interim = experimentSaver(ex, sides[0].Config.Network, func(file *result.Comparison) any {
		k.annotate(ex, c, sides, file)
		return file
	})
	file, err := compare.Run(ctx, sides, options)
	if file == nil {
		return nil, failed(err)
	}
	k.annotate(ex, c, sides, file)
	if reason, setting := whyRepeatAtCapacity(file, sides); reason != "" && k.anyLoad && !file.Interrupted {
		c.AssignFlag("clients", "max")
		if sides, err = k.sides(c); err != nil {
			return nil, noCapacityFor(setting)
		}
		ex.progress.notice(reason)
		repeated, err := k.run(ctx, ex, c, sides)
		if hasRuns := repeated != nil && !measuredNothing(repeated.file); hasRuns || ctx.Err() == nil {
			return repeated, err
		}
		file.Interrupted = true
	}
	return k.judgedOutcome(file, file.Rerun, ex.status()), nil
}

// start makes the sides ready to run, and returns the options of their comparison.
func (k *comparing) start(ctx context.Context, ex *execution, c *invocation, sides []compare.Side) (compare.Options, error) {
	if err := findServers(sides, c.protocols); err != nil {
		return compare.Options{}, failed(err)
	}
	// In a table, the scenarios choose the links, and many rows rank another metric.
	if warning := compare.PipesWarning(sides, c.protocols); warning != "" && !c.IsSet("scenarios") {
		ex.progress.notice(warning)
	}
	if err := k.saturateSides(ctx, ex, c, sides); err != nil {
		return compare.Options{}, err
	}
	if !c.IsSet("pairs") {
		if k.pairs = compare.DefaultLivePairs(sides); sides[0].Config.Network == bench.NetworkSim {
			k.pairs = max(simulatedPairs, k.repeat)
		}
	}
	return compare.Options{
		Pairs: k.pairs, ChooseSeeds: !c.IsSet("pairs"), ChooseDuration: k.anyDuration, AwaitRecovery: k.onlyFaults,
		Jobs: runtime.GOMAXPROCS(0), CountsAllocations: k.all || c.IsSet("pairs"),
		Differences: differences(sides), Metrics: k.metrics, Progress: ex.progress.update, Estimate: ex.progress.estimate,
		Run: ex.runner(c.protocols),
	}, nil
}

// annotate adds what only the command knows to a comparison that has run.
func (k *comparing) annotate(ex *execution, c *invocation, sides []compare.Side, file *result.Comparison) {
	if k.scenarios && slices.ContainsFunc(sides, func(s compare.Side) bool { return s.Config.Loops > 0 }) {
		ex.loops.conflict = true // A flag overrides the value in a scenario.
	}
	file.Notes = append(file.Notes, ex.loops.notes()...)
	for _, name := range lists.Unique(k.results) {
		file.Notes = append(file.Notes, "The settings of "+name+" were run again; its saved results are not used.")
	}
	file.Matched = k.matched
	file.Rerun = ex.loops.appendFlag(k.rerun(c, sides))
}

func (k *comparing) outcome(file *result.Comparison, rerun []string) *outcome {
	file.Rerun = rerun
	return &outcome{file: file, document: comparereport.Comparison(file, k.all, rerun)}
}

// judgedOutcome is like outcome, and adds the exit status. signalled is the status for an interruption.
func (k *comparing) judgedOutcome(file *result.Comparison, rerun []string, signalled int) *outcome {
	o := k.outcome(file, rerun)
	o.status, o.messages = judgeComparison(file, signalled)
	if k.failOnError {
		o.requireValidRuns(finding.FailedRuns(file))
	}
	return o
}

// judgeComparison returns the exit status of a comparison and the errors that explain it.
func judgeComparison(c *result.Comparison, signalled int) (int, []error) {
	p := problems{}
	for _, s := range lists.FlatMap(c.PerScenario(), namedSides) {
		for i := range s.Samples {
			p.addSafety(s.Name, &s.Samples[i])
		}
		if s.Incorrect > 0 {
			p.add(result.OutcomeIncorrect, "%s: %d of %d runs were INCORRECT", s.Name, s.Incorrect, len(s.Samples))
		}
		if s.Undecided > 0 {
			p.add(result.OutcomeUndecided, "%s: %d of %d runs were UNDECIDED", s.Name, s.Undecided, len(s.Samples))
		}
	}
	switch {
	case len(p[result.OutcomeIncorrect]) > 0:
	case c.Interrupted && len(c.Scenarios) > 0 && slices.ContainsFunc(c.PerScenario(), wasCutShort):
		p.add(result.OutcomeInterrupted, "interrupted while adding seeds to the inconclusive scenarios")
	case c.Interrupted && len(c.Scenarios) > 0:
		finished := lists.Count(c.PerScenario(), func(row *result.Comparison) bool { return !row.Interrupted })
		p.add(result.OutcomeInterrupted, "interrupted after %d of %d scenarios", finished, len(c.Scenarios))
	case c.Interrupted:
		p.add(result.OutcomeInterrupted, "interrupted after %d of %d pairs", c.Against[0].Pairs, c.Pairs)
	case len(c.PerScenario()) == 0:
		p.add(result.OutcomeFailed, "nothing could be compared")
	default:
		for _, row := range c.PerScenario() {
			p.addUncompared(row)
		}
	}
	return p.exit(signalled)
}

// wasCutShort reports whether a row of a table was interrupted after its first look.
func wasCutShort(row *result.Comparison) bool {
	return row.Interrupted && row.Looks > 0 && row.Pairs > stat.MinPairs
}

// namedSides returns copies of the sides of c, with the names that the report gives them.
func namedSides(c *result.Comparison) []result.Side {
	sides := slices.Clone(c.Sides)
	for i := range sides {
		sides[i].Name = finding.SideName(c, i)
	}
	return sides
}

// addUncompared reports each side of which no run succeeded, with its first error, and a comparison without any pair.
func (p problems) addUncompared(c *result.Comparison) {
	hasPairs := slices.ContainsFunc(c.Against, func(a result.Against) bool { return a.Pairs > 0 })
	failed := func(s result.Sample) bool { return s.Status == result.Failed && !s.Aborted && s.Unhealthy == "" }
	for _, s := range namedSides(c) {
		isUncompared := s.Good == 0 || !hasPairs
		if i := slices.IndexFunc(s.Samples, failed); i >= 0 && isUncompared {
			p.add(result.OutcomeFailed, "%s: %s", s.Name, strings.TrimPrefix(s.Samples[i].Detail, s.Name+": "))
		}
	}
	if !hasPairs {
		p.add(result.OutcomeFailed, "nothing could be compared")
	}
}

// rerunOfSaved returns the command that repeats a comparison of saved results.
func (k *comparing) rerunOfSaved(c *invocation) []string {
	isMetrics := func(f config.Flag) bool { return f.Setting.Name == "metrics" }
	return c.commandLine("compare", lists.Filter(c.CommandFlags(), isMetrics))
}

// rerun returns the command that repeats a comparison.
func (k *comparing) rerun(c *invocation, sides []compare.Side) []string {
	fresh := slices.IndexFunc(sides, func(s compare.Side) bool { return s.File == nil })
	if fresh < 0 {
		return k.rerunOfSaved(c)
	}
	flags := c.RunFlags()                 // even a flag with its default value, such as --clients 64, keeps compare from choosing one
	if !k.scenarios && !c.IsSet("seed") { // the default may differ in another version
		flags = append(flags, config.Flag{Setting: config.RunSettings.Find("seed"), Value: strconv.FormatUint(sides[fresh].Config.Seed, 10)})
	}
	return c.commandLine("compare", flags, c.CommandFlags())
}

// differences lists the settings that differ between sides. It omits the protocol, which the
// report shows anyway, and settings that other differences imply.
func differences(sides []compare.Side) []result.Difference {
	out := []result.Difference{}
	selections := lists.Distinct(sides, func(side compare.Side) loadtrace.Selection { return side.Config.TraceSelection() })
	for i := range config.RunSettings {
		s := &config.RunSettings[i]
		if slices.Contains([]string{"protocol", "dir", "listen", "repeat"}, s.Name) {
			continue
		}
		if !slices.ContainsFunc(sides, func(side compare.Side) bool { return !s.Implied(&side.Config) }) {
			continue
		}
		d := result.Difference{Option: s.Name}
		var secretValues []string // they may differ although they are shown alike
		for i := range sides {
			d.Values = append(d.Values, s.InWords(&sides[i].Config))
			if value := s.Value(&sides[i].Config).String(); sides[i].File == nil && config.Redact(s.Name, value) != value {
				secretValues = append(secretValues, value)
			}
		}
		if s.Name == "rate-file" && len(selections) == 1 { // Only the content counts.
			contents := lists.Map(sides, func(side compare.Side) string { return side.Config.TraceSummary() })
			if len(lists.Unique(contents)) != len(lists.Unique(d.Values)) {
				d.Values = contents
			}
		}
		if s.Name == "sync-latency" && len(lists.Unique(d.Values)) == 1 { // one file may have changed between the runs
			d.Values = lists.Map(sides, func(side compare.Side) string { return side.Config.Syncs().String() })
		}
		if len(slices.Compact(slices.Clone(d.Values))) > 1 || len(slices.Compact(secretValues)) > 1 {
			out = append(out, d)
		}
	}
	return out
}
