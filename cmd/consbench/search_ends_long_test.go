//go:build long

package main

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongSearchConfirmsBothEnds has searches whose ordinary runs are misleading. The ranges are narrow to save time.
func TestLongSearchConfirmsBothEnds(t *testing.T) {
	nightly.Only(t)
	for name, c := range map[string]struct {
		flags       string
		least, most float64
	}{
		// With the default seed, a pause near the end looks like overload from 5,360/s on. Long runs meet the limit up
		// to about 7,300/s, and the answer may be lower by the precision.
		"false overload": {
			"--like etcd --disk-bandwidth 125MB/s --sync-latency 2ms --size 4KiB " +
				"--over rate=5.42k..8k --precision 10% --find-max 'p99<=50ms'",
			6600, 7500,
		},
		// The link carries about 930/s. Up to 985/s, the lag grows too slowly for a run of 5s to show it.
		"growing lag": {
			"--leader 1 --size 1KiB --fault 'slow 1MB/s node 3 at 0s' --over rate=900..985 --find-max 'lag.max<=1s'",
			900, 930,
		},
		// The state machine applies 5,000/s, so at that rate the backlog of the outage never drains.
		"no spare capacity": {
			"--apply-latency 200us --fault 'crash leader at 2s for 2s' -d 10s --over rate=4.92k..5.02k --find-max 'p99<=500ms'",
			4900, 4990,
		},
		// A probe has no faults, so only a long run shows that the slow links carry about 955/s.
		"growing backlog": {
			"--size 1KiB --fault 'slow 1MB/s all at 1s' --over rate=900..1k --precision 5% --find-max 'p50<=1s'",
			900, 955,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			curve := search[result.Sweep](t, "sweep "+c.flags).Curves[0]
			found := curve.Found
			if found.Value == "" {
				t.Fatalf("found nothing: %s", curve.Points[0].Why)
			}
			rate := *curve.PointAt(found.Value).Number
			if rate < c.least || rate > c.most || found.IsUnconfirmed() || found.Uncertain != nil {
				t.Errorf("found %+v, want %g/s to %g/s without a mark", *found, c.least, c.most)
			}
		})
	}
}
