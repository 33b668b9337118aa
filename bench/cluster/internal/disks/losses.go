package disks

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// loss is a power loss of one node.
type loss struct {
	node     smr.NodeID
	at       smr.Time // since the start of the measured period
	wallTime time.Time

	uncopied error      // why it was only a crash; the other fields are then empty
	inexact  []string   // the files that may have kept unsynced writes from before the stall
	files    []lostFile // all that were not empty
	used     inexactSyncs
}

// inexactSyncs says which kinds of sync a node has called that may keep more here than on a real disk.
type inexactSyncs struct {
	allFiles  bool // one that counted for all files
	mapping   bool // msync
	fileRange bool // sync_file_range
}

// omissions returns what a power loss cannot check after these syncs.
func (used inexactSyncs) omissions() (all []result.Omission) {
	add := func(applies bool, check, reason string) {
		if applies {
			all = append(all, result.Omission{Check: check, Extent: result.OmissionSkipped, Reason: reason})
		}
	}
	add(used.allFiles, "which files are synced",
		"a node called sync or syncfs, or synced a file that consbench could not identify, which counted for all its files")
	add(used.mapping, "ranges of msync", "each call counted for the whole mapped file")
	add(used.fileRange, "overwrites with sync_file_range",
		"each call that waits made them durable, but a volatile write cache or a copy-on-write file system can lose them")
	return all
}

// lostFile says what a power loss did to a file.
type lostFile struct {
	name      string // within the data directory
	discarded int64  // in bytes
	err       error  // why that number may be too low
	lastSync  string // in words
}

func (s *Set) recordLoss(l *loss) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.losses = append(s.losses, l)
}

// completeLosses returns the power losses so far, when their files have been compared.
func (s *Set) completeLosses() []*loss {
	s.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.losses
}

// reportLosses adds the discarded bytes to the faults of a result, and what was not tested to its verdict.
func (s *Set) reportLosses(o *cluster.Outcome, run *result.Run) {
	losses := s.completeLosses()
	for _, l := range losses {
		l.addTo(run.Faults)
		for _, omission := range l.used.omissions() {
			if !slices.Contains(run.Verdict.Omissions, omission) {
				run.Verdict.Omissions = append(run.Verdict.Omissions, omission)
			}
		}
	}
	if omission, has := omissionOf(losses); has {
		run.Verdict.Omissions = append(run.Verdict.Omissions, omission)
		if omission.Extent == result.OmissionSkipped { // A brief report does not give the reasons of omissions.
			o.Warn(result.WarnRemark, omission.Reason)
		}
	}
}

// addTo adds the discarded bytes to the fault that caused the loss.
func (l *loss) addTo(faults []result.Fault) {
	for i := range slices.Backward(faults) {
		f := &faults[i]
		isCause := f.Action == fault.PowerLoss.String() && f.At <= int64(l.at) && slices.Contains(f.Nodes, uint32(l.node))
		if !isCause {
			continue
		}
		if f.Discarded == nil {
			f.Discarded = new(int64)
		}
		for _, file := range l.files {
			*f.Discarded += file.discarded
		}
		return
	}
}

// omissionOf describes the power losses that could not discard all that they should.
func omissionOf(losses []*loss) (o result.Omission, has bool) {
	o = result.Omission{Check: "loss of unsynced writes", Extent: result.OmissionSampled}
	var reasons []string
	add := func(some []*loss, format string, args ...any) {
		reasons = append(reasons, fmt.Sprintf("in %d of %d power losses, ", len(some), len(losses))+fmt.Sprintf(format, args...))
	}
	if empty := lists.Filter(losses, func(l *loss) bool { return l.uncopied == nil && len(l.files) == 0 }); len(empty) > 0 {
		if len(empty) == len(losses) {
			o.Extent = result.OmissionSkipped
			o.Reason = "the power losses tested nothing, because the data directories held no data; files elsewhere keep all their writes"
			return o, true
		}
		add(empty, "the node's data directory held no data")
	}
	if crashes := lists.Filter(losses, func(l *loss) bool { return l.uncopied != nil }); len(crashes) > 0 {
		add(crashes, "a node kept all its files, because %v", crashes[0].uncopied)
	}
	if partial := lists.Filter(losses, func(l *loss) bool { return len(l.inexact) > 0 }); len(partial) > 0 {
		add(partial, "a file such as %q may have kept unsynced writes (see the limits in docs/your-system/power-loss.md)", partial[0].inexact[0])
	}
	o.Reason = strings.Join(reasons, "; ")
	return o, len(reasons) > 0
}

// describe returns a paragraph for the evidence of a run.
func (l *loss) describe() string {
	heading := fmt.Sprintf("%v lost power at %.3fms", l.node, float64(l.at)/1e6)
	if l.uncopied != nil {
		return fmt.Sprintf("%s, but kept all its files, because %v.", heading, l.uncopied)
	}
	var lines []string
	for _, file := range l.files {
		switch {
		case file.err != nil:
			lines = append(lines, fmt.Sprintf("  %v: %s, could not be compared (%v), %s", l.node, file.name, file.err, file.lastSync))
		case file.discarded > 0:
			size := workload.Count(uint64(file.discarded))
			lines = append(lines, fmt.Sprintf("  %v: %s, %s B discarded, %s", l.node, file.name, size, file.lastSync))
		}
	}
	if len(lines) == 0 {
		return heading + ", which discarded no data."
	}
	if l.used.fileRange {
		lines = append(lines, "  The node called sync_file_range, which makes only overwrites of synced blocks durable.")
	}
	return heading + ":\n" + strings.Join(lines, "\n")
}
