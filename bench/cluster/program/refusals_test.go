//go:build unix

package program_test

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

// logged returns the numbers that a [store] has logged under a name.
func logged(t *testing.T, path, name string) (numbers []int) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); fields[0] == name {
			n, _ := strconv.Atoi(fields[1])
			numbers = append(numbers, n)
		}
	}
	if len(numbers) == 0 {
		t.Fatalf("the node logged no %s", name)
	}
	return numbers
}

// Neither a status nor the traffic shows the new leader, and the old one may still serve reads.
func TestClientsLeaveANodeThatRefusesAllWrites(t *testing.T) {
	for traits, setting := range map[string]string{"hands-over": "read-ratio=50%", "hands-over local": "read-mode=stale"} {
		r := simulateStore(t, traits, "CORRECT", setting)
		slowest := time.Duration(*r.Latency.Write.Max)
		if r.Commands.Acknowledged != r.Commands.Offered || slowest < 150*time.Millisecond || slowest > 200*time.Millisecond {
			t.Errorf("%s: %+v, and a write took %v; want about half of the retry timeout", traits, r.Commands, slowest)
		}
	}
}

// Nothing but its restart shows the clients of the dead n1 that n3 serves them.
func TestClientsProbeARestartedNodeAtOnce(t *testing.T) {
	r := simulateStore(t, "+data_dir hands-over", "CORRECT", "rate=10/s", "read-ratio=100%", "duration=20s",
		"fault=crash {1,2} at 0s; crash node 3 at 0s for 11s")
	if got := time.Duration(r.Unavailable); got > 11100*time.Millisecond {
		t.Errorf("the clients waited for %v, want about the 11s of the crash", got)
	}
}
