package raft

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestFollowerReadAfterTransferIncludesLastWrite(t *testing.T) {
	s := newStage(t, 3, 0, reading(smr.ReadFollower))
	s.is(s.propose(1), nil)
	s.is(s.transfer(1, 2), nil)
	s.deliver(except(saying("append accepted term=2")))
	write := s.w.Chosen()
	s.check(s.core(2).role == smr.Leader && s.core(2).log.commit < write, "n2 must lead without knowing of the last commit")
	s.w.RequestRead(position(3))
	s.deliver(except(saying("append accepted term=2")))
	s.deliver(everything)
	s.check(len(s.granted[3]) == 1 && s.granted[3][0] >= write, "read indexes %v, last write %d", s.granted[3], write)
}

func TestLeaseEndsBeforeTimeoutNow(t *testing.T) {
	s := newStage(t, 3, 0, reading(smr.ReadLease))
	s.check(s.readsAtOnce(1), "n1 has no lease")
	s.is(s.transfer(1, 2), nil)
	s.deliver(except(addressedTo(1)))
	s.expectLeader(2, 2)
	s.check(!s.readsAtOnce(1), "n1 reads under its lease although n2 commits")
}

func TestLeaseDoesNotResumeAfterAbandonedTransfer(t *testing.T) {
	s := newStage(t, 3, 0, reading(smr.ReadLease))
	s.is(s.transfer(1, 2), nil)
	s.runDelivering(295*ms, except(saying("timeout now")))
	s.is(s.propose(1), smr.ErrFull)
	s.runDelivering(100*ms, except(saying("timeout now")))
	s.is(s.propose(1), nil)
	s.deliver(except(saying("timeout now")))
	s.deliver(except(addressedTo(1)))
	s.expectLeader(2, 2)
	s.check(!s.readsAtOnce(1), "n1 reads under a lease although n2 commits")
}

func TestTimeoutNowOfEarlierTermIsIgnored(t *testing.T) {
	s := newStage(t, 3, 0, reading(smr.ReadLease))
	s.is(s.transfer(1, 2), nil)
	s.runDelivering(400*ms, except(saying("timeout now term=1")))
	s.is(s.transfer(1, 3), nil)
	s.deliver(func(h *held) bool { return h.To != 2 || !saying("timeout now")(h) })
	s.expectLeader(3, 2)
	s.deliver(everything)
	s.expectLeader(3, 2)
}

func TestOnlyFirstElectionOfTransferOverridesLeases(t *testing.T) {
	s := newStage(t, 3, 0, unguarded)
	s.is(s.transfer(1, 2), nil)
	s.deliver(saying("timeout now"))
	s.check(slices.ContainsFunc(s.w.Held(), saying("leadership transfer")), "the vote requests lack the flag")
	for s.core(2).term == 2 {
		s.drop(everything)
		s.w.Tick(position(2))
		s.w.Persist(position(2))
	}
	s.check(slices.ContainsFunc(s.w.Held(), saying("vote? term=3")) && !slices.ContainsFunc(s.w.Held(), saying("leadership transfer")),
		"the second election must be an ordinary one")
}

func TestTransferTargetMustBeVoter(t *testing.T) {
	s := newStage(t, 3, 2)
	s.change(1, votersOf(1, 2, 3).WithLearner(4))
	for _, id := range []smr.NodeID{1, 4, 5, 6} {
		s.is(s.transfer(1, id), smr.ErrBadTarget)
	}
	s.is(s.transfer(2, 3), smr.ErrNotLeader)
	s.is(s.reconfigure(1, votersOf(1, 2)), nil)
	s.is(s.transfer(1, 3), smr.ErrBusy)
}

func TestTransferTargetDemotedOrRemovedMeanwhile(t *testing.T) {
	for name, test := range map[string]struct {
		members smr.Membership
		late    selector // what stays in flight during the change
	}{
		"demoted": {votersOf(1, 3).WithLearner(2), saying("timeout now")},
		"removed": {votersOf(1, 3), saying("timeout now")},
		"unaware": {votersOf(1, 3), addressedTo(2)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, 3, 0)
			s.is(s.transfer(1, 2), nil)
			s.is(s.reconfigure(1, test.members), smr.ErrBusy)
			s.is(s.transfer(1, 3), smr.ErrBusy)
			s.runDelivering(400*ms, except(saying("timeout now")))
			s.is(s.reconfigure(1, test.members), nil)
			s.deliver(except(test.late))
			s.run(1000 * ms)
			s.expectLeader(1, 1)
			s.check(name == "unaware" || s.core(2).term == 1, "n2 has campaigned")
		})
	}
}

func TestHeartbeatDoesNotStopTransfer(t *testing.T) {
	s := newStage(t, 3, 0)
	s.is(s.transfer(1, 2), nil)
	for s.core(2).role != smr.PreCandidate {
		s.w.Tick(position(2))
	}
	s.deliver(saying("timeout now"))
	s.check(s.core(2).role == smr.Candidate, "n2 must skip the pre-vote")
	s.w.Tick(position(1))
	s.deliver(saying("append"))
	s.deliver(everything)
	s.expectLeader(2, 2)
}

func TestTransferHoldsProposalsUntilTargetHasLog(t *testing.T) {
	s := newStage(t, 3, 0)
	s.is(s.propose(1), nil)
	s.deliver(except(addressedTo(2)))
	s.is(s.transfer(1, 2), nil)
	s.is(s.propose(1), smr.ErrFull)
	s.check(!slices.ContainsFunc(s.w.Held(), saying("timeout now")), "n2 lacks an entry and would lose")
	s.deliver(saying("append"))
	s.is(s.propose(1), smr.ErrFull)
	s.deliver(everything)
	s.expectLeader(2, 2)
}

func TestTransferLetsProposalsCommit(t *testing.T) {
	s := newStage(t, 5, 0)
	s.is(s.propose(1), nil)
	s.is(s.transfer(1, 2), nil)
	s.deliver(func(h *held) bool { return h.To <= 2 })
	s.expectLeader(1, 1)
	s.deliver(everything)
	s.expectLeader(2, 2)
}

func TestLostTimeoutNowIsRepeated(t *testing.T) {
	s := newStage(t, 3, 0, func(c *smr.Config) { c.Reconfigures = false })
	s.is(s.transfer(1, 2), nil)
	s.drop(saying("timeout now"))
	s.run(50 * ms)
	s.expectLeader(2, 2)
	s.check(len(s.timeouts) == 0, "election timeouts: %v", s.timeouts)
}

func TestClientsAreDirectedToSuccessorDuringItsElection(t *testing.T) {
	s := newStage(t, 3, 0)
	s.is(s.transfer(1, 2), nil)
	s.deliver(except(saying("GRANTED")))
	s.is(s.propose(1), smr.ErrNotLeader)
	s.check(s.w.Status(position(1)).Leader == 2, "n1 does not name its successor")
	s.is(s.propose(2), smr.ErrFull)

	s.w.Crash(position(2), 0)
	s.isolate(1)
	s.run(305 * ms)
	s.check(s.w.Status(position(1)).Leader == smr.None, "n1 still names a successor that never took over")
}

func TestOldLeaderRefusesNoCommandBeforeItNamesSuccessor(t *testing.T) {
	l := newLone(t, testConfig(3))
	l.campaign()
	l.win()
	l.ack(2, 1)
	if err := l.core.TransferLeadership(2); err != nil {
		t.Fatal(err)
	}
	l.drain()
	l.step(2, (&requestVote{term: 2, round: 1, lastIndex: 1, lastTerm: 1, transfer: true}).encode(nil))
	before := l.core.Propose(l.now, 1, nil)
	l.drain()
	if after := l.core.Propose(l.now, 1, nil); before != smr.ErrFull || after != smr.ErrNotLeader || l.rd.Leader != 2 {
		t.Errorf("Propose returned %q and then %q, and the leader is %v", before, after, l.rd.Leader)
	}
}

// TestTransferTakesFiveMessageDelays counts TimeoutNow, the election and the commit of the no-op.
func TestTransferTakesFiveMessageDelays(t *testing.T) {
	const delay = 5 * ms
	w := newWorld(t, 1, testConfig(3), links{delay: delay})
	from := position(w.elect().id)
	w.run(100 * ms)
	start := w.Now()
	w.must(w.TransferLeadership(from, (from+1)%3))
	w.run(100 * ms)
	i := slices.IndexFunc(w.trace, func(e smr.Event) bool { return e.Type == smr.Serving && e.Time > start })
	if i < 0 || w.trace[i].Time-start != 5*delay {
		t.Errorf("the transfer started at %v; events: %v", start, w.trace)
	}
}
