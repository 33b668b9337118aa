package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestDiagnosisOfSavedRun(t *testing.T) {
	t.Chdir(t.TempDir())
	const answer = "The best change is --apply-latency 500us, which raises the throughput from"
	runLine(t, 0, "run --apply-latency 2ms --rate 1k/s -d 1s --warmup 0s -o plain.json")
	report := runLine(t, 0, "run plain.json --diagnose -o diagnosed.json --html page.html", answer, "NO EFFECT 2 of 3 single changes")
	lacks(t, report, "still overloaded")
	fileSays(t, "page.html", answer)
	runLine(t, 0, "report diagnosed.json", answer)

	// The printed command gives the figures of its row.
	file, err := result.Load("diagnosed.json")
	if err != nil {
		t.Fatal(err)
	}
	best := file.Runs[0].Diagnosis.Best()
	again, _ := runWithReport(t, strings.Join(best.Rerun[2:], " "))
	if want := best.Sample.Values["response.p50"]; float64(*again.Latency.Response.P50) != want {
		t.Errorf("%v has a median of %dns, but the diagnosis says %.0fns", best.Rerun, *again.Latency.Response.P50, want)
	}
	runLine(t, 2, "run --network tcp --diagnose", "--diagnose: needs a simulation")
}

func TestDiagnosisRecommendsNothingForAFixedOutage(t *testing.T) {
	report := runLine(t, 0, "run --diagnose --rate 100/s -d 4s --warmup 0s --fault 'disk stall all at 500ms for 3s'",
		"No change was shown to improve the longest outage")
	lacks(t, report, "TRY", "the last column")
}

func TestDiagnosisTriesGroupCommit(t *testing.T) {
	runLine(t, 0, "run --diagnose --storage disk --fsync always --sync-latency 10ms --rate 1k/s -d 1s --warmup 0s",
		"The best change is --fsync batch", "That ends the overload")
}

// TestRaceDiagnosisInParallel is small enough for the race detector, which skips the tests above.
func TestRaceDiagnosisInParallel(t *testing.T) {
	expectOutput(t, 0, words("run --diagnose --clients 1 --delay 4ms -d 200ms --warmup 0s"), "The best change is")
}
