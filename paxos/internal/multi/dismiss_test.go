package multi

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestRemovedReplicaIsToldAndLeftAlone(t *testing.T) {
	c := newCluster(t, 3, 1, unguarded, readMode(smr.ReadFollower))
	c.change(voters(1, 2))
	c.knows(3, voters(1, 2))
	clear(c.sent)
	c.commit(1, 100)
	c.run(1000 * ms)
	c.read(3)
	c.check(c.sent[3]+c.sent[4]+len(c.snapshots)+len(c.campaigns) == 0, "messages %v, snapshots %v, campaigns %v", c.sent, c.snapshots, c.campaigns)
	c.check(len(c.reads[3]) == 1 && !c.granted(3), "n3 did not refuse a read")
	c.check(c.core(1).wanted() == 106, "the log is kept from slot %d", c.core(1).wanted())
}

// Two removed replicas are a quorum of the membership that they know, and elect one of them.
func TestUnawareRemovedReplicasDoNotDepose(t *testing.T) {
	c := newCluster(t, 3, 2, unguarded)
	c.lose = func(p packet) bool { return p.to == 3 || p.to == 2 && p.known >= 2 }
	c.begin(1, voters(1, 4, 5))
	c.settle()
	c.lose = func(p packet) bool { return p.to == 3 || p.to == 2 && p.known >= 5 }
	c.run(60 * ms)
	ballot := c.core(1).promised
	c.lose = across(2, 3)
	c.run(1000 * ms)
	c.check(len(c.elected) > 0, "the removed replicas elected nobody")
	c.lose = nil
	c.run(1000 * ms)
	c.campaigns = nil
	c.run(1000 * ms)
	c.check(c.leader() == 1 && c.core(1).promised == ballot && len(c.campaigns) == 0, "n1 was deposed, or %v still campaign", c.campaigns)
}

// A replica that has raised its ballot in isolation cannot accept the leader's. The leader takes a
// higher one at once.
func TestDemotedReplicaWithHigherBallot(t *testing.T) {
	c := newCluster(t, 3, 0, unguarded)
	c.lose = across(3)
	c.change(voters(1, 2).WithLearner(3))
	c.run(1000 * ms)
	c.check(c.core(3).promised > c.core(1).promised, "n3 did not campaign")
	c.lose = nil
	for range 200 {
		c.run(5 * ms)
		c.commit(1, 1)
	}
	c.knows(3, voters(1, 2).WithLearner(3))
	c.check(slices.Equal(c.elected, []smr.NodeID{1}), "%v were elected", c.elected)
}

// A removed replica forgets its dismissal in a restart. It asks once, with a pre-vote.
func TestRemovedReplicaRestarts(t *testing.T) {
	c := newCluster(t, 3, 0, unguarded)
	c.change(voters(1, 2))
	c.restart(3)
	clear(c.sent)
	c.run(2000 * ms)
	c.check(c.sent[3] == 2 && len(c.campaigns) == 0, "n3 got %d messages, and %v campaigned", c.sent[3], c.campaigns)
}

func TestRemovedLeaderHandsOver(t *testing.T) {
	for _, target := range []smr.Membership{voters(2, 3), voters(4), voters(2, 3).WithLearner(1)} {
		c := newCluster(t, 3, 1, readMode(smr.ReadLease))
		start := c.w.Now()
		c.change(target)
		c.check(c.w.Now() == start && c.core(1).leader == c.leader(), "the handover to the %v waited for a timer", target)
		c.run(1000 * ms)
		c.check(len(c.campaigns) == 1, "%v campaigned", c.campaigns)
	}
}

func TestRemovedLeaderStepsDownIfHandoverFails(t *testing.T) {
	c := newCluster(t, 3, 0)
	c.lose = ofType(msgTakeOver)
	c.begin(1, voters(2, 3))
	c.run(300 * ms)
	c.check(c.core(1).role == smr.Follower, "n1 still leads")
	c.awaitStable(voters(2, 3))
	c.check(!slices.Contains(c.campaigns, 1), "n1 campaigned")
}
