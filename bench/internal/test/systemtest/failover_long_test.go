//go:build long

package systemtest

import (
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result/values"
)

// TestLongFailoverAttribution checks which fault an election is charged to, and from when it is timed.
func TestLongFailoverAttribution(t *testing.T) {
	quick := func(fault int, from int64) failover { return failover{fault: fault, from: from, least: 100, most: 700} }
	never := func(fault int, from int64) failover { return failover{fault: fault, from: from, unfinished: true} }
	for _, test := range []struct {
		name   string
		faults []string
		want   []failover
		change func(*bench.Config)
	}{
		{name: "harmless pause, then loss", faults: []string{"pause leader at 1s for 50ms", "loss 100% leader at 4s for 500ms"}, want: []failover{quick(1, 4000)}},
		{name: "harmless pause just before a crash", faults: []string{"pause leader at 1s for 50ms", "crash leader at 1100ms for 1s"}, want: []failover{quick(1, 1100)}},
		{name: "repeated harmless pauses", faults: []string{"pause leader every 700ms for 30ms"}},
		{name: "harmless fault at the same instant", faults: []string{"delay 1ms all at 1s for 1s", "crash leader at 1s for 1s"}, want: []failover{quick(1, 1000)}},
		{name: "harmless fault during the failover", faults: []string{"isolate leader at 1s for 1s", "delay 1ms all at 1050ms for 1s"}, want: []failover{quick(0, 1000)}},
		{name: "overlapping faults on the leader", faults: []string{"pause node 1 at 1s for 100ms", "crash node 1 at 1050ms for 1s"}, want: []failover{quick(0, 1000)}},
		{name: "repeated crashes", faults: []string{"crash leader every 2s for 800ms"}, want: []failover{quick(0, 2000), quick(1, 4000)}},
		{name: "followers take the quorum away", faults: []string{"crash majority without leader at 1s for 2s"}, want: []failover{{fault: 0, from: 1000, least: 2000, most: 2700}}},
		{name: "followers go one after another", faults: []string{"crash node 2 at 500ms for 2500ms", "pause node 3 at 1s for 2s"}, want: []failover{{fault: 1, from: 1000, least: 2000, most: 2700}}},
		{name: "the other follower has lost its vote", faults: []string{"disk lose node 2 at 200ms for 100ms", "crash node 3 at 1s for 1s"}, want: []failover{{fault: 1, from: 1000, least: 1000, most: 1900}}},
		{name: "links are cut one after another", faults: []string{"cut node 1 <-> node 2 at 500ms for 2s", "cut node 1 <-> node 3 at 1s for 1500ms"}, want: []failover{quick(1, 1000)}},
		{name: "partition", faults: []string{"partition minority with leader at 1s for 1s"}, want: []failover{quick(0, 1000)}},
		{name: "delay", faults: []string{"loss 0.1% all at 0s for 4s", "delay 1s leader at 1s for 1s"}, want: []failover{quick(1, 1000)}},
		{name: "stalled disk that the leader survives", faults: []string{"disk stall leader at 1s for 2s"}},
		{name: "full disk", faults: []string{"disk full leader at 1s for 1s"}, want: []failover{quick(0, 1000)}},
		{name: "the leader's clock jumps", faults: []string{"clock jump 1s leader at 1s"}, want: []failover{quick(0, 1000)}},
		{
			name: "a follower deposes a healthy leader", faults: []string{"pause leader at 1s for 50ms", "clock jump 1s node 2 at 3s"}, want: []failover{{fault: needless}},
			change: func(c *bench.Config) { c.PreVote, c.CheckQuorum = false, false },
		},
		{
			name: "the only replica is re-elected", faults: []string{"crash leader at 1s for 500ms"}, want: []failover{{fault: 0, from: 1000, least: 500, most: 900}},
			change: func(c *bench.Config) { c.Nodes = 1 },
		},
		{name: "finishes in the drain", faults: []string{"crash leader at 4950ms"}, want: []failover{quick(0, 4950)}},
		{name: "the second crash leaves no quorum", faults: []string{"crash leader at 1s", "crash leader at 3s"}, want: []failover{quick(0, 1000), never(1, 3000)}},
		{name: "followers never return", faults: []string{"crash majority without leader at 1s"}, want: []failover{never(0, 1000)}},
		{
			name: "followers never return, and the leader stays", faults: []string{"crash majority without leader at 1s"}, want: []failover{never(0, 1000)},
			change: func(c *bench.Config) { c.CheckQuorum = false },
		},
		{name: "loss never ends", faults: []string{"loss 100% all at 1s"}, want: []failover{never(0, 1000)}},
		{name: "disks are too slow to elect", faults: []string{"disk slow 10s all at 1s", "crash leader at 1s"}, want: []failover{never(1, 1000)}},
	} {
		for _, protocol := range withLeader {
			t.Run(test.name+"/"+protocol, func(t *testing.T) {
				c := failoverConfig(protocol, test.faults...)
				if test.change != nil {
					test.change(&c)
				}
				r := run(t, c)
				if len(r.Elections) != len(test.want) {
					t.Fatalf("want %d elections, got %s", len(test.want), asJSON(r.Elections))
				}
				for i, want := range test.want {
					if err := want.check(&r, &r.Elections[i]); err != nil {
						t.Errorf("election %d %v: %s", i, err, asJSON(r.Elections[i]))
					}
				}
				for _, c := range values.Changes(&r) {
					if e := c.Election; e != nil && e.Fault != nil && c.Fault != &r.Faults[*e.Fault] {
						t.Errorf("the report pairs %s with %+v", asJSON(e), c.Fault)
					}
				}
			})
		}
	}
}
