package systemtest

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// runDefaults simulates Raft with the default settings as modified by change, whatever the verdict.
func runDefaults(t *testing.T, change func(*bench.Config)) result.Run {
	t.Helper()
	c := bench.Defaults()
	c.Protocols = []string{"raft"}
	c.Delay, c.Jitter = time.Millisecond, 200*time.Microsecond
	change(&c)
	skipIfShort(t, c)
	file, err := bench.Run(context.Background(), c, protocols, nil)
	if file == nil || errors.Is(err, bench.ErrAllFailed) != (file.Runs[0].Error != "") {
		t.Fatalf("got the error %v, want ErrAllFailed exactly if the run failed", err)
	}
	return file.Runs[0]
}

func hasWarning(r *result.Run, part string) bool {
	return slices.ContainsFunc(r.Warnings, func(w string) bool { return strings.Contains(w, part) })
}

func TestUnavailabilityAtTheEndsOfThePeriod(t *testing.T) {
	const ms = time.Millisecond
	faults := func(list ...string) func(*bench.Config) {
		return func(c *bench.Config) { c.Duration, c.Warmup, c.Clients, c.Faults = 2*time.Second, 0, 2, list }
	}
	for name, test := range map[string]struct {
		change   func(*bench.Config)
		from, to time.Duration
		atLeast  bool
	}{
		"no response in the period": {func(c *bench.Config) {
			// The only command takes 8 s to transmit, which is longer than the period and the drain.
			c.Bandwidth, c.Size, c.Clients, c.Warmup, c.Drain = 16<<10, 128<<10, 1, 0, time.Second
			c.Heartbeat, c.ElectionMin, c.ElectionMax = time.Second, 20*time.Second, 40*time.Second
		}, 5000 * ms, 5000 * ms, true},
		"a period shorter than a round trip": {func(c *bench.Config) {
			c.Delay, c.Jitter, c.Duration = 35*ms, 0, 50*ms
		}, 50 * ms, 50 * ms, true},
		"the first response is also the fastest": {func(c *bench.Config) {
			faults("pause all at 0s for 100ms")(c)
			c.Phases, c.Rate = []string{"burst 2 for 2s"}, 1
		}, 100 * ms, 110 * ms, false},
		"an outage that never ends":         {faults("crash majority at 1s"), 1000 * ms, 1005 * ms, true},
		"a short outage that never ends":    {faults("pause all at 500ms for 100ms", "pause all at 1950ms"), 100 * ms, 105 * ms, true},
		"a failover that ends in the drain": {faults("crash leader at 1950ms for 20ms"), 100 * ms, 700 * ms, false},
		"a lasting fault that is harmless":  {faults("crash follower at 1s"), 2 * ms, 3 * ms, false},
		"no fault":                          {faults(), 2 * ms, 3 * ms, false},
		"filling the pipeline is no outage": {func(c *bench.Config) {
			c.Delay, c.Jitter, c.Duration, c.Warmup = 35*ms, 0, time.Second, 0
			c.Rate, c.Arrival, c.Clients = 1000, workload.ArrivalConstant, 1000
		}, ms, ms, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := runDefaults(t, test.change)
			if got := time.Duration(r.Unavailable); got < test.from || got > test.to || r.UnavailableAtLeast != test.atLeast {
				t.Errorf("unavailable for %v (lower bound: %v), want %v to %v (%v)", got, r.UnavailableAtLeast, test.from, test.to, test.atLeast)
			}
			for i, f := range r.Faults {
				if want := test.atLeast && i == len(r.Faults)-1; f.UnavailableAtLeast != want || f.Unavailable == 0 || f.Unavailable > r.Unavailable {
					t.Errorf("fault %d: unavailable for %d ns (lower bound: %v, want %v)", i, f.Unavailable, f.UnavailableAtLeast, want)
				}
			}
		})
	}
}

func TestUnansweredCommandsCountInLatency(t *testing.T) {
	for _, topology := range []string{"", "wan5"} {
		r := runDefaults(t, func(c *bench.Config) {
			// The link carries about a tenth of the load.
			c.Bandwidth, c.Size, c.Rate, c.Warmup, c.Clients = 1_250_000, 1024, 12_000, 0, 64
			c.Duration, c.Drain = time.Second, time.Second
			if c.Topology = topology; topology != "" {
				c.Delay, c.Jitter = 0, 0
				c.Nodes, c.ElectionMin, c.ElectionMax = 5, time.Second, 2*time.Second
			}
		})
		c, response, service := r.Commands, r.Latency.Response, r.Latency.Service
		if c.TimedOut == 0 || c.Unknown == 0 || response.Count != c.Offered || response.Unanswered != c.Offered-c.Acknowledged {
			t.Fatalf("%+v: %d response times, %d of them unanswered", c, response.Count, response.Unanswered)
		}
		if service.Count != c.Offered-c.TimedOut || service.Unanswered != c.Unknown+c.Refused {
			t.Errorf("%+v: %d service times, %d of them unanswered", c, service.Count, service.Unanswered)
		}
		// The last command waited only for the drain, but ranks above the responses at its end, which took longer.
		if wait := time.Duration(*response.ShortestWait); wait < 1750*time.Millisecond || wait > 2*time.Second {
			t.Errorf("the unanswered commands count with %v or more", wait)
		}
		if !response.AtLeast(float64(*response.P50)) || response.AtLeast(float64(*response.Min)) || !hasWarning(&r, "never acknowledged") {
			t.Errorf("p50 %d and min %d, with the warnings %q", *response.P50, *response.Min, r.Warnings)
		}
		if last := r.Series[len(r.Series)-1]; last.Unanswered != response.Unanswered || *last.Longest < *response.Max-int64(time.Second) {
			t.Errorf("the last interval has %d unanswered commands and a maximum of %d ns", last.Unanswered, *last.Longest)
		}
		for _, g := range r.Regions {
			if g.Response.Count != g.Offered || g.Response.Unanswered != g.Offered-g.Acknowledged || g.Service.Unanswered == 0 {
				t.Errorf("%s: %d offered, %d response times, %d unanswered", g.Name, g.Offered, g.Response.Count, g.Response.Unanswered)
			}
		}
	}
}

func TestFewRoundsWarnOfTheErrorInThroughput(t *testing.T) {
	for duration, want := range map[time.Duration]bool{500 * time.Millisecond: true, 700 * time.Millisecond: false, 4 * time.Second: false} {
		r := runDefaults(t, func(c *bench.Config) { c.Delay, c.Jitter, c.Clients, c.Duration = 35*time.Millisecond, 0, 16, duration })
		const steady = 16 / 0.070
		warned := hasWarning(&r, "off by 12%") && hasWarning(&r, "228.6/s")
		if warned != want || !want && (hasWarning(&r, "may be off") || r.Throughput < 0.98*steady || r.Throughput > 1.02*steady) {
			t.Errorf("%v: %.1f commands/s with the warnings %q", duration, r.Throughput, r.Warnings)
		}
	}
}

func TestFewRoundsInAQueueWarnOfTheMeanInstead(t *testing.T) {
	for duration, isCoarse := range map[time.Duration]bool{5 * time.Second: false, 400 * time.Millisecond: true} {
		r := runDefaults(t, func(c *bench.Config) { c.Clients, c.ApplyLatency, c.Duration = 150, 10*time.Millisecond, duration })
		if r.Throughput != 100 || r.Warned(result.WarnImprecise) != isCoarse || hasWarning(&r, "steady rate") {
			t.Errorf("%v: %.1f commands/s with the warnings %q", duration, r.Throughput, r.Warnings)
		}
		if !r.Warned(result.WarnFirstRound) || !hasWarning(&r, "a steady mean of 1.5s") {
			t.Errorf("%v: a mean of %.0f ns with the warnings %q", duration, *r.Latency.Response.Mean, r.Warnings)
		}
	}
}

func TestRegionsTakeConstantArrivalsInTurn(t *testing.T) {
	r := runDefaults(t, func(c *bench.Config) {
		c.Topology, c.Nodes, c.ElectionMin, c.ElectionMax = "wan5", 3, time.Second, 2*time.Second
		c.Delay, c.Jitter = 0, 0
		c.Rate, c.Arrival, c.Duration = 5, workload.ArrivalConstant, 2*time.Second
	})
	if len(r.Regions) != 3 || r.Commands.Offered != 10 {
		t.Errorf("%d regions offered %d commands, want 3 and 10", len(r.Regions), r.Commands.Offered)
	}
}

// The clients of the paused replica have not failed over when the period ends.
func TestAnUnfinishedOutageOfOneRegionMakesTheMaximumALowerBound(t *testing.T) {
	r := runDefaults(t, func(c *bench.Config) {
		c.Protocols = []string{"epaxos"}
		c.Topology, c.Nodes, c.ElectionMin, c.ElectionMax = "wan5", 5, 2*time.Second, 4*time.Second
		c.Delay, c.Jitter = 0, 0
		c.Rate, c.Duration, c.Faults = 200, 3*time.Second, []string{"pause node 2 at 2s"}
	})
	inOutage := func(g result.Region) bool { return g.UnavailableAtLeast }
	if lists.Count(r.Regions, inOutage) != 1 {
		t.Fatal("the run does not end in an outage of a region alone")
	}
	if !r.Latency.Response.Incomplete() || !r.UnavailableAtLeast {
		t.Error("the mean, the maximum or the longest gap is exact")
	}
}
