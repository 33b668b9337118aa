// Package retained measures the memory that a simulated cluster retains; see [result.Heap].
package retained

import (
	"os"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// The numbers of runs that have started and ended in this process.
var runsStarted, runsEnded atomic.Uint64

// BeginRun counts a run as under way until end is called. Every run must be counted, measured or not,
// because all of them share the heap.
func BeginRun() (end func()) {
	runsStarted.Add(1)
	return func() { runsEnded.Add(1) }
}

// Meter measures the live heap of one run. A nil Meter measures nothing.
type Meter struct {
	run         uint64 // the value of runsStarted when the run began
	empty       int64  // the live heap before the system started
	middle, end *sample
	spent       measure.Usage // on the samples
	excluded    func() int64  // may be nil
}

// sample is the live heap at one point of the measured period.
type sample struct {
	bytes        int64
	acknowledged uint64
}

// NewMeter returns a meter for a run whose system has not started yet. It returns nil if another run is
// under way, or if GOGC=off asks for no collections, for example while instructions are counted.
func NewMeter() *Meter {
	run := runsStarted.Load()
	alone := run == runsEnded.Load()+1
	if !alone || os.Getenv("GOGC") == "off" {
		return nil
	}
	return &Meter{run: run, empty: measure.LiveHeap()}
}

// Exclude leaves a further record of the run out of the heap. bytes returns its current size.
func (m *Meter) Exclude(bytes func() int64) {
	if m != nil {
		m.excluded = bytes
	}
}

// Sample measures the heap the first time that half of the measured period has passed, and at its end.
func (m *Meter) Sample(system cluster.System, elapsed, period smr.Time) {
	switch {
	case m == nil:
	case elapsed >= period:
		m.end = m.read(system)
	case elapsed >= period/2 && m.middle == nil:
		m.middle = m.read(system)
	}
}

// read returns the live heap without the records that the checks and the statistics accumulate.
func (m *Meter) read(system cluster.System) *sample {
	before := measure.ReadUsage()
	clients := system.Workload()
	bytes := measure.LiveHeap() - m.empty
	bytes -= clients.RecordedBytes()
	if c, ok := system.(*local.Cluster); ok {
		bytes -= c.Digests().Bytes() + c.CommitLogBytes()
	}
	if m.excluded != nil {
		bytes -= m.excluded()
	}
	spent := measure.ReadUsage().Sub(before)
	m.spent.Allocs += spent.Allocs
	m.spent.CPU += spent.CPU
	return &sample{bytes: bytes, acknowledged: clients.Acknowledged()}
}

// Spent returns the allocations and the CPU time of the samples, which are not costs of the run.
func (m *Meter) Spent() measure.Usage {
	if m == nil {
		return measure.Usage{}
	}
	return m.spent
}

// Result returns the figures, or nil if they are unknown.
func (m *Meter) Result() *result.Heap {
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
