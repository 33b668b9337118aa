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
