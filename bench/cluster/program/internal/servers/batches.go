package servers

import (
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/lists"
)

// BatchSize implements [gateway.BatchReader].
func (n runningNode) BatchSize() int {
	return n.server.Description.BatchSize(n.cluster.Opts.Clients.Size)
}

// SendBatch implements [gateway.BatchReader].
func (n runningNode) SendBatch(reads []gateway.Request) {
	s, keys := n.session, lists.Map(reads, func(r gateway.Request) uint32 { return r.Key })
	j := job{ctx: s.requests, op: command.Read, operands: n.server.Batch(keys), isFinal: true}
	s.running.Go(func() {
		whole := n.perform(s, new(worker), &j)
		values := n.server.Entries(whole.Value)
		for _, r := range reads {
			answer := whole
			if value, isPresent := values[r.Key]; isPresent {
				answer.Value = value
			} else if whole.Succeeded {
				answer = gateway.Answer{Code: gateway.CodeAbsent}
			}
			s.inbox.add(arrival{answer: answer, id: r.ID, at: n.cluster.Now()})
		}
		n.Waker.Wake()
	})
}
