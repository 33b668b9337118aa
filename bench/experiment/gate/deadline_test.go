package gate

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestDeadline(t *testing.T) {
	dir := saveWorkloads(t, new(fakeBuild), "--nodes 3", "--nodes 5", crashFlags)
	for name, c := range map[string]struct {
		now      fakeBuild
		runs     int // that end before the deadline
		want     string
		unjudged []string
	}{
		"in time":                {fakeBuild{}, 6, result.GatePass, nil},
		"first seeds":            {fakeBuild{}, 1, result.GateInconclusive, []string{"b.json", "c.json"}},
		"further seeds":          {fakeBuild{}, 5, result.GateInconclusive, []string{"raft c"}},
		"before any judgement":   {fakeBuild{messages: 1}, 4, result.GateInconclusive, []string{"raft a", "raft b", "raft c"}},
		"after a regression too": {fakeBuild{messages: 1}, 10, result.GateFail, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := c.now.options()
			o.Deadline = time.Duration(c.runs)*time.Second + time.Millisecond
			o.Run = func(ctx context.Context, cfg bench.Config, _ []smr.Protocol, _ bench.Progress) (*result.File, error) {
				select {
				case <-time.After(time.Second):
					return c.now.run(ctx, cfg)
				case <-ctx.Done():
					return nil, bench.ErrInterrupted
				}
			}
			g := checkFile(t, o, dir)
			namesRest := slices.Equal(g.Unjudged, c.unjudged) || c.want == result.GateFail && len(g.Unjudged) > 0
			if g.Verdict != c.want || g.Interrupted || g.Expired == (c.want == result.GatePass) || !namesRest {
				t.Errorf("%s: got %s without %q, want %s without %q", name, g.Verdict, g.Unjudged, c.want, c.unjudged)
			}
			if (g.Reproduction != nil) != (c.want == result.GateFail) {
				t.Errorf("%s: the reproduction is %+v", name, g.Reproduction)
			}
		})
	}
}

// A real run ends with the cause of its context, unlike the fake one above.
func TestDeadlineBlamesNoRun(t *testing.T) {
	o := new(fakeBuild).options()
	o.Deadline = time.Nanosecond
	o.Run = func(ctx context.Context, cfg bench.Config, known []smr.Protocol, _ bench.Progress) (*result.File, error) {
		<-ctx.Done()
		return bench.Run(ctx, cfg, known, nil)
	}
	g := checkFile(t, o, new(fakeBuild).baseline(t, crashRun))
	if g.Verdict != result.GateInconclusive || !g.Expired || g.FailedRuns != nil {
		t.Errorf("got the verdict %s and the failed runs %v; expired: %t", g.Verdict, g.FailedRuns, g.Expired)
	}
}
