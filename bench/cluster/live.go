package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// live drives actors by the machine's clock.
type live struct {
	clock   *park.Clock
	tasks   []*task
	lanes   []*lane
	running sync.WaitGroup
	stopped sync.Once
}

// newLive starts n actors, each in a lane of its own. precise says which must meet their
// deadlines closely.
func newLive(clock *park.Clock, n int, precise func(i int) bool) *live {
	d := &live{clock: clock}
	for i := range n {
		d.start(1, (*lane).run, d.newLane(park.Options{Precise: precise(i)}))
	}
	return d
}

// early is how long before a command is due the lane of its client is awake.
const early = smr.Time(100 * time.Microsecond)

// newShared starts n actors in one lane.
func newShared(clock *park.Clock, n int, precise bool) *live {
	d, o := &live{clock: clock}, park.Options{Yields: -1}
	if precise {
		o.Precise, o.Early = true, early
	}
	d.start(n, (*lane).run, d.newLane(o))
	return d
}

func (d *live) newLane(o park.Options) *lane {
	l := &lane{clock: d.clock, Parker: park.New(d.clock, o)}
	d.lanes = append(d.lanes, l)
	return l
}

// start starts lanes that share the next n actors. These begin in the first lane.
func (d *live) start(n int, run func(*lane), lanes ...*lane) {
	tasks := make([]*task, n)
	for i := range tasks {
		tasks[i] = &task{due: smr.Never}
		tasks[i].lane.Store(lanes[0])
		tasks[i].wanted.Store(lanes[0])
	}
	d.tasks = append(d.tasks, tasks...)
	for _, l := range lanes {
		l.tasks = tasks
		d.running.Go(func() {
			defer l.Close()
			run(l)
		})
	}
}

// NewLive starts a cluster on a live network.
func NewLive(o Options, network netsim.Network) (*Cluster, error) {
	clock := park.NewClock()
	if o.Together {
		return start(o, newShared(clock, o.actors(), o.preciseClients()), network)
	}
	if o.Pollers > 0 {
		return startPolling(o, clock, network)
	}
	return start(o, newLive(clock, o.actors(), func(i int) bool {
		return i < o.Nodes && o.preciseReplicas() || i >= o.Nodes && o.preciseClients()
	}), network)
}

// preciseReplicas: replicas must be on time, too, where links take time, which is only as good
// as the timer that ends it.
func (o *Options) preciseReplicas() bool {
	return o.Link.TakesTime() || o.Links != nil || o.SyncLatency > 0
}

func (o *Options) preciseClients() bool { return o.Clients.Rate != 0 || o.preciseReplicas() }

func (d *live) Now() smr.Time            { return d.clock.Now() }
func (d *live) Waker(i int) netsim.Waker { return d.tasks[i] }
func (d *live) Do(i int, f func())       { d.tasks[i].do(f, false) }
func (d *live) Events() uint64           { return 0 }
func (d *live) Parallel() bool           { return true }

func (d *live) Set(i int, a actor) {
	d.tasks[i].set(a)
	d.tasks[i].Wake()
}

func (d *live) Stop() {
	d.stopped.Do(func() {
		for _, t := range d.tasks {
			t.do(func() {}, true)
		}
		for _, l := range d.lanes {
			l.ended.Store(true)
			l.Wake()
		}
		d.running.Wait()
	})
}

func (d *live) Await(ctx context.Context, until smr.Time, done func() bool) (bool, error) {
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
			step = 20 * time.Millisecond // nothing to ask: disturb as little as possible
		}
		timer.Reset(min(step, time.Duration(until-now)))
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-timer.C:
		}
	}
}
