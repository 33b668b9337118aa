//go:build long

package crosscheck

import (
	"strings"
	"testing"
)

// TestIntegrationCommandsAgreeOnEveryVerdict covers the verdicts that random runs reach rarely or never.
func TestIntegrationCommandsAgreeOnEveryVerdict(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	for verdict, flags := range map[string][]string{
		"INCORRECT": {"protocol", "forgetful", "size", "64B", "duration", "100ms", "warmup", "0s", "clients", "2"},
		"UNDECIDED": {"protocol", "stuck", "size", "64B", "duration", "500ms", "cold-start", "true", "leader", "2", "clients", "2"},
	} {
		cfg, err := configure(flags)
		if err != nil {
			t.Fatal(err)
		}
		c := &checker{}
		if c.recording, err = record(cfg); err != nil {
			t.Fatal(err)
		}
		if got := c.run.Verdict.Word(); got != verdict {
			t.Fatalf("consbench run %s is %s, want %s", commandLine(flags), got, verdict)
		}
		if c.checkCommands(t, flags); len(c.problems) > 0 {
			t.Errorf("consbench run %s:\n  %s", commandLine(flags), strings.Join(c.problems, "\n  "))
		}
	}
}
