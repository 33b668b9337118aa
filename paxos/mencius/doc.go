// Package mencius implements Mencius (Mao, Junqueira and Marzullo, OSDI 2008), a replicated log in
// which the replicas own the slots in turn. Pass [Protocol] to cmd.Main to benchmark it, or call its
// New function to drive a replica through the [smr.Core] interface.
//
// Each slot is one instance of Paxos whose first ballot belongs to the owner:
//
//   - The owner suggests a value in its next slot. That is phase 2 of Paxos, and takes one round
//     trip to a majority.
//   - A replica that sees a later slot in use skips its own earlier ones. A skip needs no quorum,
//     because other replicas may propose only the owner's value or a no-op.
//   - If an owner fails, another replica revokes a range of its slots with both phases of Paxos.
//
// The log has one total order, so an entry is applied only when all earlier slots are known. Skipped
// and revoked slots are returned as empty entries. Membership changes, flexible quorums, read indexes
// and leases are not supported. With Config.OutOfOrder, the replica can answer a command before it is applied.
//
// # Where the code is
//
// The slots of one owner are called a lane.
//
//   - owner.go suggests and skips, acceptor.go votes, and learner.go finds out what is chosen.
//   - revoke.go revokes slots, and health.go decides whose slots to revoke.
//   - catchup.go asks for slots that are missing, send.go builds all messages, and flow.go paces them.
//   - slots.go is the in-memory log, log.go the write-ahead log, and recovery.go handles restarts
//     and snapshots.
//   - Package leaderless has the failure detector and the pacer that health.go and flow.go use.
//
// DESIGN.md maps the paper to the code and explains where the code deviates from it.
package mencius
