//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/expect"
	"github.com/consbench/consbench/bench/play/lessons"
	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// benchFunc has the signature of [bench.Run].
type benchFunc = func(context.Context, bench.Config, []smr.Protocol, bench.Progress) (*result.File, error)

// runBench returns a function that executes runs with the given options. Tests replace it. A result in which
// every run failed is not an error here, because it is reported and saved like any other, and determines the
// exit status.
var runBench = func(o bench.Options) benchFunc {
	return func(ctx context.Context, cfg bench.Config, known []smr.Protocol, p bench.Progress) (*result.File, error) {
		file, err := o.Run(ctx, cfg, known, p)
		if errors.Is(err, bench.ErrAllFailed) {
			err = nil
		}
		return file, err
	}
}

const runAbout = `Run one or more protocols, one after another, with the same workload, seed and
faults. The report shows latency, throughput, failover times and the result of
the correctness checks. --verbose adds all other metrics, such as the costs.

SCENARIO is a built-in scenario, a scenario file or a result that was saved with
-o. Flags override its settings. If you give several, they are combined: a
built-in scenario then runs on the cluster that your files describe.`

const runExamples = `  consbench run
  consbench run cluster.yaml upgrade-in-turn --threshold 'p99.9<=100ms'
  consbench run -p raft,paxos -n 5 -d 30s --fault 'crash leader every 3s for 1s'
  consbench run -p raft,multipaxos --network tcp --clients max
  consbench run --network tcp --rate 10k/s -d 10s -o result.json
  consbench run --bandwidth 10Mbit/s --size 1KiB --rate 2k/s --diagnose
  consbench run -p multipaxos -n 5 --q1 4 --q2 2 --delay 10ms`

const runEnding = `
Write sizes, times and rates with a unit: 256B, 64KiB, 150ms, 2s, 10k/s.
Exit status: 0 success, 1 the run failed, 2 usage error, 3 INCORRECT,
4 the run cannot show that a threshold holds, 5 a cluster was left unhealthy or
its cleanup failed, 99 a threshold was missed, 130 interrupted.
`

func (p program) runCommand() command {
	var transcript string
	var noExpect, diagnose bool
	var limits limitsValue
	var live liveOutput
	verboseFlag := verboseSetting(new(bool), "print the full report of each run, with its periods, its costs and the machine")
	verboseFlag.Group = "Output"
	noExpectFlag := switchSetting(&noExpect, "no-expect", "leave out the thresholds of the scenario (expect:); --threshold still applies")
	noExpectFlag.Group = "Output"
	out := &output{hasPlots: true, hasCharts: true}
	return command{
		use: "run [SCENARIO ...] [flags]", short: "run a benchmark with a workload and optional faults",
		about: runAbout, examples: runExamples, intro: p.listProtocols, ending: runEnding,
		groups: append(slices.Clone(config.Groups), "Output"),
		settings: slices.Concat(config.RunSettings, out.settings(), config.Settings{limits.setting(), noExpectFlag, verboseFlag, {
			Name: "transcript", Group: "Output", FlagOnly: true, Aside: true,
			Help: "write every message and event of a simulated run to this file (- for standard output)",
			Kind: "file", Example: "run.txt", Writes: true,
			Var: &transcript,
		}, diagnoseSetting(&diagnose)}, live.settings()),
		output:        out,
		takesScenario: true,
		checkArgs:     p.checkScenarios,
		prepare: func(in *invocation) (action, error) {
			if noExpect && in.scenario != nil {
				in.scenario.Expect = nil
			}
			if outdatesPeak(in.scenario, in.Input) {
				in.searchAgain(in.scenario, in.Input)
			}
			config.ShareNetwork(in.protocols, in.Input)
			o := expect.Options{Limits: in.expected(limits.thresholdsValue), ChooseDuration: in.choosesDuration()}
			cfg, err := in.runConfig(in.CheckDir(), out.check(in.Input), checkTranscript(in, transcript, out), live.check(in.Input))
			if err == nil {
				err = errors.Join(in.checkMeasured("threshold", &cfg, limits.thresholdsValue),
					in.checkRegions("threshold", &cfg, limits.thresholdsValue),
					in.checkSomeLimitApplies(cfg.Protocols, limits.thresholdsValue, "--threshold or --no-expect"),
					in.checkThroughputLimits(o.Limits))
			}
			if err == nil {
				err = in.prepareLimits(&cfg, o)
			}
			if err == nil && diagnose {
				err = checkDiagnosis(&cfg)
			}
			return func(ctx context.Context, ex *execution) (*outcome, error) {
				follower, stop, err := live.start(ex.progress.notice)
				if err != nil {
					return nil, err
				}
				defer stop()
				ex.follower = follower
				return in.executeRun(ctx, ex, cfg, o, transcript, diagnose)
			}, err
		},
	}
}

// runConfig returns the configuration of a run and all errors in the command line. others are
// errors that the command has already found.
func (in *invocation) runConfig(others ...error) (config.Config, error) {
	if err := in.scenario.Check(in.Input); err != nil {
		return config.Config{}, err
	}
	in.noEffect = config.NoEffect(in.protocols, in.Input)
	others = append(others, unmatched(in.scenario, in.protocols)...)
	cfg, err := in.Config(in.known(), append(others, in.checkExpectedRegions())...)
	if err != nil {
		return cfg, err
	}
	return cfg, errors.Join(checkFaultTargets(cfg), in.checkThroughputLimits(in.expected(nil)))
}

// known returns the protocols that a run can use: those of the program and, if it is requested by
// name, the teaching protocol of consbench play.
func (in *invocation) known() []smr.Protocol {
	if cfg, _ := in.Resolve(); slices.Contains(cfg.Protocols, lessons.FirstValue.Name) {
		return lessons.With(in.protocols)
	}
	return in.protocols
}

// listProtocols returns the help section that describes the protocols.
func (p program) listProtocols(width int) string {
	list := lists.Map(p.protocols, func(p smr.Protocol) [2]string { return [2]string{p.Name, p.Doc} })
	return nameList("Protocols", list, width)
}

func checkTranscript(in *invocation, path string, out *output) error {
	if !in.IsSet("transcript") {
		return nil
	}
	cfg, _ := in.Resolve()
	refusal := cfg.Refusal(in.known(), capability.Transcripts)
	wrong := ""
	switch {
	case path == "":
		wrong = "needs a file name, such as run.txt, or - for standard output"
	case refusal != "":
		wrong = refusal
	case path == "-" && (out.path == "-" || out.format == "json"):
		wrong = "the transcript and the JSON result cannot both go to standard output; name a file, such as run.txt"
	case path == "-" && out.exports():
		wrong = "the transcript and --format " + out.format + " cannot both go to standard output; name a file, such as run.txt"
	case path == "-" && out.html == "-":
		wrong = "the transcript and the HTML report cannot both go to standard output; name a file, such as run.txt"
	case path != "-" && path == out.path:
		wrong = "is the same file as --output; choose another name, such as run.txt"
	default:
		return cfg.CheckWatchable()
	}
	return wrongFlag("transcript", "%s", wrong)
}

// executeRun runs cfg. Its errors are run failures, never usage errors.
func (in *invocation) executeRun(
	ctx context.Context, ex *execution, cfg config.Config, options expect.Options, transcript string,
	diagnose bool,
) (*outcome, error) {
	adoptFloors(cfg.Dir)
	cfg.Evidence = ex.evidence()
	flags := in.RunFlags()
	if cfg.Saturate {
		var err error
		if options.Peaks, err = in.saturateRun(ctx, ex, &cfg); err != nil {
			return reportProbe(err)
		}
		flags = in.flagsAfterSearch(&cfg)
	}
	var unwritten error
	options.Run = func(ctx context.Context, cfg config.Config) (file *result.File, err error) {
		unwritten = withTranscript(transcript, in.stdout, cfg.Exec, func(w io.Writer) {
			cfg.Transcript = w
			file, err = runBench(in.reportedRun(ex, &cfg))(ctx, cfg, in.known(), ex.progress.update)
		})
		return file, err
	}
	options.Protocols, options.Jobs = in.known(), runtime.GOMAXPROCS(0)
	options.RunFurther = func(ctx context.Context, cfg config.Config) (*result.File, error) {
		return runBench(bench.Options{})(ctx, cfg, options.Protocols, nil)
	}
	options.Progress = func(limit string, done, of int) {
		ex.progress.tell(fmt.Sprintf("confirming %s: %d of %d further runs done", limit, done, of))
	}
	ran, runErr := expect.Run(ctx, cfg, options)
	if ran == nil {
		return nil, failed(errors.Join(runErr, unwritten))
	}
	file, cfg := ran.File, ran.Ran
	interrupted := errors.Is(runErr, bench.ErrInterrupted)
	file.Followed = in.followed(&cfg)
	if diagnose && !interrupted {
		in.diagnoseRuns(ctx, ex, cfg, file)
	}
	file.Rerun = config.Command("run", config.RerunFlags(cfg), in.CommandFlags())
	// Flags can repeat a result without it, unless it has supplied the contents of a file.
	if in.scenario != nil && (in.scenario.Result == nil || in.RestoredFiles() != nil) {
		file.Scenario = in.scenario.Name
		file.Rerun = in.commandLine("run", flags, in.CommandFlags())
	}
	given, _ := in.Resolve()
	wasLengthened := !given.Saturate && cfg.Duration > given.Duration
	if ran.WasTooShort || wasLengthened { // Without the flag, the command would choose a duration again.
		file.Rerun = withDuration(file.Rerun, cfg.Duration)
	}
	ex.loops.add(&cfg)
	file.Rerun = ex.loops.appendFlag(file.Rerun)
	o := &outcome{file: file, unwritten: unwritten}
	reported := runreport.RunFile{File: file, Rerun: file.Rerun}
	if ex.store != nil && cfg.Network != bench.NetworkSim {
		reported.Earlier, _, _ = ex.store.List() // Storing the result reports the error.
	}
	o.document = runreport.Runs([]runreport.RunFile{reported})
	o.status, o.messages = judge(file, interrupted, ex.status())
	if o.status == exitGate || o.status == exitInconclusive {
		o.messages = append(o.messages, in.explainBuiltinLimits(file))
	}
	return o, nil
}

// reportedRun returns the options of a run of cfg whose result the command reports.
func (in *invocation) reportedRun(ex *execution, cfg *config.Config) bench.Options {
	return bench.Options{
		Heap: true, KeepPartial: true, CommandFlags: in.AllCommandFlags(), Follower: ex.follower,
		Notify: ex.progress.notice, Announce: ex.progress.announce, Events: ex.progress.events(),
		Interim: ex.interimSaver(func(file *result.File) {
			for _, r := range lists.Pointers(file.Runs) {
				r.Findings = finding.Serious(cfg, r)
			}
			file.Rerun = config.Command("run", config.RerunFlags(*cfg), in.CommandFlags())
		}),
	}
}

// choosesDuration reports whether the command may lengthen its run. The first attempt must not have written a transcript.
func (in *invocation) choosesDuration() bool {
	repeatsResult := in.scenario != nil && in.scenario.Result != nil
	return !in.IsSet("duration") && !in.IsSet("transcript") && !repeatsResult
}

// withDuration returns rerun with the flag --duration, unless it has that already.
func withDuration(rerun []string, d time.Duration) []string {
	const flag = "--duration "
	if slices.ContainsFunc(rerun, func(part string) bool { return strings.HasPrefix(part, flag) }) {
		return rerun
	}
	return append(rerun, flag+workload.FormatDuration(d))
}

// unexpectedArgument rejects a positional argument and suggests what the user probably meant.
func unexpectedArgument(args []string, protocols []smr.Protocol) error {
	if len(args) == 0 {
		return nil
	}
	hint := "there is no such scenario or file; consbench scenario ls lists the built-in scenarios"
	switch word := args[0]; {
	case word == "true" || word == "false":
		hint = "a boolean flag takes its value after =, as in --pre-vote=false"
	case config.Find(protocols, word) != nil:
		hint = "did you mean --protocol " + word + "?"
	case topology.Builtin(word) != nil:
		hint = "did you mean --topology " + word + "?"
	case len(args) > 2 && slices.Contains(args, "at") || slices.Contains(args, "every"):
		hint = "put a fault in quotes: --fault 'crash leader at 2s for 1s'"
	case suggest.Of(word, scenario.Names()) != "":
		hint = "did you mean the scenario " + suggest.Of(word, scenario.Names()) + "?"
	}
	return fmt.Errorf("unexpected argument %q: %s", args[0], hint)
}

// frozenPeers names the processes that froze during a run, as the end of a sentence.
func frozenPeers(r *result.Run) string {
	if c := lists.Find(r.Verdict.Checks, func(c result.Check) bool { return c.Name == result.CheckResponsive }); c != nil {
		return ": " + c.Detail
	}
	return ""
}

// judge returns the exit status for a result and the errors that explain it.
func judge(file *result.File, interrupted bool, signalled int) (int, []error) {
	p := problems{}
	cfg := file.Config.Value()
	for i := range file.Runs {
		r := &file.Runs[i]
		name := cfg.NameOf(r.Protocol)
		p.addDiagnosis(r)
		if r.Health.Worse() {
			p.add(result.OutcomeUnhealthy, "%s: UNHEALTHY: %s", name, r.Health.Advice())
		}
		switch r.Outcome() {
		case result.OutcomeAborted:
			p.add(r.Outcome(), "%s: ABORTED: %s", name, r.Aborted)
		case result.OutcomeFailed:
			p.add(r.Outcome(), "%s: %s", name, strings.TrimPrefix(r.Error, name+": "))
		case result.OutcomeUndecided:
			p.add(r.Outcome(), "%s: UNDECIDED: some correctness checks could not be completed%s", name, frozenPeers(r))
		case result.OutcomeIncorrect:
			violated := lists.Filter(r.Verdict.Checks, result.Check.Violated)
			names := lists.Map(violated, result.Check.Title)
			p.add(r.Outcome(), "%s: INCORRECT: %s", name, strings.Join(names, ", "))
		}
	}
	if errs := missed(&cfg, file); len(p) == 0 && len(errs) > 0 {
		return exitGate, errs
	}
	if len(p) == 0 && (interrupted || file.Interrupted) {
		p.add(result.OutcomeInterrupted, "interrupted: the result covers only the time before the interruption")
	}
	if errs := doubted(&cfg, file); len(p) == 0 && len(errs) > 0 {
		return exitInconclusive, errs
	}
	return p.exit(signalled)
}
