// Package operate carries out the leadership transfers, membership changes and restarts of a schedule, as an
// operator's tooling would. It watches the status of the replicas and sends requests to the leader.
// Link faults do not affect it.
//
// Operations run one at a time, in the order of their scheduled times. One that is due waits for
// the previous one to end, and for a leader that is serving and has no membership change in
// progress. Each operation is a sequence of steps:
//
//	transfer     hand over
//	drain        hand over to a voter that is not drained
//	add          add as a learner, catch up, promote
//	add learner  add as a learner, catch up
//	promote      catch up, promote
//	remove       remove
//	replace      add as a learner, catch up, promote it and remove the old replica in one change
//	restart      wait until the replica can be spared, hand over, shut down, stay down, start, catch up
//
// The operation run is the exception. Its command starts on time, and may overlap other operations (commands.go).
//
// A membership change is requested again until it is in force, so it survives a change of leader. A
// transfer is requested only once, because each attempt pauses the clients. With several groups, the
// operator asks whole nodes to hand over, and each group checks its own target; see [replica.Eviction].
// Such an operation fails if no group moves for about three maximum election timeouts.
//
// Described servers change one member at a time, so a replacement is promoted before the old replica is removed.
// Their backend repeats a request that they refuse for now; see [cluster.Dispatcher].
//
// Only cores are asked to hand over before a restart. A real server gets SIGTERM, and decides that itself. A restart
// in turn is one operation for each replica, and ends with the first of them that is not done.
//
// A learner catches up in rounds (Ongaro's dissertation, section 4.2.1). In each round it must apply
// everything that was committed when the round began. It has caught up when a round takes less than
// the minimum election timeout. After [MaxRounds] longer rounds, the operation fails and the replica
// remains a learner. A round has no time limit, but an unresponsive learner is given up as soon as a
// later operation is due.
//
// The caller polls the operator about once per millisecond, and each step starts at such a poll. The
// end of a transfer or a change is the time at which the leader saw it complete.
//
// # Unresponsive replicas
//
// Unless it is forced, an operation must not depend on replicas that are down, cut off or unable to write. The
// evidence is what the leader has seen each member acknowledge as durable (evidence.go). A member makes progress when
// it acknowledges more entries or more of a snapshot, or replies while it has all committed entries. Let G be the
// time that an acknowledgement may take: a round trip, a sync and the longest delay in the schedule.
//
//   - A member is responsive if it has acknowledged everything that was committed when the check began, and has made
//     progress within a heartbeat interval plus 2G.
//   - It is unresponsive if it has made no progress for the maximum election timeout or one second, whichever is
//     shorter, and for at least the minimum election timeout plus 2G. That time starts again with each new leader.
//     For a member that is running, it starts no earlier than the check, because the member may have just returned.
//   - While it is neither, an operation that depends on it waits. A short stall therefore causes no refusal.
//
// A transfer or a change of the voters needs a responsive quorum of the resulting voters. With flexible quorums, that
// is the larger one. A transfer also needs a responsive target, and the leader serves clients and keeps its lease
// while it waits. The operation is refused if the replicas that it needs are unresponsive.
//
// The leader notices a stalled disk only when there are entries to write. Nothing is checked if the protocol does
// not report acknowledgements, and the report says so.
//
// # Voters that are behind
//
// An unforced restart also needs a quorum of current voters without its replica (spare.go). A voter is current if it
// has applied and acknowledged what a quorum had applied one allowance earlier, as in the figures of lag. The restart
// waits while a voter that it needs is catching up, and is refused once the number of entries that the voter lacks has
// reached no new minimum for three seconds. A voter that applies nothing may be receiving a snapshot, so it has until
// it is unresponsive. The check is left out if the lag is unknown, or if the cluster can never spare a voter.
//
// # A preferred leader
//
// Each occurrence of prefer is a check, which does not wait in the queue (prefer.go). It starts a transfer if a replica
// outside its target leads, no other operation is in progress or due, and a preferred voter is running and up to date.
// Such a voter has applied and acknowledged what the leader had applied one allowance before its latest status, and has
// made progress as recently as a responsive member. Each of these conditions is left out if the system does not show it.
//
// The transfer then waits for its target and a quorum as any other does. If it would be refused, or if the leader
// changes or the target stops before the request is sent, it is dropped. Like a check that does nothing, it leaves no record.
//
// # The choice of a successor
//
// A single group hands over to the voter that has acknowledged the most, which is usually the nearest. Several groups
// are spread over the voters whose round trip is about as short as the shortest, and use a distant voter only if
// none of those is ready. A transfer uses the targets that it names. Distances come from the topology and from delay
// faults, so those of a real network are not known.
//
// # A slow state machine
//
// Unless an operation is forced, a replica does not take over while its state machine is behind the leader's
// (applying.go). A drain, or the removal of the leader, chooses another voter if it can. Otherwise the operation
// waits. With several groups, the longest backlog of a node counts.
//
// Saturated state machines never catch up. If the lag stops shrinking for as long as makes a member unresponsive,
// the handover goes ahead if the lag is below the minimum election timeout. Otherwise it is refused when a later
// operation is due.
package operate
