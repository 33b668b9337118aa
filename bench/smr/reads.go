package smr

import "slices"

// ReadMode names a way to serve reads. Section numbers refer to Ongaro's dissertation.
type ReadMode string

// The read modes. All except ReadStale are linearizable.
const (
	// ReadLog replicates each read as a part of a log entry, like a write. Every protocol
	// supports it.
	ReadLog ReadMode = "log"

	// ReadIndex serves a read at the leader, once a quorum has confirmed its leadership in a
	// round that started after the read arrived (section 6.4). Nothing is written to disk.
	ReadIndex ReadMode = "index"

	// ReadLease serves a read at the leader without any message while the leader holds a lease
	// (section 6.4.1), and like ReadIndex otherwise. It is safe only if the rate of every
	// clock is within Config.MaxClockDrift of real time.
	ReadLease ReadMode = "lease"

	// ReadFollower serves a read at any replica. A follower asks the leader for a read index,
	// and responds once it has applied that index (section 6.4).
	ReadFollower ReadMode = "follower"

	// ReadStale serves a read from the state of any replica, however old that state is. The core
	// sees no reads, but see [Config.AnnouncesCommits].
	ReadStale ReadMode = "stale"
)

// ReadModes returns all read modes.
func ReadModes() []ReadMode {
	return []ReadMode{ReadLog, ReadIndex, ReadLease, ReadFollower, ReadStale}
}

// OutsideLog reports whether reads bypass the log. The zero ReadMode means ReadLog.
func (m ReadMode) OutsideLog() bool { return m != "" && m != ReadLog }

// NeedsIndex reports whether the mode needs a [ReadIndexer].
func (m ReadMode) NeedsIndex() bool { return m == ReadIndex || m == ReadLease || m == ReadFollower }

// AnyReplica reports whether every replica serves reads, so that clients use the nearest one.
func (m ReadMode) AnyReplica() bool { return m == ReadFollower || m == ReadStale }

// ServesReads reports whether the protocol supports the read mode.
func (p *Protocol) ServesReads(m ReadMode) bool {
	if p.Service != nil {
		_, ok := p.Service.Consistency(m)
		return ok
	}
	return !m.OutsideLog() || slices.Contains(p.ReadModes, m)
}

// AnnouncesCommits reports whether a core should tell its peers of a commit at once, because they serve
// stale reads. Otherwise the news may wait for the next entry or heartbeat, which saves messages.
func (c *Config) AnnouncesCommits() bool { return c.ReadMode == ReadStale }

// LeaseTime returns how long a lease lasts on the leader's clock. It starts when the leader
// sends a message that a quorum then acknowledges. Each voter in that quorum refuses to help
// elect another leader for ElectionMin on its own clock, which may be as fast as the leader's
// is slow.
func (c *Config) LeaseTime() Time {
	return Time(float64(c.ElectionMin) * (1 - c.MaxClockDrift) / (1 + c.MaxClockDrift))
}

// ReadTag identifies a read request on the replica that made it. Within an incarnation, tags
// start at 1 and increase.
type ReadTag uint64

// ReadIndexer is an optional interface for a Core that serves linearizable reads without
// appending them to the log. Config.ReadMode says how.
type ReadIndexer interface {
	// RequestRead asks for a read index on behalf of all reads that have reached the replica so
	// far. A read index is a committed log index that is at least as high as that of every entry
	// that was committed, on any replica, before the request.
	//
	// The core must resolve each request in Ready.Reads within a few election timeouts, unless
	// the replica crashes first. It checks its lease against the time passed to Ready, so the
	// replica must read that time from the clock after the reads have arrived.
	RequestRead(tag ReadTag)
}

// ReadResult resolves all pending read requests whose tags are at most Tag.
type ReadResult struct {
	// Tag is the newest request that the result covers.
	Tag ReadTag

	// Index is the read index. The replica serves the reads once it has applied this index.
	Index uint64

	// Refused is true if the core cannot provide a read index, for example because it knows no
	// leader. Clients then retry the reads, and Index is 0.
	Refused bool
}

// Leaseholder is an optional interface for a Core that serves reads under a lease. With it, consbench
// check verifies that no rival is elected during a lease, and consbench play shows the lease.
type Leaseholder interface {
	// LeaseEnd returns the time on the replica's clock at which its lease ends. It returns 0 if the
	// replica has had no lease in its current term, and Never if it needs no other voter for one.
	LeaseEnd() Time
}
