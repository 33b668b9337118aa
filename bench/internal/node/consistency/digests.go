package consistency

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Digests compares the running state digests of all replicas, across restarts, at sampled
// log indexes. The first replica to reach a sampled index sets the digest that all others
// must match. With a partial order, it compares sampled instances and keys instead; see [Point].
// It is safe for concurrent use.
type Digests struct {
	stride atomic.Uint64 // points whose IDs are multiples of this power of two are sampled

	// Found, if not nil, is called from Mark when two digests differ. It must be set before
	// the first Mark and must not call methods of Digests.
	Found func(Divergence)

	mu       sync.Mutex
	marks    map[uint64]mark // by the ID of the point
	compared uint64
	onKeys   uint64 // the comparisons of keys among them
	diverged []Divergence

	relay   func(node smr.NodeID, at Point, digest uint64) // nil unless made by NewRelay
	relayed int                                            // at this stride
}

// Point is a step of the execution at which all replicas must have the same digest. With a total
// order, it is an index. With a partial order, it is either an instance, whose digest covers its
// commands, or a write to a key, whose digest covers all commands on that key so far. The other
// fields are 0.
type Point struct {
	Index       uint64 // its bits from command.GroupShift on hold the number of the group
	Instance    smr.Instance
	Key, Writes uint64 // Writes counts the writes to Key, including this one
}

// id returns the number by which p is sampled. Different points of a run have different IDs, unless
// their keys differ.
func (p *Point) id() uint64 {
	if p.Index != 0 {
		return p.Index
	}
	return Mix(uint64(p.Instance) + p.Writes + p.Key*0x9e3779b97f4a7c15)
}

// Mix is a hash of v without collisions. It is the finalizer of SplitMix64.
func Mix(v uint64) uint64 {
	v = (v ^ v>>30) * 0xbf58476d1ce4e5b9
	v = (v ^ v>>27) * 0x94d049bb133111eb
	return v ^ v>>31
}

// Divergence reports that at a point, the state of Node differed from that of
// First, the first replica to reach it. The two are equal if a replica differs from
// its own state before a crash.
type Divergence struct {
	First, Node smr.NodeID
	Point
}

func (d Divergence) String() string {
	if group := d.Index >> command.GroupShift; group != 0 {
		d.Index -= group << command.GroupShift
		return fmt.Sprintf("group %d: %s", group+1, d.String())
	}
	other := d.First.String()
	if d.First == d.Node {
		other = "its own earlier execution"
	}
	switch {
	case d.Key != 0:
		return fmt.Sprintf("%v differs from %s on key %d: it executed different commands, or used a different order, up to write %d", d.Node, other, d.Key, d.Writes)
	case d.Instance != 0:
		return fmt.Sprintf("%v differs from %s in the commands of instance %d", d.Node, other, d.Instance)
	case d.First == d.Node:
		return fmt.Sprintf("%v has a different state at entry %d than it had before a crash", d.Node, d.Index)
	}
	return fmt.Sprintf("%v and %v have different states at entry %d", d.First, d.Node, d.Index)
}

type mark struct {
	node   smr.NodeID
	key    uint32
	digest uint64
}

// maxMarks bounds the memory of Digests. When it is reached, every second sample is
// dropped.
const maxMarks = 1 << 14

// NewDigests returns an empty Digests that initially samples every index.
func NewDigests() *Digests {
	d := &Digests{marks: make(map[uint64]mark)}
	d.stride.Store(1)
	return d
}

// NewRelay returns a Digests that passes each digest to f for comparison elsewhere. It
// initially samples multiples of stride, which must be a power of two, and doubles the
// stride as the log grows.
func NewRelay(stride uint64, f func(node smr.NodeID, at Point, digest uint64)) *Digests {
	d := &Digests{relay: f}
	d.stride.Store(stride)
	return d
}

// Stride returns the current distance between sampled indexes.
func (d *Digests) Stride() uint64 { return d.stride.Load() }

// Wants reports whether index is sampled. It is cheap.
func (d *Digests) Wants(index uint64) bool { return index&(d.stride.Load()-1) == 0 }

// Mark records the digest of node's state after the entry at index.
func (d *Digests) Mark(node smr.NodeID, index, digest uint64) {
	d.MarkAt(node, Point{Index: index}, digest)
}

// WantsAt is like Wants, for any point.
func (d *Digests) WantsAt(at *Point) bool { return d.Wants(at.id()) }

// MarkAt is like Mark, for any point.
func (d *Digests) MarkAt(node smr.NodeID, at Point, digest uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.relay != nil {
		d.relay(node, at, digest)
		if d.relayed++; d.relayed == maxMarks {
			d.relayed = 0
			d.stride.Store(2 * d.stride.Load())
		}
		return
	}
	id := at.id()
	if m, ok := d.marks[id]; ok {
		if m.key != uint32(at.Key) {
			return // Another point has the same ID.
		}
		d.compared++
		d.onKeys += min(at.Key, 1)
		if m.digest != digest && len(d.diverged) < 8 {
			found := Divergence{m.node, node, at}
			d.diverged = append(d.diverged, found)
			if d.Found != nil {
				d.Found(found)
			}
		}
		return
	}
	if len(d.marks) >= maxMarks {
		stride := d.stride.Load() * 2
		d.stride.Store(stride)
		for i := range d.marks {
			if i&(stride-1) != 0 {
				delete(d.marks, i)
			}
		}
	}
	if d.Wants(id) {
		d.marks[id] = mark{node, uint32(at.Key), digest}
	}
}

// Compared returns the number of comparisons made.
func (d *Digests) Compared() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.compared
}

// ComparedOnKeys returns how many of the comparisons were of keys.
func (d *Digests) ComparedOnKeys() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.onKeys
}

// Diverged returns the first few divergences found.
func (d *Digests) Diverged() []Divergence {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.diverged)
}

// Bytes returns the memory of the sampled digests; see [measure.MapBytes].
func (d *Digests) Bytes() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return measure.MapBytes(d.marks)
}
