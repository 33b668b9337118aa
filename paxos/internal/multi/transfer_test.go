package multi

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// timed gives each message a delay of 1 ms. The methods of cluster that deliver messages do not apply.
func timed(o *smrtest.Options) { o.Manual, o.Link.Delay = false, smrtest.Range{Min: ms, Max: ms} }

// A transfer takes one round trip for the proposals in flight, half of one for the request, one for
// phase 1 and one for the first new proposal. The old leader names its successor after two, so a
// client's retry arrives in time.
func TestTransferRoundTrips(t *testing.T) {
	for _, opts := range [][]option{{timed, fixed}, {timed, readMode(smr.ReadLease)}} {
		c := newWorld(t, 3, 0, opts...)
		c.w.Run(1000 * ms)
		from := c.leader()
		to := from%3 + 1
		start := c.w.Now()
		after := func(done func() bool) smr.Time {
			c.check(c.w.RunUntil(start+100*ms, done), "the transfer did not finish")
			return c.w.Now() - start
		}
		c.check(c.propose(from) == nil, "a proposal was refused")
		c.transfer(from, to)
		c.check(c.propose(from) == smr.ErrFull, "a proposal was not held back")
		redirected := after(func() bool { return c.core(from).leader == to })
		elected := after(func() bool { return c.propose(to) == nil })
		committed := after(func() bool { return c.core(to).commit == 2 })
		if redirected != 4*ms || elected != 5*ms || committed != 7*ms || c.lost != 0 {
			t.Errorf("redirected after %v, elected after %v, committed after %v, %d lost; want 4ms, 5ms, 7ms and none", redirected, elected, committed, c.lost)
		}
	}
}

func TestTargetKeepsCommandsOnlyDuringItsFirstCampaign(t *testing.T) {
	c := newCluster(t, 3, 0, fixed, unguarded)
	c.lose = func(p packet) bool { return p.typ != msgTakeOver }
	c.transfer(1, 2)
	c.settle()
	c.check(c.propose(2) == smr.ErrFull, "the target refused a command")
	c.run(305 * ms)
	c.check(c.propose(2) == smr.ErrNotLeader, "the target still keeps commands after its campaign has failed")
}

func TestOldLeaderRefusesNoCommandBeforeItNamesSuccessor(t *testing.T) {
	s := newSingle(t, nil)
	b := s.elect()
	s.acked(2, message{})
	if err := s.TransferLeadership(2); err != nil {
		t.Fatal(err)
	}
	s.drain()
	s.step(2, message{typ: msgPrepare, ballot: roles.Next(b, 2), slot: 1, last: uint64(b)})
	before := s.Propose(s.now, 1, nil)
	s.drain()
	if after := s.Propose(s.now, 1, nil); before != smr.ErrFull || after != smr.ErrNotLeader || s.leader != 2 {
		t.Errorf("Propose returned %q and then %q, and the leader is %v", before, after, s.leader)
	}
}

func TestFollowerReadAfterTransfer(t *testing.T) {
	c := newCluster(t, 3, 0, readMode(smr.ReadFollower))
	c.lose = func(p packet) bool { return p.from == 1 && p.to == 3 }
	c.commit(1, 3)
	c.transfer(1, 2)
	c.settle()
	c.read(3)
	c.settle()
	c.check(c.leader() == 2 && c.granted(3) && c.reads[3][0].Index == 4, "the read got %v, want index 4", c.reads[3])
}

func TestOldLeaderLeaseAfterTransfer(t *testing.T) {
	c := newCluster(t, 3, 0, fixed, readMode(smr.ReadLease))
	c.check(c.read(1), "n1 has no lease")
	c.transfer(1, 2)
	c.lose = func(p packet) bool { return p.to == 1 }
	c.settle()
	c.commit(2, 1)
	c.check(c.core(1).role == smr.Leader && !c.read(1), "n1 served a read under its lease")
}

func TestLateTakeOverAfterTransferIsGivenUp(t *testing.T) {
	c := newCluster(t, 3, 0, fixed, readMode(smr.ReadLease))
	c.delay = ofType(msgTakeOver)
	c.transfer(1, 2)
	c.run(295 * ms)
	c.check(c.propose(1) == smr.ErrFull, "the transfer was given up early")
	c.run(5 * ms)
	c.commit(1, 1)
	c.delay, c.lose = nil, func(p packet) bool { return p.to == 1 }
	c.settle()
	c.commit(2, 1)
	c.check(c.core(1).role == smr.Leader && !c.read(1), "n1 served a read under a resumed lease")
}

// The authority of a ballot does not override the lease of a later one.
func TestLatePrepareKeepsLaterLease(t *testing.T) {
	c := newCluster(t, 5, 0, fixed, readMode(smr.ReadLease))
	c.delay = func(p packet) bool { return p.from == 5 }
	c.lose = func(p packet) bool { return p.to == 5 && p.typ != msgTakeOver }
	c.transfer(1, 5)
	c.settle()
	c.crash(1)
	c.w.Pause(4)
	c.elect(2)
	c.check(c.core(5).promised > c.core(2).promised && c.read(2), "n2 has no lease below the ballot of n5")
	c.delay, c.lose = nil, func(p packet) bool { return p.to == 2 }
	c.w.Resume(4)
	c.settle()
	c.check(c.core(3).promised == c.core(2).promised && c.leader() == 2, "an acceptor broke the lease of n2")
}

func TestLateTakeOverUnderLaterLeader(t *testing.T) {
	c := newCluster(t, 3, 0, fixed)
	c.delay = ofType(msgTakeOver)
	c.transfer(1, 3)
	c.elect(2)
	c.delay = nil
	c.settle()
	c.check(!slices.Contains(c.campaigns, 3) && c.leader() == 2, "n3 campaigned")
}

func TestLostTakeOverIsRepeated(t *testing.T) {
	c := newCluster(t, 3, 0, fixed)
	c.lose = ofType(msgTakeOver)
	c.transfer(1, 2)
	c.settle()
	c.lose = nil
	c.run(50 * ms)
	c.check(c.leader() == 2, "n2 did not take over within a heartbeat interval")
}

func TestTransferTargetMustVote(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.change(voters(1, 2, 3).WithLearner(4))
	for _, to := range []int{1, 4, 5, 6} {
		c.check(c.w.TransferLeadership(0, to-1) == smr.ErrBadTarget, "n%d was not refused as a target", to)
	}
	c.check(c.w.TransferLeadership(1, 2) == smr.ErrNotLeader, "a follower started a transfer")
	c.delay = ofType(msgTakeOver)
	c.transfer(1, 3)
	c.check(c.w.Reconfigure(0, voters(1, 2)) == smr.ErrBusy, "the target was removed during the transfer")
	c.run(300 * ms)
	c.begin(1, voters(1, 2).WithLearner(3))
	c.check(c.w.TransferLeadership(0, 2) == smr.ErrBusy, "a transfer started during a change")
	c.settle()
	c.delay = nil
	c.run(1000 * ms)
	c.check(len(c.campaigns) == 0, "%v campaigned", c.campaigns)
}

func TestHeartbeatReachesTransferTarget(t *testing.T) {
	c := newCluster(t, 3, 0, fixed)
	c.transfer(1, 2)
	c.delay = func(p packet) bool { return p.from == 2 }
	c.run(60 * ms)
	c.check(c.core(2).role == smr.Candidate, "a heartbeat ended the campaign")
	c.delay = nil
	c.settle()
	c.check(slices.Equal(c.elected, []smr.NodeID{2}), "%v were elected", c.elected)
}

func TestTransferHoldsWritesWhileTargetCatchesUp(t *testing.T) {
	c := newCluster(t, 3, 0, fixed)
	c.lose = across(2)
	c.commit(1, 10)
	c.transfer(1, 2)
	c.run(60 * ms)
	c.check(len(c.campaigns) == 0 && c.propose(1) == smr.ErrFull, "the transfer did not wait for n2")
	c.lose = nil
	c.run(60 * ms)
	c.check(c.leader() == 2 && c.core(2).base == 11 && c.lost == 0, "n2 did not take over the whole log")
}
