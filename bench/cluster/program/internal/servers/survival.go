package servers

import (
	"context"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/support/async"
)

// expectSilence ends the run if a described server answers before the next call of [startedNode.allowAnswers]. fault names
// what has just been done to it.
func (n *startedNode) expectSilence(fault string) {
	c, server := n.owner, n.server
	n.allowAnswers()
	ctx, cancel := context.WithCancel(c.lifetime)
	n.endSilence = cancel
	c.background.Go(func() {
		if async.Sleep(ctx, processes.SignalDelay) && server.AwaitSuccess(ctx) {
			c.Refuse("%w", processes.Survived(n.ID, fault))
		}
	})
}

// allowAnswers must be called before the node is started or resumed.
func (n *startedNode) allowAnswers() {
	if n.endSilence != nil {
		n.endSilence()
	}
}

// verifyShutdown ends the run if a server answers although all its processes have ended. Its successor starts at once,
// so this check must finish first. It takes time only if something still listens.
func (n *startedNode) verifyShutdown() {
	c := n.owner
	ctx, cancel := context.WithTimeout(c.lifetime, c.findings.PollLimit)
	defer cancel()
	if n.server.Listens(ctx) && n.server.AwaitSuccess(ctx) {
		c.Refuse("%w", processes.Survived(n.ID, "restart"))
	}
}
