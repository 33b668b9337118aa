package multi

import (
	"fmt"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
)

// The old voters choose exactly the slots below i+α. The in-memory log has 256 slots here, so the
// largest α exceeds it.
func TestMembershipGovernsAfterAlpha(t *testing.T) {
	for _, a := range []int{1, 2, 5, 1024} {
		t.Run(fmt.Sprint(a), func(t *testing.T) {
			c := newCluster(t, 1, 1, alpha(a))
			c.lose = ofType(msgAccept)
			c.begin(1, voters(1, 2)) // in slot 2
			c.settle()
			c.check(c.propose(1) == nil, "the first slot of the new membership was refused")
			c.settle()
			c.check(c.core(1).commit == uint64(a+1), "n1 alone committed up to %d, want %d", c.core(1).commit, a+1)
			c.lose = nil
			c.run(100 * ms)
			c.commit(1, 1)
		})
	}
}

// One acknowledgement covers slots of both memberships, and counts only in the old one.
func TestAcknowledgementSpansMemberships(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.lose = func(p packet) bool { return p.typ == msgAccepted && (p.from > 3 || p.slot == 5) }
	c.begin(1, voters(1, 4, 5))
	c.settle()
	c.check(c.core(1).commit == 2 && c.propose(1) == nil, "slot 6 was not proposed during the gap")
	c.settle()
	c.check(c.core(1).commit == 5, "n1 committed up to %d, want 5", c.core(1).commit)
}

func TestAlphaLimitsOpenSlots(t *testing.T) {
	c := newCluster(t, 3, 0)
	n := 0
	for c.propose(1) == nil {
		n++
	}
	c.check(n == 4, "%d slots are open, want 4", n)
}

func TestChangeGetsNextFreeSlot(t *testing.T) {
	c := newCluster(t, 3, 1, alpha(1))
	c.check(c.propose(1) == nil, "a proposal was refused")
	c.begin(1, voters(1, 2, 3, 4))
	_, stable := c.core(1).Membership()
	c.settle()
	c.check(!stable && c.core(1).newest().slot == 3, "the change did not wait for slot 3")
}

func TestLeaderWaitsForPromisesOfNewVoters(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.lose = ofType(msgPromise)
	c.begin(1, voters(1, 4, 5))
	c.run(100 * ms)
	c.check(c.core(1).commit == 5 && c.propose(1) == smr.ErrFull, "n1 did not stop at the end of the old membership")
	c.lose = nil
	c.run(50 * ms)
	c.commit(1, 1)
	c.check(len(c.campaigns) == 0, "%v campaigned", c.campaigns)
}

// Proposals arrive every 250 µs and a round trip takes 2 ms. None waits for longer than one round trip.
func TestGrowAndShrinkUnderLoad(t *testing.T) {
	for _, opts := range [][]option{{timed, alpha(64)}, {timed, alpha(64), unguarded}} {
		c := newWorld(t, 1, 4, opts...)
		c.w.Run(400 * ms)
		taken, longest := c.w.Now(), smr.Time(0)
		var load func()
		load = func() {
			if c.propose(1) == nil {
				taken, longest = c.w.Now(), max(longest, c.w.Now()-taken)
			}
			c.w.After(ms/4, load)
		}
		load()
		target := voters(1)
		change := func(to smr.Membership) {
			target = to
			c.begin(1, to)
			c.check(c.w.RunUntil(c.w.Now()+1000*ms, func() bool { m, stable := c.core(1).Membership(); return stable && m == to }), "the change to the %v did not finish", to)
			c.w.Run(c.w.Now() + 60*ms)
		}
		for id := smr.NodeID(2); id <= 5; id++ {
			change(target.WithLearner(id))
			change(target.WithVoter(id))
		}
		for id := smr.NodeID(5); id >= 2; id-- {
			change(target.Without(id))
		}
		c.w.Run(c.w.Now() + 400*ms)
		c.check(len(c.campaigns) == 1 && longest <= 2*ms+ms/4, "%v campaigned, and a proposal waited for %v", c.campaigns, longest)
	}
}

// A new leader's change overwrites an earlier leader's change that only a minority has accepted.
func TestChangeWhileEarlierChangeIsOpen(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.lose = across(1)
	for range 2 {
		c.check(c.propose(1) == nil, "a proposal was refused")
	}
	c.begin(1, voters(1, 2, 3, 4))
	c.elect(2)
	c.change(voters(1, 2, 3, 5))
	c.crash(2)
	c.lose = nil
	c.awaitStable(voters(1, 2, 3, 5))
	c.await("n1 to catch up", func() bool { return c.core(1).commit == c.w.Chosen() })
	c.knows(1, voters(1, 2, 3, 5))
}

// A third leader inherits the changes of two earlier ones. Both are chosen, one slot apart.
func TestTwoInheritedChanges(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded)
	c.lose = across(1)
	c.check(c.propose(1) == nil, "a proposal was refused")
	c.begin(1, voters(1, 3, 4))
	c.elect(2)
	c.lose = func(p packet) bool { return p.from != 2 || p.to != 3 }
	c.begin(2, voters(3, 5))
	c.settle()
	c.crash(2)
	c.lose = nil
	c.elect(3)
	c.awaitStable(voters(1, 3, 4))
	epochs := c.core(3).epochs
	c.check(len(epochs) == 3 && epochs[1].start == 6 && epochs[2].start == 7, "the epochs are %v", epochs)
	c.commit(3, 1)
}

// The leader dies after the new voters have accepted values that nobody knows to be chosen. Its
// successor is elected by the old voters, and learns those values from the promises of the new ones.
func TestInheritedSlotsSpanMemberships(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.lose = func(p packet) bool {
		return p.typ == msgAccepted && p.slot > 2 || p.to <= 3 && p.typ == msgAccept && p.last > 2
	}
	c.begin(1, voters(2, 4, 5))
	c.settle()
	c.check(c.propose(1) == nil && c.core(1).last == 6, "slot 6 was not proposed")
	_, want, _ := c.core(1).Slot(6)
	c.settle()
	c.crash(1)
	c.lose = nil
	c.elect(2)
	_, got, _ := c.core(2).Slot(6)
	c.check(c.core(2).commit == 6 && got == want && len(c.campaigns) == 1, "n2 did not recover slot 6 in one ballot")
}

// A candidate learns in phase 1 that the voters have changed, and must ask the new ones.
func TestCandidateLearnsOfChange(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded)
	c.lose = across(3)
	c.change(voters(1, 2, 3, 4, 5))
	c.crash(1)
	c.lose = across(2, 3)
	c.w.Tick(2)
	c.settle()
	c.check(c.core(3).role == smr.Candidate && c.core(3).commit == 5, "n3 did not stay a candidate")
	c.lose = nil
	c.elect(3)
	c.check(len(c.campaigns) == 1, "%v campaigned", c.campaigns)
}

// A leader that the old voters have elected finds that the new voters have released the slots that
// it asks for. It steps down, and the cluster continues.
func TestLeaderIsBehindNewVoters(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded)
	c.lose = func(p packet) bool { return p.to == 3 || p.to == 2 && p.typ == msgAccept && p.known >= 5 }
	c.begin(1, voters(3, 4, 5, 1))
	c.settle()
	c.commit(1, 100)
	c.crash(1)
	c.lose = nil
	c.w.Tick(2)
	c.settle()
	c.check(slices.Equal(c.elected, []smr.NodeID{3}) && c.core(3).role == smr.Follower, "n3 was not elected, or did not step down")
	c.awaitStable(voters(1, 3, 4, 5))
	c.commit(c.leader(), 1)
}

func TestUnawareVoterElects(t *testing.T) {
	c := newCluster(t, 2, 1)
	c.change(voters(1, 2).WithLearner(3))
	c.lose = across(3)
	c.change(voters(1, 2, 3))
	c.crash(1)
	c.lose = nil
	c.knows(3, voters(1, 2).WithLearner(3))
	c.elect(2)
	c.commit(2, 1)
}

// Only the removed voters know of the change when the leader dies. One of them must lead until the
// new voters know it too.
func TestFormerVoterInformsNewVoters(t *testing.T) {
	c := newCluster(t, 3, 3)
	c.lose = across(4, 5, 6)
	c.begin(1, voters(4, 5, 6))
	c.run(100 * ms)
	c.crash(1)
	c.restart(2, 3)
	c.check(!c.core(2).votes(1) && !c.core(4).mayCampaign(), "a voter could campaign")
	c.lose = nil
	c.awaitStable(voters(4, 5, 6))
	c.commit(c.leader(), 1)
}

// Once a change is stable, the new voters need none of the old ones, even after a power failure.
func TestStableSurvivesPowerFailure(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.change(voters(1, 4, 5))
	c.crash(1, 2, 3)
	c.restart(4, 5)
	c.awaitStable(voters(1, 4, 5))
}

func TestSnapshotDuringLostChange(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.change(voters(1, 2, 3).WithLearner(4))
	c.lose = across(1)
	c.begin(1, voters(1, 4))
	c.snapshot(1)
	c.elect(2)
	c.commit(2, 6)
	c.restart(1)
	c.lose = nil
	c.await("n1 to catch up", func() bool { return c.core(1).commit == 11 })
	c.restart(1)
	c.knows(1, voters(1, 2, 3).WithLearner(4))
}

func TestSnapshotCoversConflictingChange(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.lose = across(1)
	c.begin(1, voters(1, 4))
	c.elect(2)
	c.change(voters(1, 2, 3, 5))
	c.commit(2, 100)
	c.lose = nil
	c.await("n1 to install a snapshot", func() bool { return c.core(1).snapshot > 2 })
	c.knows(1, voters(1, 2, 3, 5))
}

// Between the choice of a change and its first slot, both memberships survive a snapshot.
func TestRestartBetweenMemberships(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.lose = func(p packet) bool { return p.typ == msgAccepted && p.slot > 2 }
	c.begin(1, voters(1, 4, 5))
	c.settle()
	want := slices.Clone(c.core(2).epochs)
	c.check(c.core(2).commit == 2 && len(want) == 2 && want[1].start == 6, "the epochs are %v", want)
	c.snapshot(2)
	c.restart(2)
	installed, _ := New(c.core(5).cfg)
	installed.Installed(0, 2, c.core(2).appendMeta(nil, 2))
	for _, m := range []*MultiPaxos{c.core(2), installed} {
		c.check(m.snapshot == 2 && slices.Equal(m.epochs, want) && m.current == 0, "%v has the epochs %v, want %v", m.cfg.ID, m.epochs, want)
	}
}

// The leader fills only the slots of the gap that commands have left empty.
func TestCommandsFollowChange(t *testing.T) {
	c := newCluster(t, 3, 1, alpha(8))
	c.begin(1, voters(1, 2, 3, 4))
	for range 2 {
		c.check(c.propose(1) == nil, "a proposal was refused")
	}
	c.check(c.w.Reconfigure(0, voters(1, 2, 3, 4)) == smr.ErrBusy, "a second change started")
	c.run(1000 * ms)
	c.check(c.core(1).last == 9 && len(c.core(1).epochs) == 2, "the log does not end with the gap")
}

func TestRestartKeepsLoggedMembership(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.change(voters(1, 2, 3, 4))
	c.change(voters(1, 2, 4))
	c.change(voters(1, 2, 4).WithLearner(3))
	c.snapshot(2)
	c.restart(1, 2, 3, 4)
	for id := range smr.NodeID(4) {
		c.knows(id+1, voters(1, 2, 4).WithLearner(3))
	}
}

func TestVoterReturnsAsLearnerBySnapshot(t *testing.T) {
	c := newCluster(t, 3, 0)
	c.lose = across(3)
	c.change(voters(1, 2))
	c.commit(1, 100)
	c.change(voters(1, 2).WithLearner(3))
	c.lose = nil
	c.await("n3 to install a snapshot", func() bool { return c.core(3).snapshot > 100 })
	c.knows(3, voters(1, 2).WithLearner(3))
}

func TestSameChangeTwice(t *testing.T) {
	c := newCluster(t, 3, 2)
	c.change(voters(1, 2, 3, 4))
	last := c.core(1).last
	c.change(voters(1, 2, 3, 4))
	c.check(c.core(1).last == last, "the repeated change took a slot")
	c.change(voters(1, 2, 3, 4, 5))
}

// A replica that has lost its log counts for nothing when it is added again.
func TestWipedReplicaReturns(t *testing.T) {
	c := newCluster(t, 3, 0)
	c.change(voters(1, 2))
	c.crash(3)
	c.w.Wipe(2)
	c.restart(3)
	c.change(voters(1, 2, 3))
	c.check(c.w.Reconfigure(0, voters(1, 3)) == smr.ErrBadTarget, "a membership without a quorum was accepted")
	c.check(c.w.TransferLeadership(0, 2) == smr.ErrBadTarget, "n3 was accepted as a target")
	c.crash(2)
	last := c.core(1).last
	c.check(c.propose(1) == nil, "a proposal was refused")
	c.run(1000 * ms)
	c.check(c.w.Chosen() == last && len(c.elected) == 0, "n3 was counted")
}

func TestJoiningReplicasElectNobody(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded)
	c.change(voters(1, 2, 3).WithLearner(4).WithLearner(5))
	c.begin(1, voters(1, 4, 5))
	c.lose = func(p packet) bool { return p.to != 4 && p.to != 5 }
	c.settle()
	c.crash(1, 2, 3)
	c.lose = nil
	c.run(2000 * ms)
	c.check(len(c.campaigns) == 0, "%v campaigned", c.campaigns)
}

func TestLearnerIsInNoQuorum(t *testing.T) {
	c := newCluster(t, 3, 1, readMode(smr.ReadIndex))
	c.change(voters(1, 2, 3).WithLearner(4))
	c.lose = across(2, 3)
	last := c.core(1).last
	c.check(c.propose(1) == nil && !c.read(1), "a proposal was refused")
	c.run(200 * ms)
	c.check(c.w.Chosen() == last && !c.granted(1) && c.leader() == smr.None, "n4 was counted")
}

// With q2 = 2 among five voters, q1 is 4.
func TestFlexibleQuorumsAcrossChange(t *testing.T) {
	c := newCluster(t, 3, 2, func(o *smrtest.Options) { o.Config.Q1, o.Config.Q2 = 2, 2 })
	c.lose = across(4, 5)
	c.begin(1, voters(1, 2, 3, 4, 5))
	c.run(100 * ms)
	c.check(c.propose(1) == smr.ErrFull, "three promises were enough")
	c.lose = across(5)
	c.run(100 * ms)
	c.lose = across(1, 4)
	c.commit(1, 1)
}

// A rival that the old voters have elected raises the promises of the new voters with its accepts. They
// must still not answer its prepares while they support a lease.
func TestLeaseAcrossChange(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded, readMode(smr.ReadLease))
	c.lose = func(p packet) bool { return p.to == 3 || p.to == 2 && p.typ == msgAccept && p.known >= 5 }
	c.begin(1, voters(1, 3, 4, 5))
	c.settle()
	c.lose = across(2, 3)
	c.w.Pause(1)
	c.w.Pause(2)
	c.run(400 * ms)
	c.check(c.read(1), "n1 has no lease")
	c.lose = across(1)
	c.w.Resume(2)
	c.w.Resume(1)
	c.settle()
	c.check(c.leader() == 3 && c.core(4).promised == c.core(3).promised, "n4 does not follow n3")
	c.check(c.read(1) && c.propose(3) == smr.ErrFull, "n3 completed phase 1 during the lease of n1")
	c.awaitStable(voters(1, 3, 4, 5))
}

// A read that waits while a membership comes into force is confirmed by the new voters. They cannot
// rule out that a rival has committed the last slots of the old ones, so its index must cover those.
func TestWaitingReadAcrossChange(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded, readMode(smr.ReadIndex))
	c.delay = func(p packet) bool { return p.typ == msgAccepted && p.slot > 2 }
	c.begin(1, voters(1, 4, 5))
	c.settle()
	c.delay = func(p packet) bool {
		return p.to == 1 && p.from <= 3 && p.ballot == c.core(1).promised && p.typ == msgAccepted
	}
	c.lose = func(p packet) bool {
		return across(2, 3)(p) && (p.typ != msgAccepted || p.ballot != c.core(1).promised)
	}
	c.elect(2)
	c.check(c.w.Chosen() == 5 && c.core(1).commit == 2 && !c.read(1), "n2 did not commit the gap behind the back of n1")
	c.delay = nil
	c.settle()
	c.check(c.granted(1) && c.reads[1][0].Index == 5, "the read got %v, want index 5", c.reads[1])
}
