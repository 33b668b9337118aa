package live

import (
	"context"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// burstClients has the number of clients in each burst. Fewer cause more rounds of messages, and more cause batches.
var burstClients = []int{16, 64}

const (
	// burstTime is enough for thousands of requests, and takes little of [DefaultTime].
	burstTime = 3 * time.Second

	// heavyEvery is the number of seeds per case with heavy load. Such a case can use all CPUs. The number is odd, so
	// that only half of these cases have disk faults.
	heavyEvery = 5
)

// useHeavyLoad replaces the case's low rate with many clients. They form a closed loop, so that no backlog grows at a
// slow node.
func (c *Case) useHeavyLoad(clients int) {
	delete(c.Settings, "rate")
	c.set("clients", clients)
	c.set("keys", clients) // Many concurrent operations on one key would be expensive to check.
}

func (c *Case) hasHeavyLoad() bool { return c.Settings["clients"] != "" }

// runBursts runs heavy load without faults or link delays, which exposes races between the threads of a node.
func (s *session) runBursts(ctx context.Context) {
	if s.Seeds > 0 && s.Seeds < heavyEvery {
		s.skip("bursts of many clients", fmt.Sprintf("the search has fewer than %d seeds", heavyEvery))
		return
	}
	if !s.affords(time.Duration(len(burstClients)) * (s.overhead + burstTime)) {
		s.skip("bursts of many clients", lacksTime)
		return
	}
	for _, clients := range burstClients {
		if s.failure != nil || s.summary.Overloaded {
			return
		}
		s.announce(fmt.Sprintf("running a burst of %d clients", clients))
		c := s.newCase(0)
		c.set("duration", burstTime)
		c.useHeavyLoad(clients)
		if a := s.attempt(ctx, c); a.outcome == result.OutcomeCorrect {
			s.countWork(a)
		} else {
			s.settle(ctx, a)
		}
	}
}

// stopHeavyLoad lets the search continue after a case with heavy load was undecided even alone. A node that is only
// slow must not fail the search, and it cannot be told from one that has deadlocked.
func (s *session) stopHeavyLoad(a *attempt) {
	s.summary.Overloaded = true
	s.warn("overloaded", a.c.Seed, fmt.Sprintf(
		"the nodes are overloaded or deadlocked with %[1]s clients, so later cases had a low rate. Examine them with "+
			"consbench run --clients %[1]s. The case was UNDECIDED twice: %[2]s", a.c.Settings["clients"], a.headline()))
}
