package invariant

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// TestContractRulesAreNamed breaks rules of the contract without harming safety.
func TestContractRulesAreNamed(t *testing.T) {
	judgeAll(t, smr.NoChanges, smr.Config{}, []history{
		{"a message of an earlier term", Contract, "must send nothing but pre-votes until its current term is durable", func(c *cluster) {
			c.nodes[2].status.Term = 2
			c.nodes[2].ready.Frames = []smr.Frame{{To: 3, Kind: smr.Election, Head: []byte("vote for me in term 1")}}
			c.flush(2)
		}},
		{"an early durable index", Contract, "Status.Durable must cover only", func(c *cluster) {
			c.nodes[1].status.Durable = 2
			c.propose(1)
		}},
		{"a lower commit index", Contract, "Status.Commit must not decrease", func(c *cluster) {
			c.nodes[2].status.Commit = 0
			c.flush(2)
		}},
		{"an early commit index", Contract, "must be equal unless Ready.More is set", func(c *cluster) {
			c.propose(1, 2)
			c.nodes[1].status.Commit = 2
			c.flush(1)
		}},
	})
}

// Without smr.Inspector, the judge sees only the length of a recovered log.
func TestUnconfirmedOverwriteMayBeLost(t *testing.T) {
	judgeAll(t, smr.NoChanges, smr.Config{}, []history{{name: "the old entry survives", play: func(c *cluster) {
		c.propose(1)
		c.elect(3, 2, 2)
		c.propose(3)
		c.promise(3, 2, 1)
		r := c.nodes[1]
		overwrite := smr.Ready{Number: r.number + 1, Records: make([]smr.Record, 1)}
		c.tell(1, watch.Event{Kind: watch.Output, Ready: &overwrite, Slots: c.nodes[3].log[1:]})
		r.life++
		r.status.Durable, r.status.Commit = 2, 0
		for _, kind := range []watch.Kind{watch.Created, watch.Restored, watch.Started} {
			c.tell(1, watch.Event{Kind: kind})
		}
		c.elect(1, 3, 2)
		c.propose(1, 2)
		c.commit(1)
	}}})
}
