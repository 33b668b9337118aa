package driver

import (
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// loop is an event loop: a goroutine that runs several actors in turn. The data that they exchange
// stays in one processor's cache, and no goroutine has to be woken for it.
type loop struct {
	*park.Parker
	clock *park.Clock
	tasks []*task  // the tasks that run in this loop or may move to it
	polls bool     // the loop polls its actors' sockets
	now   smr.Time // the end of the last iteration, which saves a clock reading at the start of the next round
	ended atomic.Bool

	measured atomic.Pointer[measure.Period] // nil unless the loop counts its work
	busy     Busy

	_ [64]byte // keeps the loops out of each other's cache lines
}

// Occupation estimates by sampling how busy an event loop is in the measured period.
type Occupation struct{ Samples, busy int }

// Sample records whether the first event loop of d is busy now.
func (o *Occupation) Sample(d *Live, period *measure.Period) {
	if !period.Has(d.Now()) {
		return
	}
	o.Samples++
	if !d.loops[0].Parked() {
		o.busy++
	}
}

// Share returns the fraction of samples in which the loop was busy.
func (o *Occupation) Share() float64 { return float64(o.busy) / float64(max(o.Samples, 1)) }

// task is the scheduling state of an actor.
type task struct {
	loop   atomic.Pointer[loop] // the loop that runs it; only that loop changes this field
	wanted atomic.Pointer[loop] // the loop that should run it
	_      [112]byte            // All loops read the fields above, so they get their own pair of cache lines.
	ready  atomic.Bool          // Wake was called since the last iteration started

	number int // of the actor

	actor Actor          // nil while none is installed; actor, mail and due belong to the loop
	mail  netsim.Fetcher // the actor, if it implements Fetcher
	due   smr.Time       // time of the next iteration unless Wake is called

	mu      sync.Mutex
	asked   atomic.Bool // jobs is not empty
	jobs    []func()
	stopped bool     // the loop no longer runs the actor or its jobs
	_       [32]byte // keeps the next task out of these cache lines
}

// run runs the actors until the loop is ended.
func (l *loop) run() {
	for l.now = l.clock.Now(); !l.ended.Load(); {
		if next, worked := l.round(l.now); !worked {
			l.Park(next)
			l.now = l.clock.Now()
		}
	}
}

// round runs one iteration of each actor that has work. It returns when the next one is due, and
// whether any ran.
func (l *loop) round(now smr.Time) (next smr.Time, worked bool) {
	next = smr.Never
	period := l.measured.Load()
	began, counts := now, period != nil && period.Has(now)
	for _, t := range l.tasks {
		if t.loop.Load() != l {
			continue
		}
		if to := t.wanted.Load(); to != l {
			t.loop.Store(to)
			to.Wake()
			continue
		}
		if l.polls {
			if t.mail != nil {
				t.mail.Fetch()
			}
			now = l.clock.Now() // its last iteration may have just run in another loop
		}
		if t.ready.Load() || now >= t.due {
			t.turn(now)
			l.now = l.clock.Now()
			if counts {
				l.busy.ByActor[t.number] += l.now - now
			}
			now, worked = l.now, true
		}
		next = min(next, t.due)
	}
	if worked && counts {
		l.busy.Total += now - began
	}
	return next, worked
}

// move asks another loop to take over the task. If it has an actor, both must be polling loops.
func (t *task) move(to *loop) {
	if t.wanted.Swap(to) != to {
		t.loop.Load().Wake()
	}
}

// set must be called from the task's loop.
func (t *task) set(a Actor) {
	t.actor = a
	t.mail, _ = a.(netsim.Fetcher)
}

// Wake implements netsim.Waker.
func (t *task) Wake() {
	if !t.ready.Load() && !t.ready.Swap(true) {
		t.loop.Load().Wake()
	}
}

// turn runs the jobs queued by do, and then one iteration of the actor.
func (t *task) turn(now smr.Time) {
	t.ready.Store(false) // cleared before any work is read, so that no later wake-up is lost
	if t.asked.Load() {
		t.work()
	}
	t.due = smr.Never
	if t.actor != nil {
		t.due = t.actor.Turn(now)
	}
}

func (t *task) work() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.asked.Store(false)
	for _, f := range t.jobs {
		f()
	}
	t.jobs = nil
}

// do makes the loop call f between two iterations, and waits for it. After a call with stop set,
// the actor no longer runs, and later calls run f on the caller's goroutine.
func (t *task) do(f func(), stop bool) {
	done := make(chan struct{})
	t.mu.Lock()
	if t.stopped {
		t.mu.Unlock()
		f()
		return
	}
	t.stopped = stop
	t.jobs = append(t.jobs, func() {
		f()
		if stop {
			t.set(nil)
		}
		close(done)
	})
	t.asked.Store(true)
	t.mu.Unlock()
	t.Wake()
	<-done
}
