package systemtest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/workload"
)

// lagConfig returns a run with 1,000 commands of 1,000 B per second, led by n1, whose log keeps all of them.
func lagConfig(protocol string, length time.Duration, faults ...string) bench.Config {
	c := virtual(protocol)
	c.Rate, c.Arrival, c.Size, c.Leader = 1000, workload.ArrivalConstant, 1000, "1"
	c.Retain, c.Window = 16<<20, 8<<20
	c.Duration, c.Faults = length, faults
	return c
}

// lagLoad is the bytes per second that [lagConfig] adds to the log, including the headers of commands and entries.
const lagLoad = 1000 * 1060

// wantTime checks that a metric is within a tolerance of a time.
func wantTime(t *testing.T, r *result.Run, metric string, want, tolerance time.Duration) {
	t.Helper()
	got, known := values.OfRun(r, metric)
	if !known || (time.Duration(got)-want).Abs() > tolerance {
		t.Errorf("%s: %s is %v (known: %v), want %v within %v", r.Protocol, metric, time.Duration(got), known, want, tolerance)
	}
}

// TestLagGrowsByTheLoadThatALinkCannotCarry checks that the lag grows by 1 - bandwidth/load seconds per second.
func TestLagGrowsByTheLoadThatALinkCannotCarry(t *testing.T) {
	for _, protocol := range withTransfers {
		for _, bandwidth := range []float64{250e3, 750e3} {
			c := lagConfig(protocol, 5*time.Second, fmt.Sprintf("slow %.0fB/s node 1 -> node 3 at 1s", bandwidth))
			want := 1 - bandwidth/lagLoad
			r := run(t, c)
			behind := r.Lag.FallingBehind()
			if len(behind) != 1 || behind[0].Node != 3 {
				t.Fatalf("%s: the replicas %+v fall behind, want n3", protocol, behind)
			}
			if g := behind[0].Growth; math.Abs(g.Rate-want) > 0.02 || !g.Limit.Is(result.ResourceLink) {
				t.Errorf("%s: the lag grows by %.3f and is limited by %v, want %.3f and the link", protocol, g.Rate, g.Limit, want)
			}
			atEnd := time.Duration(want * 4 * float64(time.Second))
			for _, metric := range []string{"lag.end", "lag.max", "lag.max@after"} {
				wantTime(t, &r, metric, atEnd, 100*time.Millisecond)
			}
			wantTime(t, &r, "lag.max@before", 0, 10*time.Millisecond)
			wantTime(t, &r, "at_risk@before", 0, 0)
			wantTime(t, &r, "at_risk", 4*time.Second, 300*time.Millisecond)
		}
	}
}

// TestSnapshotsDoNotHideAGrowingLag ends runs at several points of the cycle in which snapshots reset the lag.
func TestSnapshotsDoNotHideAGrowingLag(t *testing.T) {
	for length := 8 * time.Second; length < 11*time.Second; length += 500 * time.Millisecond {
		c := lagConfig("raft", length, "slow 500kB/s node 1 -> node 3 at 0s")
		c.Retain, c.Window = 512<<10, 256<<10
		r := run(t, c)
		behind := r.Lag.FallingBehind()
		if r.Totals.Installs < 2 || len(behind) != 1 || !behind[0].Growth.Reset || math.Abs(behind[0].Growth.Rate-0.55) > 0.1 {
			t.Errorf("%v: %d snapshots, and the replicas %+v fall behind", length, r.Totals.Installs, behind)
		}
	}
}

// TestTimeToBeCurrent checks that a replica needs downtime * load / (bandwidth - load) after its restart.
func TestTimeToBeCurrent(t *testing.T) {
	const downtime = 2 * time.Second
	for _, protocol := range withTransfers {
		for _, bandwidth := range []float64{2e6, 4e6} {
			c := lagConfig(protocol, 7*time.Second, "crash node 3 at 1s for 2s")
			c.Bandwidth = int64(bandwidth)
			want := time.Duration(float64(downtime) * lagLoad / (bandwidth - lagLoad))
			r := run(t, c)
			all := r.Lag.Recoveries
			if len(all) != 1 || all[0].Cause != result.AfterRestart || all[0].At != int64(3*time.Second) || all[0].AtLeast {
				t.Fatalf("%s: got the recoveries %+v", protocol, all)
			}
			if got := time.Duration(all[0].Took); (got - want).Abs() > want/8 {
				t.Errorf("%s at %.0f B/s: n3 was current after %v, want %v", protocol, bandwidth, got, want)
			}
			wantTime(t, &r, "at_risk", downtime+want, want/8)
			wantTime(t, &r, "at_risk@during", downtime, 0)
			wantTime(t, &r, "lag.max", downtime, 100*time.Millisecond)
			if busy := r.Limit.Busy; !r.Limit.Is(result.ResourceRate) || math.Abs(busy-lagLoad/bandwidth) > 0.05 {
				t.Errorf("%s: the limit is %+v, but the load uses %.2f of a link", protocol, r.Limit, lagLoad/bandwidth)
			}
		}
	}
}

// TestLagOfGroups checks that the entries of a node's groups add up. A third of them miss half of their load.
func TestLagOfGroups(t *testing.T) {
	c := lagConfig("raft", 5*time.Second, "slow 180kB/s node 1 -> node 3 at 1s")
	c.Groups, c.Leader = 12, ""
	behind := run(t, c).Lag.FallingBehind()
	if len(behind) != 1 || behind[0].Node != 3 || math.Abs(behind[0].Growth.Rate-1.0/6) > 0.05 {
		t.Errorf("the replicas %+v fall behind, want n3 by a sixth", behind)
	}
}

// TestRecoveryIsNotFallingBehind has replicas whose lag is high at the end of a run, but which would catch up.
func TestRecoveryIsNotFallingBehind(t *testing.T) {
	for name, change := range map[string]func(*bench.Config){
		"from the log": func(c *bench.Config) { c.Bandwidth, c.Faults = 1.3e6, []string{"crash node 3 at 0s for 2s"} },
		"healed link":  func(c *bench.Config) { c.Faults = []string{"slow 300kB/s node 1 -> node 3 at 0s for 4800ms"} },
		"from a snapshot": func(c *bench.Config) {
			c.Keys, c.KeyDistribution, c.Retain = 10_000, "uniform", 256<<10
			c.Rate, c.Bandwidth, c.Faults = 500, 2e6, []string{"crash node 3 at 0s for 2s"}
		},
		"snapshot before the end": func(c *bench.Config) {
			c.Keys, c.KeyDistribution, c.Retain = 5000, "uniform", 256<<10
			c.Rate, c.Bandwidth, c.Faults = 500, 2e6, []string{"crash node 3 at 100ms for 1900ms"}
		},
		"lower load": func(c *bench.Config) {
			c.Rate, c.Phases = 640, []string{"steady 1k/s for 3s", "steady 100/s for 2s"}
			c.Faults = []string{"slow 500kB/s node 1 -> node 3 at 0s"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := lagConfig("raft", 5*time.Second)
			change(&c)
			if l := run(t, c).Lag; *l.Max < int64(time.Second) || l.FallingBehind() != nil {
				t.Errorf("the highest lag is %v, and %+v fall behind", time.Duration(*l.Max), l.FallingBehind())
			}
		})
	}
}

// drawLagCase returns a run of three replicas in which one follower may be behind.
func drawLagCase(rng *rand.Rand) bench.Config {
	c := lagConfig(withTransfers[rng.IntN(len(withTransfers))], 0)
	c.Seed, c.Arrival = rng.Uint64(), workload.ArrivalPoisson
	c.Rate = float64(200 + rng.IntN(800))
	c.Delay = time.Duration(1+rng.IntN(10)) * time.Millisecond
	c.Retain, c.Window = 1<<(19+rng.IntN(6)), 512<<10
	load := c.Rate * float64(c.Size)
	c.Bandwidth = int64(load * (1.3 + 2*rng.Float64()))
	node, length := 2+rng.IntN(2), 1500+rng.IntN(1000)
	c.Faults = [][]string{
		nil,
		{fmt.Sprintf("slow %.0fB/s node 1 -> node %d at 0s", load*(0.1+rng.Float64()), node)},
		{fmt.Sprintf("crash node %d at 0s for %dms", node, length)},
		{fmt.Sprintf("isolate node %d at 0s for %dms", node, length)},
		{fmt.Sprintf("disk slow %dms node %d at 0s", 1+rng.IntN(600), node)},
		{fmt.Sprintf("loss %d%% node 1 -> node %d at 0s", 1+rng.IntN(20), node)},
	}[rng.IntN(6)]
	return c
}

// TestRiskPredictsTheOutage crashes the most current follower at a drawn moment. If the cluster was not at risk then,
// the outage must be short. If the other follower was far behind, the outage must be long or end with a snapshot.
func TestRiskPredictsTheOutage(t *testing.T) {
	safe := sample.Share{Name: "long outage although not at risk", Limit: 0.05}
	behind := sample.Share{Name: "short outage although far behind", Limit: 0.05}
	for _, seed := range sample.Seeds(sample.Size(12, 100)) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c := drawLagCase(rng)
		moment := time.Duration(2600+rng.IntN(1000)) * time.Millisecond
		c.Duration = moment
		before := run(t, c)
		ahead, other := before.Lag.Replicas[1], before.Lag.Replicas[2]
		if *other.End < *ahead.End || *other.End == *ahead.End && other.NotCurrent < ahead.NotCurrent {
			ahead, other = other, ahead
		}
		c.Duration += 2 * time.Second
		c.Faults = append(c.Faults, fmt.Sprintf("crash node %d at %v", ahead.Node, moment))
		after := run(t, c)
		outage := time.Duration(after.Faults[len(after.Faults)-1].Unavailable)

		risks := before.Lag.Risks
		atRisk := len(risks) > 0 && risks[len(risks)-1].Until == before.Measured
		short := 2 * time.Duration(before.Lag.Allowance)
		share, missed := &safe, outage > short
		if farBehind := time.Duration(*other.End) > time.Second; farBehind {
			share, missed = &behind, outage <= short && after.Totals.Installs == before.Totals.Installs
		} else if atRisk {
			continue
		}
		share.Cases++
		if missed {
			share.Misses++
			t.Logf("%s (replay with -sample.first %d -sample.seeds 1): %q, lag %v, outage %v",
				share.Name, seed, c.Faults, time.Duration(*other.End), outage)
		}
	}
	for _, share := range []sample.Share{safe, behind} {
		sample.Judge(t, share)
	}
}
