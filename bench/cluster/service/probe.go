package service

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Probes are small requests that show whether an endpoint works while the load does not show it.
// Closed-loop clients alone would not notice the end of an outage while they all wait for attempts
// that were lost during it, and a failing endpoint gets no load until a probe succeeds.
//
// The endpoints take turns, so each of n endpoints is probed every n intervals at most.
const (
	fastProbes = smr.Time(10 * time.Millisecond) // the interval in a run with faults
	slowProbes = smr.Time(time.Second)           // the interval in other runs, while the load is answered

	// A run with neither faults nor a chosen interval rations its probes: it may send one for every
	// slowProbes or for every probeShare requests, whichever is more. It spends them at the fast
	// interval once the clients have waited for suspectAfter without any response.
	probeShare   = 100
	suspectAfter = smr.Time(100 * time.Millisecond)

	// An endpoint that has not responded for a time t is probed every t/probeBackoff, but at least
	// every slowestProbe. This limits the requests that pile up at a paused server, and overstates
	// its outage by at most 2%.
	probeBackoff = 50
	slowestProbe = smr.Time(100 * time.Millisecond)

	largestProbe = 8 // bytes in the value of a probe
)

// probeInterval returns the shortest time between two probes, and whether the probes are rationed.
func (o *Options) probeInterval() (interval smr.Time, rationed bool) {
	return cmp.Or(o.ProbeInterval, fastProbes), o.ProbeInterval == 0 && !o.Faults
}

// probeBudget returns how many probes a run may send, and the size of their values. In a closed loop
// without faults, it leaves out those that depend on the number of commands.
func (o *Options) probeBudget() (count int64, size int) {
	interval, rationed := o.probeInterval()
	length := smr.Time(o.Safety.Duration)
	if count = int64(length / interval); rationed {
		count = min(count, int64(probeRation(length, o.Safety.Commands)))
	}
	return count, min(largestProbe, o.Clients.Size)
}

// probeRation returns the number of rationed probes after the given time and number of requests.
func probeRation(elapsed smr.Time, requests uint64) uint64 {
	return max(uint64((elapsed+slowProbes-1)/slowProbes), requests/probeShare)
}

// probeSession returns the session whose keys the probes use. It belongs to no client.
func (c *Cluster) probeSession() uint32 { return uint32(c.opts.sessions()) }

// valueSize returns the size of the value in the key that belongs to one command.
func (c *Cluster) valueSize(session uint32, seq uint64) int {
	if session < c.probeSession() {
		return c.opts.Clients.SizeOf(command.ID(session, seq))
	}
	_, size := c.opts.probeBudget()
	return size
}

// likeProbe reports whether a read or a write is of the probes' kind. Only such a request can replace
// a probe, because a cluster may serve reads while it cannot write.
func (c *Cluster) likeProbe(isRead bool) bool { return isRead == (c.opts.Read != nil) }

// evidence is what the requests of the probes' kind have shown about one endpoint.
type evidence struct {
	asked    smr.Time // when the latest one was sent
	heard    smr.Time // when the latest one was acknowledged
	worked   smr.Time // when the latest successful one was sent
	probed   smr.Time // when the latest probe was sent
	waiting  smr.Time // since when a request has waited, but no earlier than heard; 0 if none has
	open     int      // how many are in flight
	doubted  bool     // none was acknowledged since the latest probe
	requests uint64   // the clients' attempts in the measured period
}

// prober is the state of a run's probes.
type prober struct {
	isolations atomic.Int32 // active faults that only probes can verify

	// The probes wait from a probe of an endpoint that seemed to work until the next acknowledgement
	// at any endpoint. The time between requests that succeed is therefore no outage.
	waiting   atomic.Bool
	mu        sync.Mutex // keeps the events of available in time order; taken after endpoint.mu
	available *measure.Availability

	sent       uint64
	resolution smr.Time // see [result.Probes]
}

// probeOutages probes the endpoints during the measured period, without waiting for earlier probes.
// Each probe ends after attemptLimit, which bounds the number in flight.
func (c *Cluster) probeOutages() {
	p, period := &c.probe, c.opts.Measured
	interval, _ := c.opts.probeInterval()
	step := min(interval, fastProbes)
	tick := time.NewTicker(time.Duration(step))
	defer tick.Stop()
	var probes sync.WaitGroup
	defer probes.Wait()
	seen := make([]evidence, len(c.endpoints))
	var known smr.Time // the cluster's state was last known or asked for at this time
	for turn, stopped := 0, false; !stopped; {
		select {
		case <-c.stopProbe:
			stopped = true
		case <-tick.C:
		}
		now := c.Now()
		if now < period.From() {
			continue
		}
		known = max(known, period.From())
		p.resolution = max(p.resolution, min(now, period.To())-known)
		if stopped || !period.Has(now) {
			continue
		}
		for i, e := range c.endpoints {
			seen[i] = e.evidence()
		}
		if i := c.nextProbe(seen, turn, now+step/2); i >= 0 && c.mayProbe() { // a tick may be slightly early
			e, seq := c.endpoints[i], p.sent+1 // the preload wrote the key with number 0
			began := c.beginProbe(e)
			p.sent, turn, seen[i].asked = seq, i+1, began
			probes.Go(func() { c.probed(e, began, c.probeOnce(e.probe, seq)) })
		}
		allAsked := smr.Never
		for _, s := range seen {
			known, allAsked = max(known, s.heard), min(allAsked, s.asked)
		}
		known = max(known, allAsked)
	}
}

// mayProbe reports whether a probe has a key to read, or the space to write one.
func (c *Cluster) mayProbe() bool {
	if c.opts.Read != nil {
		return c.preloadedAt.Load() != 0
	}
	return c.safety.quota.admitProbe()
}

// nextProbe returns the first endpoint from turn on that needs a probe now, or -1.
func (c *Cluster) nextProbe(seen []evidence, turn int, now smr.Time) int {
	interval, rationed := c.opts.probeInterval()
	if c.probe.isolations.Load() > 0 {
		interval = min(interval, fastProbes)
	}
	from, n := c.opts.Measured.From(), smr.Time(len(seen))
	var heard, probed smr.Time
	var requests uint64
	for _, s := range seen {
		heard, probed, requests = max(heard, s.heard), max(probed, s.probed), requests+s.requests
	}
	if now-probed < interval || rationed && c.probe.sent >= probeRation(min(c.Now(), c.opts.Measured.To())-from, requests) {
		return -1
	}
	suspect := slices.ContainsFunc(seen, func(s evidence) bool { return s.waiting >= max(heard, 1) && now-s.waiting >= suspectAfter })
	for k := range seen {
		i := (turn + k) % len(seen)
		s := &seen[i]
		silence := now - max(s.heard, from)
		wait := max(n*interval, min(silence/probeBackoff, slowestProbe))
		switch {
		case !rationed || suspect:
		case c.endpoints[i].failing.Load(): // leave some of the ration for an outage of the cluster
			wait = max(wait, min(silence/2, n*slowProbes))
		default:
			wait = n * slowProbes
		}
		if now-max(s.heard, s.probed, from) >= wait {
			return i
		}
	}
	return -1
}

// beginProbe records that a probe is sent to an endpoint, and returns the time.
func (c *Cluster) beginProbe(e *endpoint) smr.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := c.ask(e, true)
	if p := &c.probe; !e.seen.doubted {
		p.mu.Lock()
		p.waiting.Store(true)
		p.available.Asking(c.Now()-c.opts.Measured.From(), true)
		p.mu.Unlock()
	}
	e.seen.probed, e.seen.doubted = now, true
	return now
}

// stopWaiting ends the wait of the probes. No probe is sent after the measured period, so the wait
// ends with the period at the latest. A probe that is acknowledged after the clients have stopped
// would otherwise look like an outage that outlasted them.
func (c *Cluster) stopWaiting(acknowledged bool) {
	p, period := &c.probe, c.opts.Measured
	if !acknowledged && !p.waiting.Load() {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := c.Now()
	p.waiting.Store(false)
	p.available.Asking(min(now, period.To())-period.From(), false)
	if acknowledged {
		p.available.Acknowledged(now - period.From())
	}
}

// probeOnce sends one probe. It is a read if the clients only read, and otherwise a write.
func (c *Cluster) probeOnce(to connection, seq uint64) error {
	ctx, cancel := context.WithTimeout(c.ctx, c.withTrips(attemptLimit))
	defer cancel()
	if c.opts.Read != nil {
		return c.read(ctx, to, c.probeSession())
	}
	return c.create(ctx, to, c.probeSession(), seq, c.valueSize(c.probeSession(), seq))
}

// probeResults returns the load that the probes added. All clients and probes must have stopped.
func (c *Cluster) probeResults() *result.Probes {
	p := &c.probe
	if slices.ContainsFunc(c.endpoints, func(e *endpoint) bool { return !e.seen.doubted }) {
		c.stopWaiting(false) // an outage is unfinished only if every endpoint failed its probe
	}
	out := &result.Probes{Count: p.sent, Reads: c.opts.Read != nil, ValueSize: c.valueSize(c.probeSession(), 0), Resolution: int64(p.resolution)}
	load := lists.SumOf(c.endpoints, func(e *endpoint) uint64 { return e.seen.requests }) // the clients' attempts of the same kind
	if load > 0 {
		added, keySize := float64(p.sent)/float64(load), len(c.key(0))
		out.AddedRequests, out.AddedBytes = &added, new(added*float64(keySize+out.ValueSize)/(float64(keySize)+c.opts.Clients.MeanSize()))
	}
	return out
}
