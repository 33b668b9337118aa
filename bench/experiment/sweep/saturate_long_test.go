//go:build long

package sweep_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
)

// TestLongCapacityOfDrawnSimulations checks the figure that follows a search against a run with four times the clients,
// and against the closed forms. Replay a seed with -sample.first SEED -sample.seeds 1.
func TestLongCapacityOfDrawnSimulations(t *testing.T) {
	nightly.Only(t)
	resources := []result.Resource{result.ResourceLink, result.ResourceApply, result.ResourceInterface, result.ResourceCPU}
	misses := sample.Share{Name: "four times the clients add less than 10%", Limit: 0.05}
	pinned := map[string][]uint64{
		"raft": {
			18172400011, // The leader needs 168 ms for a round at the peak, and 673 ms with four times the clients.
		},
		"epaxos": {
			35123400004, // 64 clients saturate the links in their probe, but not in the final run.
			38943100020, // 16 clients, which three replicas share unevenly, stay 6% below the peak.
			85746600028, // 120 clients come within 3% of the best probe, but leave the links idle for 6% of the time.
		},
		"mencius": {
			35123400025, // Two steps in a row add 9% each, and the next one adds 16%.
			22393600001, // 8, 16 and 64 clients each reach less than 90% of the throughput of 24.
		},
	}
	sampled := sample.Seeds(sample.Size(1, 2))
	for i, p := range protocols {
		for k, seed := range slices.Concat(sampled, pinned[p.Name]) {
			scarce := resources[(int(seed)+i)%len(resources)]
			t.Run(fmt.Sprintf("%s/%s/%d", p.Name, scarce, seed), func(t *testing.T) {
				cfg, capacity := drawLimited(rand.New(rand.NewPCG(seed, uint64(i))), p.Name, scarce)
				found, err := sweep.FindCapacities(t.Context(), sweep.Options{Run: carryOut}, cfg.Protocols, []bench.Config{cfg})
				if err != nil {
					t.Fatal(err)
				}
				cfg.Clients = found[0].Clients
				sweep.SuitPeak(&cfg, found, true, true)
				peak := throughputOf(t, cfg)
				cfg.Clients, cfg.Duration = 4*cfg.Clients, 2*cfg.Duration
				// A round of these clients takes four times as long, and must not cost the leader its followers.
				cfg.ElectionMin, cfg.ElectionMax = 4*cfg.ElectionMin, 4*cfg.ElectionMax
				gain := throughputOf(t, cfg) / peak
				t.Logf("peak %.0f/s, closed form %.0f/s, gain %.3f, search %+v", peak, capacity, gain, found[0])
				if isSampled := k < len(sampled); isSampled {
					misses.Cases++
					if gain >= 1.1 {
						misses.Misses++
					}
				}
				if gain >= 1.5 || found[0].IsLowerBound() {
					t.Error("the search ended far below the peak")
				}
				if capacity > 0 && math.Abs(peak/capacity-1) > 0.05 {
					t.Error("the peak is more than 5% from the closed form")
				}
			})
		}
	}
	sample.Judge(t, misses)
}
