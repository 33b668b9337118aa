package elections_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

// With two survivors, the first round succeeds only if both the request and the vote arrive.
func TestLossFailsRounds(t *testing.T) {
	c := setting(func(c *elections.Config) {
		c.Nodes = 3
		c.Trials = 1000
		c.Loss = .2
	})
	atOnce := lists.Count(run(t, c, raft.Protocol), func(s elections.Sample) bool {
		return s.Elected-s.Detected == smr.Time(2*c.DelayMax)
	})
	if got, want := float64(atOnce)/float64(c.Trials), .8*.8; math.Abs(got-want) > .06 {
		t.Errorf("%.3f of the elections took one round trip, want about %.2f", got, want)
	}
}

func TestJitterAndBandwidth(t *testing.T) {
	for _, p := range []smr.Protocol{raft.Protocol, paxos.Multi} {
		for _, topology := range []string{"", "wan5"} {
			c := elections.Defaults()
			c.Trials = 30
			c.ElectionMin, c.ElectionMax = time.Second, 2*time.Second
			if c.Topology = topology; topology != "" {
				c.DelayMin, c.DelayMax = 0, 0
			}
			fastestVote := func(c elections.Config) smr.Time {
				return slices.Min(lists.Map(run(t, c, p), func(s elections.Sample) smr.Time { return s.Elected - s.Detected }))
			}
			jittery, narrow := c, c
			jittery.Jitter = time.Millisecond
			narrow.Bandwidth = 10_000
			plain := fastestVote(c)
			if change := time.Duration(fastestVote(jittery) - plain).Abs(); change == 0 || change > 2*jittery.Jitter {
				t.Errorf("%s %s: jitter changes the fastest vote by %v", p.Name, topology, change)
			}
			if limited := fastestVote(narrow); limited <= plain {
				t.Errorf("%s %s: the fastest vote takes %v at 10 kB/s, and %v without a limit", p.Name, topology, limited, plain)
			}
		}
	}
}
