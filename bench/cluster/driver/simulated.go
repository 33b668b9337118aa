package driver

import (
	"context"
	"errors"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// askEvery is how often Await polls its condition.
const askEvery = smr.Time(time.Millisecond)

// Simulated runs actors in simulated time, on the goroutine that calls Await.
type Simulated struct {
	sim    *netsim.Sim
	timers []*netsim.Timer
	actors []Actor
}

// NewSimulated returns a scheduler for n actors whose iterations are events of sim.
func NewSimulated(sim *netsim.Sim, n int) *Simulated {
	d := &Simulated{sim: sim, actors: make([]Actor, n)}
	for i := range n {
		d.timers = append(d.timers, netsim.NewTimer(sim, d, uint64(i)))
	}
	return d
}

// Fire implements [netsim.Handler]. It runs one iteration of actor i.
func (d *Simulated) Fire(now smr.Time, i uint64) {
	if a := d.actors[i]; a != nil {
		if wake := a.Turn(now); wake > now {
			d.timers[i].Set(wake)
		} else {
			d.timers[i].Wake()
		}
	}
}

// Now implements [Driver].
func (d *Simulated) Now() smr.Time { return d.sim.Now() }

// Waker implements [Driver].
func (d *Simulated) Waker(i int) netsim.Waker { return d.timers[i] }

// Do implements [Driver].
func (d *Simulated) Do(_ int, f func()) { f() }

// Stop implements [Driver].
func (d *Simulated) Stop() { clear(d.actors) }

// Set implements [Driver].
func (d *Simulated) Set(i int, a Actor) {
	d.actors[i] = a
	d.timers[i].Stop()
	if a != nil {
		d.timers[i].Wake()
	}
}

// Await implements [Driver].
func (d *Simulated) Await(ctx context.Context, until smr.Time, done func() bool) (bool, error) {
	for {
		if done != nil && done() {
			return true, nil
		}
		if d.sim.Now() >= until {
			return false, nil
		}
		if err := ctx.Err(); err != nil {
			return false, err
		}
		next := min(until, d.sim.Now()+askEvery)
		for at, stuck := d.sim.Now(), 0; !d.sim.RunN(next, checkEvery); stuck++ {
			if err := ctx.Err(); err != nil {
				return false, err
			}
			if d.sim.Now() != at {
				at, stuck = d.sim.Now(), 0
			}
			if stuck == maxStuck {
				return false, ErrNoTime
			}
		}
	}
}

// Await checks its context every checkEvery events, often enough that a run whose iterations take a
// millisecond each can still be interrupted. It gives up if time has not advanced after maxStuck
// such checks.
const (
	checkEvery = 1 << 8
	maxStuck   = 50 << 12
)

// ErrNoTime is returned by Await when events keep occurring at the same instant, as in a closed
// loop in which nothing takes any time.
var ErrNoTime = errors.New("simulated time does not advance, because nothing in this run takes any time: set --delay, --sync-latency or --cost")
