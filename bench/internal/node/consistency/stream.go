package consistency

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Stream checks every operation of a run for linearizability while the run is in progress. It
// decides like [History.Linearizable], but needs all calls and responses in the order of time,
// which only a simulation provides.
//
// Each response names the previous version, so the versions of a key form a chain that starts
// with the initial value. A write that was seen before its own response arrived starts another
// chain, which the response later joins to the end of its predecessor's chain. A response is never
// earlier than a call that is already known, so it can violate only one rule: no operation that
// comes later in the order may have returned before this one was called.
//
// The memory is 16 bytes per key, a record for each write without a response, and a fixed number
// of replaced versions and recent operations.
type Stream struct {
	Operations uint64     // those that must be linearizable, with or without a response
	LastReturn int64      // the time of the last response; negative if there was none
	Misfit     *Misfit    // the first violation; nil if there is none
	Staleness  *Staleness // nil unless Gets may be stale

	// Unchecked counts the reads that could not be checked in full, because the version that
	// they returned may have been forgotten.
	Unchecked uint64

	measured *measure.Period
	latest   []tail               // by key: the end of its chain, if it has only one
	chains   map[uint32][]chain   // all chains of each key that has more than one; the initial one is first
	spare    [][]chain            // unused memory for chains
	open     map[uint64]openWrite // by ID
	replaced archive
	recent   []Operation // the last responses, as evidence; a ring once it is full
	returned uint64      // the number of responses that were added to recent
}

// chain is a sequence of versions that are known to have replaced each other.
type chain struct {
	span         // of all operations on its versions
	first uint64 // version
	tail
}

// tail is the end of a chain.
type tail struct {
	last     uint64 // version
	previous uint64 // the version that last replaced; meaningless if last is first in its chain
}

// openWrite is a write or compare-and-swap without a response.
type openWrite struct {
	Operation
	seen bool // another operation has returned its version
}

// Limits of a Stream.
const (
	keptVersions      = 1 << 17 // replaced versions
	keptStaleVersions = 1 << 20 // replaced versions, if Gets may be stale
	keptOperations    = 1 << 14 // recent operations
)

// NewStream returns a checker for operations on keys from 1 to keys, of which up to inFlight are
// in flight at a time.
func NewStream(keys, inFlight int) *Stream {
	return &Stream{
		LastReturn: -1, latest: make([]tail, keys+1), chains: map[uint32][]chain{},
		open: map[uint64]openWrite{}, replaced: newArchive(max(keptVersions, 2*inFlight)),
	}
}

// Bytes returns the memory of the records that grow during a run; see [measure.MapBytes].
func (s *Stream) Bytes() int64 {
	archived := measure.SliceBytes(s.replaced.all) + measure.MapBytes(s.replaced.at)
	pending := measure.MapBytes(s.open) + measure.MapBytes(s.chains)
	return archived + pending + measure.SliceBytes(s.recent)
}

// AllowStale exempts Gets from linearizability. They must still return a version that a client
// wrote. s.Staleness describes those that start in the measured period.
func (s *Stream) AllowStale(measured *measure.Period) {
	s.Staleness, s.measured, s.replaced.limit = NewStaleness(), measured, max(s.replaced.limit, keptStaleVersions)
}

// Call records that an operation was sent for the first time. It ignores Return and Found. An
// operation whose response never arrives needs no other call.
func (s *Stream) Call(o Operation) {
	if o.Op != command.Get || s.Staleness == nil {
		s.Operations++
	}
	if !o.OnlyReads() && s.Misfit == nil {
		o.Return, o.Found = -1, 0
		s.open[o.ID] = openWrite{Operation: o}
	}
}

// Return checks the response to an operation that was passed to Call.
func (s *Stream) Return(o Operation) {
	s.LastReturn = o.Return
	switch {
	case s.Misfit != nil:
	case o.Op == command.Get && s.Staleness != nil:
		if !s.staleRead(&o) {
			s.Misfit = &Misfit{Key: o.Key, Operations: []Operation{o}}
		}
	case !s.fits(&o):
		s.Misfit = s.evidence(o)
	default:
		if len(s.recent) < keptOperations {
			s.recent = append(s.recent, o)
		} else {
			s.recent[s.returned%keptOperations] = o
		}
		s.returned++
	}
}

// fits adds a response to the order of its key. It reports false if there is no longer an order.
func (s *Stream) fits(o *Operation) bool {
	seen := false
	if !o.OnlyReads() {
		seen = s.open[o.ID].seen
		delete(s.open, o.ID)
	}
	if seen && o.Op == command.CompareAndSwap { // find has already put it into the order
		if r := s.replaced.find(o.Key, o.Expect); r != nil {
			r.acknowledged = o.Return
		}
		return o.writes()
	}
	end := &s.latest[o.Key]
	k := keyOrder{s, o.Key, o.Return, s.chains[o.Key]}
	if k.chains == nil {
		if end.last == o.Found { // the common case
			if o.writes() {
				s.replaced.add(replacedBy(o, chain{tail: *end}, o.Return))
				*end = tail{o.ID, o.Found}
			}
			return true
		}
		if n := len(s.spare); n > 0 {
			k.chains, s.spare = s.spare[n-1], s.spare[:n-1]
		}
		k.chains = append(k.chains, chain{span: span{always, always}, tail: *end})
	}
	var ok bool
	if o.writes() {
		if !seen {
			k.start(o)
		}
		ok = k.join(o)
	} else {
		ok = k.read(o)
	}
	if len(k.chains) > 1 {
		s.chains[o.Key] = k.chains
	} else {
		// The span can be dropped. Any other chain will end after all calls so far.
		*end = k.chains[0].tail
		delete(s.chains, o.Key)
		s.spare = append(s.spare, k.chains[:0])
	}
	return ok
}

// keyOrder is the order of one key's versions while a response is added to it.
type keyOrder struct {
	*Stream
	key    uint32
	now    int64
	chains []chain
}

// start adds a chain for the version of a write whose predecessor is not known yet.
func (k *keyOrder) start(w *Operation) {
	k.chains = append(k.chains, chain{span{w.Call, k.now}, w.ID, tail{last: w.ID}})
}

// endingWith returns the index of the chain whose last version is id, or -1.
func (k *keyOrder) endingWith(id uint64) int {
	return slices.IndexFunc(k.chains, func(c chain) bool { return c.last == id })
}

// startingWith returns the index of the chain whose first version is id, or -1.
func (k *keyOrder) startingWith(id uint64) int {
	return slices.IndexFunc(k.chains, func(c chain) bool { return c.first == id })
}

// find puts a version that a response returned into the order, if its write is in flight and has
// not been seen before. It reports false if there is no longer an order.
func (k *keyOrder) find(id uint64) bool {
	w, ok := k.open[id]
	if !ok || w.seen || w.Key != k.key {
		return true
	}
	w.seen = true
	k.open[id] = w
	k.start(&w.Operation)
	if w.Op != command.CompareAndSwap {
		return true
	}
	w.Found = w.Expect
	return k.join(&w.Operation)
}

// join appends the chain that starts with the version of w to the chain that ends with w.Found.
func (k *keyOrder) join(w *Operation) bool {
	if !k.find(w.Found) {
		return false
	}
	i, j := k.endingWith(w.Found), k.startingWith(w.ID)
	if i < 0 || i == j {
		return false
	}
	a, b := k.chains[i], k.chains[j]
	if b.end < a.call {
		return false
	}
	if b.last == b.first {
		b.previous = a.last
	} else {
		for r := k.replaced.find(k.key, b.previous); r != nil; r = k.replaced.before(r) {
			if r.chain = a.first; r.id == b.first {
				r.previous = a.last
				break
			}
		}
	}
	for r := k.replaced.add(replacedBy(w, a, b.end)); r != nil; r = k.replaced.before(r) {
		if r.id != a.last && r.until <= b.end {
			break
		}
		r.until = b.end
	}
	a.add(b.span)
	a.tail = b.tail
	k.chains[i] = a
	k.chains = slices.Delete(k.chains, j, j+1)
	return k.ordered(a)
}

// read adds an operation that left the version that it found in place.
func (k *keyOrder) read(o *Operation) bool {
	if !k.find(o.Found) {
		return false
	}
	i := k.endingWith(o.Found)
	if i < 0 {
		r := k.replaced.find(k.key, o.Found)
		if r == nil && o.Call > k.replaced.forgotten || r != nil && o.Call > r.until {
			return false
		}
		if r == nil || r.until <= k.replaced.forgotten {
			k.Unchecked++
			return true
		}
		i = k.startingWith(r.chain)
	}
	if o.Call <= k.chains[i].call {
		return true
	}
	k.chains[i].call = o.Call
	return k.ordered(k.chains[i])
}

// ordered reports whether each other chain can come either before or after c. As
// [versions.sort] explains, an order of all chains exists if that holds for every pair.
func (k *keyOrder) ordered(c chain) bool {
	return !slices.ContainsFunc(k.chains, func(other chain) bool {
		return other.first != c.first && other.end < c.call && c.end < other.call
	})
}

// staleRead records the age of a Get that may be stale. It reports false if no client has written
// the version that the Get returned.
func (s *Stream) staleRead(o *Operation) bool {
	replaced, exact := int64(-1), true
	if !s.isNewest(o.Key, o.Found) {
		switch r := s.replaced.find(o.Key, o.Found); {
		case r != nil:
			replaced, r.used = r.acknowledged, true
		case s.replaced.forgotten < 0:
			return false
		default:
			replaced, exact = s.replaced.forgotten, false
			s.Unchecked++
		}
	}
	if s.measured.Has(smr.Time(o.Call)) {
		s.Staleness.Record(o.Call, replaced)
		if !exact {
			s.Staleness.AtLeast++
		}
	}
	return true
}

// isNewest reports whether a client has tried to write a version, and no acknowledged write has
// replaced it.
func (s *Stream) isNewest(key uint32, id uint64) bool {
	k := keyOrder{chains: s.chains[key]}
	if k.chains == nil && s.latest[key].last == id || k.endingWith(id) >= 0 {
		return true
	}
	w, ok := s.open[id]
	return ok && !w.seen && w.Key == key
}

// evidence collects what is still known about the key of an operation that does not fit.
func (s *Stream) evidence(odd Operation) *Misfit {
	m := &Misfit{Key: odd.Key, part: s.returned > keptOperations}
	oldest := 0
	if m.part {
		oldest = int(s.returned % keptOperations)
	}
	for _, o := range slices.Concat(s.recent[oldest:], s.recent[:oldest]) {
		if o.Key == odd.Key {
			m.Operations = append(m.Operations, o)
		}
	}
	// The write that replaced the returned version may be older than the recent operations.
	if r := s.replaced.find(odd.Key, odd.Found); r != nil && r.acknowledged >= 0 && (odd.OnlyReads() || r.by != odd.ID) {
		if w := r.write(); !slices.ContainsFunc(m.Operations, func(o Operation) bool { return !o.OnlyReads() && o.ID == w.ID }) {
			m.Operations = append(m.Operations, w)
		}
	}
	m.Operations = append(m.Operations, odd)
	returned := len(m.Operations)
	for _, w := range s.open {
		if w.Key == odd.Key {
			m.Operations = append(m.Operations, w.Operation)
		}
	}
	slices.SortFunc(m.Operations[returned:], func(a, b Operation) int { return cmp.Compare(a.ID, b.ID) })
	slices.SortStableFunc(m.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
	m.At = slices.Index(m.Operations, odd)
	return m
}
