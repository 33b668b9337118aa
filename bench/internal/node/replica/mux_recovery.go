package replica

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// MaxRecoveries is the number of groups that may receive a snapshot at once on one node.
const MaxRecoveries = 32

// deferredChunk is the latest message of a transfer that waits for admission.
type deferredChunk struct {
	from smr.NodeID // None if no transfer waits
	at   smr.Time
	data []byte
}

// admits reports whether g may start the transfer to which a chunk belongs. If not, it keeps the chunk
// until that is possible. The sender meanwhile sends only probes.
func (m *mux) admits(g *Group, from smr.NodeID, chunk []byte) bool {
	if slices.Contains(m.receiving, g) {
		return true
	}
	d := &g.snapshot.deferred
	if d.from == smr.None {
		m.deferred.Push(g)
	}
	*d = deferredChunk{from, m.now, append(d.data[:0], chunk...)}
	return false
}

// admitDeferred starts waiting transfers in the order of their arrival, as far as others have ended.
func (m *mux) admitDeferred() {
	m.receiving = slices.DeleteFunc(m.receiving, func(g *Group) bool {
		return g.snapshot.in.decoder == nil && g.snapshot.arrived == nil
	})
	for m.deferred.Len() > 0 && len(m.receiving) < max(m.limits.Recoveries/m.Groups[0].Groups.Loops, 1) {
		g := m.deferred.Pop()
		d := g.snapshot.deferred
		g.snapshot.deferred = deferredChunk{}
		if m.now-d.at <= 2*g.snapshot.silence() { // Otherwise the sender has given up.
			m.receiving = append(m.receiving, g)
			g.snapshot.chunk(m.now, d.from, d.data)
			m.agenda.Wake(g.index)
		}
	}
	if m.deferred.Len() > 0 {
		m.probes.Hit(probe.GroupsSnapshotWaits)
	}
}
