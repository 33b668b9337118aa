package endstate

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestRivalsGetAnUpdateAndARead(t *testing.T) {
	for name, tc := range map[string]struct {
		seed     uint64
		blocking []smr.NodeID
		summary  string
	}{
		"with a seed":    {7, nil, "; n1 and n2 each acknowledged a compare-and-set"},
		"without a seed": {0, nil, "; n1 and n2 each acknowledged a write"},
		"one blocks":     {7, []smr.NodeID{1}, "; n1 did not acknowledge"},
		"both block":     {7, []smr.NodeID{1, 2}, "; n1 and n2 did not acknowledge"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFakeCluster()
			if tc.seed != 0 {
				c.watch.Contest().Written(1, tc.seed)
			}
			for _, id := range tc.blocking {
				c.node(id).blocks = true
			}
			c.promote(2)
			began := c.now + startLimit
			o := c.finish(t)
			wantConditions(t, o, result.NodeLeads, result.NodeLeads, result.NodeFollows)
			wantWarnings(t, o, result.WarnTwoLeaders)
			if text := o.Warnings[0].Text; !strings.Contains(text, tc.summary) {
				t.Errorf("%q is missing from: %s", tc.summary, text)
			}
			if waited := c.now-began >= 2*contestRound; waited != (tc.blocking != nil) {
				t.Errorf("the contest took %v", c.now-began)
			}
			got := lists.Map(c.requests, func(r fakeRequest) fakeRequest { return fakeRequest{to: r.to, op: r.op} })
			want := []fakeRequest{
				{to: 1, op: command.CompareAndSwap}, {to: 2, op: command.CompareAndSwap},
				{to: 1, op: command.Read}, {to: 2, op: command.Read},
			}
			if !slices.Equal(got, want) || c.watch.Contest().Seed() != tc.seed {
				t.Errorf("the requests are %+v, and the seed is %d", got, c.watch.Contest().Seed())
			}
		})
	}
}
