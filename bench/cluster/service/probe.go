package service

import (
	"context"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// Intervals of the probes.
const (
	probeEvery = 10 * time.Millisecond // between two probes; the endpoints take turns

	// An endpoint that has not responded for a time t is probed every t/probeBackoff, but at least
	// every slowestProbe. This limits the requests that pile up at a paused server, and overstates
	// its outage by at most 2%.
	probeBackoff = 50
	slowestProbe = smr.Time(100 * time.Millisecond)
)

// probeSession returns the session whose keys the probes use. It belongs to no client.
func (c *Cluster) probeSession() uint32 { return uint32(c.opts.Clients.Sessions) }

// probeOutages probes the endpoints in turn during the measured period, without waiting for earlier
// probes. Closed-loop clients alone would not notice the end of an outage while they all wait for
// attempts that were lost during it. Each probe ends after attemptLimit, which bounds the number in
// flight.
func (c *Cluster) probeOutages() {
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	var probes sync.WaitGroup
	defer probes.Wait()
	var mu sync.Mutex // keeps the events of c.probe in time order
	asking, turn := false, 0
	last := make([]smr.Time, len(c.endpoints)) // when each endpoint was last probed
	for seq := uint64(0); ; {
		select {
		case <-c.stopProbe:
			if asking { // otherwise the time since the last probe would be an outage that never ended
				mu.Lock()
				c.probe.Asking(min(c.Now(), c.opts.Measured.To())-c.opts.Measured.From(), false)
				mu.Unlock()
			}
			return
		case <-tick.C:
		}
		from, now := c.opts.Measured.From(), c.Now()
		if is := c.opts.Measured.Has(now); is != asking {
			mu.Lock()
			c.probe.Asking(min(c.Now(), c.opts.Measured.To())-from, is)
			mu.Unlock()
			asking = is
		}
		if !asking || c.opts.Read != nil && c.preloadedAt.Load() == 0 {
			continue
		}
		turn = (turn + 1) % len(c.endpoints)
		e := c.endpoints[turn]
		if silence := now - max(e.lastProbed(), from); now-last[turn] < min(silence/probeBackoff, slowestProbe) {
			continue
		}
		if c.opts.Read == nil && !c.safety.quota.admit() {
			continue
		}
		last[turn] = now
		seq++ // the preload wrote the key with number 0
		number := seq
		probes.Go(func() {
			err := c.probeOnce(e.probe, number)
			c.probed(e, now, err)
			if err == nil {
				mu.Lock()
				c.probe.Acknowledged(c.Now() - from)
				mu.Unlock()
			}
		})
	}
}

// probeOnce sends one probe. It is a read if the clients only read, and otherwise a write.
func (c *Cluster) probeOnce(to connection, seq uint64) error {
	ctx, cancel := context.WithTimeout(c.ctx, attemptLimit)
	defer cancel()
	if c.opts.Read != nil {
		return c.read(ctx, to, c.probeSession())
	}
	return c.create(ctx, to, c.probeSession(), seq, c.opts.Clients.Size)
}
