package invariant

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// announce makes a replica report a step of an election.
func (c *cluster) announce(id smr.NodeID, step smr.EventType, term uint64) {
	c.nodes[id].ready.Events = append(c.nodes[id].ready.Events, smr.Event{Type: step, Term: term})
	c.flush(id)
}

// winsAfter makes replica 2 campaign in term 2, and claim victory after a message from replica 3.
func winsAfter(meanwhile func(c *cluster)) func(c *cluster) {
	return func(c *cluster) {
		c.announce(2, smr.Campaign, 2)
		c.promise(2, 2, 2)
		meanwhile(c)
		c.tell(2, watch.Event{Kind: watch.Received, Peer: 3})
		c.announce(2, smr.Elected, 2)
	}
}

func TestLateVotesAndPromises(t *testing.T) {
	for _, rule := range []smr.ChangeRule{smr.NoChanges, smr.ChangeAfterAlpha} {
		judgeAll(t, rule, smr.Config{}, []history{
			{"both terms are logged", "", "", winsAfter(func(c *cluster) { c.promise(2, 2, 3); c.promise(1, 3, 3) })},
			{"only the later term is logged", Convention, "only [n2]", winsAfter(func(c *cluster) { c.promise(1, 3, 3) })},
			{"the later term is not durable", OneLeader, "only [n2]", winsAfter(func(c *cluster) {
				c.nodes[3].status.Term = 3
				c.tell(3, watch.Event{Kind: watch.Output, Ready: &smr.Ready{Number: 99, Records: make([]smr.Record, 1)}})
			})},
			{"the voter has lost its log", OneLeader, "only [n2]", winsAfter(func(c *cluster) {
				c.tell(3, watch.Event{Kind: watch.Wiped})
				c.promise(1, 3, 3)
			})},
			{"the voter was not heard", OneLeader, "only [n2]", winsAfter(func(c *cluster) { c.promise(1, 3, 1) })},
		})
	}
	judgeCore(t, smr.NoChanges, smr.Config{}, nil, []history{
		{"the voter chose a rival", OneLeader, "only [n2]", winsAfter(func(c *cluster) { c.promise(1, 2, 3); c.promise(1, 3, 3) })},
		{"two candidates count the same voter", OneLeader, "already been won", winsAfter(func(c *cluster) {
			c.promise(1, 2, 1)
			c.promise(1, 3, 3)
			c.announce(1, smr.Elected, 2)
		})},
	})
}

func TestClassesOfElectionRules(t *testing.T) {
	forgetsTerm := func(c *cluster) { c.nodes[2].status.Term = 1; c.restart(2, 0) }
	judgeAll(t, smr.NoChanges, smr.Config{}, []history{
		{"a campaign is reported once it is durable", Convention, "campaigned", func(c *cluster) { c.promise(2, 2, 2); c.elect(2, 2, 3) }},
		{"a loser records the winner as its vote", Convention, "after voting", func(c *cluster) { c.promise(1, 2, 1); c.elect(2, 2, 3); c.promise(2, 2, 1) }},
		{"a second vote in an open election", Regression, "after voting", func(c *cluster) { c.promise(3, 2, 1); c.promise(2, 2, 1) }},
		{"a second vote for a loser", Regression, "after voting", func(c *cluster) { c.promise(3, 1, 2) }},
		{"a repeated event", Contract, "reported twice", func(c *cluster) { c.announce(1, smr.Elected, 1) }},
		{"serving without an election", Contract, "must follow Elected", func(c *cluster) { c.announce(2, smr.Serving, 1) }},
		{"an unused term is forgotten", Contract, "must log a new term", func(c *cluster) { c.promise(2, 2, 2); forgetsTerm(c) }},
		{"a used term is forgotten", Regression, "was durable", func(c *cluster) { c.promise(3, 2, 2); forgetsTerm(c) }},
	})
	judgeAll(t, smr.NoChanges, smr.Config{Q1: 1, Q2: 3}, []history{
		{"a sole voter wins at once", Contract, "own vote", func(c *cluster) { c.announce(2, smr.Campaign, 2); c.announce(2, smr.Elected, 2) }},
	})
}

func TestClassesOfLogRules(t *testing.T) {
	commits := func(data string) func(c *cluster) {
		return func(c *cluster) { c.stage(1, []byte(data), false); c.replicate(1, 2); c.commit(1) }
	}
	judgeAll(t, smr.NoChanges, smr.Config{}, []history{
		{"a proposal is committed twice", Contract, "more often", commits("command 1")},
		{"an entry is made up", OneValue, "never proposed", commits("other")},
	})
	// Replica 1 accepts its second entry again in ballot 2, and then stores it under ballot 1.
	lowersBallot := func(acceptors ...smr.NodeID) func(c *cluster) {
		return func(c *cluster) {
			c.propose(1, acceptors...)
			c.elect(1, 2, 2)
			r := c.nodes[1]
			for _, ballot := range []uint64{2, 1} {
				r.log[1].Ballot, r.written = ballot, r.log[1:]
				c.flush(1)
			}
		}
	}
	judgeAll(t, smr.ChangeAfterAlpha, smr.Config{}, []history{
		{"a chosen proposal replaces a higher one", Convention, "the higher", lowersBallot(2)},
		{"an open proposal replaces a higher one", Regression, "the higher", lowersBallot()},
	})
}
