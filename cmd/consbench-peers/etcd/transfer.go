package etcd

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
)

// transfer is a leader's attempt to hand over to another voter.
type transfer struct {
	to       smr.NodeID // None if there is no transfer
	deadline smr.Time   // when the leader gives up; Never until the transfer has started
}

// due reports whether a transfer was requested but has not been passed to the library.
func (t *transfer) due() bool { return t.to != smr.None && t.deadline == smr.Never }

// TransferLeadership implements [smr.Transferer].
func (c *core) TransferLeadership(to smr.NodeID) error {
	switch {
	case c.role != smr.Leader:
		return smr.ErrNotLeader
	case to == c.cfg.ID || c.cfg.Position(to) < 0 || c.cfg.Reconfigures && !c.members.current().Votes(to):
		return smr.ErrBadTarget
	case !c.stable() || c.transfer.to != smr.None:
		return smr.ErrBusy
	}
	c.transfer.to = to
	return nil
}

// startTransfer passes the transfer to the library. It must follow the queued proposals, because the
// library drops proposals from now on.
func (c *core) startTransfer(now smr.Time) {
	c.transfer.deadline = now + c.cfg.ElectionMax
	c.node.TransferLeader(uint64(c.transfer.to))
}

// checkTransfer ends the transfer if the library has given it up, which it does after ElectionTick
// ticks.
func (c *core) checkTransfer() {
	if c.transfer.deadline != smr.Never && c.node.BasicStatus().LeadTransferee == raft.None {
		c.transfer = transfer{deadline: smr.Never}
	}
}

// abortTransfer gives up the transfer before the library does. That is necessary if ElectionTick,
// which is rounded up, exceeds the maximum election timeout.
func (c *core) abortTransfer() {
	c.node.TransferLeader(uint64(c.cfg.ID)) // a transfer to the leader itself cancels the current one
	c.checkTransfer()
}

// isTransferVote reports whether a message is the vote request of a transfer's target, which voters
// consider even though they have a leader.
func isTransferVote(m *pb.Message) bool {
	return m.Type == pb.MsgVote && string(m.Context) == "CampaignTransfer"
}
