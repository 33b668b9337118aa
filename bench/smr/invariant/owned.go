package invariant

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// ownedSlots checks a protocol with [smr.Protocol.OwnedSlots].
//
// The judge cannot count a quorum for a no-op. An owner skips its slot without one, and a replica
// that revokes a range of slots may store them in a record that only the protocol can read. The judge
// therefore checks what such a no-op must never do: replace a value that is chosen. A value is chosen
// as soon as a quorum has durably accepted it in one ballot, whether or not any replica knows that.
// That quorum may complete before or after the no-op is committed, and both cases are violations. A
// correct revocation excludes them, because its promises and that quorum would have a replica in common.
// If the owner has proposed a value at all, the judge also checks those promises; see [revocation].
type ownedSlots struct {
	*Judge
	offers []offer // offers[i-1] is for index i

	revocations []revocation // those about which some replica has not been asked
}

// offer is the value that the owner of a slot has proposed there.
type offer struct {
	value         // zero if there is none
	ballot uint64 // of the owner's first write
	life   int    // the owner's incarnation at that write
	shared bool   // another replica has written it too

	revoked bool // a no-op has replaced it, and that is or was in ownedSlots.revocations
}

func (o *ownedSlots) owner(index uint64) *node {
	return o.nodes[smr.Instance(index).Owner(len(o.nodes))]
}

// isNoop reports whether a no-op is committed at index. It is false if o is nil.
func (o *ownedSlots) isNoop(index uint64) bool {
	return o != nil && index <= uint64(len(o.chosen)) && o.chosen[index-1].size == 0
}

// writes checks an entry that n is about to write.
func (o *ownedSlots) writes(n *node, s *watch.Slot) {
	v := value{s.Sum, uint32(len(s.Data))}
	if v.size > 0 {
		o.offered(n, s, v)
		o.replaced(s.Index)
	}
	o.of(s.Index, func(p *proposal) bool {
		if p.ballot < s.Ballot && p.sum != s.Sum && o.hasQuorum(p) {
			o.fail(ChosenStays, n.id, "accepted %v in slot %v under %v, but a quorum has durably accepted another value under %v", v, entry(s.Index), ballot(s.Ballot), ballot(p.ballot))
		}
		return false
	})
}

// offered checks that a value other than a no-op comes from the owner of its slot.
func (o *ownedSlots) offered(n *node, s *watch.Slot, v value) {
	was, owner := grown(&o.offers, s.Index), o.owner(s.Index)
	if n == owner && was.size > 0 && was.life < n.life && !was.shared && !n.lost && !o.held(n, s.Index, was.sum) {
		// The owner lost its write in a crash. It may use the slot again if it had not sent the value.
		// If it had, the next write of that value is a violation.
		delete(o.places, place{s.Index, was.ballot})
		*was = offer{}
	}
	switch {
	case was.value == v:
		was.shared = was.shared || n != owner
	case was.size > 0:
		o.fail(Ownership, n.id, "wrote %v to slot %v, but its owner %v proposed %v there", v, entry(s.Index), owner.id, was.value)
	case n != owner:
		o.fail(Ownership, n.id, "wrote %v to slot %v, but its owner %v has written no value there", v, entry(s.Index), owner.id)
	case !n.hasProposed(v):
		o.fail(Ownership, n.id, "wrote %v to its slot %v, but never accepted a proposal of that data", v, entry(s.Index))
	case s.Index <= n.committed:
		o.fail(Ownership, n.id, "proposed %v in its slot %v after committing that slot", v, entry(s.Index))
	default:
		*was = offer{value: v, ballot: s.Ballot, life: n.life}
	}
}

// accepted checks a proposal that n has durably accepted. If that makes a quorum, the value is chosen.
func (o *ownedSlots) accepted(n *node, p *proposal) {
	if p.holders.Len() != o.q2 {
		return
	}
	if p.index <= uint64(len(o.chosen)) && o.chosen[p.index-1].sum != p.sum {
		o.fail(OneValue, n.id, "completed a quorum for a value in slot %v under %v, but %v is committed there", entry(p.index), ballot(p.ballot), o.chosen[p.index-1])
	}
	o.of(p.index, func(later *proposal) bool {
		if later.ballot > p.ballot && later.sum != p.sum {
			o.fail(ChosenStays, n.id, "completed a quorum in slot %v under %v, but another value was accepted under the higher %v", entry(p.index), ballot(p.ballot), ballot(later.ballot))
		}
		return false
	})
}

// chooses checks the first commit of an index.
func (o *ownedSlots) chooses(n *node, index uint64, v value) {
	o.of(index, func(p *proposal) bool {
		if p.sum != v.sum && o.hasQuorum(p) {
			o.fail(OneValue, n.id, "committed slot %v as %v, but a quorum has durably accepted another value under %v", entry(index), v, ballot(p.ballot))
		}
		return false
	})
	if v.size == 0 {
		o.replaced(index)
		return
	}
	if owner := o.owner(index); !owner.hasProposed(v) {
		o.fail(Ownership, n.id, "committed slot %v as %v, which its owner %v never proposed", entry(index), v, owner.id)
	}
	o.quorum(n, index, v)
}
