package swarm

import (
	"fmt"
	"math/rand/v2"

	"github.com/consbench/consbench/bench/loadtrace"
)

// streamTrace separates the random numbers of the trace from those of the rest of a case.
const streamTrace = 0x7ace

// drawTrace gives some open loops a load with spikes and idle times, so that faults also meet an idle cluster and
// a sudden backlog. Its mean is about the rate of the case.
func (c *Case) drawTrace() {
	rng := rand.New(rand.NewPCG(c.Seed, streamTrace))
	if c.Rate == 0 || !oneIn(rng, 8) {
		return
	}
	const mostRows = 64
	step := max(c.ElectionMax/2*pick[Time](rng, 1, 2, 4), c.Load/mostRows)
	text := fmt.Sprintf("every %v: %.4g", step, c.Rate)
	for range c.Load / step {
		text += fmt.Sprintf(" %.4g", c.Rate*pick(rng, 0, 0, .25, 1, 1, 4))
	}
	var err error
	if c.RateTrace, err = loadtrace.Parse(text); err != nil {
		panic(err) // The first rate is positive, and a case is far shorter than the limit.
	}
}

// traceIsValid reports whether c has no trace, or can run the one that it has.
func (c *Case) traceIsValid() bool {
	if c.RateTrace == nil {
		return true
	}
	_, peak := c.RateTrace.Rates(0, c.RateTrace.Length())
	return c.Rate > 0 && c.Bandwidth == 0 && peak <= 1e6
}
