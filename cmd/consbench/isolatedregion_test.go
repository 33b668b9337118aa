package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	cutCluster       = " --topology 'a b 10ms; a c 10ms; b c 10ms' --leader a --rate 90/s -d 3s --quiet"
	connectedClients = "still reach all"
)

// A partition of nodes leaves the clients connected, and every report of such a run says so.
func TestClientsOfPartitionedNodesStayConnected(t *testing.T) {
	t.Chdir(t.TempDir())
	const partitioned = " --fault 'partition {1} at 200ms'" + cutCluster
	runLine(t, 0, "run -o r.json"+partitioned, connectedClients)
	if f, known := values.Of(loadFirstRun(t, "r.json"), "downtime"); !known || f.AtLeast || f.Value > 1e9 {
		t.Errorf("the downtime is %+v, although the clients can reach the other regions", f)
	}
	runLine(t, 0, "export --to markdown r.json", connectedClients)
	runLine(t, 0, "compare raft multipaxos --pairs 1"+partitioned, connectedClients)
	runLine(t, 0, "sweep --over batch=1,8 --repeat 1"+partitioned, connectedClients)
}

func loadFirstRun(t *testing.T, path string) *result.Run {
	t.Helper()
	file, err := result.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}

// Clients that stay cut off lower the throughput, but the majority is not overloaded.
func TestLastingCutOfRegion(t *testing.T) {
	t.Chdir(t.TempDir())
	runLine(t, 0, "run -o r.json --fault 'isolate region b at 200ms'"+cutCluster, "were cut off")
	r := loadFirstRun(t, "r.json")
	if r.State != result.StateSteady || !r.Downtime.AtLeast || r.Downtime.Clients.Region != "b" {
		t.Errorf("the state is %s, and the downtime %+v", r.State, r.Downtime)
	}
	runLine(t, 0, "run r.json -o again.json --quiet")
	if again := loadFirstRun(t, "again.json"); again.Fingerprint != r.Fingerprint || !slices.Equal(again.Faults[0].CutOff, []string{"b"}) {
		t.Errorf("the saved result was repeated with %+v", again.Faults)
	}
}

// The opening of a report answers for both sides of a cut.
func TestReportOfCutNamesBothSides(t *testing.T) {
	const cut = "run --read-ratio 50% --fault 'isolate region b at 200ms for 2s'" + cutCluster
	for mode, want := range map[string]string{"stale": "but could still read.", "index": "and could not read for 1."} {
		report := strings.Join(strings.Fields(runLine(t, 0, cut+" --read-mode "+mode)), " ")
		for _, text := range []string{"the clients in b could not write for 1.", want, "The other clients were served"} {
			if !strings.Contains(report, text) {
				t.Errorf("%s reads: %q is not in\n%s", mode, text, report)
			}
		}
	}
}

func findingIn(run *result.Run, code result.WarningCode) *finding.Finding {
	findings := finding.Assess(new(config.Defaults()), run)
	return lists.Find(findings, func(f finding.Finding) bool { return f.Code == code })
}

func TestSidesOfARegionalOutage(t *testing.T) {
	for _, test := range []struct {
		fault            string
		affected, others []string // the regions that shared the longest outage, and the further ones that had any
	}{
		{"isolate region b at 200ms for 1500ms", []string{"b"}, nil},
		{"isolate region b at 200ms for 1500ms; isolate region c at 2s for 500ms", []string{"b"}, []string{"c"}},
		{"isolate region b at 200ms for 1500ms; crash leader at 2s for 500ms", []string{"b"}, []string{"a", "c", "d"}},
		{"isolate region b at 200ms for 2s; crash node 3 at 1s for 300ms", []string{"b"}, []string{"a", "c", "d"}},
		{"cut region {c,d} -> region a at 200ms for 1500ms", []string{"c", "d"}, nil},
	} {
		const cluster = " --topology 'a b 10ms; a c 10ms; b c 10ms; a d 10ms; b d 10ms; c d 10ms' --replica-regions a,b,c " +
			"--client-regions all --leader a --forward never --rate 120/s -d 3s --quiet"
		run, _ := runWithReport(t, "--fault '"+test.fault+"'"+cluster)
		sides := findingIn(run, result.FindingOutage).Sides
		others := lists.Distinct(sides.Outside, func(g result.Gap) string { return g.Region })
		if !slices.Equal(sides.Regions, test.affected) || !slices.Equal(others, test.others) {
			t.Errorf("%s: the outage was in %v, and others in %v", test.fault, sides.Regions, others)
		}
		if want := len(run.Regions) - len(test.affected) - len(test.others); len(sides.Served) != want {
			t.Errorf("%s: %d regions were served, want %d", test.fault, len(sides.Served), want)
		}
	}
}

func TestAnOperationIsNotChargedWithACut(t *testing.T) {
	const faults = "--fault 'isolate region c at 200ms for 2s; replace node 3 with node 4 in b at 1s'"
	runLine(t, 0, "run --threshold 'operation.pause<=200ms' "+faults+cutCluster)
}

func TestAQuietRegionDoesNotHideItsCut(t *testing.T) {
	const run = "run --client-regions a=98,b=1,c=1 --fault 'isolate region c at 500ms for 2s'" + cutCluster
	runLine(t, 4, run+" --threshold 'downtime<=1.99s'", "cut off for longer")
	runLine(t, 0, run+" --threshold 'downtime<=2.2s'")
}

func TestTheCutExplainsTheOutageOfItsRegion(t *testing.T) {
	for _, other := range []string{"crash node 2 at 1s for 300ms", "replace node 3 with node 4 in b at 1s"} {
		run, _ := runWithReport(t, "--fault 'isolate region c at 500ms for 2s; "+other+"'"+cutCluster)
		outage := findingIn(run, result.FindingOutage)
		if outage == nil || outage.Subject != finding.FaultAt(&run.Faults[0]) {
			t.Errorf("with %s, the outage is %+v", other, outage)
		}
	}
}

func TestProgramsRefuseCutsOfRegions(t *testing.T) {
	runLine(t, 2, "run --exec ./node --nodes 5 --fault 'isolate region a at 1s'"+cutCluster, "isolate {1,4} at 1s")
}
