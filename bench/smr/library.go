package smr

import "context"

// Library is the interface to one replica that is implemented by a library such as
// hashicorp/raft. The replica has its own goroutines and transport. A Library can replace a
// [Core] in live runs, but not in simulation.
//
// Its methods must be safe for concurrent use. It may invoke callbacks from any goroutine.
type Library interface {
	// Propose asks the Library to append one entry to the log. The data argument holds the
	// entry, and the Library may keep that slice. The Library must invoke the done callback
	// exactly once, with one of these results:
	//
	//   - the value that Apply returned for the entry on this replica;
	//   - [ErrNotLeader], if the entry was rejected;
	//   - any other error, if the outcome is unknown.
	//
	// The callback may run before Propose returns. While the callback runs, the Library must
	// not hold a lock that Status needs.
	Propose(data []byte, done func(answers []byte, err error))
	// Status returns the replica's current state. It is polled every few milliseconds so
	// that clients learn of a new leader. The Last and Commit fields are ignored, because
	// they may include the library's internal entries.
	Status() Status
	// Stop stops the replica immediately, as a crash would. After Stop returns, the Library
	// must not call its StateMachine, and Propose must fail.
	Stop()
}

// ReadBarrier is an optional interface for a [Library] that serves linearizable reads without
// appending them to the log. LibraryConfig.ReadMode says how. [ReadStale] does not need it.
type ReadBarrier interface {
	// AwaitReadable returns nil once this replica's StateMachine has applied every entry that a
	// client may have seen before the call, through a write or a read on any replica. All reads
	// that were waiting at the time of the call are then served from that StateMachine. After an
	// error, clients retry them.
	//
	// It must return when ctx ends, if not earlier. A replica gets one call at a time. Except in
	// [ReadFollower] mode, it gets a call only if its Status has just shown it as the leader.
	AwaitReadable(ctx context.Context) error
}

// GroupHost is an optional interface for a [Library] that runs several consensus groups on each node.
// The Library that [StartReplica] returns is the node's replica of group 0. Only its Stop method is
// called, and must stop all groups of the node.
//
// The first leader of group g should be Peers[g % len(Peers)]. The load starts as soon as each group
// has a replica whose Status shows it as the leader.
type GroupHost interface {
	// StartGroup is like [StartReplica] for another group of the same node. After each start of the
	// node, it is called for the numbers 1 to LibraryConfig.Groups-1, in that order.
	StartGroup(number int, machine StateMachine) (Library, error)
}

// StateMachine is the application state that a Library replicates. The Library must call
// only one StateMachine method at a time.
type StateMachine interface {
	// Apply applies the next committed entry. The second argument must be true if the entry
	// was proposed on this replica. In that case Apply returns the responses to the entry's
	// commands; otherwise it returns nil.
	Apply(data []byte, proposed bool) (answers []byte)
	// Snapshot returns the state as of the last applied entry. The caller may keep the
	// returned slice.
	Snapshot() []byte
	// Restore replaces the state with a snapshot, which may come from any replica.
	Restore(snapshot []byte) error
}

// StartReplica starts a replica, or restarts it from stable storage after a crash. The
// machine argument is always an empty state machine. If the replica has saved any
// snapshots, the replica must first restore the latest one into that machine. The replica
// must then apply the entries that follow the snapshot.
type StartReplica func(id NodeID, machine StateMachine) (Library, error)

// LibraryConfig is the configuration that all replicas of a Library share.
type LibraryConfig struct {
	// Config holds the protocol settings. Its ID is not set.
	Config

	// Network is "inproc" or "tcp".
	Network string
	// Dir is the directory for the logs of all replicas. If it is set, an entry must be on
	// stable storage before it counts as committed. If it is empty, logs are kept in memory
	// and must survive a Stop and restart of the replica.
	Dir string

	// The remaining fields are for a [GroupHost]. With a single group, Groups, ActiveGroups and Loops are 0.
	Groups       int
	ActiveGroups int  // the groups with lower numbers get commands
	Loops        int  // the number of workers that should run the groups of a node
	SeparateLogs bool // each group should have its own log in Dir
}

// SnapshotAfter returns the total size, in bytes, of the entries that a Library should
// apply between snapshots. For logs on disk, the value is twice Config.Retain, and at least
// 1 MiB. For in-memory logs, it is only 2 MiB, because a longer log does not fit in the CPU
// cache and adds garbage collection work. For example, the etcd and dragonboat libraries
// lose more than half of their throughput if the value is raised from 2 MiB to 32 MiB.
func (c *LibraryConfig) SnapshotAfter() int {
	if c.Dir == "" {
		return 2 << 20
	}
	return max(2*c.Retain, 1<<20)
}
