package gate

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// TestUnmeasured checks on a simulated clock that a protocol without a live comparison is recorded, and
// keeps the gate from passing.
func TestUnmeasured(t *testing.T) {
	both := []string{"raft", "epaxos"}
	for name, c := range map[string]struct {
		budget, later time.Duration // each run takes a second in the warm-up, and later afterwards
		slower        bool          // the new raft has half the throughput
		unmeasured    []string
		verdict       string
	}{
		"enough time":               {time.Hour, time.Second, false, nil, result.GatePass},
		"too short to start":        {10 * time.Second, time.Second, false, both, result.GateInconclusive},
		"one pair takes the budget": {time.Hour, time.Hour, false, both, result.GateInconclusive},
		"three pairs each":          {time.Hour, 5 * time.Minute, false, both, result.GateInconclusive},
		"a failure ends the trial":  {time.Hour, time.Second, true, nil, result.GateFail},
	} {
		now, runs := time.Unix(0, 0), 0
		program := func(slower bool) Program {
			return func(_ context.Context, cfg bench.Config) (*result.File, error) {
				if runs++; runs <= 2*len(both) {
					now = now.Add(time.Second)
				} else {
					now = now.Add(c.later)
				}
				r := result.Run{Protocol: cfg.Protocols[0], Throughput: 1e6 + float64(runs), Verdict: result.Verdict{Correct: true}}
				if slower && r.Protocol == "raft" {
					r.Throughput /= 2
				}
				return &result.File{Runs: []result.Run{r}}, nil
			}
		}
		trial := Trial{Old: program(false), New: program(c.slower), Thresholds: Defaults()[:1], Pairs: 20, Deadline: now.Add(c.budget), Now: func() time.Time { return now }}
		trial.Config.Protocols = both
		o, g := Options{Budget: c.budget}, newLedger()
		checks, err := liveLayer{&o}.measure(t.Context(), g, trial)
		if g.checks = append(checks, &check{outcome: outcomePass}); err != nil {
			Blame(g.Gate, err)
		}
		if g.finish(); !slices.Equal(g.Unmeasured, c.unmeasured) || g.Verdict != c.verdict || errors.Is(err, ErrBudget) != (c.unmeasured != nil) {
			t.Errorf("%s: verdict %s, unmeasured %v, error %v; want %s and %v", name, g.Verdict, g.Unmeasured, err, c.verdict, c.unmeasured)
		}
	}
}

// TestPreparationLimit checks that a short budget does not shorten the limit, and that a long one raises it.
func TestPreparationLimit(t *testing.T) {
	for budget, want := range map[time.Duration]time.Duration{time.Nanosecond: PreparationLimit, 5 * time.Hour: 5 * time.Hour} {
		before := time.Now()
		ctx, cancel := preparation(t.Context(), budget)
		if deadline, _ := ctx.Deadline(); deadline.Before(before.Add(want)) || deadline.After(time.Now().Add(want)) {
			t.Errorf("budget %v: the limit is %v, want %v", budget, deadline.Sub(before), want)
		}
		cancel()
	}
}

func TestWhyStopped(t *testing.T) {
	for _, c := range []struct {
		cause, err    error
		verdict, says string
	}{
		{errPreparation, bench.ErrInterrupted, result.GateBroken, "time limit while building main"},
		{errPreparation, ErrIncorrect, result.GateIncorrect, "INCORRECT"},
		{context.Canceled, ErrBuild, result.GateInterrupted, "interrupted"},
	} {
		ctx, cancel := context.WithCancelCause(t.Context())
		cancel(c.cause)
		g, err := newLedger(), whyStopped(ctx, "building main", c.err)
		Blame(g.Gate, err)
		if g.finish(); g.Verdict != c.verdict || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%v, %v: verdict %s and error %q, want %s and %q", c.cause, c.err, g.Verdict, err, c.verdict, c.says)
		}
	}
}

// TestNoValgrind checks that a missing valgrind is noted once, however many protocols there are.
func TestNoValgrind(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for network, says := range map[string]string{bench.NetworkTCP: "rests on live runs alone", bench.NetworkSim: "was not checked"} {
		o := Options{Progress: Progress{Step: func(string) {}}}
		o.Config.Network = network
		all := perProtocol("", bench.Config{Protocols: []string{"raft", "epaxos"}}, nil)
		g := newLedger()
		err := (&revisionGate{Options: &o}).countInstructions(t.Context(), g, all, nil, nil)
		if err != nil || len(g.Skipped) != 1 || g.Skipped[0].Reason != result.SkipNoValgrind || !strings.HasSuffix(g.Skipped[0].Why, says) {
			t.Errorf("%s: skipped %+v, error %v", network, g.Skipped, err)
		}
	}
}
