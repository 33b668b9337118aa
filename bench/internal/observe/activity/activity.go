// Package activity records how busy the parts of a system were over time. A run uses it to diagnose the bottleneck
// of each period, whose ends are known only afterwards.
package activity

import (
	"slices"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Counts holds the counters of one part of a system, such as a host. Its indexes are those of [measure.Counters] and
// the following constants. Times are in nanoseconds.
type Counts [numCounts]float64

// The counts that are not counters of a [measure.Set].
const (
	Syncs     = measure.CounterID(len(measure.Counters)) + iota // completed syncs of the log
	SyncTime                                                    // the sum of their durations
	SyncBytes                                                   // the sum of their sizes

	CPU       // the time in which a modelled CPU was busy
	Sending   // the time in which its network interface was sending
	Receiving // the time in which that was receiving
	Proposed  // the commands that it accepted from clients

	ProcessTime // the CPU time of a real process
	MachineTime // the CPU time of all programs on this machine
	numCounts
)

// SetRecorded copies the counts of a host from s.
func (c *Counts) SetRecorded(s *measure.Set) {
	for id, n := range s.Counters {
		c[id] = float64(n)
	}
	c[Syncs] = float64(s.Histograms[measure.SyncTime].Count())
	c[SyncTime] = s.Histograms[measure.SyncTime].Mean() * c[Syncs]
	c[SyncBytes] = s.Histograms[measure.SyncBytes].Mean() * c[Syncs]
}

// SetCPU copies the counts of a modelled CPU up to now. end is the end of the measured period.
func (c *Counts) SetCPU(cpu *cost.CPU, now, end smr.Time) {
	busy, sending := cpu.Busy()
	toWork, toSend, toReceive := cpu.Pending(now, end)
	c[CPU] = float64(busy - toWork)
	c[Sending] = float64(sending - toSend)
	c[Receiving] = float64(cpu.Receiving() - toReceive)
	c[Proposed] = float64(cpu.Work().Proposed)
}

// Reading holds the counts of all parts of a system. The lists have the same order as those of the system's outcome.
type Reading struct {
	Hosts   []Counts
	Clients []Counts // the modelled CPUs of the load generators
	Loops   []Counts // the event loops that the replicas and clients of one process share
	Runner  Counts   // the process that conducts the run
}

// parts returns the counts of all parts.
func (r *Reading) parts() []*Counts {
	all := []*Counts{&r.Runner}
	for _, list := range [][]Counts{r.Hosts, r.Clients, r.Loops} {
		for i := range list {
			all = append(all, &list[i])
		}
	}
	return all
}

// Source is a system whose counts can be read while it runs.
type Source interface {
	// ReadActivity updates r with the cumulative counts. The first call creates its lists.
	ReadActivity(r *Reading)
}

// Log holds the values that a [Reading] had at ascending times.
type Log struct {
	reading *Reading
	parts   []*Counts // of reading
	times   []smr.Time
	counts  []Counts // len(parts) for each time
}

// NewLog returns a log of r, whose lists must exist. It can take the given number of samples without allocating.
func NewLog(r *Reading, samples int) *Log {
	l := &Log{reading: r, parts: r.parts(), times: make([]smr.Time, 0, samples)}
	l.counts = make([]Counts, 0, samples*len(l.parts))
	return l
}

// Add records the current values of the reading.
func (l *Log) Add(now smr.Time) {
	l.times = append(l.times, now)
	for _, part := range l.parts {
		l.counts = append(l.counts, *part)
	}
}

// Bytes returns the memory of the samples.
func (l *Log) Bytes() int64 { return measure.SliceBytes(l.times) + measure.SliceBytes(l.counts) }

// During returns by how much the counts rose in the given spans of time. It interpolates between samples.
func (l *Log) During(spans []measure.Gap) *Reading {
	sum := &Reading{
		Hosts:   make([]Counts, len(l.reading.Hosts)),
		Clients: make([]Counts, len(l.reading.Clients)),
		Loops:   make([]Counts, len(l.reading.Loops)),
	}
	parts := sum.parts()
	for _, span := range spans {
		first, _ := slices.BinarySearch(l.times, span.From)
		for i := max(first, 1); i < len(l.times) && l.times[i-1] < span.To; i++ {
			if overlap := min(l.times[i], span.To) - max(l.times[i-1], span.From); overlap > 0 {
				l.addRise(parts, i, float64(overlap)/float64(l.times[i]-l.times[i-1]))
			}
		}
	}
	return sum
}

// addRise adds to sums a share of the difference between sample i and the one before it.
func (l *Log) addRise(sums []*Counts, i int, share float64) {
	before, after := l.counts[(i-1)*len(sums):], l.counts[i*len(sums):]
	for part, sum := range sums {
		for id := range sum {
			sum[id] += float64(share * (after[part][id] - before[part][id]))
		}
	}
}
