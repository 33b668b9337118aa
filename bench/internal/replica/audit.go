package replica

import "slices"

// Unfinished names work or a resource that the group still holds, or returns "". Some time after the last
// command and the last fault there must be none. It must not be called while Turn runs.
func (g *Group) Unfinished() string {
	s := &g.snapshot
	proposes := g.tags.first != g.tags.next // A core may drop a proposal without notice.
	switch {
	case s.in.decoder != nil || s.arrived != nil || s.blocking || s.deferred.from != 0:
		return "an incoming snapshot"
	case s.writing != nil || s.saving != 0:
		return "a snapshot that is not durable"
	case slices.ContainsFunc(s.out, func(o outgoing) bool { return o.id != 0 }):
		return "an outgoing snapshot"
	case g.state.openStreams() > 0:
		return "a snapshot stream that nothing reads"
	case len(g.inbound) > 0 || g.reader != nil && len(g.reader.writes) > 0:
		return "commands that it has not proposed"
	case g.reader != nil && g.reader.requested.Len()+g.reader.confirmed.Len() > 0:
		return "reads that it has not answered"
	case len(g.answers) > 0:
		return "responses that it has not sent"
	case !proposes && (g.gets != 0 || g.proposed.Used() != 0):
		return "room reserved for proposals that have ended"
	case g.host.mux != nil:
		return g.host.mux.unfinished(g)
	}
	return ""
}

// unfinished is the part of [Group.Unfinished] for the resources that groups share.
func (m *mux) unfinished(g *Group) string {
	awaitsLink := func(l *peerLink) bool { return l.senders.listed[g.index] }
	switch {
	case slices.Contains(m.receiving, g):
		return "one of its node's slots for incoming snapshots"
	case m.proposers.listed[g.index] || slices.ContainsFunc(m.peers, awaitsLink):
		return "a place in the queue for a link"
	case len(m.queues[g.index].in) > 0 || m.queued != 0:
		return "commands in its node's queue"
	}
	return ""
}

// Awake reports whether the group's replica on this host is not asleep.
func (g *Group) Awake() bool { return !g.asleep() }

// atSnapshot reports that the state is that of a snapshot; see [Parts.AtSnapshot].
func (g *Group) atSnapshot() {
	if g.AtSnapshot != nil {
		g.AtSnapshot(g)
	}
}
