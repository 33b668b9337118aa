//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Exit statuses of gate, in addition to those of run.
const (
	exitInconclusive = 4
	exitGate         = 99
)

// gateRetain is the amount of log that replicas keep for lagging followers in live runs. Each run
// is a new process, and memory is most expensive when first touched. A larger log would not fill
// during the warm-up, so the run would measure page faults.
const gateRetain = 1 << 20

// nameSettings records which run settings the user set. If --against or --save has no protocols, it chooses all
// that can be simulated and that accept the other settings, or else the program and its defaults.
func (k *gating) nameSettings() {
	k.options.Named = lists.Filter(config.RunSettings.Names(), k.IsSet)
	k.options.Suite = k.scenario == nil && len(k.ownWorkload()) == 0
	if k.scenario == nil {
		k.options.Replacing = k.ownWorkload()
	}
	k.options.FitsBudget = k.IsSet("exec") && !k.IsSet("budget")
	k.assignProgramDefaults()
	choosesProtocols := k.options.Against != "" || k.save != ""
	if !choosesProtocols || k.IsSet("protocol") || k.IsSet("exec") {
		return
	}
	var all []string
	for _, p := range k.protocols {
		if _, err := k.With("protocol", p.Name).Config(k.protocols); err == nil && capability.CanSimulate(&p) {
			all = append(all, p.Name)
		}
	}
	if len(all) > 0 {
		k.Assign(config.Assignment{Name: "protocol", Value: strings.Join(all, ",")})
	}
}

// ownWorkload returns the flags that replace the standard suite with a workload of the user's own.
func (k *gating) ownWorkload() []string {
	names := slices.DeleteFunc(slices.Clone(k.options.Named), gate.KeepsSuite)
	return lists.Map(names, func(name string) string { return "--" + name })
}

// checkSave validates the flags that accompany --save.
func (k *gating) checkSave() (errs flagErrors) {
	if !k.IsSet("save") {
		return nil
	}
	errs.addIf(k.save == "", "save", "needs a directory, such as results/baseline")
	for _, flag := range []string{"baseline", "against", "self-test", "threshold", "changes", "output", "html", "store", "format"} {
		errs.addIf(k.HasFlag(flag), "save", "cannot be combined with --%s, because it compares nothing", flag)
	}
	own := k.ownWorkload()
	errs.addIf(len(own) > 0 && !k.savesScenarios(),
		"save", "runs only the standard suite; remove %s, or give that workload as a scenario file",
		strings.Join(own, ", "))
	return errs
}

// checkAllow validates --allow.
func (k *gating) checkAllow(cfg *bench.Config) (errs flagErrors) {
	if len(k.options.Allow) == 0 {
		return nil
	}
	errs.addIf(k.options.Against == "" || cfg.Network == bench.NetworkSim, "allow",
		"applies only to the live runs of --against; to accept a change in a baseline, use --update")
	limited := gate.LiveMetrics(cfg.Exec != "")
	for _, t := range k.options.Allow {
		errs.addIf(!slices.Contains(limited, t.Metric.Name), "allow", "%s has no default threshold in live runs; use one of %s",
			t.Metric.Name, strings.Join(limited, ", "))
	}
	return append(errs, k.checkAllowedLimits()...)
}

// checkAllowedLimits validates the values of --allow, whatever the default limits are.
func (k *gating) checkAllowedLimits() (errs flagErrors) {
	var seen []string
	for _, t := range k.options.Allow {
		name := t.Metric.Name
		errs.addIf(t.Likely() != t, "allow", "%s does not limit a regression; write %s", t, config.Quote(t.Likely().String()))
		errs.addIf(slices.Contains(seen, name), "allow", "%s is given twice", name)
		seen = append(seen, name)
	}
	return errs
}

// ownConfig returns the configuration of the flags. Beside the scenarios of --save, those need not be valid alone.
func (k *gating) ownConfig() (bench.Config, error) {
	if k.savesScenarios() {
		return k.options.Scenarios[0].Config, k.Check()
	}
	k.noEffect = config.NoEffect(k.protocols, k.Input)
	return k.Config(k.protocols)
}

// check validates the flags and returns the configuration for --against and --self-test.
func (k *gating) check(out *output) (bench.Config, error) {
	cfg, err := k.ownConfig()
	k.options.Exec = cfg.Exec
	if err == nil && (k.options.Against != "" || k.options.SelfTest) {
		err = bench.CheckMemory(cfg, k.protocols)
	}
	errs := append(flagErrors{err, cfg.RefuseSearch(), k.checkRestoredFiles()}, k.checkProgram(&cfg)...)
	errs = append(errs, k.checkSave()...)
	errs = append(errs, k.checkAllow(&cfg)...)
	errs = append(errs, k.checkCases(&cfg)...)
	if err == nil && k.options.Against != "" {
		errs = append(errs, k.checkRegions("threshold", &cfg, k.options.Thresholds), k.checkExpectedRegions())
		errs = append(errs, k.checkThroughputLimits(k.expected(k.options.Thresholds)))
	}
	if len(k.baselines) == 0 && !k.IsSet("against") && !k.options.SelfTest && !k.IsSet("save") {
		errs = append(errs, errors.New("nothing to check against: give two results, or use --baseline FILE, --against REV or --self-test"))
	}
	errs.addIf(k.unlikeMachines, "unlike-machines", "applies only to two saved results")
	errs.addIf(k.IsSet("against") && k.options.Against == "", "against", "needs a git revision, such as main or HEAD~1")
	writesOrTests := k.options.Update || k.save != "" || k.options.SelfTest
	errs.addIf(k.HasFlag("deadline") && writesOrTests, "deadline", "applies only to a comparison; remove it with --save, --update or --self-test")
	errs.addIf(k.IsSet("deadline") && k.options.Deadline <= 0, "deadline", "must be a positive time, such as 15m")
	errs.addIf(k.options.Update && len(k.baselines) == 0 && k.save == "", "update", "needs --baseline to name the files to update")
	errs.addIf(k.options.Update && k.options.Against != "", "update", "cannot be combined with --against, because it only updates baseline files")
	errs.addIf(k.options.Update && len(k.options.Thresholds) > 0, "update", "cannot be combined with --threshold, because it accepts every change")
	errs.addIf(k.options.SelfTest && (len(k.baselines) > 0 || k.options.Against != "" || k.options.Update), "self-test", "cannot be combined with --baseline, --against or --update")
	errs.addIf(k.options.SelfTest && len(k.options.Thresholds) > 0, "self-test", "cannot be combined with --threshold, because it tests the default thresholds")
	errs.addIf(len(k.accept) > 0 && k.options.Against == "", "accept", "needs --against; to accept a change in a baseline, use --update")
	validSeeds := k.options.Seeds == 1 || k.options.Seeds >= stat.MinPairs && k.options.Seeds <= gate.MaxSeeds
	errs.addIf(k.IsSet("seeds") && !validSeeds, "seeds", "%d is out of range: use %d to %d, or 1 to detect changes without judging them",
		k.options.Seeds, stat.MinPairs, gate.MaxSeeds)
	for _, flag := range []string{"pairs", "budget"} {
		errs.addIf(!k.live() && k.HasFlag(flag) && !k.IsSet("against"), flag, "applies only to --against and --self-test")
	}
	errs.addIf(k.options.Pairs < stat.MinPairs || k.options.Pairs > maxPairs, "pairs", "%d is out of range: use %d to %d (fewer pairs cannot separate a change from noise)", k.options.Pairs, stat.MinPairs, maxPairs)
	errs.addIf(k.options.Budget <= 0, "budget", "must be positive, not %v", k.options.Budget)
	least := 2 * 2 * stat.MinPairs * (cfg.Duration + cfg.Warmup)
	if k.IsSet("protocol") { // otherwise the revision decides how many protocols run
		least = least * time.Duration(len(cfg.Protocols)+1) / 2 // only one needs a second batch
	}
	hasLimitedRuns := k.live() && err == nil && cfg.Network != bench.NetworkSim && !k.options.FitsBudget
	errs.addIf(hasLimitedRuns && k.options.Budget > 0 && k.options.Budget < least, "budget",
		"%v is too short: two batches of %d pairs, at %v per run including the warm-up, take %v plus startup time; %s",
		workload.Duration(k.options.Budget), stat.MinPairs, workload.Duration(cfg.Duration+cfg.Warmup), workload.Duration(least),
		k.options.BudgetAdvice(least))
	if !k.live() && len(k.baselines) > 0 {
		errs.addIf(k.options.Update && k.HasFlag("protocol"), "protocol",
			"cannot be combined with --baseline and --update, which keep the protocols that have not changed anyway")
		given := lists.Map(k.RunFlags(), func(f config.Flag) string { return "--" + f.Setting.Name })
		if given = slices.DeleteFunc(given, func(flag string) bool { return flag == "--exec" || flag == "--protocol" }); len(given) > 0 {
			errs = append(errs, fmt.Errorf("%s: a baseline contains its own configuration; the flags of run apply only to --against and --self-test", strings.Join(given, ", ")))
		}
	}
	for _, name := range cfg.Protocols {
		p := config.Find(k.protocols, name)
		errs.addIf((k.live() || k.save != "") && p != nil && !capability.CanSimulate(p) && !p.IsDescribed(), "protocol",
			"%s cannot be simulated, and the gate needs simulated runs; save a result with each build (run -o) and use consbench compare", name)
	}
	return cfg, k.Locate(append(errs, k.CheckDir(), out.check(k.Input))...)
}

// simulated returns the configuration for the simulated runs that accompany the live runs of cfg.
func (k *gating) simulated(cfg bench.Config) bench.Config {
	own := []string{"network", bench.NetworkSim, "warmup", workload.FormatDuration(cfg.Warmup), "retain", workload.Size(cfg.Retain).String()}
	if k.scenario == nil && !hasSchedule(&cfg) && !k.IsSet("duration") {
		own = append(own, "duration", simulatedDuration.String())
	}
	if cfg.Loops > 1 { // A simulation has only one.
		own = append(own, "loops", "1")
	}
	if cfg.RealPackets() { // A simulation has no other congestion control.
		own = append(own, "packets", config.SimulatedPackets)
	} else if cfg.Packets == "" { // The simulation loses whole messages if the live runs do.
		own = append(own, "packets", "none")
	}
	c, _ := k.With(own...).Resolve()
	return c
}

// simulatedDuration lets 64 clients send over 100,000 commands through a stable leader, which is
// enough for the strict limit on allocations.
const simulatedDuration = 4 * time.Second

// thresholdsValue collects thresholds.
type thresholdsValue []stat.Threshold

func (v *thresholdsValue) Set(s string) error {
	t, err := stat.ParseThreshold(s)
	if err != nil {
		return err
	}
	*v = append(*v, t)
	return nil
}
func (v *thresholdsValue) String() string  { return "" }
func (*thresholdsValue) Type() string      { return "metric<=value" }
func (v *thresholdsValue) Texts() []string { return lists.Map(*v, stat.Threshold.String) }

// defaultThreshold is the value of the gate's --threshold that keeps the default limits of the metrics with a threshold.
const defaultThreshold = "default"

// gateThresholdsValue collects the thresholds of a gate in its options. It also accepts [defaultThreshold].
type gateThresholdsValue struct {
	*thresholdsValue
	keepsDefaults *bool
}

func (v *gateThresholdsValue) Set(s string) error {
	if word := strings.ToLower(strings.TrimSpace(s)); word == defaultThreshold || word == "defaults" {
		*v.keepsDefaults = true
		return nil
	}
	return v.thresholdsValue.Set(s)
}

func (v *gateThresholdsValue) Texts() []string {
	if *v.keepsDefaults {
		return append([]string{defaultThreshold}, v.thresholdsValue.Texts()...)
	}
	return v.thresholdsValue.Texts()
}

// pathsValue collects file names.
type pathsValue []string

func (v *pathsValue) Set(s string) error {
	if s == "" {
		return errors.New("needs the name of a result file, such as results/baseline")
	}
	if !slices.Contains(*v, s) {
		*v = append(*v, s)
	}
	return nil
}
func (v *pathsValue) String() string  { return "" }
func (*pathsValue) Type() string      { return "file" }
func (v *pathsValue) Texts() []string { return *v }

const gateAbout = `Check the working tree for regressions. The exit status is 99 if there is one.
The report starts with the most serious regression. It ends with the protocols,
networks and features that were not tested. If the running consbench binary was
not built from the working tree, the gate builds the tree and checks that build.

With two results of consbench run, OLD and NEW, the gate runs nothing, and fails
if NEW is worse or promises less. Save both with the same load and --repeat 10,
or --repeat 30 for a simulation with faults. One simulated run is enough if it
has thousands of commands, and neither faults nor loss. Other single runs need a
--threshold. Live results have wider default thresholds than --against, because
a machine drifts (see docs/experiments/gate.md).

In any language, save baselines once with --save and commit them. Check each
change with --baseline, and accept an intended one with --update. --against is
an optional addition that also finds slower code.

The standard suite is a set of short simulations that together use every feature
of a protocol, such as reads, groups, failover and snapshots. --against runs it
by default, and --save writes it to a directory of baselines. --protocol and
--storage narrow the suite, and --network selects the network of the live runs.
Longer timers lengthen its faults. A SCENARIO or any other flag that describes
the load or the cluster replaces the suite. --save writes one baseline for each
SCENARIO, and --against combines them as consbench run does. Such a baseline
follows its scenario: an edit is judged like a change to the code, its
thresholds apply, and a missing file is an error.

--baseline repeats the simulated runs in a result file or directory, with their
own settings. --protocol selects some of them, unless --against is set. Outside
a source tree, there is nothing to build, so the gate checks the running binary.

Most simulated metrics depend only on the code and the seed. A workload in which
one differs by more than 0.1% is compared on further seeds, and is then worse,
better, equal within a margin, or inconclusive. It passes if it is better or
equal. With --changes fail, any such difference fails the gate. Allocations and
retained memory vary slightly, and have wider thresholds for an increase.

For a protocol in Go, --against and a saved suite also run the first cases of
consbench check. A violation is INCORRECT, and the gate saves the shrunk case.
If the revision violates the same invariant, that is only a warning. --cases
sets the number of cases, and adds them to baselines that have none.

--against builds a git revision and compares it with the working tree, for every
protocol unless you name some. It leaves out a protocol that the revision lacks,
that cannot be simulated or that does not accept your other flags, and the
report then names it. For a branch that has moved on, it uses the merge base.
Simulated runs are checked as with --baseline, and their CPU instructions are
counted if valgrind is installed. The report warns about changed functions that
no run executed. A confirmed regression skips the slower checks that remain.

For live runs, the two builds run alternately, and one run of each makes a pair.
A metric from these runs fails if the difference between the builds is
statistically significant and exceeds its threshold (see --threshold). Before
the gate reports such a failure, it confirms it with a second, independent set
of pairs (see --pairs). If you give a SCENARIO, both builds run that scenario on
the network that it specifies. Simulated runs must also meet the scenario's
thresholds. If the working tree differs from the revision only in comments,
the gate checks only these and the absolute thresholds.

--exec checks your own program, in any language, and needs no Go. With --against,
the command starts in each checkout, after --build. The runs are live unless you
add --network sim. By default they have --rate 200/s --delay 25ms --pairs 10, and
further runs crash or isolate the leader. The gate drops the delay if it cannot
carry the traffic of the nodes, and gives slow nodes longer runs and more time.
The same applies to --server. The live thresholds cover the median, mean and p99
of the response time, messages, CPU time, memory, lag and the outage (see
docs/experiments/gate.md). A --fault of your own replaces the gate's, and
--fault none leaves them out. The gate always fails if
significantly more commands fail than an outage explains. If --baseline or
--accept names a saved suite, that suite judges the outages, and the live faults
are skipped. --allow relaxes one live threshold.

--budget limits only the live runs. Builds, simulated runs and instruction
counts may together take 30 minutes, or as long as --budget if that is longer.
If they take more time, the exit status is 1.

In both modes, the report lists each setting whose default value has changed.
Unless that setting was given explicitly, the working tree runs with the new
default. A new default that makes a metric worse can therefore fail the gate.
The other flags of consbench run apply only to --against and --self-test.`

const gateExamples = `  consbench gate old.json new.json
  consbench gate --save baselines
  consbench gate --baseline baselines
  consbench gate --baseline baselines --update
  consbench gate --against main
  consbench gate --against main leader-crash -p raft --network tcp
  consbench gate --against main --build make --exec ./my-node`

const gateEnding = `
By default, the live runs of --against have the thresholds throughput>=-3%,
response.p50<=+5% and response.p99<=+5%. Run consbench metrics to list the
metrics that a threshold can use. With a topology, a threshold can name a
region, as in 'p99@eu-west-1<=+5%'. With faults or phases, it can name a period,
as in 'p50@after<=+5%'.

Exit status: 0 passed, 99 failed, 4 inconclusive, 3 a run or case was INCORRECT,
2 usage error or unusable baseline, 1 a build or run failed, 130 interrupted.
`
