// Package raft implements Raft as a deterministic state machine behind [smr.Core].
//
// The algorithm follows Ongaro and Ousterhout, "In Search of an Understandable Consensus
// Algorithm" (extended version, 2014). Section and figure numbers in comments refer to
// that paper. Pre-vote, check-quorum, membership changes, leadership transfer and the
// leader's parallel disk write come from Ongaro's dissertation, "Consensus: Bridging Theory
// and Practice" (2014). DESIGN.md maps the rules to the code and lists the differences.
//
// # Files
//
//   - raft.go: the server's state, role changes and message dispatch.
//   - follower.go: the receiver side of AppendEntries and RequestVote.
//   - candidate.go: pre-vote rounds and elections.
//   - rival.go: a new leader that a late candidate has deposed.
//   - leader.go: proposals, replies and the commit rule.
//   - replicate.go: what the leader sends, within the limits of flow control.
//   - reorder.go: a follower's buffer for entries that arrive early.
//   - progress.go: the leader's view of each peer.
//   - members.go: the membership in force, its quorums, and who may campaign.
//   - reconfigure.go: the leader's part in a membership change.
//   - transfer.go: leadership transfer.
//   - reads.go: reads outside the log, on top of package readindex.
//   - log.go: the in-memory log.
//   - ready.go: the output of the core: records, messages and committed entries.
//   - recovery.go: log replay and snapshots.
//   - message.go, wire.go: the messages and their encoding.
//
// # The path of an entry
//
// Propose encodes the entry once, into the in-memory log. The next Ready returns that
// encoding as the body of a log record and of one message per peer. A follower verifies
// the message, copies the entries into its own log, returns them as a record in its next
// Ready, and acknowledges them after Persisted. When the entry is durable on a majority,
// the leader returns it in Ready.Committed. The leader counts itself only once its own
// write is durable. Followers learn the commit index from the next append or heartbeat,
// so a commit costs two messages per follower.
package raft
