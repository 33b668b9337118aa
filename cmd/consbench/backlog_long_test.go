//go:build long

package main

import (
	"testing"

	"github.com/consbench/consbench/bench/builtin"
)

// TestLongDiskWorksOffABurst checks that a disk with room for 2,400/s needs 5.6 s for a backlog of 8,000 commands.
func TestLongDiskWorksOffABurst(t *testing.T) {
	runLine(t, 0, "run --rate-file 'every 5s: 1000 4000 1000 1000' --size 4KiB --disk-bandwidth 10MB/s",
		"fell behind the recorded load from 5.00s to 15.")
}

// TestLongBacklogIsWrittenOnce keeps the window full for as long as the disk needs for several of the longest logs.
func TestLongBacklogIsWrittenOnce(t *testing.T) {
	const flags = "--clients 256 --size 4KiB --window 256KiB --retain 512KiB --disk-bandwidth 10MB/s -d 6s -p "
	for _, p := range builtin.Protocols() {
		longestLog := uint64(32 * 256 << 10)
		if p.Nearest {
			longestLog *= 3
		}
		most := 1.03 + 2.5/32      // the headers, and a checkpoint of about two windows for each 32
		if p.PartialOrder != nil { // It also keeps three rounds of executed instances, until all replicas agree on them.
			most += 3.0 / 32
		}
		run, _ := runWithReport(t, flags+p.Name)
		totals := &run.Totals
		if written := float64(totals.LogBytes) / float64(3*4096*totals.Commits); written > most {
			t.Errorf("%s writes each command %.2f times", p.Name, written)
		}
		// Each replica's last log has no snapshot yet. A quarter allows for the checkpoints and the entries in flight.
		if log := totals.LogBytes / (totals.Snapshots + 3); log > longestLog*5/4 {
			t.Errorf("%s logs %d bytes for each snapshot", p.Name, log)
		}
	}
}
