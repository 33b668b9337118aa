// Package lag measures how far each replica is behind the others. docs/reports/metrics.md defines the figures.
//
// A [Log] holds samples of what each replica has applied. [Analyze] turns them into two curves: the most entries that
// any replica had applied by each time, and the most that a quorum had. Both are interpolated between samples.
//
// The lag of a replica is measured against the first curve, but whether it is current is decided against the second.
// On full links, all followers learn of each commit late, although they hold the entries. Their lag is then high, but
// a failure would cost no more time than usual.
//
// # Replicas that are not observed
//
// A replica whose report is old is never current. If a fault, a start or an election after a failure explains its
// silence, it counts as not current. Otherwise it is unobserved, as are all replicas once their positions have been
// renumbered. The figures assume the best about an unobserved replica, and are marked as lower bounds.
//
// A described server is silent when its status is over two polls and half a second old, and a server of an external
// cluster after two failed polls. Its start, a fault that stops or isolates it, or an election after a failure explains
// a silence until 2.5 s later.
//
// Positions count as renumbered if that of a running program or described server falls, or if such a server
// acknowledges writes as the leader at a lower position than it had before.
//
// # Replicas that keep falling behind
//
// The test looks at the last span in which a voter was in service but not current. That span must last until the end
// of the run. The mean lag must rise from each quarter of the span to the next, and from each eighth unless it rises
// by a second in all. The number of entries that the voter lacks must not fall at the end.
//
// The span begins after the voter's last recovery. If that did not finish, it begins with the recovery's first snapshot,
// and the voter must make progress in its second half. One that makes none is probably receiving that snapshot.
//
// A leader sends a snapshot to a follower whose entries it has discarded. That lowers the lag of a follower which is
// still too slow, so the test adds the amount back, and ignores a short time in which the follower is then current.
package lag
