// Package multi implements the protocol "multipaxos", in which a stable leader runs phase 1 once for
// all slots and then only phase 2 for each slot (Paxos Made Simple, section 3).
//
// # The path of an entry
//
//  1. Propose encodes the entry once, into the leader's in-memory log, under the leader's ballot.
//  2. The next Ready uses that encoding as the body of a WAL record and of one accept per peer.
//  3. An acceptor verifies the entry and, if its promise allows, stores it, even if earlier slots
//     are missing. It logs the entry in its next Ready and acknowledges it after Persisted.
//  4. The leader counts the acceptances of each slot, including its own once that is durable. An
//     entry is chosen when q2 replicas have accepted it. Chosen entries are delivered in order.
//  5. The followers learn that the entry is chosen from the next accept or heartbeat.
//
// # Files
//
//   - replica.go: the replica's state, and the dispatch of inputs
//   - candidate.go: pre-vote, phase 1a and the adoption of reported values
//   - leader.go: proposing and counting acceptances
//   - replicate.go: phase 2a, flow control, retransmission and replies to fetches
//   - acceptor.go: phases 1b and 2b
//   - slow_disk.go: how a slow disk is told from a hung one
//   - learner.go: commit notices, gap reports and in-order delivery
//   - history.go: the memberships of the log, and their encoding in snapshots
//   - reconfigure.go: how a leader carries out a membership change
//   - dismiss.go: when former voters may campaign, and how they are stopped
//   - transfer.go: handing over the leadership
//   - reads.go: reads outside the log, on top of package readindex
//   - log.go, recovery.go: the in-memory log, WAL records, checkpoints, replay and snapshots
//   - wire.go, ready.go: the message format and the output
//   - inspect.go, guide.go: the text of transcripts and help
//
// testdata/scripts has annotated transcripts of typical runs.
package multi
