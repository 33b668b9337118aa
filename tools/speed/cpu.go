package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/child"
)

// cpuLimit is the highest ratio of the working tree's CPU time to that of the revision.
const cpuLimit = 1.1

// morePairs are the numbers of pairs at which an inconclusive row is judged again. The same binary can take a quarter
// more or less CPU time in one pair, so a single pair must not keep a row from passing.
var morePairs = []int{12, 24, 48}

// experiment is a simulated command whose CPU time is compared.
type experiment struct {
	name  string
	args  string
	pairs int // the first pairs, which decide the row if they agree
}

// gateExperiment checks each build against its own baselines, because the definitions of metrics may differ. It is
// limited to one seed, because the JSON of a gate does not say how many seeds each unchanged run had.
const gateExperiment = "cpu/gate"

var experiments = []experiment{
	{"cpu/compare", "compare raft multipaxos --scenarios standard", 2},
	{"cpu/advise", "advise --topology wan5", 2},
	{gateExperiment, "gate -p raft --seeds 1 --format json", 2},
	{"cpu/run", "run --rate 1k/s -d 10m", 6},
}

// usage is what one execution of an experiment took.
type usage struct {
	seconds float64 // of user and system time, including child processes; for the gate, of each simulated run
	cores   float64 // the ratio of CPU time to elapsed time
}

// timer executes an experiment with one build.
type timer func(context.Context, experiment) (usage, error)

func timerOf(b *revision.Binary) timer {
	return func(ctx context.Context, e experiment) (usage, error) {
		args := append(strings.Fields(e.args), "--quiet")
		if e.name == gateExperiment {
			args = append(args, "--baseline", filepath.Join(b.Tree(), "results", "baseline"))
		}
		c := exec.CommandContext(ctx, b.Path, args...)
		c.Dir = filepath.Dir(b.Path) // In a source tree, the gate would compile that tree.
		c.Env = slices.DeleteFunc(os.Environ(), config.IsVariable)
		// The cases of check are no simulated runs. A release that lacks --cases would refuse the flag, but ignores this.
		c.Env = append(c.Env, "CONSBENCH_CASES=0")
		start := time.Now()
		out, err := child.Output(c)
		if err != nil {
			return usage{}, err
		}
		seconds := (c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds()
		used := usage{seconds: seconds, cores: seconds / time.Since(start).Seconds()}
		if e.name != gateExperiment {
			return used, nil
		}
		runs, err := simulatedRuns(out)
		used.seconds /= float64(runs)
		return used, err
	}
}

// simulatedRuns returns the number of runs that a gate has compared, counting each seed. verdict is its JSON output.
func simulatedRuns(verdict []byte) (runs int, _ error) {
	var g struct{ Rows []result.GateRow }
	if err := json.Unmarshal(verdict, &g); err != nil {
		return 0, fmt.Errorf("cannot read the gate's verdict: %w", err)
	}
	seeds := map[[2]string]int{}
	for _, row := range g.Rows {
		if run := [2]string{row.Source, row.Run}; !row.Elections {
			seeds[run] = max(seeds[run], row.Seeds, 1)
		}
	}
	for _, n := range seeds {
		runs += n
	}
	if runs == 0 {
		return 0, errors.New("the gate has compared no run")
	}
	return runs, nil
}

const (
	cpuRowFormat = "%-12s %8s %8s %6s %13s %6s %6s %6s  %s\n"
	cpuLegend    = `
OLD and NEW are the median CPU times of the revision and the working tree. For
the gate, they are those of one simulated run. RATIO is the median of new to old
in the pairs. RANGE spans the first pairs. If they disagree about LIMIT, the row
gets more pairs, and RANGE is the 95% confidence interval of the ratio. A row
passes if its whole range is within LIMIT. CORES is how many the working tree
kept busy.
`
)

// timings are the pairs of one experiment.
type timings struct {
	old, now, ratios, cores []float64
	low, high               float64 // the range of the ratio
}

func (t *timings) outcome() stat.Outcome {
	switch {
	case t.high <= cpuLimit:
		return stat.Pass
	case t.low > cpuLimit:
		return stat.Fail
	}
	return stat.Inconclusive
}

// extend executes e in interleaved pairs until t has the given number of them.
func (t *timings) extend(ctx context.Context, sides [2]timer, e experiment, pairs int) error {
	for pair := len(t.ratios); pair < pairs; pair++ {
		var used [2]usage
		for _, side := range []int{stat.First(pair), 1 - stat.First(pair)} {
			var err error
			if used[side], err = sides[side](ctx, e); err != nil {
				return err
			}
		}
		t.old = append(t.old, used[0].seconds)
		t.now = append(t.now, used[1].seconds)
		t.ratios = append(t.ratios, used[1].seconds/used[0].seconds)
		t.cores = append(t.cores, used[1].cores)
	}
	return nil
}

// timeExperiment measures the first pairs of e, and more while they are inconclusive.
func timeExperiment(ctx context.Context, sides [2]timer, e experiment) (*timings, error) {
	t := new(timings)
	if err := t.extend(ctx, sides, e, e.pairs); err != nil {
		return nil, err
	}
	t.low, t.high = slices.Min(t.ratios), slices.Max(t.ratios)
	for _, pairs := range morePairs {
		if t.outcome() != stat.Inconclusive {
			break
		}
		fmt.Fprintf(os.Stderr, "%s has a ratio of %.2f to %.2f after %d pairs, so it gets %d\n",
			e.name, t.low, t.high, len(t.ratios), pairs)
		if err := t.extend(ctx, sides, e, pairs); err != nil {
			return nil, err
		}
		_, t.low, t.high = stat.Median(t.ratios, stat.Simultaneous(stat.DefaultConfidence, len(morePairs)))
	}
	return t, nil
}

// compareCPU prints a row for each experiment. sides are the build of the revision and that of the working tree.
func compareCPU(ctx context.Context, out io.Writer, sides [2]timer, all []experiment) error {
	outcomes := map[stat.Outcome]int{}
	fmt.Fprintf(out, cpuRowFormat, "COMMAND", "OLD", "NEW", "RATIO", "RANGE", "PAIRS", "LIMIT", "CORES", "RESULT")
	for _, e := range all {
		t, err := timeExperiment(ctx, sides, e)
		if err != nil {
			return fmt.Errorf("%s: %w", e.name, err)
		}
		outcomes[t.outcome()]++
		fmt.Fprintf(out, cpuRowFormat, e.name, median("%.3g s", t.old), median("%.3g s", t.now), median("%.2f", t.ratios),
			fmt.Sprintf("%.2f to %.2f", t.low, t.high), fmt.Sprint(len(t.ratios)), fmt.Sprint(cpuLimit),
			median("%.1f", t.cores), t.outcome())
	}
	io.WriteString(out, cpuLegend)
	if failed := outcomes[stat.Fail]; failed > 0 {
		return fmt.Errorf("%d of %d CPU times missed their limit", failed, len(all))
	}
	if undecided := outcomes[stat.Inconclusive]; undecided > 0 {
		return fmt.Errorf("%d of %d CPU times are inconclusive; use a quieter machine", undecided, len(all))
	}
	return nil
}

func median(format string, values []float64) string {
	return fmt.Sprintf(format, stat.Summarize(values).Median)
}
