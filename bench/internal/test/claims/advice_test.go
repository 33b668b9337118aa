//go:build long

package claims

import (
	"slices"
	"testing"
)

// The protocols that results/protocols.md compares, with the best and the worst region of wan5 for a leader.
const (
	raft        = "-p raft --leader us-west-1"
	multiPaxos  = "-p multipaxos --leader us-west-1"
	worstLeader = "-p raft --leader eu-west-1"
	mencius     = "-p mencius --out-of-order"
	epaxos      = "-p epaxos"
)

var (
	singleLeader = []string{raft, multiPaxos}
	multiLeader  = []string{mencius, epaxos}
)

// acrossRegions simulates each protocol in five regions, and returns the samples by protocol.
func acrossRegions(t *testing.T, protocols []string, flags string, more ...string) map[string]sample {
	t.Helper()
	const common = " --topology wan5 --rate 1k/s -d 10s --warmup 2s --timeout 10s --repeat 3 "
	samples := map[string]sample{}
	for _, protocol := range protocols {
		samples[protocol] = simulate(t, protocol+common+flags, more...)
	}
	return samples
}

// clearly is the factor by which one protocol must beat another.
const clearly = 1.05

// expectLower checks that the highest value of low, times a factor, is below the lowest value of high.
func expectLower(metric string, factor float64, low, high sample) {
	low.t.Helper()
	a, b := low.summary(metric).Max, high.summary(metric).Min
	if factor*a >= b {
		low.t.Errorf("%s must be %g times lower for the first command; correct results/protocols.md\n%.4g for %s\n%.4g for %s",
			metric, factor, a, low.command, b, high.command)
	}
}

func TestFewConflictsFavourEPaxos(t *testing.T) {
	s := acrossRegions(t, []string{raft, multiPaxos, worstLeader, mencius, epaxos}, "--conflicts 2%")
	s[multiPaxos].expect("response.mean", s[raft].median("response.mean"), within(0.02))
	for _, other := range []string{raft, multiPaxos, mencius} {
		expectLower("response.mean", clearly, s[epaxos], s[other])
		expectLower("response.p99", clearly, s[other], s[epaxos])
	}
	expectLower("response.mean", 2, s[epaxos], s[worstLeader])
}

func TestOneKeyFavoursALeader(t *testing.T) {
	s := acrossRegions(t, slices.Concat(singleLeader, multiLeader), "--conflicts 100%")
	for _, single := range singleLeader {
		for _, multi := range multiLeader {
			expectLower("response.mean", clearly, s[single], s[multi])
		}
	}
}

func TestNothingBeatsALocalLeader(t *testing.T) {
	s := acrossRegions(t, slices.Concat(singleLeader, multiLeader), "--conflicts 2% --client-regions us-west-1")
	for _, single := range singleLeader {
		for _, multi := range multiLeader {
			expectLower("response.mean", 1/clearly, s[single], s[multi])
		}
	}
}

func TestLeasesGiveTheFastestReads(t *testing.T) {
	leased := acrossRegions(t, []string{raft}, "--mix ycsb-b --read-mode lease")[raft]
	for _, other := range acrossRegions(t, multiLeader, "--mix ycsb-b") {
		expectLower("read.mean", clearly, leased, other)
	}
}

func TestOnlyTheCrashOfAFollowerCostsUnderASecond(t *testing.T) {
	const second = 1000 * millisecond
	for _, region := range []string{"us-west-1", "eu-west-1"} {
		fault := "--fault=crash region " + region + " at 1s"
		for protocol, s := range acrossRegions(t, slices.Concat(singleLeader, multiLeader), "--conflicts 2%", fault) {
			isFollower := region != "us-west-1" && slices.Contains(singleLeader, protocol)
			if wait := s.median("response.max"); (wait < second) != isFollower {
				t.Errorf("%s: the longest wait is %.0f ms; correct results/protocols.md", s.command, wait/millisecond)
			}
		}
	}
}

func TestALeadersInterfaceLimitsThroughput(t *testing.T) {
	const common = " -n 5 --cost epyc --delay 50us --jitter 20us --clients 1024 --inflight 8 --conflicts 0% --warmup 20ms"
	// A leader with a saturated interface responds in a few large bursts, so it needs a longer run.
	leaders := simulate(t, "-p raft,multipaxos -d 300ms"+common)
	for _, run := range leaders.runs {
		if b := run.Cost.Bottleneck; b == nil || !b.Leader || !b.Saturated || b.Resource != "interface" {
			t.Errorf("%s: the bottleneck of %s is %+v, want the leader's interface", leaders.command, run.Protocol, b)
		}
	}
	for _, multi := range multiLeader {
		expectLower("throughput", 2, leaders, simulate(t, multi+" -d 60ms"+common))
	}
}
