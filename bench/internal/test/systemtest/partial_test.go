package systemtest

import (
	"testing"
	"time"
)

// TestEachFaultHasItsOwnOutage: what one of several crashes costs is not what the next one
// costs, though that one's outage begins before it, with the last acknowledgement.
func TestEachFaultHasItsOwnOutage(t *testing.T) {
	for _, p := range withLeader {
		c := virtual(p)
		c.Nodes, c.Duration, c.Faults = 5, 3200*time.Millisecond, []string{"crash leader every 700ms for 300ms"}
		r := run(t, c)
		if len(r.Faults) != 4 || len(r.Elections) != 4 {
			t.Fatalf("%s: %d faults, %d elections", p, len(r.Faults), len(r.Elections))
		}
		for i, f := range r.Faults {
			until := *r.Elections[i].FirstCommit - f.At // then it is answered
			if off := time.Duration(f.Unavailable - until); off < 0 || off > 5*time.Millisecond {
				t.Errorf("%s, seed %d: crash %d: unavailable for %v, the first commit came after %v", p, c.Seed, i, time.Duration(f.Unavailable), time.Duration(until))
			}
		}
	}
}

// TestCoordinatedOmissionInARun: an open loop charges a stall to every command that
// was due in it. With one command every 10 ms and a pause of the leader for S that
// begins between two of them, the k-th of the stall waits S - (k + 1/2) 10 ms longer
// than the round trip: S/2 in the mean.
func TestCoordinatedOmissionInARun(t *testing.T) {
	const stall, gap = 100 * time.Millisecond, 10 * time.Millisecond // shorter than any election timeout
	c := virtual("raft")
	c.Rate, c.Arrival, c.Inflight = float64(time.Second/gap), "constant", 64
	c.Delay, c.Jitter = time.Millisecond, 0
	c.Faults = []string{"pause leader at 1005ms for 100ms"}
	r := run(t, c)
	const trip = 2 * time.Millisecond
	n, late := float64(c.Duration/gap), float64(stall/gap)
	want := float64(trip) + late*float64(stall)/2/n
	l := r.Latency.Response
	if l.Count != uint64(n) || *l.Max != int64(stall-gap/2+trip) || *l.Mean != want {
		t.Errorf("%d responses, mean %.0f ns, max %d; want %g, mean %.0f, max %d", l.Count, *l.Mean, *l.Max, n, want, int64(stall-gap/2+trip))
	}
}
