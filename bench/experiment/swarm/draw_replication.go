package swarm

import (
	"math/rand/v2"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
)

// streamReplication separates the random numbers of the batch wait and the pipeline from those of the rest of a case.
const streamReplication = 0xba7f9

// drawReplication gives some cases a batch wait, a limited pipeline or both. The longest wait often spans a fault.
func (c *Case) drawReplication(p *smr.Protocol) {
	rng := rand.New(rand.NewPCG(c.Seed, streamReplication))
	waits, limitsPipeline := oneIn(rng, 6), oneIn(rng, 4)
	if waits && c.Batch > 1 && supports(p, capability.BatchWait) {
		c.BatchWait = pick(rng, c.DelayMax/10, c.DelayMax, c.Heartbeat)
	}
	if limitsPipeline && supports(p, capability.Pipeline) {
		c.Pipeline = pick(rng, 1, 1, 1, 2, 4)
	}
}
