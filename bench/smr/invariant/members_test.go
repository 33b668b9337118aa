package invariant

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// enterJoint commits the joint membership of the new voters 3, 4 and 5 at replica 1.
func enterJoint(c *cluster) {
	c.change(1, voters("345", "123"), 2, 3, 4, 5)
	c.commit(1)
}

func TestQuorumsOnAppend(t *testing.T) {
	judgeAll(t, smr.ChangeOnAppend, smr.Config{}, []history{
		{"a complete change", "", "", func(c *cluster) {
			enterJoint(c)
			c.change(1, voters("345"), 4, 5)
			c.commit(1)
			c.elect(4, 2, 5)
			c.propose(4, 5)
			c.commit(4)
		}},
		{"a spare counts", Durability, "only [n1 n4]", func(c *cluster) { c.propose(1, 4); c.commit(1) }},
		{"a learner counts", Durability, "learners {n4}", func(c *cluster) { c.change(1, voters("123").WithLearner(4), 4); c.commit(1) }},
		{"only the old voters commit", Durability, "2 and 2", func(c *cluster) { c.change(1, voters("345", "123"), 2, 3); c.commit(1) }},
		{"only the new voters commit", Durability, "2 and 2", func(c *cluster) { c.change(1, voters("345", "123"), 4, 5); c.commit(1) }},
		{"a removed leader counts itself", Durability, "only [n1 n4]", func(c *cluster) { enterJoint(c); c.change(1, voters("345"), 4); c.commit(1) }},
		{"an earlier entry ignores the change", Durability, "index 2", func(c *cluster) {
			c.propose(1, 2)
			c.change(1, voters("345", "123"))
			c.stageCommit(1, 2)
			c.flush(1)
		}},
		{"a commit precedes the change in one Ready", "", "", func(c *cluster) {
			c.propose(1, 2)
			c.stageCommit(1, 2)
			c.change(1, voters("345", "123"))
		}},
		{"a commit follows the change in one Ready", "", "", func(c *cluster) {
			c.change(1, voters("345", "123"), 2, 4, 5)
			c.propose(1, 4, 5)
			c.stageCommit(1, 3)
			c.change(1, voters("345"))
		}},
		{"only the old voters elect", OneLeader, "2 and 2", func(c *cluster) { c.change(1, voters("345", "123"), 2); c.elect(2, 2, 1, 3) }},
		{"only the new voters elect", OneLeader, "2 and 2", func(c *cluster) { enterJoint(c); c.elect(4, 2, 3, 5) }},
		{"a restart forgets the old voters", OneLeader, "2 and 2", func(c *cluster) { enterJoint(c); c.restart(4, 2); c.elect(4, 2, 5) }},
		{"two spares elect", OneLeader, "only [n4 n5]", func(c *cluster) { c.elect(4, 2, 5) }},
		{"a truncated change does not count", "", "", func(c *cluster) {
			c.change(1, voters("345", "123"))
			c.elect(2, 2, 3)
			c.propose(2, 1)
			c.restart(1, 0)
			c.elect(1, 3, 2)
		}},
		{"a learner leads", Contract, "is not one of", func(c *cluster) { c.change(1, voters("123").WithLearner(4), 2, 3, 4); c.elect(4, 2, 2, 3) }},
		{"a leader's removal is not committed", "", "", func(c *cluster) { enterJoint(c); c.change(1, voters("345")); c.elect(1, 2, 4, 5) }},
		{"a leader's removal is committed", Contract, "is not one of", func(c *cluster) {
			enterJoint(c)
			c.change(1, voters("345"), 4, 5)
			c.commit(1)
			c.elect(1, 2, 4, 5)
		}},
	})
}

func TestJointRules(t *testing.T) {
	histories := []history{
		{"no joint membership", Contract, "entering and then leaving", func(c *cluster) { c.change(1, voters("1234")) }},
		{"other outgoing voters", Contract, "entering and then leaving", func(c *cluster) { c.change(1, voters("345", "12")) }},
		{"leaving for other voters", Contract, "entering and then leaving", func(c *cluster) { enterJoint(c); c.change(1, voters("456")) }},
		{"two joint memberships", Contract, "entering and then leaving", func(c *cluster) { enterJoint(c); c.change(1, voters("345", "345")) }},
		{"leaving before the commit", Members, "was not committed", func(c *cluster) { c.change(1, voters("345", "123")); c.change(1, voters("345")) }},
		{"a change before the first commit of the term", Convention, "before it had committed", func(c *cluster) { c.elect(2, 2, 3); c.change(2, voters("345", "123")) }},
		{"an invalid membership", Contract, "not a valid", func(c *cluster) { c.change(1, voters("8")) }},
		{"a write drops the flag", Members, "first written", func(c *cluster) {
			c.change(1, voters("345", "123"))
			c.nodes[1].log[1].Membership = false
			c.report(1, voters("345", "123"), false)
			c.replicate(1, 2)
		}},
		{"a commit drops the flag", Members, "it was chosen with", func(c *cluster) { enterJoint(c); c.nodes[2].log[1].Membership = false; c.commit(2) }},
	}
	t.Run("on append", func(t *testing.T) { judgeAll(t, smr.ChangeOnAppend, smr.Config{}, histories) })
	t.Run("on apply", func(t *testing.T) { judgeAll(t, smr.ChangeOnApply, smr.Config{}, histories) })
	judgeAll(t, smr.NoChanges, smr.Config{}, []history{
		{"a fixed membership", Contract, "Reconfigures is not set", func(c *cluster) { c.change(1, voters("12"), 2); c.commit(1) }},
	})
}

func TestReportedMembership(t *testing.T) {
	const differs = "the last membership in its log"
	judgeAll(t, smr.ChangeOnAppend, smr.Config{}, []history{
		{"stable", "", "", func(c *cluster) { c.report(1, voters("123"), true); c.propose(1) }},
		{"after an append", Contract, differs, func(c *cluster) { c.report(2, voters("123"), false); c.change(1, voters("345", "123"), 2) }},
		{"after a restart", Contract, differs, func(c *cluster) { enterJoint(c); c.report(2, voters("123"), false); c.restart(2, 0) }},
		{"after a snapshot", Contract, differs, func(c *cluster) { enterJoint(c); c.report(6, voters("345"), false); c.install(1, 6) }},
		{"after a truncation", Contract, differs, func(c *cluster) {
			c.change(1, voters("345", "123"))
			c.report(1, voters("345", "123"), false)
			c.elect(2, 2, 3)
			c.propose(2, 1)
		}},
		{"a snapshot replaces a change", "", "", func(c *cluster) {
			c.propose(1)
			c.change(1, voters("345", "123"))
			c.elect(2, 2, 3)
			c.propose(2, 3)
			c.commit(2)
			c.install(2, 1)
		}},
		{"stable at a follower", Contract, "not the leader", func(c *cluster) { c.report(2, voters("123"), true); c.flush(2) }},
		{"stable while joint", Contract, "is joint", func(c *cluster) { enterJoint(c); c.report(1, voters("345", "123"), true); c.flush(1) }},
		{"stable before the commit", Contract, "not committed", func(c *cluster) {
			c.report(1, voters("123").WithLearner(4), true)
			c.change(1, voters("123").WithLearner(4))
		}},
	})
}

func TestQuorumsOnApply(t *testing.T) {
	judgeAll(t, smr.ChangeOnApply, smr.Config{}, []history{
		{"the old voters commit the change", "", "", func(c *cluster) { c.change(1, voters("345", "123"), 2); c.commit(1) }},
		{"the old voters commit after it", Durability, "2 and 2", func(c *cluster) { enterJoint(c); c.propose(1, 2); c.commit(1) }},
		{"a follower returns that commit first", "", "", func(c *cluster) { enterJoint(c); c.commit(2); c.propose(1, 2); c.commit(2) }},
		{"the old voters elect before it is applied", "", "", func(c *cluster) { enterJoint(c); c.elect(2, 2, 3) }},
		{"the old voters elect after that", OneLeader, "2 and 2", func(c *cluster) { enterJoint(c); c.commit(2); c.elect(2, 2, 3) }},
	})
}

// With α = 2, a change in slot 2 governs the slots from 4 on.
func TestAlpha(t *testing.T) {
	closeGap := func(c *cluster) {
		c.change(1, voters("456"), 2)
		c.propose(1, 2, 4, 5)
		c.commit(1, 2, 4, 5)
	}
	sendEarly := func(c *cluster, as smr.Role) {
		r := c.nodes[2]
		r.status.Role, r.status.Term = as, 2
		r.ready.Frames = []smr.Frame{{To: 4, Kind: smr.Election, Head: []byte("early")}}
		c.flush(2)
	}
	judgeAll(t, smr.ChangeAfterAlpha, smr.Config{Alpha: 2}, []history{
		{"a pre-vote before the promise is durable", "", "", func(c *cluster) { closeGap(c); sendEarly(c, smr.PreCandidate) }},
		{"a promise before it is durable", Contract, "until its current term is durable", func(c *cluster) { closeGap(c); sendEarly(c, smr.Follower) }},
		{"a complete change", "", "", func(c *cluster) {
			closeGap(c)
			c.promise(1, 1, 4, 5)
			c.propose(1, 4, 5)
			c.commit(1)
			c.elect(4, 2, 5)
		}},
		{"the new voters choose too early", Durability, "voters {n1 n2 n3}", func(c *cluster) {
			c.change(1, voters("456"), 2)
			c.commit(1)
			c.propose(1, 4, 5)
			c.commit(1)
		}},
		{"the old voters choose too late", Durability, "voters {n4 n5 n6}", func(c *cluster) { closeGap(c); c.promise(1, 1, 4, 5); c.propose(1, 2, 3); c.commit(1) }},
		{"a proposal beyond α", Members, "cannot know", func(c *cluster) { c.propose(1); c.propose(1); c.propose(1) }},
		{"no phase 1 with the new voters", Completeness, "only [n1 n2 n3 n4]", func(c *cluster) { closeGap(c); c.promise(1, 1, 4); c.propose(1) }},
		{"the old voters elect too late", OneLeader, "voters {n4 n5 n6}", func(c *cluster) { closeGap(c); c.elect(2, 2, 3) }},
		{"a former voter leads", "", "", func(c *cluster) { closeGap(c); c.elect(2, 2, 4, 5) }},
		{"a spare leads", Contract, "is not one of", func(c *cluster) { c.elect(7, 2, 2, 3) }},
		{"acceptances replace promises", Contract, "only [n1 n2 n3]", func(c *cluster) {
			closeGap(c)
			c.tell(1, watch.Event{Kind: watch.Received, Peer: 4})
			c.tell(1, watch.Event{Kind: watch.Received, Peer: 5})
			c.propose(1)
		}},
		{"a value that the new voters accepted is ignored", Completeness, "highest-numbered", func(c *cluster) {
			c.change(1, voters("256"), 2)
			c.commit(1, 2)
			c.propose(1, 3)
			c.promise(1, 1, 5, 6)
			c.propose(1, 5, 6)
			c.elect(2, 2, 3)
			c.stage(2, c.nodes[1].log[2].Data, false)
			c.promise(2, 2, 5)
			c.propose(2)
		}},
		{"stable before it is in force", Contract, "not in force", func(c *cluster) {
			c.change(1, voters("124"), 2)
			c.report(1, voters("124"), true)
			c.commit(1)
		}},
	})
}

func TestFlexibleQuorums(t *testing.T) {
	grow := func(c *cluster) {
		c.change(1, voters("12345", "123"), 2, 3, 4, 5)
		c.commit(1)
		c.change(1, voters("12345"), 2, 3, 4, 5)
		c.commit(1)
	}
	judgeAll(t, smr.ChangeOnAppend, smr.Config{Q1: 2, Q2: 2}, []history{
		{"q2 stays", "", "", func(c *cluster) { grow(c); c.propose(1, 5); c.commit(1); c.elect(5, 2, 2, 3, 4) }},
		{"less than q2", Durability, "quorum is 2", func(c *cluster) { grow(c); c.propose(1); c.commit(1) }},
		{"q1 grows", OneLeader, "quorum is 4", func(c *cluster) { grow(c); c.elect(5, 2, 3, 4) }},
	})
	judgeAll(t, smr.ChangeOnAppend, smr.Config{}, []history{
		{"majorities grow", Durability, "quorum is 3", func(c *cluster) { grow(c); c.propose(1, 5); c.commit(1) }},
	})
}
