package client

import (
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// StaleSample selects the Gets whose age is measured in a live run in stale mode. The age of a Get
// can depend on any earlier write of its key, so the sample cannot have gaps in time.
type StaleSample struct {
	Keys  uint32   // as in [Sample]
	Gets  uint32   // one less than a power of two: one in Gets+1 Gets on those keys is selected
	Until smr.Time // writes that were called later are left out; Never if there are none
	Hot   HotKeys
}

// hasKey reports whether the sample has the writes of a key.
func (s *StaleSample) hasKey(key uint32) bool { return (key-1)&s.Keys == 0 || s.Hot.Has(key) }

// Has reports whether a Get is in the sample. Hot keys are always selected, so a Get on a hot key
// is selected less often to give every Get the same chance.
func (s *StaleSample) Has(o *Operation) bool {
	hash := o.ID * 0x9e3779b97f4a7c15
	hash = (hash ^ hash>>32) * 0x9e3779b97f4a7c15
	hash ^= hash >> 32
	if uint32(hash)&s.Gets != 0 || o.Return >= s.Until {
		return false
	}
	if s.Hot.Has(o.Key) {
		return uint32(hash>>32)&s.Keys == 0
	}
	return (o.Key-1)&s.Keys == 0
}

// Whole reports whether the sample has all Gets.
func (s *StaleSample) Whole() bool { return s.Keys == 0 && s.Gets == 0 && s.Until == smr.Never }

// And returns the intersection of two samples that have the same hot keys.
func (s StaleSample) And(t StaleSample) StaleSample {
	return StaleSample{s.Keys | t.Keys, s.Gets | t.Gets, min(s.Until, t.Until), t.Hot}
}

// Overwrite is what a [StaleLog] keeps of a write.
type Overwrite struct {
	Key       uint32
	ID, Found uint64
	Return    smr.Time // Never if there was no response
}

// StaleLog collects a sample of the Gets of a live run in stale mode, and the writes that are
// needed to compute their age, in bounded memory.
type StaleLog struct {
	Sample StaleSample
	Gets   []Operation
	Writes []Overwrite
	keys   int
}

// newStaleLog returns an empty log that takes less than three times the memory of a history of
// limit operations. With the usual limit of 200,000, it keeps a uniform sample of up to about 100,000 Gets, and up to
// 800,000 writes before it selects keys.
func newStaleLog(keys, limit int, hot HotKeys) *StaleLog {
	return &StaleLog{
		Sample: StaleSample{Until: smr.Never, Hot: hot}, keys: keys,
		Gets: make([]Operation, 0, limit/2+1), Writes: make([]Overwrite, 0, 4*limit),
	}
}

func (l *StaleLog) add(o *Operation) {
	s := &l.Sample
	if o.Op != command.Get {
		if len(l.Writes) == cap(l.Writes) && s.Until == smr.Never && o.Return != smr.Never {
			l.thinWrites(o.Return)
		}
		if o.Call <= s.Until && s.hasKey(o.Key) {
			l.Writes = append(l.Writes, Overwrite{o.Key, o.ID, o.Found, o.Return})
		}
		return
	}
	if len(l.Gets) == cap(l.Gets) {
		s.Gets = s.Gets<<1 | 1
		l.Gets = slices.DeleteFunc(l.Gets, func(o Operation) bool { return !s.Has(&o) })
	}
	if s.Has(o) {
		l.Gets = append(l.Gets, *o)
	}
}

// thinWrites drops half of the keys that are not hot. If that frees too little memory, the sample
// ends now.
func (l *StaleLog) thinWrites(now smr.Time) {
	s := &l.Sample
	if int(s.Keys)+1 < l.keys {
		s.Keys = s.Keys<<1 | 1
		l.Writes = slices.DeleteFunc(l.Writes, func(w Overwrite) bool { return !s.hasKey(w.Key) })
		l.Gets = slices.DeleteFunc(l.Gets, func(o Operation) bool { return !s.Has(&o) })
	}
	if len(l.Writes) > cap(l.Writes)/8*7 {
		s.Until = now
	}
}
