package main

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// The clients of a region that is cut off are still served, and every report of such a run says so.
func TestClientsOfIsolatedRegionStayConnected(t *testing.T) {
	t.Chdir(t.TempDir())
	const cluster = " --topology 'a b 10ms; a c 10ms; b c 10ms' --client-regions a --leader a --rate 50/s -d 2s --quiet"
	const caveat = "Faults affect only the links between replicas."
	for _, verb := range []string{"partition", "isolate"} {
		runLine(t, 0, "run -o r.json --fault '"+verb+" region a at 200ms'"+cluster, caveat)
		file, err := result.Load("r.json")
		if err != nil {
			t.Fatal(err)
		}
		if f, known := values.Of(&file.Runs[0], "unavailable"); !known || f.AtLeast || f.Value > 1e9 {
			t.Errorf("%s: the outage is %+v, although the clients can reach the other regions", verb, f)
		}
	}
	const isolated = " --fault 'isolate region a at 200ms'" + cluster
	runLine(t, 0, "export --to markdown r.json", caveat)
	runLine(t, 0, "compare raft multipaxos --pairs 1"+isolated, caveat)
	runLine(t, 0, "sweep --over batch=1,8 --repeat 1"+isolated, caveat)
}
