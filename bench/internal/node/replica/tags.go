package replica

import "github.com/consbench/consbench/bench/smr"

// proposal is what a replica remembers about one of its proposals until it is applied or lost.
type proposal struct {
	stages
	commands   int32
	duplicates int32 // how many of the commands had been applied before; known once the proposal is applied
	pending    bool
	decided    bool // the core has listed it in Ready.Decided
}

// tagRing holds the proposals that are in flight. Tags are consecutive and complete almost in
// order, so a ring can replace a map.
type tagRing struct {
	next  smr.Tag    // the tag of the next proposal; next-first is at most len(ring)
	first smr.Tag    // the oldest tag that may be in flight
	ring  []proposal // its length is a power of two
}

func (t *tagRing) init() {
	t.next, t.first = 1, 1
	t.ring = make([]proposal, 2) // Thousands of groups with few proposals each then need little cache.
}

func (t *tagRing) slot(tag smr.Tag) *proposal { return &t.ring[tag&smr.Tag(len(t.ring)-1)] }

// add returns the tag for a new proposal.
func (t *tagRing) add(times stages, commands int) smr.Tag {
	if int(t.next-t.first) == len(t.ring) {
		old := *t
		t.ring = make([]proposal, 2*len(t.ring))
		for tag := t.first; tag < t.next; tag++ {
			*t.slot(tag) = *old.slot(tag)
		}
	}
	tag := t.next
	p := t.slot(tag)
	*p = proposal{} // A full literal would be built on the stack and then copied.
	p.stages = times
	p.commands = int32(commands)
	p.pending = true
	t.next++
	return tag
}

// undo takes back the tag that was added last.
func (t *tagRing) undo() { t.next-- }

// find returns the proposal with the given tag, or nil if it is not in flight.
func (t *tagRing) find(tag smr.Tag) *proposal {
	if tag < t.first || tag >= t.next || !t.slot(tag).pending {
		return nil
	}
	return t.slot(tag)
}

// end marks a proposal as finished and returns it. It is valid until the next call of add.
func (t *tagRing) end(tag smr.Tag) (ended *proposal, ok bool) {
	p := t.find(tag)
	if p == nil {
		return nil, false
	}
	p.pending = false
	for t.first < t.next && !t.slot(t.first).pending {
		t.first++
	}
	return p, true
}
