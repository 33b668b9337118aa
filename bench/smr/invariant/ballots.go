package invariant

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// ballots records which replicas accepted each proposal, and which votes and promises they
// gave. It is built from durable log writes, so the judge can count a quorum without
// trusting the replica that claims to have one.
type ballots struct {
	places     map[place]int32 // indexes into all
	all        []proposal      // all[0] is unused
	newest     []int32         // newest[i-1] is the latest proposal for index i; next links to the earlier ones
	supporters map[support]smr.Set
}

// place identifies an entry uniquely, because one term or ballot writes at most one entry
// to an index.
type place struct{ index, ballot uint64 }

// proposal is the entry written to a place.
type proposal struct {
	place
	before  uint64  // the term of the preceding entry if it is known and the protocol has log matching, otherwise 0
	sum     uint32  // the checksum of its value
	next    int32   // the previous proposal for the same index, or 0
	holders smr.Set // the voters that have ever durably accepted it
}

// support is a vote for a candidate in a term, or a promise. A promise has no recipient,
// because the ballot identifies the proposer.
type support struct {
	term uint64
	to   smr.NodeID
}

func newBallots() ballots {
	return ballots{places: make(map[place]int32), all: make([]proposal, 1, 256), supporters: make(map[support]smr.Set)}
}

// propose returns the proposal at a place, and creates it if there is none.
func (b *ballots) propose(at place, sum uint32, before uint64) (id int32, isNew bool) {
	if id, ok := b.places[at]; ok {
		return id, false
	}
	for uint64(len(b.newest)) < at.index {
		b.newest = append(b.newest, 0)
	}
	id = int32(len(b.all))
	b.all = append(b.all, proposal{place: at, before: before, sum: sum, next: b.newest[at.index-1]})
	b.newest[at.index-1], b.places[at] = id, id
	return id, true
}

// accepted records that a voter has durably accepted a proposal.
func (b *ballots) accepted(id int32, by int) {
	if id != 0 {
		b.all[id].holders.Add(by)
	}
}

// of calls f for each proposal for index until f returns true, and reports whether it did.
func (b *ballots) of(index uint64, f func(*proposal) bool) bool {
	if index == 0 || index > uint64(len(b.newest)) {
		return false
	}
	for id := b.newest[index-1]; id != 0; id = b.all[id].next {
		if f(&b.all[id]) {
			return true
		}
	}
	return false
}

// addSupporter records a durable vote or promise.
func (b *ballots) addSupporter(p support, by int) {
	s := b.supporters[p]
	if s.Add(by) {
		b.supporters[p] = s
	}
}

// passed returns the replicas that may have supported a candidate in term without a record of that.
// A replica can vote and then learn of a later term before its next Ready, so that it logs only the later
// term. Once that is durable, it can never vote in the earlier term again, and may safely send its vote.
func (j *Judge) passed(term uint64, candidate smr.NodeID) (s smr.Set) {
	for _, m := range j.nodes {
		votedForRival := slices.ContainsFunc(j.cfg.Peers, func(rival smr.NodeID) bool {
			voters := j.supporters[support{term, rival}]
			return rival != candidate && voters.Has(m.pos)
		})
		if m.highestTerm > term && !votedForRival {
			s.Add(m.pos)
		}
	}
	return s
}

// isChosenAt reports whether a quorum has durably accepted the given proposal.
func (j *Judge) isChosenAt(at place, sum uint32) bool {
	p := &j.all[j.places[at]]
	return p.sum == sum && j.hasQuorum(p)
}

// held reports whether m has ever held a value durably, as a voter.
func (j *Judge) held(m *node, index uint64, sum uint32) bool {
	return j.of(index, func(p *proposal) bool { return p.sum == sum && p.holders.Has(m.pos) })
}

// heardFrom returns the replicas in s that n has received a message from since it campaigned, and n
// itself if it is in s.
func (n *node) heardFrom(s smr.Set) smr.Set {
	heard := n.heard
	heard.Add(n.pos)
	return s.Intersection(heard)
}

// adopts checks rule P2c for the entries that a new leader has written.
func (j *Judge) adopts(n *node, term uint64, promised smr.Set) {
	for index := max(n.base, n.status.Commit) + 1; index <= uint64(len(n.written)); index++ {
		if own := n.written[index-1]; own.ballot == term {
			j.adoptsIn(n, origin{place{index, term}, own.sum}, promised, j.q1)
		}
	}
}

// adoptsIn checks rule P2c: in each slot, a leader must propose the value of the
// highest-numbered proposal that its quorum of q1 promises reported. The judge does not know
// which quorum the leader used, so it assumes the one that constrains the leader least.
func (j *Judge) adoptsIn(n *node, own origin, promised smr.Set, q1 int) {
	index, term := own.index, own.ballot
	j.reports = j.reports[:0]
	for i, m := range j.nodes {
		if !promised.Has(i) {
			continue
		}
		reported := uint64(0)
		switch {
		case index <= m.base: // The slot is chosen and may have left this replica's log.
		case m.adopted[index] > term: // The replica may have stored the proposal after its promise.
		case index <= uint64(len(m.durable)) && m.durable[index-1].ballot < term:
			reported = m.durable[index-1].ballot
		}
		j.reports = append(j.reports, reported)
	}
	slices.Sort(j.reports)
	least := j.reports[q1-1]
	if least != 0 && !j.of(index, func(p *proposal) bool { return p.ballot >= least && p.ballot < term && p.sum == own.sum }) {
		j.fail(Completeness, n.id, "proposed in slot %v under %v a value other than that of the highest-numbered proposal; every quorum of its promises reports at least %v", entry(index), ballot(term), ballot(least))
	}
}
