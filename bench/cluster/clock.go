package cluster

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
)

// Clock is a replica's own clock as its core sees it, which can drift and jump. The replica's
// network, log and clients use true time, and the times that the core reports are converted back to
// it. Like any monotonic clock it never runs backwards: after a backward jump it stands still until
// it has caught up. The clock survives a crash of its replica.
type Clock struct {
	at, shown smr.Time // a true time, and the clock's reading at that time
	rate      float64  // clock rate relative to true time
	drift     float64  // the product of all active drifts; rate is this value, bounded
	last      smr.Time // the latest reading given to the core
}

// maxRate bounds a clock's rate to [1/maxRate, maxRate]. Many simultaneous drifts could otherwise
// overflow a time.
const maxRate = 1e4

// NewClock returns a clock that shows the true time.
func NewClock() Clock { return Clock{rate: 1, drift: 1} }

// Read returns the clock's reading at the true time now.
func (c *Clock) Read(now smr.Time) smr.Time {
	c.last = max(c.last, c.raw(now))
	return c.last
}

func (c *Clock) raw(now smr.Time) smr.Time {
	if c.rate == 1 {
		return c.shown + now - c.at
	}
	return c.shown + smr.Time(math.Floor(float64(now-c.at)*c.rate))
}

// When returns the first true time at which the clock reads t, or Never if t is Never.
func (c *Clock) When(t smr.Time) smr.Time {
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

// Peek is like Read, but the core does not see the reading, so the clock may still fall behind it.
func (c *Clock) Peek(now smr.Time) smr.Time { return max(c.last, c.raw(now)) }

// Inject starts a [ClockDrift] or a [ClockJump] at the true time now.
func (c *Clock) Inject(now smr.Time, f Fault) { c.adjust(now, 1+f.Drift, f.Jump) }

// Heal undoes a [ClockDrift]. After a [ClockJump], it makes the clock run again if it is standing still.
func (c *Clock) Heal(now smr.Time, f Fault) {
	if f.Kind == ClockDrift {
		c.adjust(now, 1/(1+f.Drift), 0)
	} else {
		c.adjust(now, 1, c.Peek(now)-c.raw(now))
	}
}

// adjust multiplies the rate by factor, and applies a jump.
func (c *Clock) adjust(now smr.Time, factor float64, jump smr.Time) {
	c.shown, c.at = c.raw(now)+jump, now
	if c.drift = float64(c.drift * factor); math.Abs(c.drift-1) < 1e-12 { // remove the rounding error of an undone drift
		c.drift = 1
	}
	c.rate = min(max(c.drift, 1/maxRate), maxRate)
}
