//go:build long && linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongSimulationMemory checks the peak memory of a large cluster, and of a run with many restarts.
func TestLongSimulationMemory(t *testing.T) {
	nightly.Only(t)
	program := built(t, "")
	for mib, args := range map[int64][]string{
		400: {"-n", "101", "-d", "5s"},
		250: {"--rate", "10k/s", "-d", "31s", "--fault", "crash follower every 100ms for 20ms"},
	} {
		run := exec.Command(program, append([]string{"run", "--quiet"}, args...)...)
		// Huge pages, which are not used if memory is short, and the setting of .ci/run keep unused memory resident.
		run.Env = append(os.Environ(), "GODEBUG=disablethp=1")
		if err := run.Start(); err != nil {
			t.Fatal(err)
		}
		peak := peakMemory(run.Process.Pid) >> 20
		if err := run.Wait(); err != nil || peak == 0 || peak > mib {
			t.Errorf("%v used %d MiB, want at most %d; error %v", args, peak, mib, err)
		}
	}
}

// TestIntegrationSweepFitsIntoMemory runs a sweep whose simulations would not fit if each CPU ran one.
func TestIntegrationSweepFitsIntoMemory(t *testing.T) {
	nightly.Only(t)
	const script = `ulimit -v 3000000 && exec "$0" sweep --quiet --over nodes=5,7 --repeat 6 --size 16KiB -d 200ms --warmup 0s`
	sweep := exec.Command("sh", "-c", script, built(t, ""))
	// The C library would reserve address space for each thread, up to a limit that depends on the machine.
	sweep.Env = append(os.Environ(), "GOMAXPROCS=16", "MALLOC_ARENA_MAX=1")
	if out, err := sweep.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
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
