// Package collect computes the result of a run, including its warnings, from the data that the
// run recorded. docs/reports/metrics.md defines the figures. Below, L is the length of the measured period, and S is
// the shortest response time.
//
// # Gaps and outages
//
//   - If a command fails, and one that is due after that fails too, the gap lasts until the next acknowledgement,
//     including the idle time between them. A single failure between two successes counts only for the time that its
//     command waited, and a pause of the load does not count.
//   - Unless the user sets the limit, the longest gap is an outage however short it is while a fault has stopped the
//     leader or removed the quorum. The same holds for clients that are cut off from the quorum, and in a protocol
//     without a leader for the clients of a stopped replica. It does not hold for stale reads.
//   - The clients that prefer one replica count as writers, and also as readers unless reads bypass the log.
//   - The gap of the reads or of the writes is a lower bound if all clients of a closed loop waited at once for longer
//     than that gap, and for longer than one heartbeat interval.
//   - Faults that begin together have the same longest gap. A gap that begins during a transfer or a named command
//     belongs to that operation. While a region is cut off, a later fault or operation gets only the gaps of the others.
//
// # Outages that end a period
//
// An outage of the writes, or of all commands if they have no separate results, ends a period if it lasted at least 100 ms
// or half the minimum election timeout. Overlapping outages of several groups count as one, and one within another is ignored.
//
// A slow disk makes all gaps long, so the gap must also stand out. It must be more than twice as long as the fourth
// longest gap that ended between the two scheduled boundaries around its start, and likewise around its end.
//
// A period is an outage if it ends with such a gap, or if such a gap covers more than half of it.
//
// # Overloads
//
// If the rate varies, the writes that were due in each 100 ms are judged together, or the reads if there are no
// writes. They were queued if their median response time exceeds Q, which is the longest of these times:
//
//   - 3S
//   - three round trips with a sync and any delay of a fault
//   - 50 ms, or 200 ms in a live run
//
// Their queue lasts from the start of the 100 ms until that median after their end, and queues that touch are joined.
// A queue is an overload if it lasts at least 500 ms, and one of its medians exceeds the first by more than Q without
// meeting an outage after a fault. The backlog of an outage alone is therefore no overload. Overloads do not divide
// phases, and the periods before, during and after extend over any overloads in them.
//
// # Repeating faults
//
// Periods are pooled if the same faults were active in them, all or none of them are outages, and only repeating
// faults and outages lie between them. The periods before and after are never pooled with others.
//
// # Imprecise throughput
//
// If responses arrive in a few large groups, throughput depends on whether the last group falls in the window. A run
// gets a warning in three cases:
//
//   - In a closed loop, L is at most 50 times the mean service time, and throughput differs by more than 2% from the
//     value that Little's law predicts.
//   - In an open loop without faults, throughput is more than 2% below the offered rate, and a gap is longer than 2%
//     of L.
//   - Throughput is more than 2% above what --bandwidth lets one link carry, and S exceeds 2% of L. With mixed sizes,
//     the number of commands that a link carries varies, so it is enough that a link is saturated.
//
// # Bottlenecks
//
// The bottleneck is the first of these that applies:
//
//  1. An outage, even of only some clients, unless they only waited for an exhausted resource to finish a large batch.
//  2. The offered rate, if the cluster kept up with an open loop, however busy it was.
//  3. Needless elections, if several kept a link or an interface busy, and the acknowledged writes explain less than
//     half of its utilization.
//  4. A resource that was busy for at least 80% of the time. Of the disks, those of the fastest quorum count, and the
//     leader's if it waits for its own. Of the links, the leader's busiest counts, but in a run with faults or
//     operations only among those to the fastest quorum. With groups, the state machine is that of the busiest group.
//  5. The window, a link or the state machine, if the leader held commands back for at least half of the time because
//     one of them was full. The most frequent reason is named.
//  6. The pipeline, if commands waited to be sent to a quorum for at least a fifth of the clients' time. It is also
//     named instead of a full window if that wait was at least a fifth of the time from proposal to commit.
//  7. The clients, if they had as many commands in flight as they may, and the measurements rule out every resource.
//
// Otherwise it is unknown. These rules complete the list:
//
//   - An open loop has kept up if it was not overloaded, and acknowledged at least 98% of its arrivals. In a period,
//     the commands that can still be on their way at its end do not count.
//   - If the packet device was more than 70% busy, it is named instead of TCP.
//   - A faster CPU is advised only if commands were already queueing, or if a cost model charged less than a fifth of
//     its time for work that commands can share.
//
// # Bottlenecks of periods
//
//   - Backlogs. In an open loop, the times with a backlog are diagnosed first, so that a ramp, a burst or the recovery
//     from an outage is not averaged away. A backlog consists of commands that take longer than three round trips and
//     the resolution.
//   - Gaps. In a simulation, a gap is attributed to a resource that was busy for half of it, unless a fault stopped
//     replicas, syncs or messages. A large batch causes such a gap.
//   - Catch-ups. If commits waited for a replica to catch up, the gap is attributed to such a resource even after one
//     of those faults. The time of any other catch-up is left out of the utilization of a cluster that keeps up,
//     because a catch-up uses whatever capacity is left.
//   - Runs without periods. Such a run names an outage only if it stalled, or if it had an unscheduled outage and no
//     resource was nearly exhausted.
//   - Harm is the total response time of a period's commands, less 90% of what they would have taken in the fastest
//     period. The rate of an open loop, or the clients of a closed one, are named only if they limited every period. In
//     a closed loop, any other known limit comes before an unknown one. If the limit is an outage, otherwise names that
//     of the remaining periods.
//   - Resolution. A period has no bottleneck, except an outage, if it is shorter than 50 ms (200 ms in a live run) or
//     three of the shortest response times. Utilizations are interpolated between samples, which are taken when a fault
//     or phase changes and up to 1,024 times in between. With --processes or --cluster, that of a load generator is the
//     mean of the run.
package collect
