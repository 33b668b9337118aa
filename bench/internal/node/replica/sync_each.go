package replica

import "github.com/consbench/consbench/bench/smr"

// This file keeps entries from sharing a sync if Options.SyncEach is set. A core puts everything that is new into
// one record, so the replica takes its output after each proposal and each message. Entries that arrive in one
// message, as they do in a catch-up, still share a record.

// singleSyncs describes the last proposal of a group with SyncEach.
type singleSyncs struct {
	requested uint64  // the last Ready that has requested a sync
	tag       smr.Tag // the last proposal
	logged    uint64  // the value of requested after that proposal
}

// logSeparately processes the output that the last input has caused.
func (g *Group) logSeparately(now smr.Time) {
	if !g.host.Stopped() {
		g.drain(now)
	}
}

// logProposal processes the output that a proposal has caused.
func (g *Group) logProposal(now smr.Time, tag smr.Tag) {
	g.logSeparately(now)
	g.syncs.tag = tag
	g.syncs.logged = g.syncs.requested
}

// awaitsSync reports whether the next proposal must wait for the sync of the last one, which it does if batching
// is off. Otherwise a backlog would fill the links and then share messages, and votes would wait behind it in the
// log. A proposal that the peers have committed holds nothing back, so a stalled disk does not stop the cluster.
func (g *Group) awaitsSync() bool {
	return g.Batch == 1 && g.syncs.logged > g.durable.Number && g.tags.find(g.syncs.tag) != nil
}
