package driver

import (
	"runtime"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/park"
)

// Polling is a live scheduler with one event loop per processor. The loops poll the sockets
// themselves, and actors can move between them.
type Polling struct {
	*Live
	measured   *measure.Period
	spun       atomic.Int64 // nanoseconds of that period in which loops found no work; valid after Stop
	processors int          // the GOMAXPROCS value that Stop restores; 0 after Stop
}

// NewPolling starts n actors. They all run in the first event loop until Place distributes them.
func NewPolling(clock *park.Clock, n, loops int, precise bool, measured *measure.Period) *Polling {
	d := &Polling{Live: &Live{clock: clock}, measured: measured, processors: runtime.GOMAXPROCS(0)}
	for range loops {
		d.newLoop(park.Options{Precise: precise, Yields: -1}).polls = true
	}
	d.start(n, d.run, d.loops...)
	return d
}

// KeepSpare sets GOMAXPROCS to the number of event loops, plus one if spare is set. A replica that
// reads its log or opens connections needs the spare processor, or it would stall the others. At
// other times the spare thread would wait in the runtime's network poller, and every socket write
// would pay for waking it needlessly.
func (d *Polling) KeepSpare(spare bool) {
	switch {
	case d.processors == 0:
	case spare:
		runtime.GOMAXPROCS(len(d.loops) + 1)
	default:
		runtime.GOMAXPROCS(len(d.loops))
	}
}

// Place moves the leader to the first event loop and distributes the other replicas over the
// remaining loops, of which there must be at least one. The clients stay in the first loop, so that
// commands and responses stay in one processor's cache.
func (d *Polling) Place(replicas int, leader smr.NodeID) {
	others, followers := d.loops[1:], 0
	for i, t := range d.tasks[:replicas] {
		if smr.NodeID(i+1) == leader {
			t.move(d.loops[0])
		} else {
			t.move(others[followers%len(others)])
			followers++
		}
	}
}

// yieldEvery is how often a polling loop yields to other goroutines. The loops may occupy all
// processors, and the runtime would otherwise delay a fault's timer by 10 ms.
const yieldEvery = smr.Time(500 * time.Microsecond)

// leastSleep is the shortest Park that counts as having yielded to other goroutines.
const leastSleep = smr.Time(10 * time.Microsecond)

// run runs an event loop until it is ended. A single loop never spins, because there is no other
// loop to wait for.
func (d *Polling) run(l *loop) {
	var wait spin
	yielded, spun := d.Now(), smr.Time(0)
	for l.Take(); !l.ended.Load(); l.Take() { // the next round handles all wake-ups so far
		now := d.Now()
		switch next, worked := l.round(now); {
		case worked:
			wait.busy()
		case len(d.loops) == 1 || !wait.idle(now):
			l.Park(next)
			if woken := d.Now(); woken-now > leastSleep {
				yielded = woken
			}
		case d.measured.Has(now):
			spun += d.Now() - now
		}
		if now-yielded > yieldEvery {
			runtime.Gosched()
			yielded = d.Now()
		}
	}
	d.spun.Add(int64(spun))
}

// Stop implements [Driver].
func (d *Polling) Stop() {
	d.Live.Stop()
	runtime.GOMAXPROCS(d.processors)
	d.processors = 0
}

// Spun returns how long the event loops polled without finding work during the measured period.
// It is valid after Stop.
func (d *Polling) Spun() smr.Time { return smr.Time(d.spun.Load()) }
