package main

import (
	"strings"
	"testing"
)

// TestCheckCountersNeedVerbose checks that a passing check shows its counters only on request, but always its gaps.
func TestCheckCountersNeedVerbose(t *testing.T) {
	check := words("check -p raft --seeds 2 --quiet")
	brief, full := succeeds(t, check...), succeeds(t, append(check, "--verbose")...)
	for _, label := range []string{"\nSPEED ", "\nFAULTS ", " NEVER      raft/"} {
		if strings.Contains(brief, label) || !strings.Contains(full, label) {
			t.Errorf("check must print %q with --verbose, and only then:\n%s", label, full)
		}
	}
	if !strings.Contains(brief, "code paths that the developers marked") || !strings.Contains(brief, "\n NEVER ") {
		t.Errorf("check does not count what it missed:\n%s", brief)
	}
}
