package service

import (
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/smr"
)

// finals tracks which values each key that the clients share may hold at the end. Unlike the history for
// the linearizability check, it covers every write, and its size depends only on the number of keys
// and of writes with an unknown outcome.
type finals struct {
	mu    sync.Mutex
	keys  map[string]*final
	clock uint64 // orders the starts and the acknowledgements of writes
	count uint64 // acknowledged writes

	vanished uint64 // writes that found no value, although an earlier write had been acknowledged
	sample   string // the key of one of them
}

// final is what is known about one key.
type final struct {
	candidates []candidate // the writes that may have taken effect and are not known to be overwritten
	since      uint64      // when a write was first acknowledged; 0 if none was
	revision   uint64      // the highest acknowledged one; 0 if writes do not report it

	// The newest revision that was read back.
	listed bool
	stored struct {
		revision, id uint64
		intact       bool // the value is the one that command id wrote
	}
}

type candidate struct {
	id           uint64 // of the command
	acknowledged uint64 // when; 0 while the outcome is unknown
}

// writerOf returns the ID of the command that wrote a value, or 0 if there is none.
func writerOf(value []byte) uint64 {
	if len(value) < 8 {
		return 0
	}
	return binary.LittleEndian.Uint64(value)
}

// updated records the revision at which a write to a key was acknowledged.
func (f *finals) updated(key string, revision uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	k := f.keys[key]
	k.revision = max(k.revision, revision)
}

// preloaded records that a key was created with its initial value, whose ID is 0.
func (f *finals) preloaded(key string, revision uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.clock++
	f.count++
	f.keys[key] = &final{candidates: []candidate{{acknowledged: f.clock}}, since: f.clock, revision: revision}
}

// revision returns the highest acknowledged revision of a preloaded key.
func (f *finals) revision(key string) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.keys[key].revision
}

// begin records that a write is about to be sent.
func (f *finals) begin(key string, value []byte) (start uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	k := f.keys[key]
	if k == nil {
		k = new(final)
		f.keys[key] = k
	}
	k.candidates = append(k.candidates, candidate{id: writerOf(value)})
	f.clock++
	return f.clock
}

// end records the outcome of a write. before is the value that it found, and stored is false for a
// compare-and-swap that did not match.
func (f *finals) end(key string, value []byte, start uint64, before []byte, stored bool, err error) {
	if err != nil && !errors.Is(err, smr.ErrNotApplied) {
		return // the write may take effect at any time, so it remains a candidate
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	k, id := f.keys[key], writerOf(value)
	if err == nil && before == nil && k.since != 0 && k.since < start {
		f.vanished, f.sample = f.vanished+1, key
	}
	if err != nil || !stored {
		k.candidates = slices.DeleteFunc(k.candidates, func(c candidate) bool { return c.id == id })
		return
	}
	f.clock++
	f.count++
	if k.since == 0 {
		k.since = f.clock
	}
	// This write replaced the value that it returned, and came after all writes that were
	// acknowledged before it began.
	k.candidates = slices.DeleteFunc(k.candidates, func(c candidate) bool {
		return c.id == writerOf(before) || c.acknowledged != 0 && c.acknowledged < start
	})
	if i := slices.IndexFunc(k.candidates, func(c candidate) bool { return c.id == id }); i >= 0 {
		k.candidates[i].acknowledged = f.clock
	}
}

// allows reports whether the key may hold the value of the given command at the end.
func (k *final) allows(id uint64) bool {
	return slices.ContainsFunc(k.candidates, func(c candidate) bool { return c.id == id })
}

// missing returns the keys that had an acknowledged write but were not read back, in sorted order.
func (f *finals) missing() (keys []string) {
	for key, k := range f.keys {
		if k.since != 0 && !k.listed {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
