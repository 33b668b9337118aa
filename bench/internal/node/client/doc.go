// Package client implements the load generator. One [Worker] drives thousands of logical
// clients from a single event loop. Clients are rows in arrays, so there is no goroutine,
// channel or map entry per client or command.
//
// Each client is a session with a sliding window of Inflight commands, which starts at its
// oldest unacknowledged command. In a closed loop, a client sends its next command as soon
// as its window has room, or after a pause (think.go).
// In an open loop, an arrival process sets each command's intended
// send time, independently of the responses. A command that finds no free client waits, and
// its response time is still measured from the intended time. This avoids coordinated
// omission.
//
// If the membership can change, the leader tells the workers who the members are, and repeats that
// notice once per minimum election timeout. A worker that knows only dead or removed replicas
// therefore still finds the cluster. Retries go only to voters, and redirects are followed only to
// members. Gets that any replica can serve are spread over the nearest voters and the learners that
// have caught up. A learner has caught up once it has applied what the leader had committed at its
// previous notice.
//
// A worker keeps sessions and retry state for each consensus group (group.go). Within a group, the
// sessions that send to the same replica share a route (routing.go).
//
// Each worker returns a [Record] of what happened to its commands. The correctness checks
// compare it with the session tables of the replicas.
//
// # Runs
//
// New commands (open.go, send.go) and their responses (done.go) are processed in runs of up to 64. A run needs one
// reservation in a replica's queue and one update of the open commands. Each step is a short loop over the run, and
// the steps for keys, sizes and traces are skipped as a whole. A single command or a retry is a run of one.
//
// # Routing
//
// Routing decides only where clients start, and which replica is the next one:
//
//   - With a leader, clients start at the announced leader. The next replica is the one that a refusal names.
//     Probes go to each voter in turn.
//   - Without a leader, they start at one replica, or at all of them with --proposers all, and continue in the same
//     way. Several load generators that use one proposer try the replicas in the same order, so they meet again
//     after a failover.
//   - If the protocol sets Nearest, they start at the nearest replica, spread evenly over equally near ones. The
//     next replica is the next by distance.
//
// # Forwarding
//
// The clients of a leader can mark their commands, so that a follower forwards them and responds in its own name
// (forward.go). The rules for retries then apply to that follower.
//
//   - With ForwardAlways, they mark all commands, and route them like the clients of the nearest replica.
//   - With ForwardAuto, they mark them while the connection to the replica that was last named as the leader is cut. They
//     learn of a cut at once. They then probe all replicas that they can reach, every T/4, and move to the first that
//     answers. They return to the leader when the cut ends.
//
// # Retries
//
// One retry policy serves all protocols. A command is resent only if there is evidence that it is not merely
// waiting in a queue. Clients that move to another replica resend their open commands there.
//
// T is Options.RetryAfter. A run sets it to the maximum election timeout, or to five round trips and four syncs if
// that is longer. It adds twice the apply latency, and twice the wait that the model of a server adds. R is the
// recent mean response time.
//
// Refusals and new leaders:
//
//   - If their replica refuses a command, the clients move to the next replica at once. This is also how writes
//     leave a slow replica of a leaderless protocol, because such a replica refuses them.
//   - If a refusal leads to no replica, or the clients have been refused more than twice per replica, they start
//     again after T/2.
//   - When a new leader announces itself, the clients move to it. Commands that pass through the log move when it is
//     elected, and other reads when it starts to serve. The clients also leave a replica that was removed.
//   - Clients of the nearest replica follow an announcement only if they have no working replica, or if they send
//     follower reads to the previous leader.
//   - Lease reads stay with the previous leader while it answers within 1 ms, so that a lease that lasts too long
//     is noticed.
//
// Silence:
//
//   - If their replica has been silent for T/2 plus eight times the recent interval between responses, the clients
//     send one command as a probe to each replica in turn. One interval counts as at most twice that time.
//   - The wait for the next probe grows in proportion to the silence, without limit, because a slow replica may still
//     hold the previous one. If a probe is refused, the next one follows at once.
//   - A replica that reports a loss, as it does after a restart, no longer holds its probe. It gets another at once.
//   - A cut between clients and a replica is silent too. When it ends, the connection reports a loss of everything,
//     and that replica gets a probe at once.
//   - Without a leader, no announcement ends the wait. One of the replicas that have refused is therefore probed again
//     at least every T/4. So is a leader that has refused a read, because it may regain its quorum within its term.
//   - If another replica answers, and their own stays silent for a further R (from T/8 to 8T), the clients move.
//
// Overdue commands:
//
//   - If a replica has acknowledged a later command, an earlier one is resent after the longer of 2T and 8R.
//   - If a replica has reported a loss or become the leader, the commands that it had are resent after 2R (at least
//     T/32), unless it is still answering earlier ones. A restarted replica reports the loss of the reads that bypass
//     the log, and in a leaderless protocol that of all commands.
//   - Both of these timeouts double with each retry.
//   - A command at a replica that its clients have left is resent once that replica has been silent for T.
//
// Returning to the nearest replica:
//
//   - While clients of the nearest replica use another one, they repeat an answered command as a trial on the
//     nearer ones, once per T. A replica must commit a command that is new to it before it responds, so the
//     response shows that it can reach a quorum.
//   - They send new commands to the nearest replica that answers the latest trial within the longer of T/4 and 2R.
//   - Trials count neither toward latencies nor as retries, but the replicas count repeated writes as duplicates.
//
// Follower reads and stale reads need further rules, because a slow replica does not refuse them, and no
// announcement replaces a dead one:
//
//   - The clients move if another replica has answered, in a time D, a read that was sent more than T/2 + 4D after
//     one that is still queued at theirs. If some voters have no clients, the factor is at least the number of open
//     reads, because an idle replica is faster than any busy one.
//   - While R exceeds T/2, trials also go to the replicas that the load generator has not heard from for T. Clients
//     that are at their nearest replica send them once per 2R.
//   - With several groups, the clients leave a node that those of another group have left because of its silence.
//
// # Reads, keys and sizes
//
// In a key-value workload, a client numbers its Gets separately from its writes, because only writes enter the
// session tables. Both share its window, in which each kind occupies the places from its oldest unanswered request
// to its newest. The client compares every value that it reads with the write that the response names.
//
// In log mode, Gets are routed and retried together with writes. In the other modes they have their own route and
// their own evidence of progress, because fast reads would make slow writes look lost. Index and lease reads go to
// the leader, and follower and stale reads to the nearest replica.
//
// The write of a read-modify-write is the client's next request in a closed loop. In an open loop, it takes the
// first arrival after the response to the read, so another client may send it.
//
// Load generators in separate processes cannot share one sequence of inserts. In a workload with inserts, each of
// them therefore inserts into and reads from its own share of the keys.
//
// With --conflicts, there is by default the hot key and one key for each command that can be in flight. A closed
// loop gets 16 keys for each such command, up to 100,000, and there are always at least 1,000.
//
// The seed decides the size of each command of each client, and of each initial value. In an open loop, all
// protocols therefore get the same sizes at the same times, unless a client's window is full. Limits on buffers
// assume the largest size. The check of the memory before a run refuses only what cannot fit, so it uses the mean.
package client
