// Package elections runs thousands of independent leader elections, in simulation or live, and
// reports the distribution of the time that each phase takes.
//
// # Trials
//
// Each trial runs the protocol's real cores on a new cluster of bench/cluster/local, the same
// backend that runs benchmarks. The trial controls how the election begins:
//
//   - fresh: all replicas start their timers at time 0, and none of them is the leader.
//   - crash: one replica starts first and is elected. After one of its heartbeats has reached all
//     followers at the same instant, it crashes at a uniformly random time in the next heartbeat
//     interval. Links and writes take no time before the crash. With a topology, the links get their
//     delays one heartbeat earlier, so that the last heartbeat reaches each follower at a realistic
//     time, possibly after the crash. (Over TCP, the crash discards a heartbeat that is in flight.)
//     The other replicas of its region can crash at the same instant.
//   - distinct logs: the leader proposes one entry per follower. Before each entry, replication to
//     one more follower is blocked, in random order. With a fresh start, all replicas then restart
//     from their logs.
//
// Each kind of durable write has its own latency. A [smr.SyncCampaign] write delays a candidate's
// requests, and a [smr.SyncVote] write delays a granted vote or promise. Config.EntrySyncs
// covers the others. The logs of package wal treat all kinds of sync alike, so trials use a log
// device of their own. The cores restart their election timers when a candidacy begins or a vote is
// granted, not when the write completes.
//
// # What is measured
//
// The phases are detected, elected, announced and first commit, as in the result of a run. They are
// measured from the crash, or from time 0. The final leader is the first one from which every
// running replica hears before another is elected. A co-located client sends a command to every new
// leader immediately, so the first commit includes no client round trip.
//
// A round is a term or ballot that has a candidate. The split-vote rate is the fraction of trials
// whose first round did not elect the final leader.
//
// # Live trials
//
// Live trials use the same seeds, steps and link model in real time, over in-process mailboxes or
// TCP. All replicas of a trial run on one goroutine. Several trials run concurrently, because they
// spend almost all their time waiting. A trial begins when all connections are up. The followers
// receive a heartbeat one after another, so the crash is timed from the last of them.
//
// If the machine stalls before the crash, a follower's timer may expire, or the crash may be late by
// more than a quarter of the heartbeat interval (at least 1 ms). The trial is then restarted, and
// [Sample.Disturbed] counts the restarts. A live phase takes longer than a simulated one by the cost
// of wake-ups, sockets and other load on the machine.
//
// # Series
//
// The servers of --start, and the nodes of --exec in real time, cannot be stepped. Their trials are the failovers
// of ordinary runs of package bench under a light load; see [bench.Failovers].
//
// # Other protocols
//
// Any protocol passed to cmd.Main can be measured if it elects leaders and reports these events in
// Ready.Events: [smr.TimedOut], [smr.Campaign], [smr.Elected], [smr.Serving] and, on followers,
// [smr.Following]. Writes take the configured time if Ready.Sync gives their kind. Distinct logs
// require that log entries are sent in messages of the kinds Replication and CatchUp. A protocol
// need not use bench/smr/timer.
//
// # Closed forms
//
// Take n replicas, of which s are running, with equal logs and timeouts drawn from U(Tmin, Tmin+R).
// Let d be the one-way delay, l = d/R, H the heartbeat interval, and Wc and Wv the write times of a
// candidate and a voter. For a fresh start, the expected values are:
//
//	first timeout   Tmin + R/(s+1)
//	split vote      p = sum over k = c-1 .. s of C(s,k) l^k (1-l)^(s-k), c = s - floor(n/2) + 1
//	election        p/(1-p) (Tmin + R/(s+1) + d) + Tmin + R/(s+1) + Wc + 2d + Wv
//
// After a crash, detection takes H/2 less than the first timeout. closed_test.go compares the trials
// with these formulas, and [Figure16] provides the distributions published in the Raft paper.
//
// # Raft and Multi-Paxos
//
// Trial i of a seed uses the same random number generators for every protocol, so the protocols can
// be compared trial by trial. results/raft-or-multipaxos.md explains the differences.
package elections
