package operate

import (
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// preferring returns a cluster that prefers node 2 at 10 ms, and whose replicas have all applied 10 entries.
func preferring(t *testing.T, others ...fault.Fault) *fake {
	prefer := on(fault.Prefer, 2)
	prefer.At = 10 * ms
	f := newFake(t, append(others, prefer)...)
	for i := range f.replicas {
		f.replicas[i].View.Applied = 10
	}
	return f
}

// TestCheckOfServers has no acknowledgements, so only the status of the target shows whether it can take over.
func TestCheckOfServers(t *testing.T) {
	for name, spoil := range map[string]func(*cluster.ReplicaStatus){
		"down":        func(r *cluster.ReplicaStatus) { r.Live = false },
		"starting":    func(r *cluster.ReplicaStatus) { r.Starting = true },
		"stopping":    func(r *cluster.ReplicaStatus) { r.Stopping = true },
		"silent":      func(r *cluster.ReplicaStatus) { r.Contact = cluster.MissedOnce },
		"behind":      func(r *cluster.ReplicaStatus) { r.View.Applied = 9 },
		"no position": func(r *cluster.ReplicaStatus) { r.View.Applied = 0 },
		"applying":    func(r *cluster.ReplicaStatus) { r.View.AppliedBy = 1000 * ms },
		"without log": func(r *cluster.ReplicaStatus) { r.NonVoter = true },
	} {
		t.Run(name, func(t *testing.T) {
			f := preferring(t)
			spoil(&f.replicas[1])
			f.pass(2000 * ms)
			if f.expect(t); len(f.requests) > 0 {
				t.Errorf("the requests are %v", f.requests)
			}
		})
	}
	for _, applied := range []uint64{0, 10} {
		f := preferring(t)
		f.replicas[0].View.Applied = applied
		f.pass(20 * ms)
		f.elect(2, 2, cluster.Membership(f.replicas))
		f.pass(ms)
		if op := f.expect(t, "done")[0]; op.LagUnknown != (applied == 0) {
			t.Errorf("the leader has applied %d entries, and the record is %+v", applied, op)
		}
	}
}

// TestCheckBetweenRarePolls makes each check long after a poll, in which the target always lacks the newest entry.
func TestCheckBetweenRarePolls(t *testing.T) {
	prefer := on(fault.Prefer, 2)
	first, second := prefer, prefer
	first.At, second.At = 1150*ms, 2150*ms
	f := newFake(t, first, second)
	f.opts.Restarts.Allowance = 100 * ms
	for len(f.requests) == 0 && f.clock.now < 3000*ms {
		applied := uint64(f.clock.now / ms)
		f.replicas[0].View.Applied, f.replicas[1].View.Applied = applied+1, applied
		f.replicas[0].Reported, f.replicas[1].Reported = f.clock.now, f.clock.now
		f.pass(200 * ms)
	}
	if len(f.requests) != 1 {
		t.Errorf("the requests are %v", f.requests)
	}
}

func TestCheckDoesNotWaitForAnotherOperation(t *testing.T) {
	f := preferring(t, on(fault.Add, 4))
	f.replicas[3].View.Applied = 0
	f.pass(2000 * ms) // The learner would be refused if a check counted as a waiting operation.
	f.replicas[3].View.Applied = 10
	f.pass(20 * ms)
	f.expect(t, "done")
}

func TestTransferThatWasNeverRequestedLeavesNoRecord(t *testing.T) {
	for _, length := range []smr.Time{20 * ms, 2000 * ms} { // The run ends while the transfer waits, or after it has been given up.
		f := preferring(t)
		f.replicas[0].Acks = make([]replica.Ack, len(f.replicas))
		f.replicas[0].Acks[1] = replica.Ack{Index: 10, Seen: true}
		f.replicas[0].View.Commit = 11
		f.pass(15 * ms)
		if f.current == nil {
			t.Fatal("the check started no transfer")
		}
		f.pass(length)
		if f.expect(t); len(f.requests) > 0 {
			t.Errorf("the requests are %v", f.requests)
		}
	}
}
