package operate

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

const ms = smr.Time(time.Millisecond)

type clock struct {
	driver.Driver
	now smr.Time
}

func (c *clock) Now() smr.Time { return c.now }

// fake is a cluster of three voters and two spares whose status the test sets. Replica 1 leads.
type fake struct {
	cluster.System
	*Operator
	clock    clock
	clients  cluster.Clients
	replicas []cluster.ReplicaStatus
	requests []replica.Request
	deaf     bool // the leader ignores membership changes
}

func (f *fake) Workload() *cluster.Clients        { return &f.clients }
func (f *fake) Replicas() []cluster.ReplicaStatus { return f.replicas }

func (f *fake) Request(id smr.NodeID, r replica.Request) error {
	f.requests = append(f.requests, r)
	if r.Transfer == smr.None && !f.deaf {
		f.replicas[id-1].View.Members = replica.Members{Membership: r.To, Stable: true, Since: f.clock.now}
	}
	return nil
}

func newFake(t *testing.T, faults ...fault.Fault) *fake {
	core := smr.Config{Peers: cluster.Members(5), Reconfigures: true, Spares: 2, ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms}
	f := &fake{clock: clock{now: ms}}
	f.clients = cluster.NewClients(new(cluster.Options), &f.clock, 0)
	for _, id := range core.Peers {
		f.replicas = append(f.replicas, cluster.ReplicaStatus{ID: id, Up: true, Live: true})
	}
	f.elect(1, 1, core.InitialMembership())
	var err error
	if f.Operator, err = New(f, Options{Core: core, Actions: fault.Expand(faults, smr.Never, 1)}); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fake) elect(id smr.NodeID, term uint64, m smr.Membership) {
	f.replicas[id-1].View = replica.View{
		Status: smr.Status{Role: smr.Leader, Term: term, Commit: 10}, Serving: f.clock.now,
		Members: replica.Members{Membership: m, Stable: true, Since: f.clock.now},
	}
}

// pass polls the operator once per millisecond.
func (f *fake) pass(d smr.Time) {
	for end := f.clock.now + d; f.clock.now < end; f.clock.now += ms {
		f.Step()
	}
}

// expect ends the run, and checks the status and a part of the reason of each operation.
func (f *fake) expect(t *testing.T, want ...string) []result.Operation {
	t.Helper()
	f.End()
	got := f.Records()
	if len(got) != len(want) {
		t.Fatalf("got %d operations, want %d: %+v", len(got), len(want), got)
	}
	for i, op := range got {
		status, reason, _ := strings.Cut(want[i], ": ")
		if string(op.Status) != status || !strings.Contains(op.Reason, reason) {
			t.Errorf("operation %d is %s: %s; want %s", i, op.Status, op.Reason, want[i])
		}
	}
	return got
}

func on(v fault.Verb, id smr.NodeID) fault.Fault {
	return fault.Fault{Verb: v, Target: fault.Target{Role: fault.Node, Nodes: []smr.NodeID{id}}}
}

func TestReplaceSwapsVotersInOneChangeAfterCatchUp(t *testing.T) {
	replace := on(fault.Replace, 2)
	replace.With = 4
	f := newFake(t, replace)
	f.replicas[3].View.Received = 100
	f.pass(200 * ms)
	if len(f.requests) != 1 {
		t.Fatalf("%d requests were sent before the learner caught up, want 1", len(f.requests))
	}
	f.replicas[3].View.Applied, f.replicas[3].View.Received = 10, 1100
	f.pass(10 * ms)
	op := f.expect(t, "done")[0]
	if want := (result.CatchUp{Time: int64(201 * ms), Bytes: 1000, Rounds: 2, Complete: true}); *op.CatchUp != want {
		t.Errorf("got %+v, want %+v", *op.CatchUp, want)
	}
	if len(f.requests) != 2 || f.requests[1].To.String() != "voters {n1 n3 n4}" {
		t.Errorf("the requests are %v", f.requests)
	}
}

func TestSlowLearnerIsNotPromoted(t *testing.T) {
	f := newFake(t, on(fault.Add, 4))
	for range MaxRounds + 1 {
		f.pass(200 * ms)
		f.replicas[3].View.Applied = f.replicas[0].View.Commit
		f.replicas[0].View.Commit += 10
	}
	f.expect(t, "failed: did not catch up in 10 rounds")
}

func TestDeadLearnerIsGivenUpWithoutAcks(t *testing.T) {
	f := newFake(t, on(fault.Add, 4), on(fault.Transfer, 2))
	f.replicas[3].Live = false
	f.pass(1000 * ms)
	if op := f.expect(t, "refused: remains a learner", "failed: n2 did not take over"); op[0].CatchUp.Complete || !op[1].Unchecked {
		t.Errorf("the catch-up is marked as complete, or the transfer as checked: %+v", op)
	}
}

func TestChangeIsRepeatedAtTheNextLeader(t *testing.T) {
	f := newFake(t, on(fault.Remove, 3))
	f.deaf = true
	f.pass(10 * ms)
	f.deaf = false
	f.elect(2, 2, f.requests[0].From)
	f.pass(2 * ms)
	if op := f.expect(t, "done")[0]; *op.Until != int64(11*ms) {
		t.Errorf("the change ended at %v, want 11ms", smr.Time(*op.Until))
	}
}

func TestTransferOutcomes(t *testing.T) {
	for winner, want := range map[smr.NodeID]string{smr.None: "failed: n1 remains the leader", 2: "done", 3: "failed: n3 won"} {
		f := newFake(t, on(fault.Transfer, 2))
		f.pass(5 * ms)
		if winner != smr.None {
			f.elect(winner, 2, cluster.Membership(f.replicas))
		}
		f.pass(1000 * ms)
		if f.expect(t, want); len(f.requests) != 1 {
			t.Errorf("the transfer was requested %d times", len(f.requests))
		}
	}
}

func TestImpossibleOperationsFail(t *testing.T) {
	f := newFake(t, on(fault.Add, 2), on(fault.Remove, 5), on(fault.Promote, 1), on(fault.Add, 4), on(fault.Transfer, 4), on(fault.Remove, 2))
	f.replicas[2].NonVoter, f.replicas[3].NonVoter, f.replicas[3].View.Applied = true, true, 10
	f.pass(20 * ms)
	f.expect(t, "failed: already a member", "failed: not a member", "failed: already a voter",
		"failed: n4 has lost its log", "failed: n4 is a learner", "failed: not a quorum")
}

func TestVerifyRejectsUnrequestedMembership(t *testing.T) {
	f := newFake(t)
	if err := f.Verify(); err != nil {
		t.Fatal(err)
	}
	f.elect(1, 1, cluster.Membership(f.replicas).Without(3))
	if f.Verify() == nil {
		t.Error("a leader dropped a member unnoticed")
	}
}
