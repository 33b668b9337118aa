// Package smrtest is the conformance suite for consensus protocols. It runs any [smr.Core]
// in a small deterministic simulation and checks all of its output. A protocol's package
// needs only one test:
//
//	func TestConformance(t *testing.T) { smrtest.Run(t, raft.Protocol) }
//
// [Toy] is a minimal example protocol that passes the suite, and the directory bench/smr/example
// has one with elections. Run consists of parts that can also be called separately:
// [Script], [Random], [Reads], [Members], [NonVoters], [Deterministic], [Allocs], [Messages]
// and [Latency]. In addition, [FuzzStep] implements a fuzz test.
//
// Run assumes that any majority of replicas can make progress. It also expects a command to
// cost what [smr.Protocol.EntryCost] returns. A protocol with other quorums, or whose cost does not
// fit that form, calls the parts directly.
// For example, chain replication needs all of its replicas:
//
//	smrtest.Random(t, chain.Protocol, 1, 150, smrtest.NeedsAll(), smrtest.Without(smr.LeaderCrashes))
//	smrtest.Messages(t, chain.Protocol, 3, 4)
//	smrtest.Latency(t, chain.Protocol, 3, 4)
//
// When a random schedule fails, the test prints a command that replays it. To run more
// schedules:
//
//	go test ./raft -run Conformance/Random -smrtest.seeds=10000
//
// Scripts are data-driven tests that list commands with their expected output, which "go
// test -rewrite" regenerates. Run selects these directories of this package:
//
//   - testdata/any, for every protocol;
//   - testdata/failover, for protocols that survive the crash of any replica;
//   - testdata/leader, for those among them that hold elections;
//   - testdata/members and testdata/transfer, for those among them with these operations;
//   - testdata/NAME, for the protocol with that name.
//
// # The simulation
//
// A [World] is a cluster of cores in simulated time. It acts as the caller of each core. It
// writes records to a log that becomes durable after a delay, and sends messages over links
// that can lose, duplicate, reorder and delay them. It applies committed entries, takes a
// snapshot when the log has grown, and sends snapshots to peers that need one.
//
// A crash can occur between any two steps of an event-loop iteration. It loses unsynced
// records and can cut the log between any two of them, but never inside a checkpoint. A
// restart creates a new core and passes it the latest snapshot and the records since the
// latest durable checkpoint. [NonVoters] also erases entire logs.
//
// The World overwrites every buffer that it passed to a core as soon as the call returns.
// It consumes a core's output before it calls that core again.
//
// # Invariants
//
// The suite checks these properties after every step:
//
//   - One value per slot. All replicas commit the same value at an index, across restarts.
//     That value was proposed, and no proposal is chosen twice. Because the cluster must
//     also make progress after all replicas crash, this shows that committed entries are
//     durable.
//   - One leader per term or ballot, elected only once. A leader that reports smr.Serving
//     knows every entry that was chosen before its election.
//   - Log matching, for protocols that set smr.Protocol.LogMatching.
//   - Legal membership changes. Quorums are counted in the membership in force, which the checker
//     derives from the log. Only voters become leaders, or replicas that may be needed to
//     complete a change: former voters, and those that a candidate has asked for a vote.
//     Each replica reports the membership that its log holds. With joint
//     consensus, a leader makes one change at a time. With α, it proposes in a slot only
//     after phase 1 in the membership of that slot.
//   - Owned slots, for protocols that set smr.Protocol.OwnedSlots. Only the owner proposes a value
//     in a slot, and a no-op never replaces a value that a quorum has accepted.
//   - Partial order, in place of one value per slot for protocols that set smr.Protocol.PartialOrder.
//     All replicas agree on the value and the dependencies of each instance, and execute conflicting
//     instances in the same order. Proposals read and write random keys (see Options.Keys), and the
//     final states are compared per key.
//   - No regression. The term and the commit index never decrease while a replica runs, and
//     a durable term or entry survives a restart.
//   - The contract of package smr, including its ordering rules and size limits. For
//     example, each Tag appears only once in Committed or Lost.
//
// A violation says whether the broken rule concerns safety or only the contract.
//
// The suite also tests that no message is sent before the state it reports is durable. It
// crashes the sender immediately after the send and discards unsynced records, which makes
// a faulty protocol elect two leaders or choose two values. Some schedules are election
// storms designed for this: election timeouts are nearly equal, and voters crash just after
// voting and restart during the same election.
//
// # What a core must tolerate
//
// The World relies on the following, and so may any other caller of a core:
//
//   - Ready and Applied are called during replay, so the log may be larger than the core's
//     memory.
//   - A local snapshot that is superseded by a peer's snapshot is dropped without a call to
//     Snapshotted.
//   - Saving a snapshot takes time, and entries are applied between Meta and Snapshotted.
//     The core keeps those entries for its checkpoint. If it has no room for them, it skips
//     the checkpoint until the next snapshot.
package smrtest
