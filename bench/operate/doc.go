// Package operate carries out the leadership transfers and membership changes of a schedule, as an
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
//
// A membership change is requested again until it is in force, so it survives a change of leader. A
// transfer is requested only once, because each attempt pauses the clients. With several groups, the
// operator asks whole nodes to hand over, and each group checks its own target; see [replica.Eviction].
//
// A learner catches up in rounds (Ongaro's dissertation, section 4.2.1). In each round it must apply
// everything that was committed when the round began. It has caught up when a round takes less than
// the minimum election timeout. After [MaxRounds] longer rounds, the operation fails and the replica
// remains a learner. A round has no time limit, but an unresponsive learner is given up as soon as a
// later operation is due.
//
// Unless it is forced, a transfer or a change of the voters waits until the leader has seen the
// replicas that it depends on acknowledge the log, and is refused if they are unresponsive. The section
// "Unresponsive replicas" of docs/contributing/architecture.md has the rules. A handover also avoids or
// awaits a target whose state machine is far behind; see "A slow state machine" there.
//
// The caller polls the operator about once per millisecond, and each step starts at such a poll. The
// end of a transfer or a change is the time at which the leader saw it complete.
package operate
