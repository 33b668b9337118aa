package service

import (
	"context"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// If messages take time, the choice of a member decides a client's latency. The clients then route as those of a
// built-in protocol with a leader do. This applies only to servers from --start, whose endpoints are in member order.

// workerOf returns the worker that has the client of a command. Each region has one worker.
func (c *Cluster) workerOf(one *call) int { return int(one.Session) % c.opts.Clients.Workers }

// distance returns the one-way delay between the client of a command and an endpoint.
func (c *Cluster) distance(one *call, e *endpoint) netsim.Dist {
	if c.opts.Distance == nil || one.preload {
		return netsim.Dist{}
	}
	return c.opts.Distance(c.workerOf(one), smr.NodeID(e.index+1))
}

// travel waits for one trip between the client of a command and an endpoint. A timer can expire a millisecond late, so
// travel returns its lateness, by which the next trip is shortened.
func (c *Cluster) travel(one *call, e *endpoint, earlierLateness smr.Time) (lateness smr.Time) {
	distance := c.distance(one, e)
	if distance == (netsim.Dist{}) {
		return 0
	}
	c.jitterMu.Lock()
	delay := distance.Sample(c.jitter) - earlierLateness
	c.jitterMu.Unlock()
	began := c.Now()
	time.Sleep(time.Duration(delay))
	return c.Now() - began - delay
}

// choose returns the endpoint for the next attempt of a command, or nil if ctx ends first.
func (c *Cluster) choose(ctx context.Context, one *call, failures int) *endpoint {
	if c.opts.ToLeader && ctx.Err() == nil {
		if e := c.preferred(one); e != nil {
			return e
		}
	}
	if one.Op == command.Get {
		return c.routeGet(ctx, one, failures)
	}
	return c.route(ctx, one, failures)
}

// preferred returns the leader's endpoint. For a read that any member serves, and while no working leader is known,
// it returns the nearest endpoint that works. It returns nil if none works.
func (c *Cluster) preferred(one *call) *endpoint {
	works := func(e *endpoint) bool {
		return c.accepts(e, one) || !c.isWeak(one) && e.invited.Load()
	}
	best := c.leaderEndpoint()
	anyMember := c.opts.NearestReads && c.isRead(one)
	if anyMember || best == nil || !works(best) {
		best = nil
		turn := int(one.Session) / c.opts.Clients.Workers // This spreads the clients over equally near endpoints.
		for i := range c.endpoints {
			e := c.endpoints[(turn+i)%len(c.endpoints)]
			if works(e) && (best == nil || c.distance(one, e).Base < c.distance(one, best).Base) {
				best = e
			}
		}
	}
	if best != nil && !c.isWeak(one) {
		best.invited.Store(false)
	}
	return best
}

// clientRouting returns [result.Run.ClientRouting].
func (c *Cluster) clientRouting() result.ClientRouting {
	switch {
	case len(c.endpoints) == 1:
		return ""
	case !c.opts.ToLeader:
		return result.RoutingSpread
	case c.opts.NearestReads:
		return result.RoutingNearestReads
	}
	return result.RoutingLeader
}

// withTrips extends a timeout by the round trips of a request that a follower forwards to the leader.
func (c *Cluster) withTrips(limit time.Duration) time.Duration { return limit + 2*c.opts.Trip }
