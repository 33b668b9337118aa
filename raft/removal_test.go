package raft

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestRemovedServerDoesNotDeposeLeader(t *testing.T) {
	s := newStage(t, 3, 0, unguarded)
	s.isolate(3)
	s.run(1000 * ms)
	s.check(s.core(3).term > 1, "n3 has not campaigned")
	s.change(1, votersOf(1, 2))
	s.w.Heal() // n1 is still trying to tell n3, which replies with its higher term
	s.run(1000 * ms)
	s.expectLeader(1, 1)

	s.restart(2) // n2 now knows no leader, so only the log of n3 shows that it is out of date
	s.is(s.core(2).Step(s.w.Now(), 3, (&requestVote{term: 99, round: 1, lastIndex: 1, lastTerm: 1}).encode(nil)), nil)
	s.run(100 * ms)
	s.expectLeader(1, 1)

	// A term cannot decrease, so adding n3 again takes one election.
	s.is(s.reconfigure(1, votersOf(1, 2).WithLearner(3)), nil)
	s.run(2000 * ms)
	s.expectMembers(votersOf(1, 2).WithLearner(3), 1, 2, 3)
	s.check(s.w.Leader() >= 0 && s.w.Applied(position(3)) == s.w.Chosen(), "n3 has not caught up")
}

func TestDemotedServerDoesNotDeposeLeader(t *testing.T) {
	s := newStage(t, 3, 0, unguarded)
	s.w.Cut(position(1), position(3), true)
	s.change(1, votersOf(1, 2).WithLearner(3))
	s.run(2000 * ms)
	s.check(s.timeouts[3] > 1, "n3 has not campaigned")
	s.expectLeader(1, 1)
}

func TestServerWithUncommittedRemovalDoesNotDeposeLeader(t *testing.T) {
	s := newStage(t, 3, 0, unguarded)
	s.is(s.reconfigure(1, votersOf(1, 2)), nil)
	s.deliver(except(saying("commit=3")))
	s.expectMembers(votersOf(1, 2), 3)
	s.w.Cut(position(1), position(3), true)
	s.run(2000 * ms)
	s.check(s.timeouts[3] > 1 && s.core(3).term == 1, "n3 must campaign without raising its term")

	// Its log is up to date, so only the live leader keeps a real request from succeeding.
	request := (&requestVote{term: 2, round: 1, lastIndex: 3, lastTerm: 1}).encode(nil)
	s.is(s.core(2).Step(s.w.Now(), 3, request), nil)
	s.run(100 * ms)
	s.expectLeader(1, 1)
}

func TestRemovedServerIsToldAndLeftAlone(t *testing.T) {
	s := newStage(t, 3, 0, unguarded, reading(smr.ReadFollower))
	s.change(1, votersOf(1, 2))
	clear(s.sentTo)
	s.w.RequestRead(position(3))
	s.run(1000 * ms)
	s.restart(3)
	s.run(1000 * ms)
	s.check(s.sentTo[3] == 0 && len(s.timeouts) == 0, "%d messages to n3, election timeouts: %v", s.sentTo[3], s.timeouts)
}

func TestNonMembersDoNotPinLog(t *testing.T) {
	s := newStage(t, 3, 1)
	s.isolate(3)
	s.change(1, votersOf(1, 2))
	s.overflow(1)
	l := &s.core(1).log
	s.check(l.bytes(l.base(), l.last()) < 8<<10, "n1 keeps %d bytes", l.bytes(l.base(), l.last()))
	s.w.Heal()
	s.run(1000 * ms)
	s.check(len(s.installed) == 0 && s.sentTo[4] == 0, "snapshots: %v, messages to the spare: %d", s.installed, s.sentTo[4])
}

func TestLeaderGivesUpOnDeadRemovedServer(t *testing.T) {
	s := newStage(t, 3, 0)
	s.w.Crash(position(3), 0)
	s.change(1, votersOf(1, 2))
	s.run(400 * ms)
	clear(s.sentTo)
	s.run(400 * ms)
	s.check(s.sentTo[3] == 0, "%d messages to n3", s.sentTo[3])
}

func TestRemovedLeaderHandsOver(t *testing.T) {
	for _, target := range []smr.Membership{votersOf(2, 3, 4), votersOf(2, 3, 4).WithLearner(1)} {
		s := newStage(t, 4, 0)
		s.isolate(2)
		s.is(s.reconfigure(1, target), nil)
		s.is(s.propose(1), nil)
		s.deliver(func(h *held) bool { return h.To != 4 || !saying("(voters {n2 n3 n4}")(h) || saying("} and {")(h) })
		s.expectMembers(target, 1, 3)
		s.expectLeader(1, 1) // its own copy of the entry does not count
		s.is(s.propose(1), smr.ErrFull)

		s.deliver(except(saying("timeout now")))
		s.is(s.propose(1), smr.ErrFull)
		s.check(slices.ContainsFunc(s.w.Held(), saying("timeout now")), "n1 does not hand over")
		s.drop(everything)
		s.run(50 * ms)
		s.expectLeader(3, 2)
		s.is(s.propose(1), smr.ErrNotLeader)
		s.run(1000 * ms)
		s.check(s.timeouts[1]+s.timeouts[3]+s.timeouts[4] == 0, "election timeouts: %v", s.timeouts)
	}
}

func TestRemovedLeaderStepsDownIfHandoverFails(t *testing.T) {
	s := newStage(t, 3, 0)
	s.is(s.reconfigure(1, votersOf(2, 3)), nil)
	s.runDelivering(290*ms, except(saying("timeout now")))
	s.expectLeader(1, 1)
	s.check(!s.core(1).stable(), "the change counts as complete before the handover")
	s.runDelivering(20*ms, except(saying("timeout now")))
	s.is(s.propose(1), smr.ErrNotLeader)
}

// TestLeaderWithUncommittedRemovalMustCampaign is the example in section 4.2.2 of the dissertation.
func TestLeaderWithUncommittedRemovalMustCampaign(t *testing.T) {
	s := newStage(t, 2, 0)
	s.is(s.reconfigure(1, votersOf(2)), nil)
	s.deliver(except(saying("(voters {n2})")))
	s.drop(everything)
	s.restart(1)
	s.expectMembers(votersOf(2), 1)
	s.run(2000 * ms)
	s.check(s.w.Leader() == position(2) && s.w.Members() == votersOf(2), "the change is not complete")
}

func TestRemovedCandidateDoesNotCountItsOwnVote(t *testing.T) {
	l := newLone(t, reconfigurable(3, 0))
	l.step(2, changeFrame(votersOf(2, 3).Append(nil), 0))
	l.campaign()
	if l.grant(2); l.core.role != smr.Candidate {
		t.Fatalf("it is a %v with one vote of two", l.core.role)
	}
	if l.grant(3); l.core.role != smr.Leader {
		t.Errorf("it is a %v with both votes", l.core.role)
	}
}
