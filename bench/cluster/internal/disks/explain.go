package disks

import (
	"fmt"
	"regexp"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// ringDenial is what reports say if a node has asked for an io_uring.
const ringDenial = "consbench answered io_uring_setup with ENOSYS, because disk faults cannot follow io_uring"

// Evidence returns paragraphs about what the disks did that may explain a failed run.
func (s *Set) Evidence() []string {
	if s == nil {
		return nil
	}
	paragraphs := lists.Map(s.completeLosses(), (*loss).describe)
	if s.deniedRing.Load() {
		paragraphs = append(paragraphs, ringDenial+".")
	}
	return paragraphs
}

// recordRingDenial records that a node did not get an io_uring.
func (s *Set) recordRingDenial() {
	if !s.isMeasuring() {
		s.deniedRingAtStart.Store(true)
	}
	s.deniedRing.Store(true)
}

// mentionsEINTR matches how common languages print that error.
var mentionsEINTR = regexp.MustCompile(`(?i)\bEINTR\b|interrupted system call|InterruptedError|(errno|os error)[ :=]*4\b`)

// Blame returns the error for a node that has exited or hung, which failure describes with the node's last output. If
// the interception is the likely cause, the error does not wrap failure, so that it does not count against the node.
func (s *Set) Blame(id smr.NodeID, failure error) error {
	if s == nil {
		return failure
	}
	var cause string
	worksWithoutRing := s.deniedRingAtStart.Load() && s.isMeasuring()
	switch {
	case mentionsEINTR.MatchString(failure.Error()):
		cause = "failed with EINTR, probably because a signal can interrupt a call that consbench intercepts; " +
			"install its signal handlers with SA_RESTART, or repeat the call"
	case s.deniedRing.Load() && !worksWithoutRing:
		cause = "seems to need io_uring, which can make data durable without a sync call; " +
			"it failed after io_uring_setup was answered with ENOSYS"
	case s.sawSync.Load() && !s.hasLostPower(id):
		const advice = "If it fails only with disk faults or --sync-latency, a signal may have interrupted a sync " +
			"that consbench intercepted (see docs/your-system/power-loss.md)."
		return fmt.Errorf("%w\n%s", failure, advice)
	default:
		return failure
	}
	if !s.control.Faults {
		return fmt.Errorf("--sync-latency: %v %s\n%v", id, cause, failure)
	}
	return fmt.Errorf("--fault: %w: %v %s\n%v", cluster.ErrDiskControl, id, cause, failure)
}

func (s *Set) hasLostPower(id smr.NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return lists.Count(s.losses, func(l *loss) bool { return l.node == id }) > 0
}
