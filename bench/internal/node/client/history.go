package client

import (
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Operation is one command on a key, as its client observed it. ID is the value that it
// writes, if it writes, and Found is the previous value.
type Operation struct {
	Session uint32
	Key     uint32
	ID      uint64
	Op      command.Op
	Node    smr.NodeID // see [History.AddAt]
	Expect  uint64     // of a compare-and-swap
	Call    smr.Time   // first sent
	Return  smr.Time   // answered; Never if it was not
	Found   uint64     // if it was answered
}

// Checked converts o for the checker. It widens the interval of o by the uncertainty of its clock.
func (o *Operation) Checked(unsure smr.Time) consistency.Operation {
	end := int64(-1)
	if o.Return != smr.Never {
		end = int64(o.Return + unsure)
	}
	return consistency.Operation{
		Client: int(o.Session), Key: o.Key, ID: o.ID, Op: o.Op, Expect: o.Expect,
		Call: int64(o.Call - unsure), Return: end, Found: o.Found, Node: o.Node,
	}
}

// HotKeys lists the most popular keys of a workload, which every sample includes. Unused elements
// are 0.
type HotKeys [8]uint32

// Has reports whether key is hot.
func (h *HotKeys) Has(key uint32) bool { return h[0] != 0 && slices.Contains(h[:], key) }

func (o *Options) hotKeys() (hot HotKeys) {
	if o.Conflicts != nil && *o.Conflicts > 0 {
		return HotKeys{workload.HotKey + 1}
	}
	if !o.Mix.IsZero() && o.Mix.Keys != workload.Uniform {
		for i, key := range o.Mix.Hottest(o.Keys, len(hot)) {
			hot[i] = uint32(key) + 1
		}
	}
	return hot
}

// staleGets reports whether the workload has Gets that may be stale.
func (o *Options) staleGets() bool { return o.ReadMode == smr.ReadStale }

// Slice is the unit of time in which a history is sampled. It spans several round trips,
// but is too short to fill a history.
const Slice = smr.Time(1 << 25) // 33.6 ms

// mostSlices bounds Sample.Slices. A history is not thinned beyond it.
const mostSlices = 1 << 32

// Sample selects the operations that a history keeps: those on the hot keys and every
// (Keys+1)th key that were called in every (Slices+1)th time slice. Keys and Slices are one
// less than a power of two.
type Sample struct {
	Keys   uint32
	Slices smr.Time
	Hot    HotKeys
}

// Has reports whether an operation on a key that was called at this time is in the sample.
func (s *Sample) Has(key uint32, call smr.Time) bool {
	if (call/Slice)&s.Slices != 0 {
		return false
	}
	return (key-1)&s.Keys == 0 || s.Hot.Has(key)
}

// Whole reports whether the sample has all operations on its keys.
func (s *Sample) Whole() bool { return s.Slices == 0 }

// And returns the intersection of two samples that have the same hot keys.
func (s *Sample) And(t Sample) Sample { return Sample{s.Keys | t.Keys, s.Slices | t.Slices, t.Hot} }

// History collects operations for the linearizability check in bounded memory. When it is
// full, it drops half of the keys with all their operations. When only one key is left, or the
// hot keys have most of the operations, it drops half of the time slices. The sample therefore
// always spans the whole run.
//
// In a simulation it keeps nothing and passes every operation to a [consistency.Stream].
type History struct {
	Operations []Operation
	Sample     Sample
	Stale      *StaleLog // nil unless Gets may be stale; Operations then has no Gets
	stream     *consistency.Stream
	keys       int
	limit      int
}

// NewHistory returns an empty history of up to limit operations of a worker with options o.
func NewHistory(o *Options, limit int) *History {
	h := NewLazyHistory(o, limit)
	h.Operations = make([]Operation, 0, limit)
	return h
}

// NewLazyHistory is like [NewHistory], but allocates memory on demand.
func NewLazyHistory(o *Options, limit int) *History {
	h := &History{keys: o.Keys, limit: limit, Sample: Sample{Hot: o.hotKeys()}}
	if o.staleGets() {
		h.Stale = newStaleLog(o.Keys, limit, h.Sample.Hot)
	}
	return h
}

// NewStreamedHistory returns a history that passes its operations to s, which all workers share.
func NewStreamedHistory(s *consistency.Stream) *History { return &History{stream: s} }

// called notes the commands of a run that are about to get their first attempt.
func (w *Worker) called(g *group, now smr.Time, run []outgoing) {
	if w.History == nil || w.History.stream == nil {
		return
	}
	for _, c := range run {
		if c.slot.first == smr.Never && c.slot.key != 0 {
			o := g.unanswered(c.slot, c.session, c.seq)
			o.Call = now
			w.History.stream.Call(o.Checked(0))
		}
	}
}

// wants reports whether h may keep an operation on key. It lets the caller skip building most of them.
// h may be nil.
func (h *History) wants(key uint32) bool {
	if h == nil {
		return false
	}
	hasHotKeys := h.Sample.Hot[0] != 0
	return (key-1)&h.Sample.Keys == 0 || h.Stale != nil || hasHotKeys
}

// Covers reports whether sampling has not dropped the key. A key outside the workload is never dropped.
func (h *History) Covers(key uint32) bool { return int(key) > h.keys || h.Sample.Has(key, 0) }

// Add adds an operation. With a stream, it must have got its response.
func (h *History) Add(o Operation) {
	if h.stream != nil {
		h.stream.Return(o.Checked(0))
		return
	}
	if h.Stale != nil {
		h.Stale.add(&o)
		if o.Op == command.Get {
			return
		}
	}
	for len(h.Operations) >= h.limit {
		if !h.thin() {
			break
		}
	}
	if len(h.Operations) < h.limit && h.Sample.Has(o.Key, o.Call) {
		h.Operations = append(h.Operations, o)
	}
}

// AddAt is like Add, and also keeps the node that answered.
func (h *History) AddAt(o Operation, node smr.NodeID) {
	o.Node = node
	h.Add(o)
}

// addOpen adds one of the few operations without a response, regardless of the limit.
func (h *History) addOpen(o Operation) {
	staleGet := h.Stale != nil && o.Op == command.Get
	if h.stream != nil || staleGet {
		return
	}
	if h.Stale != nil {
		h.Stale.add(&o)
	}
	if h.Sample.Has(o.Key, o.Call) {
		h.Operations = append(h.Operations, o)
	}
}

// thin forgets half of the keys or of the time. It reports false if the first slice alone
// fills the history.
//
// It drops keys first, which keeps all operations on the remaining ones. If the hot keys have most of the operations,
// or no more keys can be dropped, it keeps time slices that are spread over the run instead.
func (h *History) thin() bool {
	if h.Sample.Slices >= mostSlices {
		return false
	}
	hot := 0
	for i := range h.Operations {
		if h.Sample.Hot.Has(h.Operations[i].Key) {
			hot++
		}
	}
	if int(h.Sample.Keys)+1 < h.keys && 2*hot <= len(h.Operations) {
		h.Sample.Keys = h.Sample.Keys<<1 | 1
	} else {
		h.Sample.Slices = h.Sample.Slices<<1 | 1
	}
	h.Operations = slices.DeleteFunc(h.Operations, func(o Operation) bool { return !h.Sample.Has(o.Key, o.Call) })
	return true
}
