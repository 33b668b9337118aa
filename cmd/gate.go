//go:build !js

package cmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/expect"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/suggest"
)

// gating holds the arguments of consbench gate.
type gating struct {
	*invocation
	options      gate.Options
	baselines    pathsValue
	accept       pathsValue
	cases        int
	changes      string
	save         string
	inconclusive string

	unlikeMachines bool
	allowWeaker    []string // the guarantees of --allow
}

func (p program) gateCommand() command {
	k, out := &gating{inconclusive: "fail", changes: "warn", options: gate.Options{Budget: gate.DefaultBudget, Pairs: compare.LivePairs}}, &output{saves: "the verdict"}
	return command{
		use:   "gate OLD NEW | --save DIR | --baseline DIR | --against REV",
		short: "check for regressions against a result, a baseline or a revision",
		about: gateAbout, examples: gateExamples, ending: gateEnding,
		groups:        append([]string{"Gate", "Output"}, config.Groups...),
		output:        out,
		takesScenario: true,
		allByDefault:  true,
		checkArgs: func(args []string) error {
			switch {
			case len(args) == 0, k.comparesFiles(args):
				return nil
			case (k.live() || k.save != "") && (isScenario(args[0]) || isRunResult(args[0])):
				return p.checkScenarios(args)
			case isScenario(args[0]):
				return fmt.Errorf("%s: a scenario needs --against, because a baseline contains its own configuration; to create a baseline from it, use consbench gate --save DIR %s", args[0], config.Quote(args[0]))
			case suggest.Of(args[0], scenario.Names()) != "":
				return fmt.Errorf("unexpected argument %q: did you mean the scenario %s?", args[0], suggest.Of(args[0], scenario.Names()))
			}
			return fmt.Errorf("unexpected argument %q: did you mean --baseline %s?", args[0], config.Quote(args[0]))
		},
		settings:           slices.Concat(k.runSettings(), out.settings(), k.settings()),
		settingsUse:        config.InGate,
		separatesScenarios: func(args []string) bool { return k.save != "" || k.comparesFiles(args) },
		// A baseline, a saved result and the standard suite contain their own settings.
		ignores: func(in *invocation, a config.Assignment) bool {
			if k.comparesFiles(in.args) {
				return config.RunSettings.Find(a.Name) != nil
			}
			if a.Name == "cases" { // A variable must not change the number that the baselines store.
				return k.save != "" || k.options.Update
			}
			return !k.live() && len(in.args) == 0
		},
		prepare: func(c *invocation) (action, error) {
			k.invocation = c
			do, err := k.prepare(out)
			if err != nil {
				return nil, k.exportRefusal(out, err)
			}
			return func(ctx context.Context, ex *execution) (*outcome, error) {
				o, err := do(ctx, ex)
				return o, k.exportRefusal(out, err)
			}, nil
		},
	}
}

// prepare validates the command line, and returns the action of its mode.
func (k *gating) prepare(out *output) (action, error) {
	if err := errors.Join(k.checkAllowApplies()...); err != nil {
		return nil, err
	}
	if k.comparesFiles(k.args) {
		return k.prepareFiles(out)
	}
	if k.savesScenarios() {
		if err := k.readScenarios(); err != nil {
			return nil, err
		}
	}
	if k.scenario != nil { // as in consbench run, a scenario defaults to simulation
		k.Assign(config.Assignment{Name: "network", Value: bench.NetworkSim})
	}
	k.nameSettings()
	cfg, err := k.check(out)
	if err != nil {
		return nil, err
	}
	k.options.Protocols = k.protocols
	return func(ctx context.Context, ex *execution) (*outcome, error) { return k.run(ctx, ex, cfg) }, nil
}

// exportRefusal prints a usage error as a JUnit error if the user has asked for that format, because a CI system shows
// nothing for an empty file. It returns err, which may be nil.
func (k *gating) exportRefusal(out *output, err error) error {
	if _, hasOwnStatus := errors.AsType[*failure](err); err == nil || hasOwnStatus || out.format != "junit" {
		return err
	}
	var files []string
	if k.comparesFiles(k.args) {
		files = k.args[:2]
	}
	g := gate.Refused(files, err)
	g.Exit = exitUsage
	if unwritten := k.exportOutcome(&outcome{file: g}, out); unwritten != nil {
		say(k.stderr, unwritten.Error())
	}
	return err
}

// runSettings returns the settings of consbench run with the gate's defaults.
func (k *gating) runSettings() config.Settings {
	return config.RunSettings.With(func(s *config.Setting) {
		switch s.Name {
		case "protocol":
			s.DefaultHelp = "every protocol of the baselines, or of both revisions"
		case "exec":
			s.Group, s.Help = "Gate", "check the program that this shell command starts as a node, instead of a build of consbench (see docs/your-system/programs.md)"
		case "network":
			s.Default = bench.NetworkInproc
		case "duration":
			s.DefaultLive(pairDuration, hasSchedule)
			s.DefaultHelp = "500ms, or 5s with faults"
		case "warmup":
			s.DefaultLive(pairWarmup, hasSchedule)
			s.DefaultHelp = "200ms, or 1s with faults"
		case "retain":
			s.DefaultHelp, s.Derive = "1MiB", func(c *config.Config, _ config.IsSet) {
				if c.Network != bench.NetworkSim && c.Exec == "" {
					c.Retain = gateRetain
				}
			}
		}
	})
}

// settings returns the settings that only this command has.
func (k *gating) settings() config.Settings {
	return grouped("Gate", config.Settings{
		{
			Name: "baseline", FlagOnly: true,
			Help: "repeat the simulated runs in this result file, or in each file of this directory, and compare the results (repeatable)",
			Kind: "file", Example: "results/baseline",
			Var: &k.baselines,
		},
		{
			Name: "against", FlagOnly: true,
			Help: "build this git revision and the working tree, and compare them",
			Kind: "revision", Example: "main",
			Var: &k.options.Against,
		},
		{
			Name: "save", FlagOnly: true,
			Help: "run the standard suite, or each SCENARIO, and save the baselines in this directory, one file for each workload",
			Kind: "directory", Example: "results/baseline",
			Var: &k.save,
		},
		{
			Name: "build", FlagOnly: true,
			Help: "shell command that builds the program of --exec; it runs in the working tree and in the checkout of --against",
			Kind: "command", Example: "cargo build --release",
			Var: &k.options.Build,
		},
		{
			Name:    "threshold",
			Help:    "threshold on a metric, such as 'p99<=+5%' or 'p99<=2ms' (repeatable). It replaces the default threshold of its own metric, and the other default thresholds still apply. Add --threshold default to keep the replaced one too",
			Example: "p99<=+5%",
			Var:     &gateThresholdsValue{(*thresholdsValue)(&k.options.Thresholds), &k.options.KeepDefaults},
		},
		{
			Name: "allow",
			Help: "accept a trade-off (repeatable): replace a default threshold of live runs, or name a guarantee that may be weaker " +
				"in the second of two results: " + strings.Join(result.GuaranteeNames(), ", "),
			Example: "unavailable<=+150%",
			Var:     &allowValue{(*thresholdsValue)(&k.options.Allow), &k.allowWeaker},
		},
		switchSetting(&k.unlikeMachines, "unlike-machines", "compare two live results even if they come from different machines"),
		switchSetting(&k.options.Update, "update", "rerun the baselines, show the changes and overwrite the files that changed"),
		{
			Name: "changes",
			Help: "how to treat a simulated workload that changed but is not worse: 'warn' exits with status 0, or with 4 " +
				"if the seeds cannot decide, and 'fail' exits with status 99",
			Kind: "fail|warn", Example: "fail", Default: "warn", Choices: []string{"fail", "warn"},
			Var: &k.changes,
		},
		{
			Name: "accept", FlagOnly: true,
			Help: "with --against, accept the simulated results that this baseline, or a baseline in this directory, records (repeatable)",
			Kind: "file", Example: "results/baseline",
			Var: &k.accept,
		},
		{
			Name: "seeds", FlagOnly: true,
			Help:    "most seeds that a baseline stores, and on which a workload is compared. If it is set, unchanged workloads run that many too, and a changed one stops early only if clients cannot be noticeably worse off",
			Example: "100", DefaultHelp: "32 to 128, or all that a baseline has; 4 for an unchanged workload with faults or loss",
			Var: &k.options.Seeds,
		},
		{
			Name:    "cases",
			Help:    "number of cases of consbench check to run for each protocol in Go, or 0 for none. --save and --update store it in the baselines",
			Example: "10000", DefaultHelp: "as many as the baselines have; with --against or a new suite, 1500, or 750 without a leader",
			Var: &k.cases,
		},
		switchSetting(&k.options.SelfTest, "self-test",
			"inject regressions and check that the gate detects them on this machine"),
		{
			Name: "inconclusive",
			Help: "how to treat an inconclusive result: 'fail' exits with status 4, and 'warn' exits with status 0. If --budget was too short to compare the live runs of a protocol, or a simulated change is inconclusive, the status is always 4",
			Kind: "fail|warn", Example: "warn", Default: "fail", Choices: []string{"fail", "warn"},
			Var: &k.inconclusive,
		},
		{
			Name:    "pairs",
			Help:    "number of pairs of live runs in a batch. While the result is inconclusive and --budget allows, the gate keeps doubling the batch",
			Example: "40", Default: "20",
			Var: &k.options.Pairs,
		},
		{
			Name:    "budget",
			Help:    "time limit for the live runs, shared by all protocols; builds, simulated runs and instruction counts do not count against it",
			Example: "10m", Default: "5m", DefaultHelp: "5m, or as much as the nodes of --exec or --server need",
			Var: &k.options.Budget,
		},
		{
			Name:    "deadline",
			Help:    "time limit for the whole gate. When it expires, the gate reports what it has judged, and exits with status 4 unless it has found a failure",
			Example: "15m", DefaultHelp: "none",
			Var: &k.options.Deadline,
		},
		{
			Name: "verbose", Short: "v", FlagOnly: true,
			Help: "list every run and every metric, and all that was not checked",
			Var:  new(bool),
		},
	})
}

// live reports whether the gate runs the configuration given by flags, not only baselines.
func (k *gating) live() bool { return k.options.Against != "" || k.options.SelfTest }

// run runs the gate and builds its report.
func (k *gating) run(ctx context.Context, ex *execution, cfg bench.Config) (*outcome, error) {
	o, p := &k.options, ex.progress
	ex.loops.add(&cfg)
	if !o.SelfTest && o.Exec == "" {
		switch status, done, err := k.delegate(ctx, ex); {
		case err != nil:
			return k.report(ex, gate.Unchecked(o, err), []error{err}), nil
		case done && status != exitGood:
			return nil, &failure{status, nil}
		case done:
			return nil, nil
		}
	}
	if !k.live() && k.save == "" && k.HasFlag("protocol") {
		o.Only = cfg.Protocols
	}
	if o.Against != "" && ex.progress.w != nil {
		say(k.stderr, k.plan(&cfg))
	}
	o.ReadScenario = k.rereadScenario
	baselines, err := gate.ReadBaselines(o, k.baselines)
	accepted, acceptErr := gate.ReadAccepted(o, k.accept)
	if err := errors.Join(err, acceptErr); err != nil {
		return nil, err
	}
	o.Accepted = accepted
	release := k.setRunners(ctx, ex)
	defer release()
	k.setCases(ex)
	o.WarnOfChanges = k.changes == "warn"
	o.Tree = workingTree
	o.Open = openBaseline
	o.TrialsCommand = trialsCommand
	o.Config = cfg
	o.Simulated = k.simulated(cfg)
	warn := func(text string) {
		p.done()
		say(k.stderr, text)
	}
	o.Progress = gate.Progress{Stage: p.stage, Step: p.tell, Run: p.update, Trials: p.setting, Pair: p.pairs, Warn: warn}
	if s := k.scenario; s != nil && len(s.Expect) > 0 {
		o.Scenario, o.Expect = s.Name, func(file *result.File) []result.Expectation { return expect.Evaluate(s.Expect, file) }
	}
	if k.save != "" {
		return k.saveSuite(ctx, ex)
	}
	g, errs := gate.Check(ctx, o, baselines)
	if g.Verdict == result.GateMisused {
		return nil, errors.Join(errs...) // a usage error has no report
	}
	return k.report(ex, g, errs), nil
}

// keepingEvidence makes the runs of a gate write their evidence beside its result, whose path without the
// extension is prefix. The counter numbers the runs, because many of them have the same protocol and seed.
func keepingEvidence(run gate.Runner, prefix string, runs *atomic.Int64) gate.Runner {
	if prefix == "" {
		return run
	}
	return func(ctx context.Context, c bench.Config, known []smr.Protocol, progress bench.Progress) (*result.File, error) {
		c.Evidence = fmt.Sprintf("%s.%d", prefix, runs.Add(1))
		return run(ctx, c, known, progress)
	}
}

// saveSuite saves the standard suite as baselines. It has a report only if it replaced figures.
func (k *gating) saveSuite(ctx context.Context, ex *execution) (*outcome, error) {
	g, err := gate.Save(ctx, &k.options, k.save)
	ex.progress.done()
	if err != nil {
		if g = gate.Unchecked(&k.options, err); g.Verdict == result.GateMisused {
			return nil, err
		}
		return nil, &failure{k.status(g, ex.status()), err}
	}
	saved := len(g.Baselines) - len(g.Unchanged)
	if g.Changed > 0 {
		return k.report(ex, g, nil), nil
	}
	k.warn(g.Warnings...)
	if saved == 0 {
		_, err = fmt.Fprintf(k.stdout, "Nothing changed, so no baseline in %s was written.\n", k.save)
	} else {
		_, err = fmt.Fprintf(k.stdout, "Saved %s in %s. Commit them, and check a change with:\n  %s\n",
			doc.Plural(saved, "baseline"), k.save, strings.Join(doc.ExplainMasks(k.baselineCommand(k.save)), " "))
	}
	return nil, err
}

// baselineCommand returns the command that checks baselines, in parts that must not be wrapped.
func (k *gating) baselineCommand(paths ...string) []string {
	command := config.Command("gate")
	for _, path := range paths {
		command = append(command, "--baseline "+config.Quote(path))
	}
	if k.options.Build != "" {
		command = append(command, "--build "+config.QuoteProgram(k.options.Build))
	}
	if k.options.Exec != "" {
		command = append(command, config.ExecFlag(k.options.Exec))
	}
	return command
}

// delegate runs the command with a new build of the working tree if this binary is not such a build.
// If it did, done is true and status is the exit status of that build.
func (k *gating) delegate(ctx context.Context, ex *execution) (status int, done bool, _ error) {
	path, err := os.Executable()
	if err != nil {
		return 0, false, err
	}
	b, err := revision.Current(ctx, path, func() { ex.progress.note("comparing this binary with the working tree") })
	if b == nil {
		return 0, false, err
	}
	ex.progress.done()
	say(k.stderr, "this binary was not built from the working tree as it is now, so the gate uses a new build of the tree; "+
		"rebuild it before you reproduce a finding")
	status, err = b.Delegate(ctx, os.Args[1:], k.stdin, k.stdout, k.stderr)
	if err := b.Remove(); err != nil {
		say(k.stderr, err.Error())
	}
	return status, err == nil, err
}

// report completes a verdict and builds its report.
func (k *gating) report(ex *execution, g *result.Gate, errs []error) *outcome {
	g.Rerun = ex.loops.appendFlag(k.commandLine("gate", k.CommandFlags(), k.RunFlags()))
	g.Exit = k.status(g, ex.status())
	if len(g.Outdated)+len(g.OtherVersions) > 0 && g.Verdict != result.GateIncorrect {
		g.Renew = append(k.baselineCommand(k.baselines...), "--update")
	}
	if err := export.GitHub(k.stderr, os.Getenv, g); err != nil {
		say(k.stderr, err.Error()) // this does not change the verdict
	}
	return &outcome{file: g, document: gatereport.Gate(g), status: g.Exit, messages: errs}
}

// status returns the exit status for a verdict.
func (k *gating) status(g *result.Gate, signalled int) int {
	switch g.Verdict {
	case result.GatePass, result.GateUpdated, result.GateCaught:
		return exitGood
	case result.GateFail, result.GateMissed:
		return exitGate
	case result.GateInconclusive:
		if k.inconclusive == "warn" && len(g.Unmeasured) == 0 && !g.Expired && !g.HasUndecidedChange() { // warn excuses only noise
			return exitGood
		}
		return exitInconclusive
	case result.GateIncorrect:
		return exitIncorrect
	case result.GateInterrupted:
		return signalled
	}
	return exitFailed
}

// workingTree returns the source under test. Tests replace it.
var workingTree = revision.WorkingTree

// trialsCommand implements [gate.Options.TrialsCommand].
func trialsCommand(c result.ElectionConfig) []string {
	return electionsAgain(&result.Elections{Settings: []result.ElectionSetting{{Config: c}}})
}

// openBaseline implements [gate.Options.Open].
func openBaseline(path string) (save func(file any) error, err error) {
	_, err = openTarget(path)
	return func(file any) error {
		return writeFile(path, func(w io.Writer) error { return gate.WriteBaseline(w, file) })
	}, err
}

// stage shows what a gate has begun, and keeps that in front of the updates of its runs.
func (p *progress) stage(text string) {
	p.prefix = text + "  "
	if p.columns == 0 {
		p.tell(text)
	}
	p.note(text)
}

// pairs shows the progress of a batch of pairs.
func (p *progress) pairs(done, of int, protocols string) {
	p.tell(fmt.Sprintf("%s  pair %d of %d", protocols, done+1, of))
}

// adoptFloors uses the hardware lower bounds that a parent gate has measured. If there are none or
// they cannot be parsed, they are measured when first needed.
func adoptFloors(dir string) {
	var f result.Floors
	if raw := os.Getenv(revision.FloorsEnv); raw != "" && json.Unmarshal([]byte(raw), &f) == nil {
		bench.KnowFloors(dir, f)
	}
}
