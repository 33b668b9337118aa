// Package paxos implements two replicated logs. Each slot of either log is one instance of Paxos,
// as described in Lamport, "Paxos Made Simple" (2001).
//
//   - [Basic] runs both phases for every slot, and any replica may propose.
//   - [Multi] is Multi-Paxos. A stable leader runs phase 1 once for all slots, and then only
//     phase 2 for each slot.
//
// The packages mencius and epaxos, below this one, have two variants without a single leader.
//
// Pass Basic or Multi to cmd.Main to benchmark it, or call [NewBasic] or [NewMulti] to drive a replica
// yourself through the [smr.Core] interface.
//
// # Where the code is
//
//   - internal/roles has the three roles, which are the whole single-decree algorithm. Start here.
//   - internal/basic is the protocol "paxos".
//   - internal/multi is the protocol "multipaxos".
//   - internal/codec has what the message and record formats of both protocols share.
//   - internal/leaderless interprets the configuration of the protocols without a leader.
//
// DESIGN.md maps the papers to the code and explains where the code deviates from them.
package paxos
