package outage

import (
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

const (
	// Responses is the number of typical response times that an ordinary gap may last. A command can wait for the
	// previous batch, or for conflicting commands in other regions. Healthy runs have gaps of almost four; see
	// "The limit of an outage" in docs/contributing/validation.md.
	Responses = 5

	// LeastLimit is the lowest measured limit. A real machine can stop a run for that long without any fault, and a
	// simulation has the same limit, so that their downtimes can be compared.
	LeastLimit = 50 * time.Millisecond
)

// Recorded returns the length above which the clients of a run of c must keep a gap, because it may be an outage. Under
// a fault, that includes the gaps of a short interruption or of a fast failover.
func Recorded(c *config.Config) smr.Time {
	if c.OutageLimit > 0 {
		return smr.Time(c.OutageLimit)
	}
	least := smr.Time(LeastLimit)
	schedule, _ := c.Schedule() // The run has validated it.
	for _, f := range schedule {
		least = min(least, smr.Time(c.ElectionMin)/2)
		if f.For > 0 {
			least = min(least, smr.Time(f.For)/2)
		}
	}
	return max(least, smr.Time(time.Millisecond))
}
