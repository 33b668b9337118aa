package main

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// prints runs a command and checks its exit status and that its output matches each pattern.
func prints(t *testing.T, status int, command string, patterns ...string) {
	t.Helper()
	var out bytes.Buffer
	if got := cmd.Main(protocols(), strings.Fields(command), &out, &out); got != status {
		t.Fatalf("consbench %s: exit status %d, want %d\n%s", command, got, status, &out)
	}
	for _, p := range patterns {
		if !regexp.MustCompile("(?m)" + p).Match(out.Bytes()) {
			t.Errorf("consbench %s: nothing matches %s in\n%s", command, p, &out)
		}
	}
}

func writeScenario(t *testing.T, text string) {
	t.Helper()
	if err := os.WriteFile("s.yaml", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// A median of exactly 2 ms is stored as the top of its histogram bucket, which is slightly more.
func TestLimitWithinHistogramPrecision(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(t.TempDir())
	const scenario = "network: {delay: 1ms}\nfaults: [crash leader at 2s for 1s]\n"
	writeScenario(t, scenario+"expect: [p50<=2ms, p50>=2ms, p50<=1.99ms, p50>=2.01ms]\n")
	prints(t, 99, "run s.yaml --quiet --verbose -d 3s", `met +raft +response.p50<=2ms +2.00ms`, `met +raft +response.p50>=2ms`,
		`MISSED +raft +response.p50<=1.99ms`, `MISSED +raft +response.p50>=2.01ms`)
}
