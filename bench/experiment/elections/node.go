package elections

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// node is what a trial tracks about one replica. It wraps the replica's core to observe its events
// and inbound messages, and to block replication.
type node struct {
	smr.Wrapper // around the core of the current incarnation

	runner *runner
	id     smr.NodeID
	up     bool
	device device

	leader  smr.NodeID   // the leader before the crash
	heard   smr.Time     // when the last message from that leader arrived
	blocked []smr.NodeID // peers that get no log entries; heartbeats and votes still pass
}

// Step implements [smr.Core].
func (n *node) Step(now smr.Time, from smr.NodeID, message []byte) error {
	return n.StepParts(now, from, message, nil)
}

// StepParts implements [smr.Gatherer].
func (n *node) StepParts(now smr.Time, from smr.NodeID, head, body []byte) error {
	if from == n.leader {
		n.heard = now
	}
	return smr.Step(n.Core, now, from, head, body)
}

// Ready implements [smr.Core].
func (n *node) Ready(now smr.Time, rd *smr.Ready) {
	n.Core.Ready(now, rd)
	for _, e := range rd.Events {
		n.runner.pending = append(n.runner.pending, nodeEvent{n, e})
	}
	if len(n.blocked) > 0 {
		rd.Frames = slices.DeleteFunc(rd.Frames, func(f smr.Frame) bool {
			return (f.Kind == smr.Replication || f.Kind == smr.CatchUp) && slices.Contains(n.blocked, f.To)
		})
	}
}

// lastIndex returns the length of the replica's log.
func (n *node) lastIndex() uint64 { return n.runner.cluster.Replicas()[n.id-1].View.Last }

// crash crashes the replica if it is up.
func (n *node) crash() {
	n.runner.cluster.Crash(n.id)
	n.up = false
}
