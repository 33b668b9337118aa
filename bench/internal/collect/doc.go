// Package collect computes the result of a run, including its warnings, from the data that the
// run recorded. docs/reports/metrics.md defines the figures. Below, L is the length of the measured period, and S is
// the shortest response time.
//
// # The limit of an outage
//
// A gap is an outage if it is longer than three rounds plus the round trip from the farthest client to its server. Each end
// of the gap has its own limit, and the higher one applies. If the successor of a failed leader was elected during the gap,
// the limit is at most that at the start of the run.
//
// A round is the time in which the leader makes a command of the mean size durable on its fastest replication quorum and
// applies it, without any queue. It includes the delays and the jitter of the links, their bandwidth, the median sync, the cost
// model, and all faults that slow these down. Replicas that are down, cut off or stalled are not in the quorum. A sync counts
// twice in Paxos, and if it blocks the replica or a database shares the disk, as with --like etcd. The clients of a closed loop send
// together, so one of its rounds carries all their commands, as far as they fit into an entry and, for the disk, the window.
//
// If there is no single known leader, the limit is the highest of the replicas that led groups at the start or at the end,
// or else of all running ones. If clients use the nearest replica, as in Mencius, EPaxos and follower reads, a round includes
// every replica that can be reached.
//
// The settings do not describe all delays of a live run, of a program or of --packets. There, the limit is at least three
// times the response time in the fastest stretch of the series that has ten responses. That is the highest median of its
// intervals, or the maximum of one with few responses, and at least the times of the fastest read and the fastest write.
// For a gap of the writes alone, it is at most their median.
//
// # Outages that end a period
//
// An outage ends a period if it lasted at least 2S, and at least 100 ms or half the minimum election timeout. With groups
// in regions, it must also last twice the longest round trip between replicas, because an ordinary response can take
// that long. Overlapping gaps of several groups count as one, and a gap within another is ignored.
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
//   - Throughput is more than 2% above what --bandwidth lets one link carry, and S exceeds 2% of L.
//
// # Bottlenecks
//
// These rules complete docs/reports/bottlenecks.md:
//
//   - An open loop has kept up if it was not overloaded, and acknowledged at least 98% of its arrivals. In a period,
//     the commands that can still be on their way at its end do not count.
//   - If the packet device was more than 70% busy, it is named instead of TCP.
//   - A faster CPU is advised only if commands were already queueing, or if a cost model charged less than a fifth of
//     its time for work that commands can share.
package collect
