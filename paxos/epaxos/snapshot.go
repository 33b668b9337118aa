package epaxos

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos/internal/codec"
)

// maxPins is the number of snapshots in progress for which a replica keeps instances.
const maxPins = 8

// pin is a snapshot in progress. Its checkpoint needs the instances that are not in base.
type pin struct {
	index, baseIndex uint64
	base             vector
	since            smr.Time
}

// meta is the protocol state in a snapshot. It is encoded as varints in this order, and each list
// starts with its length.
type meta struct {
	baseIndex             uint64
	base, sealed, settled vector
	prefix                vector         // the snapshot includes these instances
	others                []smr.Instance // and these, ordered by owner and number
	remainder             []smr.Instance // see executor.remainder
}

// Meta implements smr.Core.
func (c *replica) Meta(index uint64, dst []byte) []byte {
	c.Applied(index)
	if len(c.pins) == maxPins {
		c.unpin()
	}
	c.pins = c.pins[:len(c.pins)+1]
	p := &c.pins[len(c.pins)-1]
	*p = pin{index, c.baseIndex, append(p.base[:0], c.base...), c.now}
	c.encoded = c.appendMeta(c.encoded[:0])
	return append(dst, c.encoded...)
}

// unpin removes the oldest pin, and keeps its memory for the next one.
func (c *replica) unpin() {
	oldest := c.pins[0]
	last := copy(c.pins, c.pins[1:])
	c.pins[last] = oldest
	c.pins = c.pins[:last]
}

func (c *replica) appendMeta(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, c.baseIndex)
	for _, v := range []vector{c.base, c.marks.sealed, c.marks.settled, c.applied} {
		dst = codec.AppendNumbers(dst, v...)
	}
	dst = binary.AppendUvarint(dst, c.appliedIndex-c.applied.sum())
	c.each(c.applied, func(in *instance) {
		if in.applied {
			dst = binary.AppendUvarint(dst, uint64(in.id))
		}
	})
	rest, waiting := c.history.Items(), c.remainder.Items()
	if end := slices.IndexFunc(rest, func(in *instance) bool { return !in.joined }); end >= 0 {
		rest = rest[:end]
	}
	dst = binary.AppendUvarint(dst, uint64(len(rest)+len(waiting)))
	for _, in := range rest {
		dst = binary.AppendUvarint(dst, uint64(in.id))
	}
	for _, id := range waiting {
		dst = binary.AppendUvarint(dst, uint64(id))
	}
	return dst
}

func decodeMeta(n int, index uint64, b []byte) (*meta, error) {
	r, m := codec.NewReader(b), new(meta)
	allocate(n, &m.base, &m.sealed, &m.settled, &m.prefix)
	m.baseIndex = r.Next(index)
	for _, v := range []vector{m.base, m.sealed, m.settled, m.prefix} {
		r.Fill(v, maxSeq)
	}
	for _, list := range []*[]smr.Instance{&m.others, &m.remainder} {
		for range r.Next(uint64(len(r.Rest()))) {
			id := smr.Instance(r.Next(maxSeq * uint64(n)))
			if id == 0 || id.Seq(n) <= m.prefix[id.Owner(n)] || id.Seq(n) > m.prefix[id.Owner(n)]+maxReplaySpan {
				return nil, malformed("the snapshot lists the invalid instance %d", id)
			}
			*list = append(*list, id)
		}
	}
	ok := !r.Failed() && len(r.Rest()) == 0
	ok = ok && m.prefix.sum()+uint64(len(m.others)) == index
	ok = ok && m.prefix.covers(m.base) && m.sealed.covers(m.base)
	for owner, seq := range m.prefix {
		ok = ok && seq <= m.base[owner]+maxReplaySpan
	}
	for i, id := range m.others {
		ok = ok && id.Seq(n) > m.prefix[id.Owner(n)]+1
		if i > 0 {
			before := m.others[i-1]
			ascending := before.Owner(n) < id.Owner(n) || (before.Owner(n) == id.Owner(n) && before < id)
			ok = ok && ascending
		}
	}
	if !ok {
		return nil, malformed("the snapshot does not describe %d instances of %d replicas", index, n)
	}
	return m, nil
}

// Restore implements smr.Core.
func (c *replica) Restore(index uint64, encoded []byte) error {
	if index == 0 {
		return nil
	}
	m, err := decodeMeta(c.n, index, encoded)
	if err == nil {
		c.install(index, m)
	}
	return err
}

// Installed implements smr.Core.
func (c *replica) Installed(now smr.Time, index uint64, encoded []byte) {
	m, err := decodeMeta(c.n, index, encoded)
	if err != nil {
		panic(err)
	}
	if !m.prefix.covers(c.base) {
		panic(fmt.Sprintf("epaxos: the snapshot at index %d has %s, but %s are discarded", index, describeVector(m.prefix), describeVector(c.base)))
	}
	c.now = now
	c.install(index, m)
	c.checkpointAt = index
	c.donor = nobody
	c.behind = true
	c.reportToAll()
}

// install replaces the set of executed instances. The votes in instances outside the base remain, even if
// the snapshot includes them, because a recovery may still need them.
func (c *replica) install(index uint64, m *meta) {
	c.count = index
	c.delivered = index
	c.appliedIndex = index
	c.history.Drop(c.history.Len())
	c.remainder.Drop(c.remainder.Len())
	copy(c.executed, m.prefix)
	copy(c.applied, m.prefix)
	c.known.raise(m.prefix)
	for owner := range c.lanes {
		l := &c.lanes[owner]
		l.blocked = l.blocked[:0]
		l.open = 0
		l.horizonFrom = 0
		l.fetched = 0
	}
	c.each(c.dropped, func(in *instance) {
		included := m.prefix.has(in)
		if !included {
			c.lanes[in.owner].open += in.size()
		}
		in.vertex = vertex{executed: included, applied: included, index: in.index}
		in.gone = false
	})
	c.seal(m.sealed, m.settled)
	c.raiseBase(m.base, m.baseIndex)
	for _, id := range m.others {
		in := c.lookup(id)
		if in == nil {
			in = c.create(id.Owner(c.n), id.Seq(c.n))
		}
		in.executed = true
		in.applied = true
	}
	c.each(c.dropped, func(in *instance) {
		if in.executed {
			c.lose(in)
		}
	})
	for _, id := range m.remainder {
		c.reached(probe.EPaxosSnapshotInCycle)
		c.known[id.Owner(c.n)] = max(c.known[id.Owner(c.n)], id.Seq(c.n))
		c.remainder.Push(id)
	}
	c.finishRemainder()
	c.Applied(index)
}

// Snapshotted implements smr.Core.
func (c *replica) Snapshotted(index uint64) { c.checkpointAt = max(c.checkpointAt, index) }

// checkpoint replaces the pending records with the whole durable state, and reports whether it could. It
// omits only a base that every snapshot from checkpointAt on includes.
func (c *replica) checkpoint() bool {
	index, base, baseIndex := c.checkpointAt, c.base, c.baseIndex
	for len(c.pins) > 0 && c.pins[0].index <= index {
		if p := &c.pins[0]; c.baseIndex > index && p.base.covers(c.dropped) {
			base, baseIndex = p.base, p.baseIndex
		}
		c.unpin()
	}
	c.checkpointAt = 0
	if baseIndex > index {
		return false
	}
	c.finishRecord()
	c.records = c.records[:0]
	c.logMarks(smr.SyncEntries, base, baseIndex)
	c.changed = c.changed || baseIndex != c.baseIndex
	if c.reserved > 0 {
		c.logReservation()
	}
	c.each(base, func(in *instance) {
		in.logged = false
		if in.phase != smr.InstanceUnknown || in.Promised != 0 {
			c.logInstance(in, smr.SyncEntries)
		}
	})
	return true
}
