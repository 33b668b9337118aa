package outage

import (
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

const (
	// Rounds is the number of rounds of replication that an ordinary gap may last. Some protocols need two for a command,
	// and the third is a margin.
	Rounds = 3

	// Pause is the time for which a real machine may stop a run without any fault, so no shorter gap of a live run is an outage.
	Pause = 50 * time.Millisecond

	// simulatedPause takes its place in a simulation, where a command may take no time at all.
	simulatedPause = time.Millisecond
)

// LeastLimit returns a length up to which no gap in a run of c is an outage, wherever its leader is.
func LeastLimit(c *config.Config) smr.Time {
	if c.Network != config.NetworkSim {
		return smr.Time(Pause)
	}
	return max(smr.Time(simulatedPause), Rounds*(shortestTrip(c)+TypicalSync(c)))
}

// TypicalSync returns the median of the sync latency that c sets.
func TypicalSync(c *config.Config) smr.Time {
	if !c.Durable() {
		return 0
	}
	return smr.Time(c.Syncs().Percentile(50))
}

// shortestTrip returns the shortest round trip between two replicas, or 0 if a commit needs none.
func shortestTrip(c *config.Config) smr.Time {
	if _, q2 := c.Quorums(); q2 < 2 {
		return 0
	}
	world := c.World()
	if world == nil {
		return 2 * smr.Time(c.Delay)
	}
	shortest := smr.Never
	for a := range smr.NodeID(c.Nodes) {
		for b := range a {
			from, to := world.Of(a+1), world.Of(b+1)
			shortest = min(shortest, world.OneWay(from, to)+world.OneWay(to, from))
		}
	}
	return shortest
}
