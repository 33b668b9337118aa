//go:build long

package claims

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/topology"
)

// A difference of more than 15% from a paper needs a known cause, which results/papers.md explains. Each cause covers
// only a range, so that it cannot hide a later change in a protocol.
var (
	agrees       = within(0.15)
	nagle        = tolerance{-0.27, 0.15}
	distantVotes = tolerance{-0.15, 0.6}
	secondRound  = tolerance{-0.15, 1.5}
)

func TestMenciusModelGivesKnownLatencies(t *testing.T) {
	const ms, trip = time.Millisecond, 100 * time.Millisecond
	sites := [][]time.Duration{{0, trip, trip}, {trip, 0, trip}, {trip, trip, 0}}
	for name, c := range map[string]struct {
		model menciusModel
		want  time.Duration
	}{
		"one round trip without concurrent requests": {menciusModel{sites, 0.01, 10 * time.Hour, false}, trip},
		"one round trip with out-of-order commit":    {menciusModel{sites, 200, 20 * time.Second, true}, trip},
		"medium load in section 7.5 of the paper":    {menciusModel{sites, 200, 20 * time.Second, false}, 155 * ms},
	} {
		if got := c.model.meanResponse(1); (got - c.want).Abs() > c.want/40 {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestMenciusAgreesWithItsModel(t *testing.T) {
	wan5 := topology.Builtin(topology.WAN5).RTT
	for _, m := range []menciusModel{
		{roundTrips: wan5, rate: 100, duration: time.Minute},
		{roundTrips: wan5, rate: 100, duration: time.Minute, outOfOrder: true},
		{roundTrips: wan5, rate: 1000, duration: 10 * time.Second},
		{roundTrips: wan5, rate: 1000, duration: 10 * time.Second, outOfOrder: true},
	} {
		const format = "-p mencius --topology wan5 --conflicts 0%% --rate %g/s -d %v --warmup %v --out-of-order=%t"
		s := simulate(t, fmt.Sprintf(format, m.rate, m.duration, modelWarmup, m.outOfOrder))
		s.expect("response.mean", float64(m.meanResponse(1)), within(0.05))
	}
}

// TestMenciusPaper repeats section 7.5 of the paper, in which half of the commands read and half write a uniformly
// chosen register. The values are from its text on Figure 10 (200/s) and Figure 11(a) (340/s).
//
// The section gives no bandwidth, so we use that of section 7.2. It gives no size for Figure 10, so we use that of
// Figure 11. Our arrivals are Poisson, whereas the paper's clients use fixed or uniformly distributed gaps. Only our
// writes carry the payload between replicas, which takes 1.6 ms per link.
func TestMenciusPaper(t *testing.T) {
	const (
		common = " --read-ratio 50% --size 4000B --bandwidth 20Mbit/s --batch 1 -d 20s --repeat 3"
		sites  = "--topology=A B 100ms; A C 100ms; B C 100ms"
	)
	for _, c := range []struct {
		flags   string
		mean    float64 // in milliseconds
		allowed tolerance
	}{
		{"-p multipaxos --rate 200/s", 167, agrees},
		{"-p mencius --rate 200/s", 155, agrees},
		{"-p multipaxos --rate 340/s", 195, nagle},
		{"-p mencius --rate 340/s", 195, nagle},
		{"-p mencius --rate 340/s --out-of-order --keys 16", 150, nagle},
		{"-p mencius --rate 340/s --out-of-order --keys 128", 130, nagle},
		{"-p mencius --rate 340/s --out-of-order --keys 1024", 130, nagle},
	} {
		simulate(t, c.flags+common, sites).expect("response.mean", c.mean*millisecond, c.allowed)
	}
}

// The sites of the two graphs of Figure 4 of the EPaxos paper, in the order of their bars.
var (
	threeSites = []string{"CA", "VA", "EU"}
	fiveSites  = []string{"VA", "CA", "OR", "JP", "EU"}
)

// atEPaxosSites runs the workload of section 7.2 of the EPaxos paper, which has ten writing clients at each site. We
// assume a closed loop without pauses, 16-byte values, no batching, and out-of-order commit in Mencius.
//
// The figure labels seven of the ten round trips. We took VA-JP and OR-EU from the bars of "Mencius worst" at VA and OR,
// and VA-OR from the bar of "EPaxos 0%" at OR, so agreement with those bars is not evidence.
func atEPaxosSites(t *testing.T, flags string, replicas, clients []string) sample {
	t.Helper()
	const common = " --topology testdata/epaxos-sites.csv --read-ratio 0% --size 16B --batch 1 --think-time 0s" +
		" -d 10s --warmup 2s --repeat 3"
	placement := fmt.Sprintf(" --replica-regions %s --client-regions %s --clients %d",
		strings.Join(replicas, ","), strings.Join(clients, ","), 10*len(clients))
	return simulate(t, flags+placement+common)
}

// TestEPaxosPaper compares the medians with the bars in the right graph of Figure 4. A language model read their heights
// to the nearest 5 ms. They are commit latencies, whereas our clients wait for execution, which the paper says differs
// only at high conflict rates.
func TestEPaxosPaper(t *testing.T) {
	const mencius = "-p mencius --conflicts 0% --out-of-order"
	expectBar := func(s sample, site string, height float64) {
		s.expect(measure.InRegion("response.p50", site), height*millisecond, agrees)
	}
	for _, c := range []struct {
		flags   string
		heights []float64
	}{
		{"-p epaxos --conflicts 0%", []float64{80, 80, 80, 135, 150}},
		{"-p epaxos --conflicts 2%", []float64{80, 75, 80, 135, 150}},
		{"-p multipaxos --leader CA", []float64{170, 85, 110, 210, 250}},
		{mencius, []float64{130, 130, 130, 130, 175}}, // "Mencius best"
	} {
		s := atEPaxosSites(t, c.flags, fiveSites, fiveSites)
		for i, site := range fiveSites {
			expectBar(s, site, c.heights[i])
		}
	}
	// In "Mencius worst", only one site sends.
	for i, height := range []float64{205, 175, 175, 280, 285} {
		expectBar(atEPaxosSites(t, mencius, fiveSites, fiveSites[i:i+1]), fiveSites[i], height)
	}
}

// TestEPaxosPaperOnOneKey uses the execution latencies in the text of section 7.2. Those are ranges over the sites, and
// our median of all sites is compared with the nearest value in the range.
func TestEPaxosPaperOnOneKey(t *testing.T) {
	for _, c := range []struct {
		flags     string
		sites     []string
		low, high float64 // in milliseconds
		allowed   tolerance
	}{
		{"-p mencius --out-of-order", fiveSites, 274, 296, agrees},
		{"-p epaxos", fiveSites, 304, 319, distantVotes},
		{"-p epaxos", threeSites, 125, 139, secondRound},
	} {
		s := atEPaxosSites(t, c.flags+" --conflicts 100%", c.sites, c.sites)
		nearest := min(max(s.median("response.p50"), c.low*millisecond), c.high*millisecond)
		s.expect("response.p50", nearest, c.allowed)
	}
}
