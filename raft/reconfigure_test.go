package raft

import (
	"math"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// changesIn returns the memberships among the entries that a server holds.
func changesIn(c *core) (all []smr.Membership) {
	for i := c.log.base() + 1; i <= c.log.last(); i++ {
		if c.log.w.At(i).Membership {
			m, _ := smr.ParseMembership(c.Data(i), len(c.peers))
			all = append(all, m)
		}
	}
	return all
}

func TestNoChangeBeforeNoopCommits(t *testing.T) {
	s := newStage(t, 3, 2)
	s.isolate(1)
	s.is(s.reconfigure(1, votersOf(1, 2, 3, 4)), nil)
	s.campaign(2)
	s.is(s.reconfigure(2, votersOf(1, 2, 3, 5)), smr.ErrBusy)
	s.deliver(everything)
	s.change(2, votersOf(1, 2, 3, 5))
	s.w.Heal()
	s.run(200 * ms)
	s.expectMembers(votersOf(1, 2, 3, 5), 1, 2, 3, 5)
}

func TestOneChangeAtATime(t *testing.T) {
	s := newStage(t, 3, 1)
	s.is(s.reconfigure(1, votersOf(1, 2)), nil)
	s.is(s.reconfigure(1, votersOf(1, 3)), smr.ErrBusy)
	s.deliver(except(saying("(voters {n1 n2})")))
	s.expectMembers(votersOf(1, 2), 1)
	s.is(s.reconfigure(1, votersOf(1, 3)), smr.ErrBusy)
	s.deliver(everything)
	s.is(s.reconfigure(1, votersOf(1, 3)), nil)
}

func TestJointCommitNeedsBothMajorities(t *testing.T) {
	for _, absent := range [][]smr.NodeID{{2, 3}, {4, 5}} {
		s := newStage(t, 3, 2)
		s.isolate(absent...)
		before := s.w.Chosen()
		s.is(s.reconfigure(1, votersOf(1, 4, 5)), nil)
		s.run(100 * ms)
		s.check(s.w.Chosen() == before, "an entry was committed without %v", absent)
		s.expectMembers(jointOf(votersOf(1, 2, 3), votersOf(1, 4, 5)), 1)
	}
}

func TestLearnerVotesBeforeItHearsOfPromotion(t *testing.T) {
	s := newStage(t, 3, 1)
	s.change(1, votersOf(1, 2, 3).WithLearner(4))
	s.isolate(4)
	s.change(1, votersOf(1, 2, 3, 4))
	s.w.Crash(position(1), 0)
	s.w.Heal()
	s.elect(2)
	s.expectLeader(2, 2)
}

// Server 2 needs the vote of server 1, which needs that of the learner. Both have the shorter log.
func TestLearnerCampaignsIfItBlocksAllVoters(t *testing.T) {
	s := newStage(t, 3, 1, unguarded)
	before := votersOf(1, 2, 3).WithLearner(4)
	s.change(1, before)
	s.is(s.reconfigure(1, votersOf(1, 2, 3, 4)), nil)
	s.deliver(except(everything))
	s.drop(everything)
	s.restart(1)
	s.campaign(3)
	s.deliver(func(h *held) bool { return saying("vote")(h) || h.To >= 3 })
	s.w.Crash(position(3), 0)
	s.drop(everything)
	s.check(s.core(1).members.Joint() && s.core(4).log.last() > s.core(2).log.last(), "the logs have not diverged")
	s.run(5000 * ms)
	s.check(s.w.Leader() == position(1) || s.w.Leader() == position(2), "no voter leads")
	s.expectMembers(before, 1, 2, 4)
}

func TestServerVotesForVoterThatItDoesNotKnow(t *testing.T) {
	s := newStage(t, 3, 1)
	s.isolate(3)
	s.change(1, votersOf(1, 3, 4))
	s.w.Crash(position(1), 0)
	s.w.Heal()
	s.elect(4)
	s.expectLeader(4, 2)
	s.expectMembers(votersOf(1, 3, 4), 3)
}

func TestJointMembershipIsLeftOnce(t *testing.T) {
	target := votersOf(1, 2, 3, 4)
	want := []smr.Membership{jointOf(votersOf(1, 2, 3), target), target}
	for _, leader := range []smr.NodeID{1, 2} {
		s := newStage(t, 3, 1)
		s.is(s.reconfigure(1, target), nil)
		for range 3 {
			s.is(s.propose(1), nil)
		}
		if leader != 1 {
			s.deliver(except(addressedTo(1)))
			s.w.Crash(position(1), 0)
			s.elect(leader)
		}
		s.run(200 * ms)
		got := changesIn(s.core(leader))
		s.check(slices.Equal(got, want) && s.w.Members() == target, "%v has logged %v", leader, got)
	}
}

func TestJointMembershipIsLeftAfterLogWasFull(t *testing.T) {
	l := newLone(t, reconfigurable(3, 1))
	l.campaign()
	l.win()
	l.ack(2, 1)
	l.slow = true // committed entries stay in memory until the leader's disk has them
	commit := func() {
		l.drain()
		last := l.core.log.last()
		for _, id := range l.core.members.Voters.IDs()[1:] {
			l.ack(id, last)
		}
	}
	for _, slots := l.core.log.room(); slots > 1 || l.core.log.base() < l.core.log.durable; _, slots = l.core.log.room() {
		l.propose(1, "")
		commit()
	}
	if err := l.core.Reconfigure(votersOf(1, 2, 3, 4)); err != nil {
		t.Fatal(err)
	}
	commit()
	if !l.core.members.Joint() || !l.core.changeCommitted() || l.core.blockedAt == smr.Never {
		t.Fatalf("the log must be full behind a committed joint membership: %+v", l.status())
	}
	l.persist()
	if err := l.core.Propose(l.now, 1, nil); err != smr.ErrFull {
		t.Errorf("a proposal may take the free space first: %v", err)
	}
	commit()
	if m, stable := l.core.Membership(); m != votersOf(1, 2, 3, 4) || !stable {
		t.Errorf("%v, stable: %v", m, stable)
	}
}

func TestAddingMemberTwiceChangesNothing(t *testing.T) {
	s := newStage(t, 3, 1)
	learner, voter := votersOf(1, 2, 3).WithLearner(4), votersOf(1, 2, 3, 4)
	for _, m := range []smr.Membership{learner, learner, voter, voter, learner} {
		s.change(1, m)
	}
	got := changesIn(s.core(1))
	s.check(slices.Equal(got, []smr.Membership{learner, jointOf(learner, voter), voter, jointOf(voter, learner), learner}), "logged %v", got)
}

func TestWipedServerCountsForNothingWhenAddedAgain(t *testing.T) {
	s := newStage(t, 3, 0)
	s.change(1, votersOf(1, 2).WithLearner(3))
	s.w.Crash(position(3), 0)
	s.w.Wipe(position(3))
	s.w.Restart(position(3))
	s.change(1, votersOf(1, 2, 3))
	s.run(100 * ms)
	s.is(s.transfer(1, 3), smr.ErrBadTarget)
	s.is(s.reconfigure(1, votersOf(1, 3)), smr.ErrBadTarget)

	s.isolate(2)
	before := s.w.Chosen()
	s.is(s.propose(1), nil)
	s.run(1000 * ms)
	s.check(s.core(3).log.last() > before && s.w.Chosen() == before && s.w.Leader() < 0, "n3 must receive the entry, but count toward no quorum")
}

func TestJoiningServersElectNoLeader(t *testing.T) {
	s := newStage(t, 1, 3, unguarded)
	s.change(1, votersOf(1).WithLearner(2).WithLearner(3))
	s.isolate(2, 3, 4)
	s.run(1000 * ms)
	s.check(len(s.timeouts) == 0, "learners or spares have campaigned: %v", s.timeouts)
	s.check(s.w.Status(position(2)).Leader == smr.None, "n2 still names a leader that it cannot hear")

	s.w.Heal()
	s.run(100 * ms)
	s.is(s.reconfigure(1, votersOf(1, 2, 3)), nil)
	s.deliver(except(addressedTo(1)))
	s.isolate(2, 3)
	s.run(1000 * ms)
	s.check(s.timeouts[2]+s.timeouts[3] > 0 && s.w.Leader() == position(1), "n2 and n3 must campaign and lose")
}

func TestLearnersDoNotLimitProposals(t *testing.T) {
	s := newStage(t, 1, 2, func(c *smr.Config) { c.Bandwidth = 10_000 })
	s.isolate(2, 3)
	s.change(1, votersOf(1).WithLearner(2).WithLearner(3))
	s.overflow(1)
	s.check(s.core(1).Room() == math.MaxInt, "room for %d bytes", s.core(1).Room())
}

func TestReadsUseQuorumInForce(t *testing.T) {
	for _, mode := range []smr.ReadMode{smr.ReadIndex, smr.ReadLease} {
		s := newStage(t, 1, 2, reading(mode), unguarded)
		s.check(s.readsAtOnce(1), "%s: a single voter needs no confirmation", mode)
		s.is(s.reconfigure(1, votersOf(1, 2, 3)), nil)
		s.check(!s.readsAtOnce(1), "%s: n1 reads without the new voters", mode)
		s.deliver(everything)
		s.check(len(s.granted[1]) == 2, "%s: the read is not granted", mode)

		s.is(s.reconfigure(1, votersOf(2, 3)), nil)
		s.deliver(except(saying("(voters {n2 n3})")))
		s.expectMembers(votersOf(2, 3), 1)
		s.isolate(1)
		s.w.Advance(200*ms, false) // until any lease has ended
		s.check(!s.readsAtOnce(1), "%s: n1 counts itself although it is no voter", mode)
	}
}

func TestGrowingAndShrinkingUnderLoadCausesNoElection(t *testing.T) {
	for seed := range uint64(4) {
		cfg := testConfig(5)
		cfg.Reconfigures, cfg.Spares, cfg.PreVote, cfg.CheckQuorum = true, 4, seed&1 != 0, seed&2 != 0
		w := newWorld(t, seed, cfg, links{delay: 10 * ms, jitter: 5 * ms, syncMin: ms, sync: 3 * ms})
		leader := w.elect()
		w.run(1000 * ms)
		since := w.Now()
		for _, n := range []int{2, 3, 4, 5, 4, 3, 2, 1} {
			target := votersOf(cfg.Peers[:n]...)
			w.must(w.Reconfigure(0, target))
			for range 40 {
				w.mustPropose(leader, 100)
				w.run(10 * ms)
			}
			if w.Members() != target {
				t.Fatalf("seed %d: committed %v, want %v", seed, w.Members(), target)
			}
		}
		w.run(1000 * ms)
		for i, e := range w.trace {
			if e.Time > since && e.Type != smr.Following {
				t.Errorf("seed %d: %v reports %+v", seed, w.by[i], e)
			}
		}
	}
}
