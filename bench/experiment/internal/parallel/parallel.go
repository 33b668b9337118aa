// Package parallel decides how many simulations an experiment runs at a time, and starts those of a search early.
//
// Together, they may take half of the memory that the process can use. The other half covers errors in the
// estimates. One simulation can always run, because the run itself checks whether it fits.
package parallel

import (
	"cmp"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/internal/run/resources"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/smr"
)

// Assumed sizes in bytes.
const (
	// Unmeasured is the memory of a simulation that cannot be measured, because none has finished yet or
	// because it runs in other processes. A run with the default settings takes about a third of it.
	Unmeasured = 512 << 20

	// least applies to every simulation, because the first ones may be much smaller than those that follow.
	least = 64 << 20
)

// NodeMemory returns the bytes that a simulation of p is assumed to need outside this process.
func NodeMemory(p *smr.Protocol) int64 {
	if p.Command != "" {
		return Unmeasured
	}
	return 0
}

// RunMemory estimates the bytes that a simulation of cfg needs. cfg must be valid.
func RunMemory(cfg *config.Config) int64 {
	complete := cfg.Completed()
	return max(resources.TypicalMemory(plan.Of(&complete)), NodeMemory(&smr.Protocol{Command: cfg.Exec}))
}

// Limiter admits simulations in the order of their requests. It is safe for concurrent use.
type Limiter struct {
	jobs   int
	limits machine.Memory
	used   func() int64 // the most memory that this process has used so far

	mu        sync.Mutex
	changed   sync.Cond
	requested int   // calls of Acquire
	admitted  int   // those that have returned
	running   int   // those that have not been released
	peak      int   // the highest value of running
	reserved  int64 // bytes, for the running simulations
	measured  int64 // bytes per simulation; 0 until one has ended

	preemptible []*func() bool // of the running simulations of tryAcquire, the latest last
}

// NewLimiter returns a limiter that admits up to jobs simulations at a time, and at least one.
func NewLimiter(jobs int) *Limiter {
	return newLimiter(jobs, machine.MemoryLimits(), machine.RuntimeMemory)
}

func newLimiter(jobs int, limits machine.Memory, used func() int64) *Limiter {
	l := &Limiter{jobs: max(jobs, 1), limits: limits, used: used}
	l.changed.L = &l.mu
	return l
}

// Acquire waits until another simulation can start. The caller must call release when that has ended.
//
// The simulation is assumed to need as much memory as the earlier ones did, or estimate bytes if that is more.
func (l *Limiter) Acquire(estimate int64) (release func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	turn := l.requested
	l.requested++
	for turn != l.admitted || !l.hasRoom(l.need(estimate)) {
		if turn == l.admitted {
			l.preemptOne()
		}
		l.changed.Wait()
	}
	l.admitted++
	l.changed.Broadcast()
	return l.admit(estimate, nil)
}

// tryAcquire is like Acquire for a simulation that may not be needed, and so neither waits nor overtakes another. If
// another has to wait later, the limiter calls preempt, which must not block. It reports whether it has cancelled the
// simulation.
func (l *Limiter) tryAcquire(estimate int64, preempt func() bool) (release func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	need := l.need(estimate)
	// It may be the only one for a moment, but must leave room for the simulation that is needed next.
	if l.requested != l.admitted || !l.hasRoom(need) || !l.fits(2*need) {
		return nil, false
	}
	l.preemptible = append(l.preemptible, &preempt)
	return l.admit(estimate, &preempt), true
}

// preemptOne cancels the latest simulation that allows it, which has done the least work.
func (l *Limiter) preemptOne() {
	for _, preempt := range slices.Backward(l.preemptible) {
		if (*preempt)() {
			return
		}
	}
}

// admit reserves the room for a simulation. preempt is its entry in l.preemptible, or nil.
func (l *Limiter) admit(estimate int64, preempt *func() bool) (release func()) {
	need := l.need(estimate)
	l.running++
	l.reserved += need
	l.peak = max(l.peak, l.running)
	return func() { l.release(need, preempt) }
}

func (l *Limiter) release(need int64, preempt *func() bool) {
	used := l.used()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.preemptible = slices.DeleteFunc(l.preemptible, func(p *func() bool) bool { return p == preempt })
	l.running--
	l.reserved -= need
	// The value never falls, because simulations that have just started have not yet taken their memory.
	l.measured = max(l.measured, used/int64(l.peak), least)
	l.changed.Broadcast()
}

func (l *Limiter) need(estimate int64) int64 { return max(estimate, cmp.Or(l.measured, Unmeasured)) }

func (l *Limiter) hasRoom(need int64) bool {
	if l.running == 0 {
		return true
	}
	return l.running < l.jobs && l.fits(l.reserved+need)
}

func (l *Limiter) fits(bytes int64) bool { return l.limits.Check(2*bytes, 2*bytes, "") == nil }

// Workers returns how many workers to start if each keeps the given bytes even between its simulations.
func (l *Limiter) Workers(each int64) int {
	n := l.jobs
	for n > 1 && !l.fits(int64(n)*each) {
		n--
	}
	return n
}
