package cluster

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// polling is a live driver with one lane for each processor. The lanes fetch mail from sockets
// themselves, and actors move between them.
type polling struct {
	*live
	measured   *measure.Period
	spun       atomic.Int64 // nanoseconds of that period in which lanes found no work; after Stop
	processors int          // GOMAXPROCS before, and again after Stop; from then on 0
}

// newPolling starts n actors, all in the first lane until place spreads them.
func newPolling(clock *park.Clock, n, lanes int, precise bool, measured *measure.Period) *polling {
	d := &polling{live: &live{clock: clock}, measured: measured, processors: runtime.GOMAXPROCS(0)}
	for range lanes {
		d.newLane(park.Options{Precise: precise, Yields: -1}).polls = true
	}
	d.start(n, d.run, d.lanes...)
	return d
}

// startPolling starts a cluster in lanes that poll, and keeps its leader with the clients.
func startPolling(o Options, clock *park.Clock, network netsim.Network) (*Cluster, error) {
	d := newPolling(clock, o.actors(), o.Pollers, o.preciseClients(), o.Measured)
	c, err := start(o, d, network)
	if err != nil {
		return nil, err
	}
	supervise := c.supervise
	c.supervise = func() error {
		leader := c.Leader()
		if o.Clients.Leaderless && o.Clients.Spread {
			leader = 1 // all take commands
		}
		if leader != smr.None && o.Pollers > 1 {
			d.place(o.Nodes, leader)
		}
		d.keepSpare(c.connecting())
		return supervise()
	}
	return c, nil
}

// connecting reports whether two replicas that are up have no connection.
func (c *Cluster) connecting() bool {
	network, ok := c.network.(interface{ Connected(a, b smr.NodeID) bool })
	for i, a := range c.nodes {
		for _, b := range c.nodes[:i] {
			if ok && a.current != nil && b.current != nil && !network.Connected(a.id, b.id) {
				return true
			}
		}
	}
	return false
}

// keepSpare sets GOMAXPROCS to the number of lanes, or to one more. A replica that reads its log or makes
// connections needs the spare processor, or the others would stand still for it. At other times its thread
// would wait in the runtime's poller, and each write to a socket would take the time to wake it for nothing.
func (d *polling) keepSpare(spare bool) {
	switch {
	case d.processors == 0:
	case spare:
		runtime.GOMAXPROCS(len(d.lanes) + 1)
	default:
		runtime.GOMAXPROCS(len(d.lanes))
	}
}

// place moves the leader of so many replicas to the first of several lanes, and spreads the others over
// the rest. The clients stay in the first: commands and answers then stay in one processor's cache.
func (d *polling) place(replicas int, leader smr.NodeID) {
	others, followers := d.lanes[1:], 0
	for i, t := range d.tasks[:replicas] {
		if smr.NodeID(i+1) == leader {
			t.move(d.lanes[0])
		} else {
			t.move(others[followers%len(others)])
			followers++
		}
	}
}

// yieldEvery is how often a lane that polls lets other goroutines run. Such lanes may have all
// processors, and the runtime would keep the timer of a fault waiting for 10 ms.
const yieldEvery = smr.Time(500 * time.Microsecond)

// leastSleep is how long a Park has taken at least in which other goroutines could run.
const leastSleep = smr.Time(10 * time.Microsecond)

// run takes the turns of a lane until it is ended. A single lane has no other to spin for.
func (d *polling) run(l *lane) {
	var wait spin
	yielded, spun := d.Now(), smr.Time(0)
	for l.Take(); !l.ended.Load(); l.Take() { // the round sees all that the lane was woken for so far
		now := d.Now()
		switch next, worked := l.round(now); {
		case worked:
			wait.busy()
		case len(d.lanes) == 1 || !wait.idle(now):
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

func (d *polling) Stop() {
	d.live.Stop()
	runtime.GOMAXPROCS(d.processors)
	d.processors = 0
}

// report is called after Stop.
func (d *polling) report(o *Outcome) {
	o.Pollers, o.Spun = len(d.lanes), smr.Time(d.spun.Load())
	setup := "replicas and clients on 1 processor"
	if o.Pollers > 1 {
		setup = fmt.Sprintf("replicas and clients on %d processors, which poll for work", o.Pollers)
	}
	o.Setup = append(o.Setup, setup)
}
