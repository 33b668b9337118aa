package collect

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// A server takes 250 ms for each read and 1 ms for each write, so its first responses are all writes.
func TestSlowReadsRaiseOnlyTheirOwnLimit(t *testing.T) {
	read, write := new(int64(250*time.Millisecond)), new(int64(time.Millisecond))
	run := &result.Run{
		Series: []result.Interval{{Acknowledged: 10, Longest: write}, {T: 100e6, Acknowledged: 15, Longest: read}},
		Latency: result.Latencies{
			Read: &result.Latency{Count: 100, Min: read, P50: read}, Write: &result.Latency{Count: 100, Min: write, P50: write},
		},
	}
	c := config.Defaults()
	c.Network = config.NetworkTCP
	limits := (&Run{Config: &c, Protocol: new(smr.Protocol), Outcome: new(cluster.Outcome), To: 1e9}).newOutageLimits(run)
	if all, writes := limits.at(0, false), limits.at(0, true); all != 750e6 || writes != 50e6 {
		t.Errorf("the limit is %v for all commands and %v for the writes, want 750ms and 50ms", all, writes)
	}
}

// A server that hides its elections shows only when it resumed after the loss of its leader.
func TestFailoverOfHiddenElections(t *testing.T) {
	run := &result.Run{Faults: []result.Fault{{At: 200e6, Resumed: new(int64(500e6))}}}
	c := config.Defaults()
	limits := (&Run{Config: &c, Protocol: new(smr.Protocol), Outcome: new(cluster.Outcome), To: 1e9}).newOutageLimits(run)
	for gap, want := range map[measure.Gap]bool{
		{From: 100e6, To: 201e6}: false,
		{From: 201e6, To: 500e6}: true,
		{From: 500e6, To: 700e6}: false,
	} {
		if got := limits.hasFailover(gap); got != want {
			t.Errorf("hasFailover(%+v) = %t, want %t", gap, got, want)
		}
	}
}
