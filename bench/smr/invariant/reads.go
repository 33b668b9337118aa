package invariant

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// SkipReads is for a protocol for which [HidesReadIndexer] is true.
var SkipReads = Skip{"read indexes", "the protocol lists read modes that need one, but its core does not implement smr.ReadIndexer"}

// HidesReadIndexer reports whether p lists a read mode that needs an [smr.ReadIndexer], although its
// cores are none. That happens if a protocol is derived from another one and wraps its cores without
// [smr.Wrapper]. cfg must be the configuration of one replica.
func HidesReadIndexer(p smr.Protocol, cfg smr.Config) bool {
	i := slices.IndexFunc(p.ReadModes, smr.ReadMode.NeedsIndex)
	if i < 0 || p.New == nil {
		return false
	}
	cfg.ReadMode, cfg.MaxClockDrift = p.ReadModes[i], 0
	core, err := p.New(cfg)
	if err != nil {
		return false // Running the protocol reports the error.
	}
	_, ok := smr.As[smr.ReadIndexer](core)
	return !ok
}

// readPatience is the number of maximum election timeouts within which a core must resolve a read
// request.
const readPatience = 5

// reads is the state needed to check one incarnation against the rules of [smr.ReadIndexer].
type reads struct {
	requests []readRequest // unresolved, in the order of their tags
	dated    int           // how many of them have their clock set
	newest   smr.ReadTag   // the tag of the last request
	reached  []smr.Time    // by peer: when it last received a message from this replica, while it had its log and no later vote
	answered []smr.Time    // by peer: that time, as of the peer's last message to this replica
	resolved smr.ReadTag   // the tag of the last result
}

type readRequest struct {
	tag    smr.ReadTag
	chosen uint64   // the last index that any replica had committed at the time
	at     smr.Time // the true time
	clock  smr.Time // the replica's clock at the next Ready
}

// hears notes a message that may be a part of a confirmation round.
func (n *node) hears(e *watch.Event) {
	peer := n.nodes[e.Peer-1]
	votedLater := n.durableVote.term > peer.status.Term && (!n.votes || n.durableVote.vote != smr.None)
	if peer.reads.reached != nil && !n.lost && !votedLater {
		peer.reads.reached[n.pos] = e.At
	}
	if r := &n.reads; r.reached != nil {
		r.answered[peer.pos] = r.reached[peer.pos]
	}
}

// confirmed checks that an elected leader without a lease has exchanged messages with enough voters
// since q was made. Otherwise the read index is up to date only by luck.
func (n *node) confirmed(e *watch.Event, q *readRequest) {
	members := watch.Members{Membership: n.cfg.InitialMembership(), Stable: true}
	if e.Members != nil {
		members = *e.Members
	}
	if n.cfg.ReadMode == smr.ReadLease || n.status.Role != smr.Leader || n.sought == 0 || !members.Stable {
		return
	}
	var confirmers smr.Set
	for i, at := range n.reads.answered {
		if i == n.pos || at >= q.at {
			confirmers.Add(i)
		}
	}
	if !n.BlocksElections(members.Membership, confirmers) {
		n.fail(Contract, n.id, "granted read request %d of %.3f ms, but only %v can have confirmed its leadership since then; without leases, a read index needs a round of messages", q.tag, float64(q.at)/1e6, confirmers.IDs())
	}
}

func (n *node) requestsRead(e *watch.Event) {
	if r := &n.reads; r.reached == nil {
		r.reached, r.answered = make([]smr.Time, len(n.nodes)), make([]smr.Time, len(n.nodes))
	}
	n.reads.newest = e.ReadTag
	n.reads.requests = append(n.reads.requests, readRequest{tag: e.ReadTag, chosen: n.Chosen(), at: e.At})
}

// resolvesReads checks the read results of a Ready, and that no request has waited for too long.
func (n *node) resolvesReads(e *watch.Event) {
	r := &n.reads
	for ; r.dated < len(r.requests); r.dated++ {
		r.requests[r.dated].clock = e.Clock
	}
	for _, result := range e.Ready.Reads {
		if result.Tag <= r.resolved || result.Tag > r.newest {
			n.fail(Contract, n.id, "resolved read request %d, but the unresolved requests are those after %d and up to %d", result.Tag, r.resolved, r.newest)
		}
		r.resolved = result.Tag
		for ; len(r.requests) > 0 && r.requests[0].tag <= result.Tag; r.requests = r.requests[1:] {
			if q := &r.requests[0]; !result.Refused && result.Index < q.chosen {
				n.fail(FreshReads, n.id, "gave read index %d to request %d, but index %v was committed before that request was made at %.3f ms",
					result.Index, q.tag, entry(q.chosen), float64(q.at)/1e6)
			} else if !result.Refused {
				n.confirmed(e, q)
			}
		}
		r.dated = len(r.requests)
	}
	// A core can notice that time has passed only when its timer fires.
	if len(r.requests) > 0 && n.ticked && !e.Ready.More {
		if q := &r.requests[0]; e.Clock-q.clock > readPatience*n.cfg.ElectionMax {
			n.fail(ResolvedReads, n.id, "has neither granted nor refused read request %d of %.3f ms within %d election timeouts", q.tag, float64(q.at)/1e6, readPatience)
		}
	}
}
