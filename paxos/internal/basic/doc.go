// Package basic implements the protocol "paxos", in which every slot of the log is an independent
// instance of single-decree Paxos and takes both phases.
//
// The files, in reading order:
//
//   - replica.go: the replica's state and its in-memory log
//   - propose.go: the proposer, which is also the distinguished learner
//   - step.go: the acceptor, and the dispatch of incoming messages
//   - ready.go: replies and other outgoing messages
//   - flow.go: flow control and the retransmission of requests
//   - slow.go: how a proposer finds out that it is too slow to compete
//   - timers.go, alarms.go, rtt.go: time estimates, new ballots, catch-up and filling gaps
//   - log.go: WAL records, checkpoints and recovery
//   - message.go, wire.go: the message format
//   - inspect.go, guide.go: the text of transcripts and help
//
// Package leaderless has the failure detector and the pacer.
// testdata/scripts has annotated transcripts of typical runs.
package basic
