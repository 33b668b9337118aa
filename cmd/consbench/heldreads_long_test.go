//go:build long

package main

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// Each fault leaves more writes waiting than the usual 1,024 sessions can hold.
func TestLongWaitingWritesAndStaleReads(t *testing.T) {
	const load = "--rate 10k/s -d 10s --read-ratio 10% --read-mode stale --size 8B --quiet "
	const regions = "--topology 'a b 10ms; a c 10ms; b c 10ms' --leader a --client-regions a=1,b=9 "

	cut, _ := runWithReport(t, load+regions+"--fault 'isolate region b at 200ms for 9500ms'")
	if wait, known := values.Of(cut, "read.max@b"); !known || wait.Value > 1e6 || cut.Warned(result.WarnHeldReads) {
		t.Errorf("a stale read in the region that was cut off took %+v; warnings: %q", wait, cut.Warnings)
	}
	noQuorum, _ := runWithReport(t, load+"--fault 'crash {1,2} at 200ms for 9500ms'")
	if findingIn(noQuorum, result.WarnHeldReads) == nil {
		t.Errorf("the reads waited for sessions, but the warnings are %q", noQuorum.Warnings)
	}
}
