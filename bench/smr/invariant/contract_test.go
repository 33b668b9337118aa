package invariant

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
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
