//go:build long

package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
)

// runFlags runs a configuration whose flag names and values are separated by commas.
func runFlags(t *testing.T, flags string) *result.Run {
	t.Helper()
	return runReplayable(t.Context(), t, configFromFlags(t, strings.Split(flags, ",")))
}

// TestLongBurstOnAFreeLink checks that pacing either costs nothing or is reported.
func TestLongBurstOnAFreeLink(t *testing.T) {
	const burst = "protocol,multipaxos,groups,2,delay,20ms,size,4KiB,phase,steady 100/s for 2s,phase,steady 10k/s for 500ms"
	for link, paced := range map[string]bool{"": false, ",bandwidth,1Gbit/s": false, ",fault,slow 1Gbit/s all at 0s": true} {
		r := runFlags(t, burst+link)
		p99 := time.Duration(*r.Latency.Response.P99)
		if r.Warned(result.WarnPacing) != paced || !paced && p99 > 42*time.Millisecond {
			t.Errorf("%q: p99 is %v with a round trip of 40ms, and the warnings are %q", link, p99, r.Warnings)
		}
	}
}

// TestLongPacingKeepsBatches uses one sync per entry, so small entries would limit the throughput.
func TestLongPacingKeepsBatches(t *testing.T) {
	r := runFlags(t, "protocol,multipaxos,groups,16,clients,2048,bandwidth,20Mbit/s,"+
		"think-time,0s,sync-latency,3ms,storage,disk,fsync,always,duration,2s")
	if r.Throughput < 24_000 {
		t.Errorf("the throughput is %.0f/s, want about 26,000/s", r.Throughput)
	}
}

// TestLongElectionsOnAThinLink uses links that cannot carry the campaigns of all groups at once.
func TestLongElectionsOnAThinLink(t *testing.T) {
	const flags = "sleep,true,active-groups,1,rate,20/s,bandwidth,1Mbit/s,duration,20s,fault,partition {1} | {2} | {3} at 1s for 1s"
	for _, p := range builtin.WithLeader() {
		for groups, limit := range map[string]time.Duration{"200": 4 * time.Second, "300": 5 * time.Second, "1000": 15 * time.Second} {
			r := runFlags(t, flags+",protocol,"+p.Name+",groups,"+groups)
			if s := r.Faults[0].GroupRecovery; s.Count == 0 || s.Never > 0 || time.Duration(s.Max) > limit {
				t.Errorf("%s with %s groups: recovery %+v, want all within %v", p.Name, groups, s, limit)
			}
		}
	}
}

func TestLongRegionsReturnToOneProposer(t *testing.T) {
	r := runFlags(t, "protocol,paxos,topology,wan5,rate,100/s,duration,2m,fault,crash leader at 2s for 1500ms,seed,2")
	if median := time.Duration(*r.Latency.Response.P50); median > 220*time.Millisecond {
		t.Errorf("the median response time is %v, want about 212ms", median)
	}
}

func TestLongDistantRegionIsNoOutage(t *testing.T) {
	r := runFlags(t, "groups,2,topology,wan5,rate,5k/s,duration,3s")
	// Each region sends a command to each group about every 2 ms.
	if outage := time.Duration(r.Unavailable); outage > 30*time.Millisecond {
		t.Errorf("a group was unavailable for %v without a fault, want only the time between two commands", outage)
	}
}

// TestLongOutageEndsWithRecovery checks that new leaders do not propose their whole backlogs at once.
func TestLongOutageEndsWithRecovery(t *testing.T) {
	r := runFlags(t, "groups,100,size,1KiB,rate,5k/s,duration,15s,fault,slow 300kB/s all at 1s")
	outage, recovery := time.Duration(r.Unavailable), time.Duration(r.Faults[0].GroupRecovery.Max)
	if outage > recovery+time.Second {
		t.Errorf("all groups had a leader after %v, but one was unavailable for %v", recovery, outage)
	}
}
