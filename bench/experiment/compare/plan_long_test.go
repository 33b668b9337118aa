//go:build long

package compare_test

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// Outages vary widely, which must not raise the rate of false differences above 5%.
func TestLongFailoverFalseAlarms(t *testing.T) {
	nightly.Only(t)
	const comparisons = 100
	alarms, longest := 0, 0
	for i := range uint64(comparisons) {
		rng := rand.New(rand.NewPCG(i, 2))
		c := planned(t, withOutage(1, func(string, uint64) float64 { return 1 + rng.ExpFloat64() }))
		longest = max(longest, c.Sides[0].Good)
		for _, metric := range []string{"election.unavailable", "election.unavailable.p90"} {
			if v := find(t, c.Against[0], metric).Verdict; v == "better" || v == "worse" {
				alarms++
				break
			}
		}
	}
	if alarms > comparisons/20 || longest != 100 {
		t.Errorf("%d false alarms in %d comparisons of up to %d seeds", alarms, comparisons, longest)
	}
}

// Parallel runs must not change the result, and a rare kind of operation must get enough samples.
func TestLongPlanOfRealRuns(t *testing.T) {
	sides := []compare.Side{virtual("raft"), virtual("multipaxos")}
	for i := range sides {
		c := &sides[i].Config
		c.Rate, c.Clients, c.Inflight, c.ReadRatio, c.Keys = 2000, 64, 64, .8, 100
	}
	var all []*result.Comparison
	for _, jobs := range []int{1, 4} {
		c, err := compare.Run(t.Context(), sides, compare.Options{Pairs: 6, ChooseDuration: true, Jobs: jobs, Run: carryOut})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	l := find(t, all[0].Against[0], "write.p99")
	if l.A.Count != 6 || l.B.Count != 6 || !reflect.DeepEqual(l.Ratio, find(t, all[1].Against[0], "write.p99").Ratio) {
		t.Errorf("write.p99 is %+v, and with parallel runs %+v", l, find(t, all[1].Against[0], "write.p99"))
	}
	if l := find(t, run(t, sides, 1, carryOut).Against[0], "write.p99"); l.Lacks != result.LacksSamples {
		t.Errorf("without longer runs, write.p99 is %+v", l)
	}
}
