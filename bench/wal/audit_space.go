package wal

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// idle reports whether log is on a working simulated device that has nothing to do.
func idle(log *Disk) bool {
	return log.dev.virtual() && log.err == nil && !log.fault.stalled && log.dev.next() == smr.Never
}

// checkObsolete returns an error if the device is idle although it has files that no recovery needs.
func checkObsolete(log *Disk) error {
	if !idle(log) {
		return nil
	}
	r, snapshots, _, err := survey(log.store)
	if err != nil {
		return err
	}
	needed := 1 // checkpoints
	if log.opts.Groups > 1 {
		needed = 2
	}
	obsolete := len(r.detached)
	for _, h := range slices.Backward(r.heads) {
		if needed == 0 {
			obsolete++
		} else if h.flags&flagBaseline != 0 {
			needed--
		}
	}
	if obsolete > 0 || len(snapshots) > 1 {
		return fmt.Errorf("the log does not remove obsolete files (segments: %d, snapshots: %d)", obsolete, max(len(snapshots)-1, 0))
	}
	return nil
}

// checkReclaimed returns an error if the epoch of an idle shared log is more than twice as large as its
// limit. It counts the live data itself.
func checkReclaimed(d *diskMux) error {
	live := 0
	for i := range d.groups {
		g := &d.groups[i]
		frames := g.records.len() + len(g.image) + 1
		live += int(g.end-g.base) + g.image.Size() + frames*frameSize(tagSize)
	}
	limit := max(int64(live)*int64(d.log.opts.Limits.Reclaim)/100, d.log.opts.Segment)
	if epoch := int64(d.log.linear - d.log.latest.linear); epoch > 2*limit {
		return fmt.Errorf("the shared log does not reclaim space: its epoch has %d B for %d B of live data", epoch, live)
	}
	return nil
}
