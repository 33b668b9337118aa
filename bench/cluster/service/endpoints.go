package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// trialEvery is how often one waiting command is sent while all endpoints are failing.
const trialEvery = 40 * time.Millisecond

// endpoint is one address of the cluster. Its clients and its probe have separate connections, so
// that a probe never waits behind the clients' requests.
type endpoint struct {
	index       int // in Cluster.endpoints
	address     string
	load, probe connection

	// An endpoint is failing from a client's failed attempt until a client's next successful one.
	// Meanwhile it gets only trials: one for each successful probe, and see trialEvery.
	failing atomic.Bool
	invited atomic.Bool // a probe has succeeded since the last trial

	// unreadable is like failing, for Gets that need no quorum. Any success clears it.
	unreadable atomic.Bool

	// New reads and new writes ignore failing and unreadable until this many more of their kind have been refused.
	toleratedReads, toleratedWrites atomic.Int32

	mu         sync.Mutex
	available  *measure.Availability
	served     smr.Time // when a client's attempt last succeeded
	open       int      // requests in flight
	seen       evidence
	counts     result.Endpoint // only the counts are filled in
	lastError  error
	unanswered bool        // a request has ended with an unknown outcome
	abandoned  []abandoned // only for a system with a retry window
	overdue    []uint64    // see Cluster.overdue
}

// connection is a client of one endpoint. It counts the operations that are sent through it.
type connection struct {
	smr.Service
	sent *tally
}

// tally counts the operations that were sent for one purpose.
type tally struct{ reads, writes, failedReads, failedWrites atomic.Uint64 }

func (t *tally) read(err error) {
	if t.reads.Add(1); err != nil {
		t.failedReads.Add(1)
	}
}

func (t *tally) write(err error) {
	if t.writes.Add(1); err != nil {
		t.failedWrites.Add(1)
	}
}

func (t *tally) total() result.Operations {
	return result.Operations{Reads: t.reads.Load(), Writes: t.writes.Load(), FailedReads: t.failedReads.Load(), FailedWrites: t.failedWrites.Load()}
}

// addEndpoint adds an endpoint whose connections are not open yet.
func (c *Cluster) addEndpoint(address string) *endpoint {
	e := &endpoint{index: len(c.endpoints), address: address, available: measure.NewAvailability()}
	e.load.sent, e.probe.sent = &c.sent.load, &c.sent.probe
	c.endpoints = append(c.endpoints, e)
	return e
}

// perEndpoint reports whether each endpoint has its own connections. Otherwise one [endpoint] stands
// for the whole cluster, and the driver chooses the servers.
func (c *Cluster) perEndpoint() bool { return c.opts.Connect != nil }

// connect opens the connections to all endpoints.
func (c *Cluster) connect() error {
	if !c.perEndpoint() {
		e := c.addEndpoint("")
		e.load.Service, e.probe.Service = c.opts.Service, c.opts.Service
		return nil
	}
	errs := make([]error, 2*len(c.opts.Endpoints))
	var connecting sync.WaitGroup
	for i, address := range c.opts.Endpoints {
		e := c.addEndpoint(address)
		e.seen.doubted = c.opts.Roster.silent[i]
		e.failing.Store(e.seen.doubted)
		e.available.Asking(0, e.seen.doubted)
		for k, to := range []*connection{&e.load, &e.probe} {
			connecting.Go(func() {
				if s, err := c.opts.Connect(address); err != nil {
					errs[2*i+k] = fmt.Errorf("endpoint %d: %w", i+1, err)
				} else {
					to.Service = s
				}
			})
		}
	}
	connecting.Wait()
	if err := cmp.Or(errs...); err != nil {
		return errors.Join(err, c.closeEndpoints())
	}
	return nil
}

// closeEndpoints closes the connections to all endpoints.
func (c *Cluster) closeEndpoints() error {
	if !c.perEndpoint() {
		return nil
	}
	var errs []error
	for _, e := range c.endpoints {
		for _, to := range []*connection{&e.load, &e.probe} {
			if to.Service != nil {
				errs = append(errs, to.Close())
				to.Service = nil
			}
		}
	}
	return errors.Join(errs...)
}

// route returns the endpoint for the next attempt of a command that has failed the given number of
// times. Each client has its own endpoint, and uses the others while that one is failing. If all
// are failing, route waits for a trial or a recovery, so the rate of attempts during an outage does
// not depend on the number of waiting commands. It returns nil if ctx ends first.
func (c *Cluster) route(ctx context.Context, one *call, failures int) *endpoint {
	n := len(c.endpoints)
	turn := int(one.Session) + failures
	own := c.endpoints[turn%n]
	for ctx.Err() == nil {
		if c.accepts(own, one) || own.invited.CompareAndSwap(true, false) {
			return own
		}
		recovered := *c.recovered.Load()
		working := lists.Filter(c.endpoints, func(e *endpoint) bool { return c.accepts(e, one) })
		if len(working) > 0 {
			return working[turn/n%len(working)]
		}
		select {
		case <-recovered:
		case e := <-c.invitations:
			return e
		case <-c.trials.C:
			return c.endpoints[int(c.tried.Add(1))%n]
		case <-ctx.Done():
		}
	}
	return nil
}

// begin records that a client's attempt is sent to an endpoint, and returns the time.
func (c *Cluster) begin(e *endpoint, isRead bool) smr.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := c.ask(e, c.likeProbe(isRead))
	if c.likeProbe(isRead) && c.opts.Measured.Has(now) {
		e.seen.requests++
	}
	return now
}

// ask records that a request is sent to an endpoint, and returns the time. The caller holds e.mu.
func (c *Cluster) ask(e *endpoint, likeProbe bool) smr.Time {
	now := c.Now()
	e.open++
	e.available.Asking(max(now-c.opts.Measured.From(), 0), true)
	if likeProbe {
		e.seen.asked, e.seen.waiting = now, cmp.Or(e.seen.waiting, now)
		e.seen.open++
	}
	return now
}

// attempted records the result of a client's attempt that began at the given time.
func (c *Cluster) attempted(e *endpoint, began smr.Time, isRead bool, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := c.Now()
	c.count(e, began, now, c.likeProbe(isRead), err, &e.counts.Attempts, &e.counts.Errors)
	if err != nil {
		if e.served <= began { // otherwise the endpoint has worked since
			e.invited.Store(false)
			e.failing.Store(true)
		}
		return
	}
	if e.served = now; e.failing.Swap(false) {
		close(*c.recovered.Swap(new(make(chan struct{}))))
	}
}

// attemptedWeak is like attempted for a Get that needs no quorum. Its success does not show that
// the endpoint can write.
func (c *Cluster) attemptedWeak(e *endpoint, began smr.Time, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if c.count(e, began, c.Now(), c.likeProbe(true), err, &e.counts.Attempts, &e.counts.Errors); err != nil {
		e.unreadable.Store(true)
	}
}

// probed records the result of a probe that began at the given time.
func (c *Cluster) probed(e *endpoint, began smr.Time, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err == nil {
		c.stopWaiting(true)
	}
	if c.count(e, began, c.Now(), true, err, &e.counts.Probes, &e.counts.ProbeErrors); err == nil && e.failing.Load() {
		select {
		case c.invitations <- e:
		default:
			e.invited.Store(true)
		}
	}
}

// count records the result of a request, and adds it to the figures of the measured period. The caller
// holds e.mu.
func (c *Cluster) count(e *endpoint, began, now smr.Time, likeProbe bool, err error, all, failed *uint64) {
	period := c.opts.Measured
	if e.open--; err == nil {
		e.caughtUp(began, now)
		e.unreadable.Store(false)
		if period.Has(now) {
			e.available.Acknowledged(now - period.From())
		}
	} else if period.Has(now) {
		e.available.Failed(began-period.From(), now-period.From(), smr.Never) // The probes never pause.
	}
	e.available.Asking(max(now-period.From(), 0), e.open > 0)
	if err != nil && !errors.Is(err, smr.ErrNotApplied) {
		e.unanswered = true
	}
	if likeProbe {
		e.seen.open--
	}
	if s := &e.seen; err == nil && likeProbe {
		s.heard, s.worked, s.waiting, s.doubted = now, max(s.worked, began), 0, false
		if s.open > 0 {
			s.waiting = now
		}
		c.stopWaiting(false)
	}
	if !period.Has(began) {
		return
	}
	if *all++; err != nil {
		*failed++
		e.lastError = err
	}
}

// evidence returns what is known about the endpoint.
func (e *endpoint) evidence() evidence {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.seen
}

// endpointResults returns the figures of each endpoint. All clients and probes must have stopped.
func (c *Cluster) endpointResults(length smr.Time) []result.Endpoint {
	if !c.perEndpoint() {
		return nil
	}
	members := c.members.list()
	all := make([]result.Endpoint, len(c.endpoints))
	for i, e := range c.endpoints {
		r := e.counts
		r.Address = e.address
		if id := c.members.behind(i); id != smr.None {
			r.Node, r.Member = uint32(id), members[id-1].Name
		}
		if e.lastError != nil {
			r.LastError = e.lastError.Error()
		}
		outages := measure.NewOutages(measure.Gap{To: length}, e.available)
		last, open := outages.At(length)
		r.Unavailable, r.UnavailableAtLeast = int64(outages.Longest()), open && last.Length() == outages.Longest()
		all[i] = r
	}
	return all
}
