package bench

import (
	"context"
	"os"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

type heapKey struct{}

// WithHeap returns a context that makes [Run] measure the retained memory of simulated runs; see
// [result.Heap]. That forces garbage collections and reads the heap of the whole process, so the caller
// must do nothing else meanwhile. Runs that overlap get no such figures.
func WithHeap(ctx context.Context) context.Context { return context.WithValue(ctx, heapKey{}, true) }

// The numbers of runs that have started and ended in this process.
var runsStarted, runsEnded atomic.Uint64

// heapMeter measures the live heap of a simulated run. A nil heapMeter measures nothing.
type heapMeter struct {
	run         uint64 // the value of runsStarted when the run began
	empty       int64  // the live heap before the system started
	middle, end *heapSample
}

// heapSample is the live heap at one point of the measured period.
type heapSample struct {
	bytes        int64
	acknowledged uint64
}

// newHeapMeter returns a meter for a run whose system has not started yet, or nil if the run is not to be
// measured. GOGC=off asks for no collections, for example while instructions are counted.
func (r *runner) newHeapMeter(ctx context.Context) *heapMeter {
	requested := ctx.Value(heapKey{}) != nil && os.Getenv("GOGC") != "off"
	simulatesCores := r.cfg.Network == NetworkSim && !r.backend.hidden.Has(result.AspectInternals)
	run := runsStarted.Load()
	alone := run == runsEnded.Load()+1
	if !requested || !simulatesCores || !alone {
		return nil
	}
	return &heapMeter{run: run, empty: measure.LiveHeap()}
}

// sampleHeap measures the heap the first time that half of the measured period has passed, and at its end.
func (r *runner) sampleHeap(elapsed, period smr.Time) {
	m := r.heap
	switch {
	case m == nil:
	case elapsed >= period:
		m.end = r.readHeap()
	case elapsed >= period/2 && m.middle == nil:
		m.middle = r.readHeap()
	}
}

// readHeap returns the live heap without the records that the checks and the statistics accumulate. Its
// own allocations and CPU time do not count as costs of the run.
func (r *runner) readHeap() *heapSample {
	before := measure.ReadUsage()
	bytes := measure.LiveHeap() - r.heap.empty
	bytes -= r.clients.RecordedBytes()
	if c, ok := r.system.(*local.Cluster); ok {
		bytes -= c.Digests().Bytes()
	}
	spent := measure.ReadUsage().Sub(before)
	r.notes.Before.Allocs += spent.Allocs
	r.notes.Before.CPU += spent.CPU
	return &heapSample{bytes: bytes, acknowledged: r.clients.Acknowledged()}
}

// result returns the figures, or nil if they are unknown.
func (m *heapMeter) result() *result.Heap {
	if m == nil || m.end == nil || m.run != runsStarted.Load() {
		return nil
	}
	heap := &result.Heap{Live: m.end.bytes}
	if m.middle != nil {
		heap.Growth = m.end.bytes - m.middle.bytes
		heap.Operations = m.end.acknowledged - m.middle.acknowledged
	}
	return heap
}
