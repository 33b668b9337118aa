//go:build long && linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// TestLongSimulationMemory checks the peak memory of the two runs in results/profiles.md.
func TestLongSimulationMemory(t *testing.T) {
	program := built(t, "")
	for mib, args := range map[int64][]string{
		400: {"-n", "101", "-d", "5s"},
		250: {"--rate", "10k/s", "-d", "31s", "--fault", "crash follower every 100ms for 20ms"},
	} {
		run := exec.Command(program, append([]string{"run", "--quiet"}, args...)...)
		if err := run.Start(); err != nil {
			t.Fatal(err)
		}
		peak := peakMemory(run.Process.Pid) >> 20
		if err := run.Wait(); err != nil || peak == 0 || peak > mib {
			t.Errorf("%v used %d MiB, want at most %d; error %v", args, peak, mib, err)
		}
	}
}

// peakMemory waits for a child process to end and returns its peak resident size in bytes. The
// figure in its rusage would be at least that of this process.
func peakMemory(pid int) (peak int64) {
	for ; ; time.Sleep(10 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		_, rest, _ := strings.Cut(string(status), "VmHWM:")
		var kib int64
		if _, err := fmt.Sscan(rest, &kib); err != nil {
			return peak
		}
		peak = kib << 10
	}
}
