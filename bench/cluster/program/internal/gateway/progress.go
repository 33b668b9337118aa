package gateway

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/support/lists"
)

// SetApplied records a position in the log, and notices if it cannot be compared with the earlier ones. A position may
// be lower after a restart, but only while the node applies its log again, which a leader does before it serves writes.
func (n *Node) SetApplied(applied uint64) {
	hasReplayed := n.ledWriteAt != 0 && n.ledWriteAt < n.ReportedAt
	if applied < n.applied || hasReplayed && applied < n.Furthest {
		n.cluster.renumbered = true
	}
	n.applied = applied
	n.Furthest = max(n.Furthest, applied)
}

// reportedApplied returns the number of entries that the node has applied, or 0 unless all nodes report theirs.
func (n *Node) reportedApplied() uint64 {
	c := n.cluster
	if !c.Opts.WantsProgress || !c.Uses(extension.Progress) {
		return 0
	}
	return n.applied
}

// ReplicaStatus returns what the gateway knows about the node.
func (n *Node) ReplicaStatus() cluster.ReplicaStatus {
	c := n.cluster
	view := replica.View{Status: n.Status, Applied: n.reportedApplied()}
	if n.ClaimsToLead() {
		view.Serving = n.servesSince
	}
	if c.Opts.Replica.Core.Reconfigures {
		view.Members = c.Members
	}
	return cluster.ReplicaStatus{
		ID: n.ID, Up: n.Up(), Live: n.Up() && !n.Paused(), Starting: n.Up() && !n.Serving(), Stopping: n.Adapter.Terminating(),
		Opaque: true, View: view, Reported: n.ReportedAt, Contact: cluster.Reporting, Renumbered: c.renumbered,
	}
}

// Statuses returns what the gateway knows about each node.
func (c *Gateway) Statuses() []cluster.ReplicaStatus {
	return lists.Map(c.Nodes, (*Node).ReplicaStatus)
}

// Quiet reports whether no node owes an answer. Under a fault, a correct node may have nothing to say.
func (c *Gateway) Quiet() bool {
	return !slices.ContainsFunc(c.Nodes, (*Node).OwesAnswer) || c.Faulty()
}
