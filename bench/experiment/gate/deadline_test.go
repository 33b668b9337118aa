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
