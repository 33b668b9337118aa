package driver

import (
	"context"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// Live runs actors in real time.
type Live struct {
	clock   *park.Clock
	tasks   []*task
	loops   []*loop
	running sync.WaitGroup
	stopped sync.Once
}

// NewLive starts n actors, each in its own event loop. precise reports which of them need precise
// timers.
func NewLive(clock *park.Clock, n int, precise func(i int) bool) *Live {
	d := &Live{clock: clock}
	for i := range n {
		d.start(1, (*loop).run, d.newLoop(park.Options{Precise: precise(i)}))
	}
	return d
}

// early is how long before a command is due the event loop of its client wakes up.
const early = smr.Time(100 * time.Microsecond)

// NewShared starts n actors in one event loop.
func NewShared(clock *park.Clock, n int, precise bool) *Live { return NewLoops(clock, n, 1, precise) }

// NewLoops starts n actors in the first of several event loops; see [Live.Move].
func NewLoops(clock *park.Clock, n, loops int, precise bool) *Live {
	d, o := &Live{clock: clock}, park.Options{Yields: -1}
	if precise {
		o.Precise, o.Early = true, early
	}
	for range loops {
		d.newLoop(o)
	}
	d.start(n, (*loop).run, d.loops...)
	return d
}

// Move moves actor i to another event loop, before the actor is installed.
func (d *Live) Move(i, loop int) { d.tasks[i].move(d.loops[loop]) }

func (d *Live) newLoop(o park.Options) *loop {
	l := &loop{clock: d.clock, Parker: park.New(d.clock, o)}
	d.loops = append(d.loops, l)
	return l
}

// newTasks adds the next n actors, which begin in loop l.
func (d *Live) newTasks(n int, l *loop) []*task {
	tasks := make([]*task, n)
	for i := range tasks {
		tasks[i] = &task{number: len(d.tasks) + i, due: smr.Never}
		tasks[i].loop.Store(l)
		tasks[i].wanted.Store(l)
	}
	d.tasks = append(d.tasks, tasks...)
	return tasks
}

// start starts event loops that share the next n actors. The actors begin in the first loop.
func (d *Live) start(n int, run func(*loop), loops ...*loop) {
	tasks := d.newTasks(n, loops[0])
	for _, l := range loops {
		l.tasks = tasks
		d.running.Go(func() {
			defer l.Close()
			run(l)
		})
	}
}

// Now implements [Driver].
func (d *Live) Now() smr.Time { return d.clock.Now() }

// Waker implements [Driver].
func (d *Live) Waker(i int) netsim.Waker { return d.tasks[i] }

// Do implements [Driver].
func (d *Live) Do(i int, f func()) { d.tasks[i].do(f, false) }

// Set implements [Driver].
func (d *Live) Set(i int, a Actor) {
	d.tasks[i].set(a)
	d.tasks[i].Wake()
}

// Stop implements [Driver].
func (d *Live) Stop() {
	d.stopped.Do(func() {
		for _, t := range d.tasks {
			t.do(func() {}, true)
		}
		for _, l := range d.loops {
			l.ended.Store(true)
			l.Wake()
		}
		d.running.Wait()
	})
}

// Await implements [Driver].
func (d *Live) Await(ctx context.Context, until smr.Time, done func() bool) (bool, error) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		if done != nil && done() {
			return true, nil
		}
		now := d.Now()
		if now >= until {
			return false, nil
		}
		step := time.Millisecond
		if done == nil {
			step = 20 * time.Millisecond // no condition to poll, so disturb the run as little as possible
		}
		timer.Reset(min(step, time.Duration(until-now)))
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-timer.C:
		}
	}
}
