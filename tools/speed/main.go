// Command speed checks that the working tree has at least 95% of the fault-free live throughput of a revision, for
// every built-in protocol and for many groups, in process and over TCP, and for the client of described servers. It also
// compares the CPU time of four simulated commands, and checks how the cost of each feature grows with its size.
//
//	make speed                                   # against the release that the budget refers to
//	make speed AGAINST=main SPEED='-only raft/tcp -budget 5m'
//	make speed SPEED='-only cpu'                 # only the CPU times
//	make speed SPEED='-only growth/fault -seed 7'
//
// For throughput, it uses the builds, the interleaved pairs and the statistics of consbench gate. Unlike the gate,
// it ignores changes in simulated figures, and measures every protocol even after one has failed.
//
// The exit status is 0 if every row passed, 2 for a usage error, and otherwise 1.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	metrics "github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

const (
	speedBudget = "throughput>=-5%"
	firstPairs  = 20 // A workload gets more pairs while it is inconclusive.

	// manyGroups do not fit in the processor's cache, so they show costs that a single group hides.
	manyGroups = 4096
)

var networks = []string{bench.NetworkInproc, bench.NetworkTCP}

func main() {
	against := flag.String("against", "", "the git `revision` to compare with")
	budget := flag.Duration("budget", 20*time.Minute, "time limit for all live runs")
	only := flag.String("only", "", "measure only the workloads whose `name` contains this text, such as raft/tcp or cpu")
	seed := flag.String("seed", time.Now().Format("20060102"), "the `seed` of the part growth; the default is the date")
	flag.Parse()
	if *against == "" || *budget <= 0 || flag.NArg() > 0 {
		fmt.Fprintln(os.Stderr, "Usage: speed -against REVISION [-budget 20m] [-only raft/tcp] [-seed NUMBER]")
		os.Exit(2)
	}
	selected, err := selectWorkloads(*only)
	if err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	if len(selected.live)+len(selected.simulated) > 0 {
		err = run(ctx, *against, selected, *budget)
	}
	if len(selected.growth) > 0 && ctx.Err() == nil {
		err = errors.Join(err, runGrowth(ctx, selected.growth, *seed))
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(1)
	}
}

// run builds the revision and the working tree, and compares them.
func run(ctx context.Context, against string, selected selection, budget time.Duration) (err error) {
	old, err := revision.CheckOut(ctx, against)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, old.Remove()) }()
	now, err := revision.WorkingTree(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, now.Remove()) }()
	fmt.Fprintf(os.Stderr, "building %s and the working tree\n", against)
	for _, b := range []*revision.Binary{old, now} {
		b.Main = "./cmd/consbench"
		if err := b.Build(ctx); err != nil {
			return err
		}
	}
	// The live runs come first, because no budget limits the time that the CPU times take.
	var slower error
	if len(selected.live) > 0 {
		slower = compareThroughput(ctx, against, old, now, selected.live, budget)
	}
	if len(selected.simulated) == 0 || ctx.Err() != nil {
		return slower
	}
	return errors.Join(slower, compareCPU(ctx, os.Stdout, [2]timer{timerOf(old), timerOf(now)}, selected.simulated))
}

// compareThroughput compares two builds in live runs of each workload. old is the build of the revision against.
func compareThroughput(ctx context.Context, against string, old, now *revision.Binary, live []bench.Config,
	budget time.Duration) (err error) {
	if last := &live[len(live)-1]; last.IsDescribed() {
		if last.Exec, err = describeLightServer(ctx, now); err != nil {
			return err
		}
	}
	named := []string{"protocol", "network", "duration", "warmup"}
	trial := gate.Trial{Source: against, Old: withCurrentDefinitions(old.Program(named...)), New: now.Program(named...), Now: time.Now}
	return measure(ctx, os.Stdout, trial, live, budget)
}

// withCurrentDefinitions gives the results of a program the current metric definitions. The budget applies to the throughput that users
// see, so it also holds across a change of what a run measures, for which the gate would give no verdict.
func withCurrentDefinitions(program gate.Program) gate.Program {
	return func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		file, err := program(ctx, cfg)
		if file != nil {
			file.Environment.Definitions = metrics.Definitions
		}
		return file, err
	}
}

// workloads returns the load of the gate's live runs for each network and protocol, then many groups of Raft
// with one client each, and last the client of described servers.
func workloads() []bench.Config {
	var all []bench.Config
	for _, network := range networks {
		for _, p := range builtin.Protocols() {
			cfg := bench.Defaults()
			cfg.Protocols = []string{p.Name}
			cfg.Network = network
			cfg.Duration = 500 * time.Millisecond
			cfg.Warmup = 200 * time.Millisecond
			cfg.Retain = 1 << 20
			all = append(all, cfg)
		}
	}
	for _, network := range networks {
		cfg := bench.Defaults()
		cfg.Network = network
		cfg.Groups, cfg.Clients = manyGroups, manyGroups
		cfg.Duration = time.Second
		cfg.Warmup = 1500 * time.Millisecond
		all = append(all, cfg)
	}
	return append(all, clientWorkload())
}

// selection is what the command measures.
type selection struct {
	live      []bench.Config
	simulated []experiment
	growth    []job
}

// selectWorkloads returns the workloads whose name, such as raft/tcp or cpu/gate, contains the text. The names
// of the part growth must begin with it instead, because they contain words such as cpu.
func selectWorkloads(text string) (selection, error) {
	var selected selection
	var names []string
	for _, cfg := range workloads() {
		name := cfg.Protocols[0] + "/" + cfg.Network
		if cfg.Groups > 1 {
			name = "groups/" + cfg.Network
		} else if cfg.IsDescribed() {
			name = clientRow
		}
		names = append(names, name)
		if strings.Contains(name, text) {
			selected.live = append(selected.live, cfg)
		}
	}
	for _, e := range experiments {
		names = append(names, e.name)
		if strings.Contains(e.name, text) {
			selected.simulated = append(selected.simulated, e)
		}
	}
	names = append(names, growthPart)
	selected.growth = lists.Filter(growthJobs(), func(j job) bool { return strings.HasPrefix(growthPart+"/"+j.name, text) })
	if len(selected.live)+len(selected.simulated)+len(selected.growth) == 0 {
		return selected, fmt.Errorf("-only %s selects no workload; use a part of one of %s", text, strings.Join(names, ", "))
	}
	return selected, nil
}

const (
	rowFormat = "%-20s %10s %10s %6s %13s %6s  %s\n"
	legend    = `
OLD and NEW are the median commands per second of the revision and the working
tree. RATIO is the estimate of new to old from the pairs. Its INTERVAL has a
confidence of at least 95%. The limit is a ratio of 0.95.
`
)

// measure runs trial on each workload, and prints a row for each. A workload leaves its unused time to the later ones.
func measure(ctx context.Context, out io.Writer, trial gate.Trial, all []bench.Config, budget time.Duration) error {
	limit, err := stat.ParseThreshold(speedBudget)
	if err != nil {
		return err
	}
	trial.Thresholds = []stat.Threshold{limit}
	trial.Pairs = firstPairs
	end := trial.Now().Add(budget)
	outcomes := map[string]int{}
	fmt.Fprintf(out, rowFormat, "RUN", "OLD", "NEW", "RATIO", "INTERVAL", "PAIRS", "RESULT")
	for i, cfg := range all {
		start := trial.Now()
		trial.Config = cfg
		trial.Deadline = start.Add(end.Sub(start) / time.Duration(len(all)-i))
		rows, err := gate.Measured(ctx, trial)
		if err != nil {
			return fmt.Errorf("%s over %s: %w", cfg.Protocols[0], cfg.Network, err)
		}
		for _, row := range rows {
			if cfg.Groups > 1 {
				row.Run = fmt.Sprintf("%d groups/%s", cfg.Groups, cfg.Network)
			} else if cfg.IsDescribed() {
				row.Run = clientRow
			}
			printRow(out, row)
			outcomes[row.Outcome]++
		}
	}
	io.WriteString(out, legend)
	if failed := outcomes[stat.Fail.String()]; failed > 0 {
		return fmt.Errorf("%d of %d rows missed the limit", failed, len(all))
	}
	if undecided := len(all) - outcomes[stat.Pass.String()]; undecided > 0 {
		return fmt.Errorf("%d of %d rows are inconclusive; use a quieter machine or a larger -budget", undecided, len(all))
	}
	return nil
}

func printRow(out io.Writer, r result.GateRow) {
	interval := ratio(r.Low) + " to " + ratio(r.High)
	fmt.Fprintf(out, rowFormat, r.Run, rate(r.Old), rate(r.New), ratio(r.Change), interval, fmt.Sprint(r.Pairs), r.Outcome)
}

func rate(perSecond *float64) string {
	if perSecond == nil {
		return "-"
	}
	return workload.Count(uint64(*perSecond))
}

func ratio(change *float64) string {
	if change == nil {
		return "-"
	}
	return fmt.Sprintf("%.2f", 1+*change)
}
