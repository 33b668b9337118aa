package replica

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// liveness is the failure detector of a host whose groups may sleep. It sends each peer one heartbeat per
// interval, which holds only the host's incarnation. Any other frame also shows that its sender is alive,
// so a heartbeat that waits behind other traffic does no harm.
type liveness struct {
	host        *Host
	cfg         smr.Config
	quorum      smr.Quorum // the nodes that a leader needs in order to commit
	incarnation uint64
	nodes       []nodeState // indexed like cfg.Peers
	self        int         // this node's position in nodes
	beatAt      smr.Time    // when the next heartbeats are due
	scratch     []byte      // the message that is being sent
}

// nodeState is what a host knows about a node.
type nodeState struct {
	id          smr.NodeID
	incarnation uint64   // the highest that it has announced
	heardAt     smr.Time // when its last frame arrived
	alive       bool     // that was less than the minimum election timeout ago; false for the host's own node
}

func newLiveness(h *Host, cfg smr.Config, incarnation int) *liveness {
	l := &liveness{host: h, cfg: cfg, incarnation: uint64(incarnation), self: cfg.Position(cfg.ID)}
	l.quorum = cfg.CommitQuorum(cfg.InitialMembership())
	for _, id := range cfg.Peers {
		l.nodes = append(l.nodes, nodeState{id: id})
	}
	return l
}

// receive processes any frame, and reports whether it was well formed.
func (l *liveness) receive(frame *netsim.Mail) (ok bool) {
	from := l.cfg.Position(frame.From)
	if from < 0 || from == l.self {
		return false
	}
	if frame.Channel != channelLiveness {
		ok = l.host.mux.unbundle(frame)
	} else if len(frame.Data) == 8 {
		l.noteIncarnation(from, binary.LittleEndian.Uint64(frame.Data))
		ok = true
	}
	n := &l.nodes[from]
	n.heardAt = l.host.now
	if !n.alive {
		n.alive = true
		l.tellGroups((*sleep).nodeReturned, from)
	}
	return ok
}

// noteIncarnation detects that a node has restarted.
func (l *liveness) noteIncarnation(node int, incarnation uint64) {
	if n := &l.nodes[node]; incarnation > n.incarnation {
		n.incarnation = incarnation
		l.tellGroups((*sleep).nodeRestarted, node)
	}
}

// tick sends the heartbeats that are due, and detects silent nodes. It returns when to call it next.
func (l *liveness) tick(now smr.Time) smr.Time {
	if now >= l.beatAt {
		l.beatAt = now + l.cfg.Heartbeat
		l.sendHeartbeats(now)
	}
	next := l.beatAt
	for i := range l.nodes {
		n := &l.nodes[i]
		if !n.alive {
			continue
		}
		if expires := n.heardAt + l.cfg.ElectionMin; now < expires {
			next = min(next, expires)
			continue
		}
		n.alive = false
		l.tellGroups((*sleep).nodeLost, i)
	}
	return next
}

func (l *liveness) sendHeartbeats(now smr.Time) {
	l.scratch = binary.LittleEndian.AppendUint64(l.scratch[:0], l.incarnation)
	for i, n := range l.nodes {
		if i != l.self {
			l.host.devices.Port.Send(now, n.id, channelLiveness, l.scratch, nil)
			l.host.mux.record(now, measure.BundledMessages, 1)
			l.host.mux.record(now, measure.Bundles, 1)
		}
	}
}

func (l *liveness) tellGroups(event func(s *sleep, node int), node int) {
	for _, g := range l.host.Groups {
		event(g.sleep, node)
	}
}

// silence returns how long a node has been silent, up to the minimum election timeout. Without that limit,
// a host that notices a failure late would start the campaigns of all its groups at once.
func (l *liveness) silence(node int) smr.Time {
	return min(l.host.now-l.nodes[node].heardAt, l.cfg.ElectionMin)
}

// allowsSleep reports whether all live peers have agreed, and whether they form a quorum with this node.
func (l *liveness) allowsSleep(agreed smr.Set) bool {
	var present smr.Set
	present.Add(l.self)
	for i, n := range l.nodes {
		if !n.alive {
			continue
		}
		if !agreed.Has(i) {
			return false
		}
		present.Add(i)
	}
	return l.quorum.Reached(present)
}
