package compare

import (
	"context"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestSideWithItsOwnSource(t *testing.T) {
	// withMessages returns runs of a version of consbench that need a number of messages per commit.
	withMessages := func(messages float64, definitions int) paired.Source {
		return func(_ context.Context, cfg bench.Config) (*result.File, error) {
			if cfg.Saturate {
				t.Error("the source is asked to search for the peak again")
			}
			run := result.Run{Seed: cfg.Seed, Verdict: result.Verdict{Correct: true}, Totals: result.Totals{Commits: 100}}
			run.PerCommit.Messages, run.PerCommit.CatchUp = messages, 1
			return &result.File{Runs: []result.Run{run}, Environment: result.Environment{Definitions: definitions}}, nil
		}
	}
	for definitions, want := range map[int]string{measure.Definitions: stat.Worse.String(), 1: result.Redefined} {
		sides := tableSides()
		sides[0].Source, sides[1].Source = withMessages(4, definitions), withMessages(8, measure.Definitions)
		sides[0].Config.Saturate, sides[1].Config.Saturate = true, true
		c, err := Run(t.Context(), sides, Options{Pairs: stat.MinPairs})
		if err != nil {
			t.Fatal(err)
		}
		l := lists.Find(c.Against[0].Lines, func(l result.Line) bool { return l.Metric == "messages/commit" })
		if l.Verdict != want {
			t.Errorf("with the definitions %d, the verdict is %q, want %q", definitions, l.Verdict, want)
		}
	}
}
