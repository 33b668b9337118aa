// Package replica implements the replica, which calls a protocol core. A [Host] owns the network port, the log device
// and the event loop. It runs one [Group] or many. Each owns a protocol core, its proposals, its reads and
// its state machine.
//
// # The event loop
//
// [Host.Turn] runs one event-loop iteration. The host polls and flushes the devices (host.go), and
// calls the group for the other steps (turn.go):
//
//  1. Pass inbound messages to the core or to the snapshot transfer.
//  2. Poll the log and notify the core of what has become durable.
//  3. Request a read index for new reads (reads.go). Batch the other queued commands and
//     propose them (propose.go).
//  4. Call Tick if the core's deadline has passed.
//  5. Process the core's output: append records, send messages and apply committed entries
//     (output.go). A slow state machine applies them in a later iteration (apply_latency.go).
//     With out-of-order commit, answer the chosen commands that need not wait (early.go).
//  6. Take a snapshot if the log has grown enough, and continue snapshot transfers
//     (snapshot.go, snapshot_send.go).
//  7. Flush messages, serve the reads whose read index is applied, flush responses, and publish
//     the replica's status (board.go).
//
// Each iteration polls the log near its start, because a completed sync may be what woke
// the replica. It polls again only after it has written something, because a log in memory
// can make a write durable immediately.
//
// An iteration never blocks. Its start time is an argument, and it reads the clock only to
// measure commit latency and to time leases. The same code therefore runs in live runs and in
// simulation. A simulation can model an event loop that waits for its syncs (blocking.go).
//
// # Queues and batches
//
// A host's mailbox holds 32 MiB of commands. When it is full, further commands wait on their route or in their
// connection, and then at the client. They are never dropped. If stalled groups fill the mailbox, the other groups
// wait too. Responses, repeated reads and messages between replicas are dropped if their queue is full. A result
// counts those in totals.overflowed.
//
// With Options.BatchWait, a proposer holds its commands until they fill a batch or the first has waited that long
// (batch_wait.go). Reads that bypass the log do not wait, and neither do the commands of a follower.
//
// Retries of queued or applied commands are filtered out (retries.go). They never reach the log, so they do not
// count as ignored duplicates.
//
// With plain batching, the results of EPaxos would depend more on the number of clients than on the conflict rate.
// Without batching, it would have a fraction of the throughput of the other protocols. Its replicas therefore
// propose contended commands separately (contention.go).
//
// # Sharing
//
// In a live run in one process, a payload is written once (offer.go). The queue holds only a reference to it, and the
// replica writes it into a block that its core keeps as part of the log. On the in-process network, the followers keep
// the same block. If the logs are in memory too, only the entries in the verified sample get a checksum.
//
// # Forwarding
//
// With Options.Forward, a follower sends the commands that their clients have marked (command.Via) to its leader, and
// passes the responses back (forward.go). It refuses them if it knows no leader. A replica never forwards a command
// that it got from another. Follower reads and stale reads stay where they arrive.
//
// A follower keeps no copy and never retries. If its leader changes, or a gap shows that a message was lost, it tells
// its clients, which resend. The leader proposes a forwarded command like any other (forward_leader.go), so the session
// table ignores duplicates whichever path they took. It returns the response on each of those paths.
//
// A window limits the bytes that the leader has not taken from its queue yet. While it is full, all commands wait in the
// follower's mailbox.
//
// # Several groups
//
// With several groups, steps 2 to 7 run only for those that have input or an expired timer (mux.go).
// Their messages travel in bundles (bundle.go), and the log is asked for one sync per iteration. The host
// divides its budgets among them (share.go), limits how many receive a snapshot at once (mux_recovery.go)
// and publishes the sum of their statuses (mux_status.go).
//
// Idle leaders align their heartbeats. With an interval h, N idle groups on r nodes send 2N(r-1)/h messages per
// second, but each worker loop needs only 2r(r-1)/h frames.
//
// A host estimates the capacity and the queue of its link to each peer (flow.Path), which adds up to 28 bytes to a
// frame. The estimate starts at --bandwidth, which is also its upper bound. If the capacity is unknown, it starts at
// 1 MiB/s, because a high estimate would delay heartbeats and cause elections. The target for the queue is half a
// heartbeat interval, at least 20 ms, and up to twice as much on long routes. New commands wait only if the links to
// a quorum have reached that target, so a slow minority does not hold back commits (mux_pacing.go).
//
// A cluster with one group runs the same steps of [Group] without the mux. Its messages have no bundle
// header, its leader's heartbeats are not delayed to a common time, and it publishes its whole status.
// Its results therefore show the protocol without the effects of multiplexing.
//
// # The state machine
//
// The group uses its [State] only through the methods that machine.go lists. A simulation can also
// charge it for the commits of a database (database.go). Options.ApplyLatency applies only to writes, and not to
// reads, recovery from the log or the installation of a snapshot.
//
// # Snapshots
//
// There is one kind of snapshot: a stream of the state's keys, sessions, results and histories
// (state_records.go), which is written while they change and repeats what has changed (stream.go). Disks
// and peers get it in parts (snapshot.go, snapshot_send.go, snapshot_receive.go). A log in memory gets
// it in one step, except for the values of a key-value state, which it shares with the running state
// until they are overwritten (stream_frozen.go).
//
// # Partial orders
//
// With an smr.PartialOrder, replicas apply entries that do not conflict in different orders, and an
// index only counts entries. partial.go applies them so that the state does not depend on that
// order, and compare.go compares replicas per key. A peer's snapshot may lack entries that this
// replica has applied, and the core then delivers them again. A transfer is identified by
// its ID, never by its index.
//
// # Membership changes
//
// admin.go passes an operator's requests to the core, and members.go tells the clients who the
// members are. A replica that is not a member refuses all reads, including stale ones. A spare
// holds no values until it joins, and then receives them in a snapshot.
//
// A leader's snapshot chunks and log backlog for a learner yield to its other traffic (catchup.go,
// and "Background traffic" in package flow). The learner is guaranteed a third more bytes than are
// committed, so it catches up at any load. Clients are slowed down only if the interface cannot
// carry that much: with three voters, above 60% of the capacity. Voters that lag do not yield,
// because commits may depend on them.
//
// # Sleeping groups
//
// A leader without commands for the maximum election timeout offers its followers to sleep (sleep.go).
// A follower accepts if it has the same term and commit index, and the leader sleeps once the followers on
// all live nodes have. The heartbeats of the hosts then replace those of the group (liveness.go). A replica
// wakes when its log, term or leader changes. If it is left without a leader, it wakes the replicas that
// rely on it. Sleeping only postpones timers and never extends a lease, so safety does not depend on it.
//
// A node counts as dead after the minimum election timeout of silence. These events affect a sleeping group:
//
//   - A read or a leadership transfer wakes the leader, except for a stale read.
//   - If the leader's node dies or restarts, the election timers run from the last message of that node.
//   - If a follower's node dies, the group keeps sleeping while it has a quorum.
//   - If that node returns, the leader wakes if the follower has restarted, has timed out or may have missed entries.
//
// # Crashes
//
// [NewHost] recovers a replica from its log. [CrashPoints] can crash a replica between any two
// steps of an iteration. It works by wrapping the replica's dependencies, so runs that do
// not use it pay nothing for it.
package replica
