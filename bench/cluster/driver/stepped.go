package driver

import (
	"context"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/park"
)

// Stepped is a simulated scheduler whose Await checks its condition after every event, so that the
// caller can act between two events of the same instant.
type Stepped struct{ *Simulated }

// maxSameInstant is how many events [Stepped.Await] runs at one instant before it gives up.
const maxSameInstant = 1 << 20

// Await implements [Driver].
func (d Stepped) Await(ctx context.Context, until smr.Time, done func() bool) (bool, error) {
	for at, events := d.Now(), 0; done == nil || !done(); events++ {
		if d.sim.Next() > until || !d.sim.Step() {
			d.sim.Run(until) // no event is due, so this only advances the clock
			return false, nil
		}
		if d.Now() != at {
			at, events = d.Now(), 0
		}
		if events > maxSameInstant {
			return false, ErrNoTime
		}
		if d.sim.Fired()%checkEvery == 0 && ctx.Err() != nil {
			return false, ctx.Err()
		}
	}
	return true, nil
}

// Inline is the live counterpart of [Stepped]. Its only event loop runs on the goroutine that calls
// Await, which checks its condition after every pass over the actors.
type Inline struct {
	*Live
	stop func()
}

// maxPark is how long [Inline.Await] sleeps at most before it checks its context.
const maxPark = smr.Time(50 * time.Millisecond)

// NewInline returns a scheduler for n actors with precise timers.
func NewInline(clock *park.Clock, n int) *Inline {
	d := &Live{clock: clock}
	l := d.newLoop(park.Options{Precise: true})
	l.tasks = d.newTasks(n, l)
	return &Inline{Live: d, stop: sync.OnceFunc(l.Close)}
}

// Do implements [Driver].
func (d *Inline) Do(_ int, f func()) { f() }

// Stop implements [Driver].
func (d *Inline) Stop() { d.stop() }

// Await implements [Driver].
func (d *Inline) Await(ctx context.Context, until smr.Time, done func() bool) (bool, error) {
	for l := d.loops[0]; done == nil || !done(); {
		now := d.Now()
		if err := ctx.Err(); err != nil || now >= until {
			return false, err
		}
		if next, worked := l.round(now); !worked {
			l.Park(min(next, until, now+maxPark))
		}
	}
	return true, nil
}
