// Package crosscheck contains only tests. They check the measurement code on random configurations,
// as consbench check does for the protocols.
//
// Each seed draws the flags of one simulated run. The test records the raw events of every command,
// proposal and change of role, and recomputes the figures of the run from the definitions in
// docs/reports/metrics.md and docs/contributing/validation.md. This reference is deliberately naive: it keeps every event,
// sorts lists instead of filling histograms, and calls none of the code that it checks. The same
// events show that no link, network interface or CPU exceeds its capacity, and that messages are
// counted as replication or catch-up according to the entries that they carry.
//
// For some seeds, the test also checks that run, compare, sweep, gate and export agree on the
// verdict and the exit status.
//
// A failure prints the command that replays it. To check more configurations:
//
//	go test ./bench/internal/test/crosscheck -sample.seeds 20000
//
// # Details of the limit of an outage
//
// A gap that spans several stretches gets the highest of their limits. Messages and syncs that a fault has delayed can
// outlast the fault, so the limit of a stretch also applies to a gap that begins shortly after it: within a fifth of
// that limit, which is about one response time. For example, a limit of 500 ms applies for another 100 ms.
//
// The first gap after the start of a fault that exceeds the limit of the time before the fault is an outage too. It
// must begin no later than its own limit after that start, because a later one is part of the slow service. Each set of
// clients has at most one such gap for each fault. It ends no period, and bottlenecks treat it as part of that slow
// service.
//
// A gap must exceed its limit within the measured period, so that the end of the load creates no outage.
//
//   - Each load generator has its own medians. An interval belongs to the stretch in which it starts, and the median of
//     an even number of intervals is the lower of the two in the middle. A very long run has longer intervals. If no
//     replica answered in three intervals of the whole run, one is enough.
//   - If a run without faults, operations and --cold-start answered all commands of a load generator only in the
//     cool-down, the shortest of those response times is its typical one.
//   - Clients missed the timeout from the start if the median of their first three intervals before any fault exceeds
//     it.
//   - A leader is stopped from a fault that crashes it, pauses it, fails its disk or cuts it off from a quorum, until
//     the fault ends or a successor is elected. With one group, every failover counts too. Without a leader, a replica
//     is also stopped while it is down for a restart. Its clients are those that prefer it and, with one group, those
//     whose last response came from it.
//   - Reports name --outage-limit if a run with faults or operations leaves out a gap above 50 ms that is more than
//     twice its longest healthy gap, and if such long gaps of some clients add up to more than twice the downtime. The
//     longest healthy gap is that of any clients before the first fault, but at least one round trip and one sync.
//   - With --outage-limit, a gap that exceeds that limit only in the cool-down counts if it is an outage by the
//     measured rule.
//   - A command waits for a replica's clients from when one of them takes it. Reads that bypass the log are not in that
//     set.
//   - If the elections are hidden, and in Paxos, the leader is the replica that the fault target leader names, and it
//     counts as stopped until the fault ends. With --proposers all, each replica has its own clients instead.
//   - Reads of the default load of a program or a server may be stale, so only the limit applies to them.
//   - To bound its memory, a long run drops ordinary gaps. It can thus miss a gap under a stopped leader that is
//     shorter than half of the fault and of the election timeout. With groups, it can also miss one below twice the
//     shortest response time of its group.
//   - The gap of a single region or replica is unfinished only if it is also an outage, by --outage-limit or by the
//     measured limit, or if that of all regions and replicas together is unfinished too.
//
// # Details of failovers
//
// To decide whether a fault impairs the leader, consbench treats impaired replicas as stopped and impaired links as
// cut. The fault impairs the leader if it then takes the leader out of service, either alone or when it is added to the
// faults already in force. For example, a clock jump on one follower does not impair the leader. If that follower
// forces an election, the election counts as needless. With --packets, links stay impaired after a cut for its length
// plus 200 ms, but at most 3 s, because of TCP's backoff.
//
// A needless election is provoked if faults explain the campaigns that deposed the leader. A fault must have affected
// the last campaign with a higher term before the loss, and all such campaigns in the last T. A fault affects a
// campaign if it was in force on the follower, or on its link to the leader, at most T earlier. The result names the
// latest fault that affected the last campaign.
//
// A failover is detected at once if the final leader's timer had expired before the fault. The "announced" phase
// considers only the replicas that were in service when the failover began, and have been since the final leader's
// election. If a follower reports the new leader before that leader reports its election, the leader's time counts for
// both.
//
// Reads that bypass the log commit nothing. If a run has no other commands, the "first commit" phase ends when a client
// hears from the leader that all entries of earlier terms are committed.
//
// Timeouts and campaigns of a replica that is out of service are ignored, unless no replica is in service. If none is
// in service, the "announced" phase considers the replicas that are in service when the new leader is elected.
//
// Unfinished failovers. A failover that ends in the cool-down, after all faults have been healed, counts as finished
// only if it did not depend on the healing. That is the case if a quorum was already in service, and no fault affected
// its replicas or the links between them.
//
// A leader that is lost only in the cool-down has a failover only if a fault had taken it out of service at most T
// earlier.
//
// A failover is also unfinished if the leader is out of service at the end of the period and is never replaced. Each
// phase that an unfinished failover did not reach is timed up to the end of the period, or up to the last phase that it
// did reach if that is later. That time is a lower bound.
//
// # Commands and throughput
//
// Below, L is the length of the measured period, and S is the shortest response time.
//
// Throughput. throughput is the number of acknowledgements in S, L + S), divided by L. Each region or load generator
// uses its own S. So do the reads and the writes in their separate metrics, and with groups, the responses of each
// node. The time series has only the acknowledgements in [0, L).
//
// Arrivals. With --arrival constant, command i of the whole run is due at i / rate. Commands are assigned to regions or
// load generators in rotation. An arrival without a free client counts as waiting for both a read and a write, and
// belongs to no group. An interrupted run has a shorter L.
//
// Rejections. A replica's rejection names no commands. It applies to every attempt that the replica has not responded
// to, even one that has timed out. A replica can report in the same way that it does not know the outcome of the
// commands it received. A later rejection does not apply to those attempts, because they may still commit. Reads that
// bypass the log are rejected one by one instead.
//
// Attempts. An attempt that its replica commits but does not apply, because of a crash or a snapshot, has only a commit
// latency. Replicas finish their work after the cool-down, so a slow attempt counts even if its client has given up.
//
// Sizes. An arrival that never found a client is assigned to a size at random, by the weights.
//
// # Latencies
//
// Commands that rank last. An unanswered command, or one that was waiting in an unfinished outage, counts with the time
// that it had waited, or with the longest time of the other commands if that is more. An outage counts here even if
// only the clients of one region were waiting, as can happen in Mencius and EPaxos.
//
// Latency. In a live run, up to 16 small entries share one clock reading, which can add about a microsecond.
//
// Parts of the response time. With --processes or remote nodes, the wait until a replica reads its connection counts as
// travel, and so does all the time that a killed process had not yet reported. The attempts of a retried command can
// overlap, which understates the last part.
//
// Staleness. Only the write that directly replaced the returned value counts. The figures cover the answered reads that
// started in [0, L).
//
// Slow responses at the end. Responses are slow if, in each of the last two intervals of the timeline that have any,
// the longest exceeded both the maximum election timeout and ten times the longest before the first fault. Runs with
// --phase or --rate-file are not tested for slow responses, because their load changes.
//
// # Gaps and outages
//
// Gaps. A long run keeps all outages and all gaps above 50 ms, but may miss other gaps.
//
// The gap of a fault. The unavailability of a fault is the longest gap of any clients that overlaps the interval until
// the next fault. A gap that starts in the second half of that interval is cut off at the end of the interval. The
// pause of a later operation that moves the leadership or runs a named command does not count, unless another fault
// began between the start of that operation and the end of the pause.
//
// Livelocks. In a workload with reads, livelocks are found in the gaps of the writes. An outage in which no election
// timer expired is none.
//
// Unfinished outages of groups. Of the gaps that are open at L, the longest decides whether the outage is unfinished.
// It is compared with the unavailability of the latest fault, as if another fault began with that gap.
//
// Gaps and failovers of groups. Each region, load generator or worker loop observes its own gaps. A fault's figure can
// miss a gap that ended within 1 ms, plus 1/65,536 of the elapsed time, of a longer one. A group that loses several
// leaders to one fault counts once: with an unfinished failover if it has one, and otherwise with the longest. In an
// election without a fault, a group is leaderless from its first election timeout.
//
// # Periods operations and lag
//
// Sampled periods. To bound its memory, each replica and each load generator keeps only about 260,000 to 790,000
// latencies for the periods.
//
// The throughput of a period. As in the whole run, the time before S is left out, and the last period extends to L + S.
//
// Operations. The commands before an operation were due and answered since the last start or end of a fault, or the
// last end of an election or operation. The pause of a handover counts only for the operation that caused it. A pause
// shorter than 1/131,072 of L may be rounded up to that length.
//
// Overlapping operations. An outage that was already under way counts from the start of the operation, and an outage
// that the next operation or fault causes does not count. The figures do include a fault injected during the operation,
// and an outage that directly follows a membership change or a restart. A command that waits through two operations
// counts for both.
//
// Restarts. For restart.catch_up, the replica is polled every 1 ms, or every 2% of the time since its restart if that
// is longer.
//
// Lag. A voter keeps falling behind only if its lag has grown for the shorter of 5 s and a quarter of the time since
// its last fault began or ended. A lag below the resolution is interpolated. The resolution grows in proportion if L
// times the number of replicas exceeds 655 s.
//
// # Current replicas
//
// The allowance of a [current replica is the sum of these times:
//
//   - The heartbeat interval
//   - The longest round trip between replicas, including any delay fault
//   - One disk sync
//   - The resolution of the lag
//
// A replica is current if all of these hold:
//
//   - It runs and is not shutting down, and no fault stalls its disk or cuts it off from a quorum.
//   - It has applied everything that a quorum had applied one allowance earlier.
//   - No disk slow fault makes it sync more than one allowance later than a quorum. The lag alone may not show a slow
//     disk, because a follower can apply entries before it has synced them.
//
// Package lag has the rules for a server that does not answer the polls of its position.
//
// # Costs
//
// Commands per sync. commands/sync multiplies the logged commands that count toward throughput by the mean number of
// members, and divides by the syncs of all replicas in the period. It is therefore too high while a member is down.
//
// Replication or catch-up. A message with entries of both kinds has the kind of its first entry, or in epaxos that of
// most of the bytes. An acknowledgement of both kinds is replication. So is every acknowledgement of a proposal in
// mencius and epaxos, whose replicas are not told that a proposal is late or repeated.
//
// Missed entries. A replica can miss entries when it joins, reconnects, needs a retransmission or a snapshot, or
// replies after a silence of one election timeout. A merely slow replica misses none, except in paxos and epaxos, which
// stop sending a proposal once it is committed.
//
// Empty entries. The entries with which Mencius skips slots add to the costs, but not to the commits. With --cost, they
// are charged like any other entry without its commands.
//
// Retained memory. Fixed buffers, such as histograms and mailboxes, count toward heap.live. heap.growth is negative if
// the heap shrank.
//
// CPU time. A total that is too short to measure is stored as 0. On Windows, that is a total below 156 ms. In
// node_cpu/op, a child process that has exited counts in steps of 10 ms, and only if its parent waited for it.
//
// TCP. A live run samples the kernel's TCP_INFO about 20 times a second, or less often with more than eight nodes. A
// link does not count toward tcp.limited after a second without acknowledgements.
package crosscheck
