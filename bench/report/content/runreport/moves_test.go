package runreport

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// TestMoves uses a leader in the first region that crashes at 2 s. Its successor in another region is elected 350 ms later.
func TestMoves(t *testing.T) {
	const tenth = int64(1e8)
	elected := 23*tenth + tenth/2
	c := config.Defaults()
	c.Topology = "wan5"
	r := result.Run{Network: "sim", Measured: 50 * tenth, Regions: []result.Region{{Name: "us-east-1"}}, Elections: []result.Election{{Elected: &elected, Leader: 3}}}
	for i := range int64(50) {
		s := result.Interval{T: i * tenth, Leader: 1}
		switch {
		case i >= 23:
			s.Leader = 3
		case i >= 20:
			s.Leader = 0
		}
		r.Series = append(r.Series, s)
	}
	if got, want := leaderMoves(&c, &r), "moved from us-east-1 to us-west-2 at 2.35s"; !slices.Equal(got, []string{want}) {
		t.Errorf("%q, want %q", got, want)
	}
	if c.Topology, r.Regions = "", nil; leaderMoves(&c, &r) != nil {
		t.Error("a leader moves where there are no regions")
	}
}
