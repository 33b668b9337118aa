package invariant

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// This file checks the execution of an [smr.PartialOrder] protocol. The first execution of an instance
// on any replica fixes its order relative to all instances that it conflicts with: it follows those
// that were executed before, anywhere. A state can therefore contain only prefixes of that order, and
// comparing the number of executed reads and writes of each key is enough.

// executor is the state machine of one replica. Its counts per key are in key.states.
type executor struct {
	state  instanceSet
	recent []smr.Instance // the instances executed since the last snapshot was restored, in order
}

func (x *executor) hasExecuted(id smr.Instance) bool { return x.state.has(id) }

// snapshotID is all that a core learns about a snapshot.
type snapshotID struct {
	index uint64
	meta  string
}

// count adds d executions of a use.
func (t *tally) count(u *use, d int32) {
	if u.write {
		t.writes += d
	} else {
		t.reads += d
	}
}

// effects returns the uses of an instance that is chosen.
func (in *instance) effects() []use {
	if in.chosen.noop {
		return nil
	}
	return in.uses
}

// executes checks an entry of Ready.Committed.
func (p *instances) executes(n *node, e *smr.Entry) {
	r, in := &p.replicas[n.pos], p.find(e.Instance)
	if in == nil || !in.logged {
		broken := Durability
		if in != nil && (in.chosen != nil || p.hasFastQuorum(in)) {
			broken = Contract // It has its quorum, and only the record is missing.
		}
		p.fail(broken, n.id, "executed instance %v, but no replica has logged its commit", e.Instance)
	}
	if in.chosen == nil {
		p.choose(n, in, in.initial)
	}
	want := in.data
	if in.chosen.noop {
		want = value{}
	}
	switch v := (value{e.Sum, uint32(len(e.Data))}); {
	case v != want:
		p.fail(OneInstanceValue, n.id, "executed instance %v as %v, but it is chosen as %v", in.id, v, want)
	case r.hasExecuted(in.id):
		p.fail(ExecutedOnce, n.id, "executed instance %v, which its state already includes", in.id)
	case e.Tag != 0 && n != p.owner(in):
		p.fail(Contract, n.id, "executed instance %v with tag %d, but does not own it", in.id, e.Tag)
	}
	first, uses := in.rank == 0, in.effects()
	if first {
		p.executed++
		in.rank = p.executed
	}
	for i := range uses {
		u := &uses[i]
		if first {
			u.before = u.key.executed
			u.key.executed.count(u, 1)
		}
		here := &u.key.states[n.pos]
		if here.writes != u.before.writes || u.write && here.reads != u.before.reads {
			p.fail(ExecutionOrder, n.id, "executed instance %v before instance %v, but they conflict on key %d and the opposite order was executed first", in.id, p.overtaken(&r.executor, in, u), u.key.name)
		}
		here.count(u, 1)
	}
	r.state.add(in.id)
	r.recent = append(r.recent, in.id)
}

// overtaken returns an instance that conflicts with a use of in and precedes it, but that x lacks.
func (p *instances) overtaken(x *executor, in *instance, u *use) smr.Instance {
	others := slices.Concat(u.key.writers...)
	if u.write {
		others = append(others, slices.Concat(u.key.readers...)...)
	}
	for _, id := range others {
		if rank := p.find(id).rank; rank > 0 && rank < in.rank && !x.hasExecuted(id) {
			return id
		}
	}
	return 0
}

// captures records which instances the snapshot with the given index and metadata includes.
func (p *instances) captures(n *node, index uint64, meta []byte) {
	r := &p.replicas[n.pos]
	if index > n.committed || n.committed-index > uint64(len(r.recent)) {
		p.fail(Contract, n.id, "took a snapshot at index %d, but has executed %d instances, %d of them since it restored one", index, n.committed, len(r.recent))
	}
	state := slices.Clone(r.state)
	for _, id := range r.recent[len(r.recent)-int(n.committed-index):] { // The replica has not applied these yet.
		state.remove(id)
	}
	id := snapshotID{index, string(meta)}
	if other, ok := p.snapshots[id]; ok && !other.equal(state) {
		p.fail(Contract, n.id, "returned the same Meta for two snapshots at index %d that include different instances", index)
	}
	p.snapshots[id] = state
}

// restores replaces the state of n with a snapshot.
func (p *instances) restores(n *node, index uint64, meta []byte) {
	r := &p.replicas[n.pos]
	state, ok := p.snapshots[snapshotID{index, string(meta)}]
	if !ok && index > 0 {
		p.fail(Contract, n.id, "restored a snapshot at index %d with metadata that no replica returned from Meta at that index", index)
	}
	for id := range max(state.end(), r.state.end()) {
		if state.has(id) == r.state.has(id) {
			continue
		}
		change := int32(1)
		if !state.has(id) {
			change = -1 // The snapshot undoes this instance.
		}
		for _, u := range p.find(id).effects() {
			u.key.states[n.pos].count(&u, change)
		}
	}
	r.state = slices.Clone(state)
	r.recent = r.recent[:0]
}
