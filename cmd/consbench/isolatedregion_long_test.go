//go:build long

package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
)

// The files in testdata/connected were saved when a cut of a region left its clients connected.
func TestLongOlderCutOfRegionKeepsItsMeaning(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/connected")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	const onNodes, baseline = "--fault 'isolate {1} at 200ms for 1s'", "baseline/cut.json"
	runLine(t, 0, "report "+baseline, onNodes, connectedClients)
	runLine(t, 0, "run -o again.json --quiet "+baseline)
	if again := loadFirstRun(t, "again.json"); again.Faults[0].CutOff != nil {
		t.Errorf("the saved result was repeated with %+v", again.Faults)
	}
	// An edit of the scenario renews the baseline, which must keep the fault from then on.
	scenario, err := os.ReadFile("cut.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("cut.yaml", bytes.Replace(scenario, []byte("90/s"), []byte("30/s"), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	runLine(t, 0, "gate --baseline baseline --update --quiet")
	if f := loadFirstRun(t, baseline).Faults[0]; f.Role != "{1}" {
		t.Errorf("the renewed baseline has %+v", f)
	}
	runLine(t, 0, "gate --baseline baseline --quiet", "keeps the --fault")
	runLine(t, 0, "gate --save baseline cut.yaml --update --quiet")
	if f := loadFirstRun(t, baseline).Faults[0]; f.CutOff == nil {
		t.Errorf("the baseline was saved again, but still has %+v", f)
	}
}

func TestLongLimitsWithACutThatDoesNotHeal(t *testing.T) {
	const run, cut = "run" + cutCluster, " --fault 'isolate region b at 500ms'"
	runLine(t, 0, run+cut+" --rate 900/s --threshold 'max@c<=100ms'")
	runLine(t, 99, run+cut+" --rate 900/s --threshold 'max@b<=100s'")

	const staleReads = " --read-mode stale --read-ratio 90% --keys 10 --threshold 'staleness.max<=10s'"
	runLine(t, 4, run+cut+staleReads)
	runLine(t, 4, run+" --fault 'isolate node 2 at 500ms'"+staleReads)
	runLine(t, 0, run+" --fault 'crash node 2 at 500ms'"+staleReads)

	const healed = " --fault 'isolate region b at 500ms for 1s'"
	runLine(t, 0, run+healed+staleReads)
	closedLoop := strings.Replace(run, "--rate 90/s", "--clients 6 --client-delay 1ms", 1)
	runLine(t, 4, closedLoop+healed+staleReads, "use --rate")
}
