// Package roles implements the three roles of single-decree Paxos, as described in Lamport, "Paxos
// Made Simple" (2001):
//
//   - An [Acceptor] promises and accepts (section 2.2).
//   - A [Proposer] runs the two phases of one [Ballot] (section 2.2).
//   - A [Learner] finds out that a value is chosen (section 2.3).
//
// The roles deal only with ballots and replicas, so basic Paxos and Multi-Paxos share them. Values are stored
// in the in-memory log (bench/smr/window) and identified by their slot. The roles do no I/O. The protocol that
// uses them makes each promise and acceptance durable before it replies.
//
// The example shows how to run one instance with them.
package roles
