package synctime

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// enoughSyncs is the size of a sample in which ten syncs lie beyond the p99.
const enoughSyncs = 1000

// source describes the measurement behind a distribution. A field is zero if the measurement does not tell it.
type source struct {
	syncs     uint64        // how many were measured
	writes    uint64        // how many writes they covered
	meanWrite time.Duration // of a write without its sync
	queued    bool          // most requests were issued while others were still in flight
	warnings  []string      // of the Prometheus server that replied
}

// Flaws returns the reasons why the measurement that d was read from may misrepresent its disk, each with a remedy.
func (d *Distribution) Flaws() (flaws []string) {
	s := d.source
	for _, warning := range s.warnings {
		flaws = append(flaws, fmt.Sprintf("data may be missing, because Prometheus warned: %.200q; repeat the query", warning))
	}
	if s.syncs > 0 && s.syncs < enoughSyncs {
		flaws = append(flaws, fmt.Sprintf("the number of measured syncs is only %d, but their p99 needs %s; "+
			"measure the disk for longer", s.syncs, workload.Count(enoughSyncs)))
	}
	const remedy = "run fio with --ioengine=sync --fdatasync=1, and without --direct or --sync"
	writesTakeTime := s.meanWrite > d.Mean()/2
	syncsCoverSeveralWrites := s.syncs > 0 && s.writes/s.syncs >= 2
	switch {
	case s.queued: // The writes wait in the same queue, so their latency proves nothing either.
		flaws = append(flaws, "each sync waited behind other requests, so the disk may be much faster than simulated; "+remedy)
	case writesTakeTime:
		flaws = append(flaws, fmt.Sprintf("a write took %s and its sync %s on average, but only the sync is simulated, "+
			"so the disk is slower than simulated; %s", brief(s.meanWrite), brief(d.Mean()), remedy))
	case syncsCoverSeveralWrites:
		flaws = append(flaws, fmt.Sprintf("each sync covered %d writes, so the sync of one write may be faster than simulated; %s",
			s.writes/s.syncs, remedy))
	}
	return flaws
}

// brief formats a latency with two significant digits.
func brief(latency time.Duration) string {
	step := time.Duration(1)
	for latency/step >= 100 {
		step *= 10
	}
	return workload.FormatDuration(latency.Round(step))
}
