package sweep_test

import (
	"context"
	"errors"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
)

// TestInterruptionKeepsThePilot interrupts a sweep when its first longer run has just finished.
func TestInterruptionKeepsThePilot(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	o := options(t, "rate=200/s,300/s", "raft")
	o.ChooseDuration = true
	o.Run = func(_ context.Context, cfg bench.Config, p bench.Progress) (*result.File, error) {
		if cfg.Duration > o.Base.Duration {
			defer cancel()
		}
		return carryOut(t.Context(), cfg, p)
	}
	s, err := sweep.Run(ctx, o)
	if !errors.Is(err, bench.ErrInterrupted) {
		t.Fatalf("got %v, want an interruption", err)
	}
	longer, pilot := s.Curves[0].Points[0], s.Curves[0].Points[1]
	if longer.Good != 1 || pilot.Good != 1 {
		t.Errorf("the points have %d and %d good runs, want one each", longer.Good, pilot.Good)
	}
}
