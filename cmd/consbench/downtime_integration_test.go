//go:build long && unix

package main

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// Every write takes at least 150 ms, so the limit of the writers is at least 450 ms however busy the machine is.
func TestIntegrationFastReadsDoNotSetTheLimitOfWrites(t *testing.T) {
	describeSlowServer(t, "60 delays")
	run, _ := runWithReport(t, "--server slow.yaml --read-mode stale --read-ratio 80% --rate 20/s -d 4s")
	isShortWriteOutage := func(g result.Gap) bool { return g.Of != "reads" && g.Kind.Interrupts() && g.Length() <= 450e6 }
	if run.Writes.Unavailable < 150e6 || slices.ContainsFunc(run.Gaps, isShortWriteOutage) {
		t.Errorf("the longest gap of the writes is %dns, and the gaps are %+v", run.Writes.Unavailable, run.Gaps)
	}
}
