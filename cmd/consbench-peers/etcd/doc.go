// Package etcd adapts etcd's Raft library to the [smr.Core] interface. The library makes the
// protocol's decisions, and consbench provides the network, the log and the state machine.
//
//   - core.go handles inputs, timers and elections.
//   - ready.go converts the library's output to log records, messages and committed entries.
//   - reads.go serves reads with the library's ReadIndex.
//   - members.go changes the membership with the library's ConfChangeV2.
//   - removed.go keeps former voters from disrupting or blocking elections.
//   - transfer.go transfers the leadership.
//   - recovery.go rebuilds the library's log from records and snapshots.
//   - retention.go decides which applied entries are kept for lagging peers.
//   - storage.go implements the library's in-memory log.
//   - wire.go encodes and decodes messages and records.
//
// # Settings
//
//   - All proposals of one event-loop iteration go into one MsgProp, so that the library sends
//     one message to each follower.
//   - AsyncStorageWrites is on, so a leader replicates entries while it writes them.
//   - MaxSizePerMsg is the capacity of a frame, MaxInflightBytes is twice smr.Config.Inflight, and
//     MaxInflightMsgs is 4096. A run therefore reaches consbench's limits before the library's.
//   - PreVote and CheckQuorum follow the run's settings.
//   - Only a leader is ticked, once per heartbeat interval. A ticked follower would draw its
//     election timeout from a random source that cannot be seeded. Instead, a consbench timer
//     calls Campaign, and the adapter calls ForgetLeader when the leader's lease expires.
//   - Reads use ReadOnlySafe. There is no lease mode, because ReadOnlyLeaseBased trusts a leader
//     until a periodic quorum check fails, which can be after another leader was elected. That
//     option also disables ForgetLeader.
//
// # Membership changes
//
// The library switches to a configuration when the entry is applied ([smr.ChangeOnApply]). A change
// of the voters uses explicit joint consensus: every leader that finds itself in a joint
// configuration proposes to leave it. A change that affects only learners is a single entry.
// StepDownOnRemoval is on. A removed leader does not hand over, so the others wait for an election
// timeout.
//
// The adapter adds four rules to the library's.
//
//   - A replica that is not a voter sends its commit index with a refused vote. Without this, a
//     leader's crash at the end of a joint change can leave the cluster without a leader forever.
//   - A replica responds to a message with a lower term if its own campaigns cannot tell the sender
//     the term, because one of the two is not a voter in its membership.
//   - A replica that has a leader ignores vote requests from replicas that are not members.
//   - A snapshot from before a replica joined is restored as if it listed the replica as a learner.
//
// # Leadership transfer
//
// The library sends MsgTimeoutNow once. The target ignores it during its own pre-vote, and while it
// has a committed membership change that it has not applied. The transfer then fails after an
// election timeout.
package etcd

// version is the library version in go.mod. v3.7.0 allocates several times more per operation.
const version = "v3.6.0"
