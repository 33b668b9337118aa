package systemtest

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// A randomized performance test has two bounds. Every run must meet the loose bound, which rules out
// a collapse, and 99% of the runs must meet the tight bound. See docs/contributing/bounds.md.

var (
	firstSeed  = flag.Uint64("bounds.first", 1, "the first seed of the randomized performance tests")
	boundCases = flag.Int("bounds.cases", 0, "cases per protocol for each randomized performance test; with 100 or more, 99% must meet the tight bound")
)

const (
	looseFactor  = 2   // the loose bound on a time, as a multiple of the tight bound
	casesPerMiss = 100 // one case in this many may miss the tight bound
)

// flowCase is one run of a test, usually drawn from a seed.
type flowCase struct {
	*testing.T
	*rand.Rand
	bench.Config
	protocol smr.Protocol
	sampled  bool // it is part of a random sample, and not an example or a pinned seed
	missed   bool // the run has missed a tight bound
}

// bounds records which of its two bounds a measurement has met.
type bounds struct{ tight, loose bool }

// atMost compares got with two upper limits.
func atMost[T cmp.Ordered](got, tight, loose T) bounds {
	return bounds{tight: got <= tight, loose: got <= loose}
}

// above compares got with two lower limits.
func above(got, tight, loose float64) bounds {
	return bounds{tight: got > tight, loose: got > loose}
}

// judge fails the case if it missed the loose bound, and logs and counts a miss of the tight bound.
// An example or a pinned seed must meet both, because the collapse that it guards against can be too
// slow for the loose bound. The message states the measurement and its tight bound.
func (c *flowCase) judge(met bounds, format string, args ...any) {
	c.Helper()
	message := fmt.Sprintf(format, args...)
	switch {
	case !met.loose:
		c.missed = true
		c.Errorf("%s missed the loose bound: %s", c.Name(), message)
	case !met.tight && !c.sampled:
		c.Errorf("%s missed the tight bound: %s", c.Name(), message)
	case !met.tight:
		c.missed = true
		c.Logf("%s missed the tight bound: %s; replay: %s", c.Name(), message, replayCommand(c.Config))
	}
}

func replayCommand(cfg bench.Config) string {
	return strings.Join(config.Command("run", config.RerunFlags(cfg)), " ")
}

// pinnedSeeds lists the seeds that always run, by test and protocol. A seed belongs here only if it
// has shown a collapse or a wrong result.
var pinnedSeeds = map[string][]uint64{
	// In these, followers refuse reads while a node counts as dead.
	"TestGroupsSurviveFaults/raft":       {43, 171, 370},
	"TestGroupsSurviveFaults/multipaxos": {43, 171, 370},
	// Proposers starve, a restart leaves a slot open, or two proposers have a backlog.
	"TestFlowRecovery/paxos": {255, 437, 1059, 1394, 1431},
	// A proposer with small windows starves unless it has a share of the open slots.
	"TestFlowOverloadWithCompetingProposers/paxos": {150, 212, 275},
	// All proposers slow down to the rate of one slow link, and the backlog keeps growing.
	"TestLongSlownessClients/paxos": {494, 1110, 1199},
	// Only some of the peers find the owner slow, so it keeps clients that it cannot serve.
	"TestLongSlownessOneReplica/epaxos": {1919},
	// Flow control keeps the round trip to a slow owner within the limit, while its backlog grows.
	"TestLongSlownessOneReplica/mencius": {10295},
}

// eachSeed runs test for each protocol, with n consecutive seeds and with the pinned ones. The flag
// -bounds.cases replaces n. If enough cases ran, 99% of them must have met the tight bound.
func eachSeed(t *testing.T, of []smr.Protocol, n int, test func(c *flowCase, seed uint64)) {
	var sample []uint64
	for i := range uint64(cmp.Or(*boundCases, n)) {
		sample = append(sample, *firstSeed+i)
	}
	for _, p := range of {
		name := t.Name() + "/" + p.Name
		seeds := slices.Concat(sample, pinnedSeeds[name])
		slices.Sort(seeds)
		var ran int
		var missed []uint64
		for _, seed := range slices.Compact(seeds) {
			t.Run(fmt.Sprintf("%s/%d", p.Name, seed), func(t *testing.T) {
				c := &flowCase{T: t, protocol: p, sampled: slices.Contains(sample, seed)}
				test(c, seed)
				if !c.sampled {
					return // Pinned seeds are unusually hard, so they would bias the share.
				}
				ran++
				if c.missed {
					missed = append(missed, seed)
				}
			})
		}
		summary := fmt.Sprintf("%s: %d of %d cases missed the tight bound %v", name, len(missed), ran, missed)
		switch {
		case ran == 0:
		case ran < casesPerMiss:
			t.Logf("%s; checking that share needs -bounds.cases %d or more", summary, casesPerMiss)
		case len(missed) > ran/casesPerMiss:
			t.Errorf("%s, want at most 1%%", summary)
		default:
			t.Log(summary)
		}
	}
}
