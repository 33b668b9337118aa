package replica

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Unfinished names work or a resource that the group still holds, or returns "". Some time after the last
// command and the last fault there must be none. Work for a peer that is not up does not count.
// It must not be called while Turn runs.
func (g *Group) Unfinished(up func(smr.NodeID) bool) string {
	s := &g.snapshot
	proposes := g.tags.first != g.tags.next // A core may drop a proposal without notice.
	streams := 0
	for i := range s.out {
		if s.out[i].encoder != nil {
			streams++
		}
	}
	switch {
	case s.in.decoder != nil || s.arrived != nil || s.blocking || s.deferred.from != smr.None:
		return "an incoming snapshot"
	case s.writing != nil || s.saving != 0:
		return "a snapshot that is not durable"
	case slices.ContainsFunc(s.out, func(o outgoing) bool { return o.id != 0 && up(o.peer) }):
		return "an outgoing snapshot"
	case g.state.openStreams() > streams:
		return "a snapshot stream that nothing reads"
	case len(g.inbound) > 0 || g.reader != nil && len(g.reader.writes) > 0 || g.waiter != nil && len(g.waiter.held) > 0:
		return "commands that it has not proposed"
	case g.forwarder.waits() || g.forwarder != nil && len(g.forwarder.queue) > 0:
		return "commands to forward, or from a follower"
	case g.reader != nil && g.reader.requested.Len()+g.reader.confirmed.Len() > 0:
		return "reads that it has not answered"
	case len(g.answers) > 0:
		return "responses that it has not sent"
	case !proposes && (g.gets != 0 || g.proposed.Used() != 0):
		return "room reserved for proposals that have ended"
	case g.host.mux != nil:
		return g.host.mux.unfinished(g, up)
	}
	return ""
}

// unfinished is the part of [Group.Unfinished] for the resources that groups share.
func (m *mux) unfinished(g *Group, up func(smr.NodeID) bool) string {
	awaitsLink := func(id smr.NodeID) bool { return up(id) && m.links[id].senders.listed[g.index] }
	switch {
	case slices.Contains(m.receiving, g):
		return "one of its node's slots for incoming snapshots"
	case m.proposers.listed[g.index] || slices.ContainsFunc(g.Core.Peers, awaitsLink):
		return "a place in the queue for a link"
	case len(m.queues[g.index].in) > 0 || m.queued != 0:
		return "commands in its node's queue"
	}
	return ""
}

// AuditTurn calls missed for each group with work that is due before wake, which the last call of Turn has
// returned. The next heartbeat would hide such a missed wake-up. It is for simulations, in which no input
// arrives during an iteration.
func (h *Host) AuditTurn(wake smr.Time, missed func(g *Group, work string)) {
	if wake <= h.now || h.Stopped() || h.blocked {
		return
	}
	for _, g := range h.Groups {
		if work := g.dueBefore(wake); work != "" {
			missed(g, work)
		}
	}
}

// dueBefore names work that the group could do before wake, or returns "".
func (g *Group) dueBefore(wake smr.Time) string {
	now, m := g.host.now, g.host.mux
	mayRead := g.reader != nil && !g.host.devices.Database.committing()
	longestAlignment := g.host.heartbeat/4 + 1
	switch {
	case g.handled != g.admin.received:
		return "messages to respond to"
	case len(g.answers) > 0:
		return "responses to send"
	case max(min(g.wake, g.deadline), now) < wake-longestAlignment:
		return "an earlier timer"
	case min(g.durable.Next, g.snapshot.wake(now)) < wake-longestAlignment:
		return "a write to continue"
	case mayRead && g.reader.confirmed.Len() > 0 && g.reader.confirmed.Items()[0].awaits <= g.state.applied():
		return "reads to serve"
	case m == nil:
		return ""
	case len(m.queues[g.index].in) > 0 && !g.stalled && !g.forwarder.waits():
		return "commands to propose"
	case g.index == 0 && m.resumeAt() < wake:
		return "room on a link that a group waits for"
	case g.index == 0 && len(m.Groups) > 1 && m.queued < m.limits.Queued && len(m.parts.Commands.Swap()) > 0:
		return "commands in its mailbox"
	case g.durable.Next > now && g.log.Poll(now).Number > g.durable.Number:
		return "records that have become durable"
	}
	return ""
}

// Awake reports whether the group's replica on this host is not asleep.
func (g *Group) Awake() bool { return !g.asleep() }
