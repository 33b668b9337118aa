package replica

import "github.com/consbench/consbench/bench/smr"

// A checkpoint writes the entries that follow its snapshot again. Under a backlog, these can fill two windows, which
// would take a third of the bandwidth of a disk that is already behind. The snapshot is therefore put off until the
// log is much longer than its checkpoint.
const (
	// logPerCheckpoint keeps the repeated entries to about 6% of the writes.
	logPerCheckpoint = 16
	// mostWindows bounds the log that a backlog can cause, in multiples of the group's window.
	mostWindows = 2 * logPerCheckpoint
	// If every replica proposes, each has its own window. Only this many count, because the logs of a cluster would
	// otherwise grow with the square of its size.
	mostProposers = 3
)

// diskBacklog measures how many bytes a group logs while it waits for one sync. It predicts the size of the first
// checkpoint of a backlog, about which the previous checkpoint says nothing.
type diskBacklog struct {
	awaited uint64 // the number of the Ready whose sync is being measured
	bytes   uint64 // logged by that Ready and the later ones
	peak    uint64 // the highest value of bytes since the last checkpoint
}

// logged counts a Ready that needs a sync. durable is the number of the last durable Ready.
func (b *diskBacklog) logged(rd *smr.Ready, durable uint64) {
	if durable >= b.awaited {
		b.awaited = rd.Number
		b.bytes = 0
	}
	b.bytes += recordBytes(rd.Records)
	b.peak = max(b.peak, b.bytes)
}

func recordBytes(records []smr.Record) (n uint64) {
	for i := range records {
		n += uint64(len(records[i].Head) + len(records[i].Body))
	}
	return n
}

// worthCheckpoint returns how far a log on disk must grow to justify its next checkpoint.
func (s *snapshotter) worthCheckpoint() uint64 {
	if s.file == nil { // Writing to memory takes no bandwidth.
		return s.kept
	}
	window := s.g.Core.Inflight
	if share := s.g.Core.Share; share != nil {
		window = share.Window
	}
	if s.g.Protocol.Nearest {
		window *= min(len(s.g.Core.Peers), mostProposers)
	}
	// The checkpoint has the entries that waited before the snapshot, and those that arrive during its sync.
	expected := max(s.kept, 2*s.backlog.peak)
	bounded := min(logPerCheckpoint*expected, mostWindows*uint64(window))
	return max(bounded, s.kept)
}
