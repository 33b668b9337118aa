package systemtest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/topology"
)

var matrices = flag.Int("closedforms.matrices", sample.Size(1, 2), "number of random matrices for each cluster size; every other one is asymmetric")

// matrixOf returns a topology of n regions. rtt gives twice the one-way delay from i to j.
func matrixOf(n int, rtt func(i, j int) time.Duration) *topology.Matrix {
	m := &topology.Matrix{RTT: make([][]time.Duration, n)}
	for i := range n {
		m.Regions, m.RTT[i] = append(m.Regions, fmt.Sprint("r", i+1)), make([]time.Duration, n)
		for j := range n {
			if i != j {
				m.RTT[i][j] = rtt(i, j)
			}
		}
	}
	return m
}

// randomMatrix draws times from 10 to 200 ms. They need not satisfy the triangle inequality.
func randomMatrix(n int, seed uint64, symmetric bool) *topology.Matrix {
	return matrixOf(n, func(i, j int) time.Duration {
		if symmetric {
			i, j = min(i, j), max(i, j)
		}
		return time.Duration(5_000+rand.New(rand.NewPCG(seed, uint64(i*n+j))).IntN(95_000)) * 2 * time.Microsecond
	})
}

// roundTrip is R(i, j), the time from region i to region j and back.
func roundTrip(m *topology.Matrix, i, j int) time.Duration { return (m.RTT[i][j] + m.RTT[j][i]) / 2 }

// quorumTrip is Q(i, k), the round trip from region i to the nearest k regions, including itself.
func quorumTrip(m *topology.Matrix, i, k int) time.Duration {
	var trips []time.Duration
	for j := range m.Regions {
		trips = append(trips, roundTrip(m, i, j))
	}
	slices.Sort(trips)
	return trips[k-1]
}

// oneClient is a run with a replica in each region of m and a single client in one of them. It lasts
// for a few of the longest possible responses.
func oneClient(protocol string, m *topology.Matrix, region int) bench.Config {
	c, longest := virtual(protocol), m.Longest(len(m.Regions))
	c.Topology, c.Matrix, c.Nodes = "matrix", m, len(m.Regions)
	c.Delay, c.Jitter = 0, 0
	c.Clients, c.ClientRegions = 1, []string{m.Regions[region]}
	c.ElectionMin, c.ElectionMax, c.Heartbeat = 5*longest, 10*longest, longest
	c.Duration, c.Warmup = 8*longest, 4*longest
	c.Retain, c.Window = 256<<10, 256<<10
	return c
}

// constant returns the value of a latency whose samples must all be equal.
func constant(t *testing.T, name string, l *result.Latency) time.Duration {
	t.Helper()
	if l == nil || l.Count < 4 {
		t.Fatalf("%s latency has too few samples: %+v", name, l)
	}
	if *l.Min != *l.Max {
		t.Errorf("%s latency varies from %v to %v", name, time.Duration(*l.Min), time.Duration(*l.Max))
	}
	return time.Duration(*l.Max)
}

// latencies are those of every command in a run. execution is 0 if the run does not have it.
type latencies struct{ commit, execution, response time.Duration }

func (l latencies) String() string {
	return fmt.Sprintf("commit %v, execution %v, response %v", l.commit, l.execution, l.response)
}

func latenciesOf(t *testing.T, r *result.Run) latencies {
	t.Helper()
	l := latencies{commit: constant(t, "commit", &r.Latency.Commit), response: constant(t, "response", &r.Regions[0].Response)}
	if r.Latency.Execution != nil {
		l.execution = constant(t, "execution", r.Latency.Execution)
	}
	return l
}

// TestClosedFormsByRegion checks to the nanosecond the latencies of a client in each region, while no
// other region is active. The name of a subtest determines its matrix, so -run replays it.
func TestClosedFormsByRegion(t *testing.T) {
	for _, size := range []struct{ n, majority, fast int }{{3, 2, 2}, {5, 3, 3}, {7, 4, 5}} {
		for seed := range uint64(*matrices) {
			symmetric := seed%2 == 1
			m, leader := randomMatrix(size.n, seed, symmetric), int(seed+1)%size.n
			for i := range size.n {
				majority, fast, all := quorumTrip(m, i, size.majority), quorumTrip(m, i, size.fast), quorumTrip(m, i, size.n)
				led := quorumTrip(m, leader, size.majority)
				for _, p := range protocols {
					commit := time.Duration(p.EntryCost().RoundTrips) * led
					want := latencies{commit: commit, response: roundTrip(m, i, leader) + commit}
					if p.OwnedSlots { // Every replica must skip its slot.
						want = latencies{commit: majority, execution: all, response: all}
					} else if p.PartialOrder != nil {
						want = latencies{commit: fast, execution: fast, response: fast}
					}
					t.Run(fmt.Sprintf("%s/n=%d/seed=%d/%s", p.Name, size.n, seed, m.Regions[i]), func(t *testing.T) {
						c := oneClient(p.Name, m, i)
						if !p.Nearest {
							c.Leader = m.Regions[leader]
						}
						if i%2 == 1 { // The commands of a single proposer take the fast path even if they conflict.
							c.Keys = 1
						}
						r := run(t, c)
						if got := latenciesOf(t, &r); got != want {
							t.Errorf("got  %v\nwant %v\nfor the matrix %v", got, want, m.RTT)
						}
						if d := r.Decisions; p.PartialOrder != nil && (d.Fast != r.Latency.Commit.Count || d.Slow != 0) {
							t.Errorf("the decisions are %+v, want all %d commands on the fast path", d, r.Latency.Commit.Count)
						}
					})
				}
			}
		}
	}
}

// TestFantochFigures reproduces the figures in the tests of fantoch_bote/src/lib.rs, which is part of
// Vitor Enes's fantoch (https://github.com/vitorenesduarte/fantoch, commit 091c36fc). They are for
// Google Cloud's regions europe-west1, 2, 3, 4 and 6, with fantoch's round trips in whole milliseconds.
func TestFantochFigures(t *testing.T) {
	ms := [][]time.Duration{{}, {10}, {8, 13}, {7, 9, 7}, {14, 19, 7, 14}}
	m := matrixOf(5, func(i, j int) time.Duration { return ms[max(i, j)][min(i, j)] * time.Millisecond })
	// each returns the latencies of a client in each region in turn, in milliseconds.
	each := func(protocol string, change func(c *bench.Config, region int)) (commit, response []float64) {
		for i := range m.Regions {
			c := oneClient(protocol, m, i)
			change(&c, i)
			r := run(t, c)
			l := latenciesOf(t, &r)
			commit, response = append(commit, float64(l.commit)/1e6), append(response, float64(l.response)/1e6)
		}
		return commit, response
	}
	wantMean := func(what string, all []float64, want float64) {
		sum := 0.0
		for _, v := range all {
			sum += v
		}
		if got := sum / float64(len(all)); got != want {
			t.Errorf("%s: the mean of %v is %g ms, but fantoch has %g ms", what, all, got, want)
		}
	}

	quorumOf3 := []float64{8, 10, 7, 7, 14}
	if _, got := each("epaxos", func(*bench.Config, int) {}); !slices.Equal(got, quorumOf3) {
		t.Errorf("EPaxos responds after %v ms, but fantoch has %v ms for a quorum of 3", got, quorumOf3)
	}
	if got, _ := each("mencius", func(*bench.Config, int) {}); !slices.Equal(got, quorumOf3) {
		t.Errorf("Mencius commits after %v ms, but fantoch has %v ms for a quorum of 3", got, quorumOf3)
	}
	// None of our leaderless protocols waits for 4 of 5 replicas. A leader next to the client does.
	_, got := each("multipaxos", func(c *bench.Config, region int) { c.Leader, c.Q1, c.Q2 = m.Regions[region], 2, 4 })
	wantMean("a quorum of 4", got, 10.8)
	for leader, want := range []float64{14.8, 19.2, 14} {
		_, got := each("multipaxos", func(c *bench.Config, _ int) { c.Leader, c.Q1, c.Q2 = m.Regions[leader], 4, 2 })
		wantMean("a leader in "+m.Regions[leader]+" with a quorum of 2", got, want)
	}
}
