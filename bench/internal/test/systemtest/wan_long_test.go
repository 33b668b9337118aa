//go:build long

package systemtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
)

// TestLongCommitLatencyInRegions: wherever the leader is, a commit takes the round trip
// to the (majority-1)-th closest follower, to the nanosecond, and single-decree Paxos
// two of them; a client elsewhere adds its own round trip to the leader. The
// published means, in ms, stand beside the formula.
func TestLongCommitLatencyInRegions(t *testing.T) {
	published := map[string][]float64{
		topology.WAN5: {70.5, 59.9, 72.5, 111.7, 127.3},
		topology.WAN9: {85.6, 137.1, 127.3, 141.1, 157.6, 111.7, 178.0, 138.5, 190.2},
	}
	for name, ms := range published {
		m := topology.Builtin(name)
		n := len(m.Regions)
		for leader, region := range m.Regions {
			trip := closest(m, leader, n/2) // a majority is n/2 others
			if got := float64(trip) / 1e6; got != ms[leader] {
				t.Errorf("%s, leader in %s: %g ms by the matrix, %g ms published", name, region, got, ms[leader])
			}
			// TestClosedFormsByRegion covers the protocols whose clients use the nearest replica.
			for _, p := range builtin.Where(func(p smr.Protocol) bool { return !p.Nearest }) {
				t.Run(fmt.Sprintf("%s/%s/%s", name, region, p.Name), func(t *testing.T) {
					c := wan(p.Name, name, region)
					if p.Leaderless { // two proposals at a time would get in each other's way
						c.Clients, c.ClientRegions = 1, []string{region}
					}
					r := run(t, c)
					commit := int64(p.EntryCost().RoundTrips) * int64(trip)
					if l := r.Latency.Commit; l.Count < 10 || *l.Min != commit || *l.Max != commit || *l.Mean != float64(commit) {
						t.Errorf("commit latency of %d commands: min %d, mean %g, max %d; want %d", l.Count, *l.Min, *l.Mean, *l.Max, commit)
					}
					if len(r.Regions) != c.Clients {
						t.Fatalf("clients in %d regions", len(r.Regions))
					}
					for _, own := range r.Regions {
						way := int64(m.RTT[m.Index(own.Name)][leader])
						if own.ToLeader == nil || *own.ToLeader != way {
							t.Errorf("%s is %v from the leader, want %d", own.Name, own.ToLeader, way)
						}
						if l := own.Response; l.Count < 5 || *l.Min != commit+way || *l.Max != commit+way {
							t.Errorf("%s: response of %d commands from %d to %d, want %d + %d", own.Name, l.Count, *l.Min, *l.Max, commit, way)
						}
					}
				})
			}
		}
	}
}

// TestLongFlexibleQuorumsInRegions: phase 2 waits for the (q2-1)-th closest follower.
func TestLongFlexibleQuorumsInRegions(t *testing.T) {
	m := topology.Builtin(topology.WAN9)
	for leader, region := range m.Regions {
		for q2 := 2; q2 <= 5; q2++ {
			c := wan("multipaxos", topology.WAN9, region)
			c.Q2, c.Q1 = q2, 9-q2+1
			c.Duration = 2 * time.Second
			c.ClientRegions, c.Clients = []string{region}, 1
			want := int64(closest(m, leader, q2-1))
			if l := run(t, c).Latency.Commit; l.Count < 5 || *l.Min != want || *l.Max != want {
				t.Errorf("%s, q2 = %d: commit latency of %d commands from %d to %d, want %d", region, q2, l.Count, *l.Min, *l.Max, want)
			}
		}
	}
}
