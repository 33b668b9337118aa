//go:build long

package calibrate

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cost"
)

var accuracy = flag.Bool("calibrate.accuracy", false, "compare the recommended cost model with live runs")

// The workloads of TestAccuracy. The protocols' own coefficients are fitted to all but the last.
var workloads = []setting{{0, 256, 1024, 8192}, {0, 256, 1, 1024}, {0, 64, 16, 64}, {0, 1024, 4, 512}, {0, 512, 32, 256}}

// liveRounds is the number of live runs of each configuration. The model is compared with the median one.
const liveRounds = 3

func liveConfig(s setting, protocol string) bench.Config {
	c := s.config(&Options{Network: bench.NetworkTCP, Protocol: protocol, Duration: 700 * time.Millisecond, Seed: 42})
	c.Warmup = c.Duration
	return c
}

// TestAccuracy is a measurement, which make accuracy runs. It prints the error of the recommended model for
// each protocol, and the coefficients that would fit this machine. It fails only if a run does.
func TestAccuracy(t *testing.T) {
	if !*accuracy {
		t.Skip("needs -calibrate.accuracy")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	model := *cost.Builtin(cost.Recommended)
	model.Bandwidth = 0 // loopback has no interface
	run := func(s setting, c bench.Config) measured {
		if s.clients > 1024 {
			c.Clients, c.Inflight = 1024, s.clients/1024
		}
		r, err := execute(t.Context(), s, c, protocols)
		if err != nil {
			t.Fatal(c.Protocols[0], err)
		}
		return measured{s, r}
	}
	// These hold factors by which the model is too fast, by protocol. For sameWork, it is given the work
	// that the live replicas counted, which leaves out the differences in batching.
	fitted, held, sameWork := map[string][]float64{}, map[string][]float64{}, map[string][]float64{}
	basis := map[string][]measured{}
	for _, nodes := range []int{3, 5, 9} {
		for i, s := range workloads {
			s.nodes = nodes
			runs := map[string][]measured{}
			for range liveRounds { // The protocols alternate, so that a short disturbance affects only one run of each.
				for _, p := range protocols {
					runs[p.Name] = append(runs[p.Name], run(s, liveConfig(s, p.Name)))
				}
			}
			for _, p := range protocols {
				own := runs[p.Name]
				slices.SortFunc(own, func(a, b measured) int { return cmp.Compare(a.throughput(), b.throughput()) })
				slowest, live, fastest := own[0], own[liveRounds/2], own[liveRounds-1]
				c := simulated(liveConfig(s, p.Name), &model)
				c.Warmup = 50 * time.Millisecond
				factor, row := run(s, c).run.Throughput/live.throughput(), total(live)
				same := row.Time / model.For(p.Name, nodes).Cost(&row.Work)
				t.Logf("%-10s %-45s live %8.0f/s (%.0f to %.0f), error %s, for the same work %s",
					p.Name, s, live.throughput(), slowest.throughput(), fastest.throughput(), percent(factor), percent(same))
				sameWork[p.Name] = append(sameWork[p.Name], same)
				if i < len(workloads)-1 {
					basis[p.Name], fitted[p.Name] = append(basis[p.Name], live), append(fitted[p.Name], factor)
				} else {
					held[p.Name] = append(held[p.Name], factor)
				}
			}
		}
	}
	t.Log("| Protocol | Held out, 3 replicas | 5 | 9 | Fitted, typical | worst | within 25% | Same work, typical | worst | within 25% |")
	for _, p := range protocols {
		h := held[p.Name]
		t.Logf("| %s | %s | %s | %s | %s | %s |", p.Name, percent(h[0]), percent(h[1]), percent(h[2]), summary(fitted[p.Name]), summary(sameWork[p.Name]))
	}
	for _, p := range protocols {
		own, err := override(&model, basis[p.Name], basis["raft"])
		if err != nil {
			t.Fatal(p.Name, err)
		}
		t.Logf("fitted to these runs: %s %+v", p.Name, own)
	}
}

func percent(factor float64) string { return fmt.Sprintf("%+.0f%%", 100*(factor-1)) }

// summary returns the typical error, which is a geometric mean, the worst error, and how many are within 25%.
func summary(factors []float64) string {
	sum, worst, within := 0.0, 1.0, 0
	for _, f := range factors {
		if sum += math.Abs(math.Log(f)); math.Abs(f-1) > math.Abs(worst-1) {
			worst = f
		}
		if math.Abs(f-1) <= .25 {
			within++
		}
	}
	return fmt.Sprintf("%.0f%% | %s | %d of %d", 100*(math.Exp(sum/float64(len(factors)))-1), percent(worst), within, len(factors))
}

// total returns the work and the CPU time of all replicas of a run.
func total(r measured) (row cost.Row) {
	for _, w := range r.run.Cost.Replicas {
		row.Add(&w.Done)
		row.Time += float64(w.Busy)
	}
	return row
}

// override fits a protocol's own coefficients to its runs. The common coefficients come from Raft on an idle
// machine, so the time of each run is first corrected by the error of the Raft run with the same setting.
func override(m *cost.Model, runs, raft []measured) (cost.Override, error) {
	rest := *m
	rest.Receive, rest.Entry, rest.Apply, rest.ApplyByte = 0, 0, 0, 0
	var rows []cost.Row
	for i := range runs {
		own, base := total(runs[i]), total(raft[i])
		rows = append(rows, cost.Row{
			// The unused term for sent messages stands for the entries times the replicas.
			Work: cost.Work{
				Received: own.Received, Entries: own.Entries, Applied: own.Applied, AppliedBytes: own.AppliedBytes,
				Sent: own.Entries * uint64(len(runs[i].run.Cost.Replicas)),
			},
			Time: max(0, own.Time*m.Cost(&base.Work)/base.Time-rest.Cost(&own.Work)),
		})
	}
	f, _, err := cost.Fit(rows)
	return cost.Override{Receive: rounded(f.Receive), Entry: rounded(f.Entry), Apply: rounded(f.Apply), ApplyByte: rounded(f.ApplyByte), EntryPerReplica: rounded(f.Send)}, err
}
