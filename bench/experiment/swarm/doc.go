// Package swarm implements "consbench check", which finds bugs in replicated logs by deterministic
// simulation testing.
//
// [Draw] generates a [Case] from a seed. It draws the cluster, its limits, the workload and the kinds
// of faults independently, and most cases leave many of them out (Groce et al., "Swarm testing", ISSTA
// 2012). Faults and operations form random chains, in which a [Trigger] lets each begin at a step
// of a replica. The generator sees only the inputs and outputs of the cores, so it needs no
// knowledge of a protocol beyond its [smr.Protocol].
//
// [Run] simulates a case with the same replicas, clients and links as a benchmark run. It wraps
// each core so that package invariant can check every input and output; benchmark runs have no
// such wrapper and do not pay for it. After the faults are healed, the cluster must make progress
// within a time limit. If the cores have flow control, some cases limit the bandwidth and require
// the latency to recover from a fault within the bound of package recovery.
//
// A case may have several groups, each with its own judge, and very small limits for its hosts and
// logs. It ends with a few single faults in an idle cluster; see [Trial].
//
// The checks do not trust the cores. They count a quorum from the acceptances, votes and promises
// that became durable under one term or ballot.
//
// [Search] runs many seeds, [Runner.Shrink] reduces a failing case, and [Runner.Transcribe] and [Watch]
// show the events that led to its violation.
package swarm
