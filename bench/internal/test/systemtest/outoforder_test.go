package systemtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
)

// outOfOrder returns a run of Mencius in which three regions, 100ms apart, propose concurrently.
func outOfOrder() bench.Config {
	m := matrixOf(3, func(int, int) time.Duration { return 100 * time.Millisecond })
	c := oneClient("mencius", m, 0)
	c.ClientRegions = nil
	c.Clients, c.Inflight, c.Rate = 30, 8, 300
	c.Warmup, c.Duration = time.Second, 4*time.Second
	c.OutOfOrder = true
	return c
}

func TestOutOfOrderCommitWaitsOnlyForConflicts(t *testing.T) {
	c := outOfOrder()
	free := run(t, c)
	if got := time.Duration(*free.Latency.Execution.Max); got.Round(time.Millisecond) != 100*time.Millisecond {
		t.Errorf("without conflicts, execution takes up to %v, want one round trip", got)
	}
	if l := free.Latency; l.Execution.Count != l.Commit.Count {
		t.Errorf("%d commands have an execution latency, but %d have a commit latency", l.Execution.Count, l.Commit.Count)
	}
	if !hasWarning(&free, result.NoConflictsWarning) {
		t.Error("a run without keys has no warning")
	}
	c.Keys = 1
	if got := time.Duration(*run(t, c).Latency.Execution.P50); got < 125*time.Millisecond {
		t.Errorf("with one key, the median execution takes %v, which is too short for a delayed commit", got)
	}
}

func TestOutOfOrderCommitIsLinearizable(t *testing.T) {
	for _, fault := range []string{
		"crash node 2 at 1s",
		"crash all at 1s for 300ms",
		"isolate node 1 at 500ms for 2s",
		"disk lose node 3 at 1s for 300ms",
	} {
		for _, readRatio := range []float64{0, .5} { // The first has compare-and-swaps, and the second has values.
			c := outOfOrder()
			c.Keys, c.ReadRatio = 20, readRatio
			c.Faults, c.Loss = []string{fault}, .02
			verdict := run(t, c).Verdict
			checked := slices.ContainsFunc(verdict.Checks, func(c result.Check) bool { return c.Name == "linearizable" })
			if !verdict.Correct || !checked {
				t.Errorf("%s: %+v", replayCommand(c), verdict)
			}
		}
	}
}

func TestOutOfOrderCommitIsRefused(t *testing.T) {
	for want, change := range map[string]func(*bench.Config){
		"raft has no out-of-order commit": func(c *bench.Config) { c.Protocols = []string{"raft"} },
		"combined with --apply-latency":   func(c *bench.Config) { c.ApplyLatency = time.Millisecond },
	} {
		c := outOfOrder()
		change(&c)
		if err := c.Validate(builtin.Protocols()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
