//go:build long

package remote_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/operate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// TestRaceOperations adds a process under load, kills and restarts it, makes it the leader, and removes
// another. Each step waits for the previous one, so no timing decides the outcome.
func TestRaceOperations(t *testing.T) {
	o := options(raft.Protocol)
	core := &o.Replica.Core
	core.Peers, core.Spares, core.Reconfigures = cluster.Members(5), 2, true
	// A transfer must finish within the election timeout, also with a busy disk and the race detector.
	core.ElectionMin, core.ElectionMax = 1000*ms, 2000*ms
	o.Nodes, o.Replica.Operations, o.SyncLatency, o.Storage = 5, true, 0, cluster.Storage{Disk: true, Dir: t.TempDir()}
	r := start(t, o)
	operator, err := operate.New(r, operate.Options{Core: *core})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	received := uint64(0)
	await := func(what string, done func() bool) {
		t.Helper()
		if _, err := r.Await(ctx, smr.Never, func() bool {
			now := r.Replicas()[3].View.Received
			if now < received {
				t.Errorf("%s: the bytes that n4 received fell from %d to %d", what, received, now)
			}
			received = now
			return done()
		}); err != nil {
			t.Fatalf("%s: %v: %s", what, err, cluster.Describe(r.Replicas()))
		}
	}
	run := func(text string) result.Operation {
		t.Helper()
		f, err := fault.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		operator.Enqueue(fault.Action{Fault: &f[0]})
		await(text, func() bool { operator.Step(); return !operator.Busy() })
		records := operator.Records()
		return records[len(records)-1]
	}

	r.Load(r.Now(), smr.Never)
	await("load", func() bool { return r.Acknowledged() > 500 })
	if op := run("add node 4 at 0s"); op.Status != result.OperationDone || op.CatchUp.Bytes == 0 || op.Unchecked {
		t.Fatalf("add: %+v, catch-up %+v", op, op.CatchUp)
	}
	r.Crash(4)
	crashed := r.Acknowledged()
	await("commits without n4", func() bool { return r.Acknowledged() > crashed+500 })
	// The leader's report can be older than the clients' acknowledgements, and n4 would then still seem responsive.
	await("a report without n4", func() bool {
		for _, replica := range r.Replicas() {
			if replica.Acks != nil && replica.Acks[3].Idle > core.ElectionMin/2 {
				return true
			}
		}
		return false
	})
	if op := run("transfer to node 4 at 0s"); op.Status != result.OperationRefused {
		t.Fatalf("transfer to a process that was killed: %+v", op)
	}
	before := r.Replicas()[3].View.Received
	if err := r.Restart(4); err != nil {
		t.Fatal(err)
	}
	await("restart", func() bool { return received > before })
	for op := (result.Operation{}); op.Status != result.OperationDone; { // n4 may still be too far behind
		op = run("transfer to node 4 at 0s")
		t.Logf("transfer: %s %s", op.Status, op.Reason)
	}
	if op := run("remove node 1 at 0s"); op.Status != result.OperationDone {
		t.Fatalf("remove: %+v", op)
	}
	r.Unload()
	await("settle", func() bool { return r.Open() == 0 && r.Freeze() })

	outcome := r.Stop()
	if !slices.Equal(outcome.Names, []string{"n2", "n3", "n4"}) || len(outcome.Problems) > 0 || r.Totals().Malformed > 0 {
		t.Fatalf("the final members are %v, with the problems %q and %d malformed frames", outcome.Names, outcome.Problems, r.Totals().Malformed)
	}
	for i, s := range outcome.States {
		if first := outcome.States[0]; s.Index != first.Index || s.Digest != first.Digest {
			t.Errorf("%s differs from n2", outcome.Names[i])
		}
	}
}
