package local

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
)

// clock is a replica's own clock as its core sees it, which can drift and jump. The replica's
// network, log and clients use true time, and the times that the core reports are converted back to
// it. Like any monotonic clock it never runs backwards: after a backward jump it stands still until
// it has caught up. The clock survives a crash of its replica.
type clock struct {
	at, shown smr.Time // a true time, and the clock's reading at that time
	rate      float64  // clock rate relative to true time
	drift     float64  // the product of all active drifts; rate is this value, bounded
	last      smr.Time // the latest reading given to the core
}

// maxRate bounds a clock's rate to [1/maxRate, maxRate]. Many simultaneous drifts could otherwise
// overflow a time.
const maxRate = 1e4

func newClock() clock { return clock{rate: 1, drift: 1} }

// read returns the clock's reading at the true time now.
func (c *clock) read(now smr.Time) smr.Time {
	c.last = max(c.last, c.raw(now))
	return c.last
}

func (c *clock) raw(now smr.Time) smr.Time {
	if c.rate == 1 {
		return c.shown + now - c.at
	}
	return c.shown + smr.Time(math.Floor(float64(now-c.at)*c.rate))
}

// when returns the first true time at which the clock reads t, or Never if t is Never.
func (c *clock) when(t smr.Time) smr.Time {
	if t == smr.Never {
		return t
	}
	now := c.at + t - c.shown
	if c.rate != 1 {
		wait := float64(t-c.shown) / c.rate
		if wait > float64(smr.Never/4) {
			return smr.Never
		}
		now = c.at + smr.Time(wait)
		for c.raw(now) < t {
			now++
		}
	}
	return now
}

// set changes the rate and applies a jump at the true time now.
func (c *clock) set(now smr.Time, rate float64, jump smr.Time) {
	c.shown, c.at = c.raw(now)+jump, now
	c.drift, c.rate = rate, min(max(rate, 1/maxRate), maxRate)
}

// behind returns how much longer the clock will stand still, at the true time now.
func (c *clock) behind(now smr.Time) smr.Time { return max(0, c.last-c.raw(now)) }

// wrap returns a constructor of cores that use c. If first is set, the clock jumps ahead by the
// maximum election timeout once the core has started, so that the core campaigns before any other
// timer expires.
func (c *clock) wrap(newCore func(smr.Config) (smr.Core, error), first bool) func(smr.Config) (smr.Core, error) {
	return func(cfg smr.Config) (smr.Core, error) {
		core, err := newCore(cfg)
		if err != nil {
			return nil, err
		}
		k := &clockedCore{Wrapper: smr.Wrapper{Core: core}, clock: c}
		if first {
			k.ahead = cfg.ElectionMax
		}
		return k, nil
	}
}

// clockedCore is a core that runs on its own clock.
type clockedCore struct {
	smr.Wrapper
	clock *clock
	ahead smr.Time // jump to apply after Start
}

func (k *clockedCore) Start(now smr.Time) {
	k.Core.Start(k.clock.read(now))
	k.clock.set(now, k.clock.drift, k.ahead)
}

func (k *clockedCore) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return k.Core.Step(k.clock.read(now), from, frame)
}

func (k *clockedCore) StepParts(now smr.Time, from smr.NodeID, head, body []byte) error {
	return smr.Step(k.Core, k.clock.read(now), from, head, body)
}

func (k *clockedCore) Tick(now smr.Time) { k.Core.Tick(k.clock.read(now)) }

func (k *clockedCore) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	return k.Core.Propose(k.clock.read(now), tag, data)
}

func (k *clockedCore) Peer(now smr.Time, id smr.NodeID, up bool) {
	k.Core.Peer(k.clock.read(now), id, up)
}

func (k *clockedCore) Persisted(now smr.Time, number uint64) {
	k.Core.Persisted(k.clock.read(now), number)
}

func (k *clockedCore) Installed(now smr.Time, index uint64, meta []byte) {
	k.Core.Installed(k.clock.read(now), index, meta)
}

func (k *clockedCore) Ready(now smr.Time, rd *smr.Ready) {
	k.Core.Ready(k.clock.read(now), rd)
	rd.Deadline = k.clock.when(rd.Deadline)
	for i := range rd.Events {
		rd.Events[i].Time = min(now, k.clock.when(rd.Events[i].Time))
	}
}

// Clock returns the time on the clock of replica id. It is available only in simulation.
func (c *Cluster) Clock(id smr.NodeID) smr.Time {
	k := &c.nodes[id-1].clock
	return max(k.last, k.raw(c.sim.Now()))
}

// Drift speeds up the clock of replica id by a fraction, or slows it down if share is negative. It
// requires Options.Clocks.
func (c *Cluster) Drift(id smr.NodeID, share float64) { c.adjust(id, 1+share, nil) }

// Undrift undoes one call of Drift with the same share.
func (c *Cluster) Undrift(id smr.NodeID, share float64) { c.adjust(id, 1/(1+share), nil) }

// Jump moves the clock of replica id forward. If by is negative, the clock stands still for that
// long. It requires Options.Clocks.
func (c *Cluster) Jump(id smr.NodeID, by smr.Time) {
	c.adjust(id, 1, func(*clock, smr.Time) smr.Time { return by })
}

// endStandstill makes the clock of replica id run again if it is standing still.
func (c *Cluster) endStandstill(id smr.NodeID) { c.adjust(id, 1, (*clock).behind) }

// adjust multiplies the rate of a clock by factor. If jump is not nil, the clock also jumps by the
// amount that it returns.
func (c *Cluster) adjust(id smr.NodeID, factor float64, jump func(k *clock, now smr.Time) smr.Time) {
	n, i := c.nodes[id-1], int(id-1)
	c.driver.Do(i, func() {
		rate := float64(n.clock.drift * factor)
		if math.Abs(rate-1) < 1e-12 { // remove the rounding error of an undone drift
			rate = 1
		}
		now, by := c.driver.Now(), smr.Time(0)
		if jump != nil {
			by = jump(&n.clock, now)
		}
		n.clock.set(now, rate, by)
		if n.current != nil && !n.paused {
			c.driver.Set(i, n) // its deadline has moved
		}
	})
}
