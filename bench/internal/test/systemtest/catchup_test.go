package systemtest

import (
	"flag"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

var largeCatchUp = flag.Bool("catchup.large", false, "run TestGibibyteCatchUp, which needs 6 GiB of memory")

// sharedInterface returns a closed loop of 1 KiB writes on three replicas, each of which has one network
// interface with the given rate in bytes per second.
func sharedInterface(protocol string, bandwidth int64, keys int) bench.Config {
	c := virtual(protocol)
	c.Nodes, c.Leader, c.Clients, c.Warmup = 3, "1", int(bandwidth/250_000), 30*time.Millisecond
	c.Keys, c.Size, c.KeyDistribution, c.Retain = keys, 1024, workload.Uniform, int(bandwidth/4)
	c.Cost = "interface" // The processor costs are those of the example model, rounded.
	c.CostModel = &cost.Model{Receive: 2800, ReceiveByte: .5, Send: 2700, SendByte: .25, Propose: 30, Entry: 220, Apply: 20, ApplyByte: .4, Bandwidth: bandwidth}
	return c
}

// addReplica adds a fourth replica after 200ms, and checks that it received the whole state.
func addReplica(t *testing.T, c bench.Config, duration time.Duration) result.Operation {
	t.Helper()
	c.Duration, c.Faults = duration, []string{"add node 4 at 200ms"}
	r := run(t, c)
	o := r.Operations[0]
	if o.Status != result.OperationDone || len(r.Elections) > 0 || r.Totals.Installs != 1 || o.CatchUp.Bytes < uint64(c.Keys*c.Size) {
		t.Fatalf("%s (%s) after %+v, with %d elections and %d snapshots", o.Status, o.Reason, o.CatchUp, len(r.Elections), r.Totals.Installs)
	}
	return o
}

// checkCatchUpYields checks that adding a replica at half of the capacity at most doubles p99.
func checkCatchUpYields(t *testing.T, c bench.Config, duration time.Duration) {
	c.Duration = 100 * time.Millisecond
	capacity := run(t, c).Throughput
	c.Rate = capacity / 2
	o := addReplica(t, c, duration)
	before, during := time.Duration(*o.Before.P99), time.Duration(*o.During.P99)
	t.Logf("capacity %.0f/s, p99 %v before and %v during, catch-up %v and %d bytes", capacity, before, during, time.Duration(o.CatchUp.Time), o.CatchUp.Bytes)
	if during > 2*before {
		t.Error("p99 has more than doubled")
	}
}

func TestGibibyteCatchUp(t *testing.T) {
	if !*largeCatchUp {
		t.Skip("needs -catchup.large")
	}
	for _, protocol := range withChanges {
		t.Run(protocol, func(t *testing.T) { checkCatchUpYields(t, sharedInterface(protocol, 125e6, 1<<20), 32*time.Second) })
	}
}

// TestCatchUpEndsUnderSaturation leaves the interface no idle time, and the writes keep changing the
// keys that were already sent.
func TestCatchUpEndsUnderSaturation(t *testing.T) {
	for _, protocol := range withChanges {
		t.Run(protocol, func(t *testing.T) { addReplica(t, sharedInterface(protocol, 5e6, 2<<10), 3*time.Second) })
	}
}

// TestALogBacklogYields adds a replica that needs no snapshot. Multi-Paxos starts to send it the log before
// the change is in force.
func TestALogBacklogYields(t *testing.T) {
	for _, protocol := range withChanges {
		c := sharedInterface(protocol, 125e6, 0)
		c.KeyDistribution, c.Rate, c.Duration, c.Faults = virtual(protocol).KeyDistribution, 4000, time.Second, []string{"add node 4 at 300ms"}
		r := run(t, c)
		o := r.Operations[0]
		if o.Status != result.OperationDone || r.Totals.Installs != 0 {
			t.Fatalf("%s: %s (%s), with %d snapshots", protocol, o.Status, o.Reason, r.Totals.Installs)
		}
		if before, during := time.Duration(*o.Before.P99), time.Duration(*o.During.Max); during > 2*before {
			t.Errorf("%s: p99 was %v before the operation, but a command took %v during it", protocol, before, during)
		}
	}
}

// TestANewReplicaReceivesTheInitialValues has so few writes that the leader still holds the whole log.
func TestANewReplicaReceivesTheInitialValues(t *testing.T) {
	for _, protocol := range withChanges {
		c := sharedInterface(protocol, 10e6, 1<<10)
		c.Rate = 20
		t.Run(protocol, func(t *testing.T) { addReplica(t, c, time.Second) })
	}
}
