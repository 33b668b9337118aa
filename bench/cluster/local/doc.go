// Package local is the backend that runs all replicas and clients in this process, in simulated
// time ([NewSimulated]) or in real time ([NewLive]). Both use the same code and differ in the
// scheduler, the network and the log device. [NewManual] leaves the start of each replica and the
// commands to the caller.
//
// A crash discards the replica's core and everything that its log had not synced, like a power
// failure. After a restart, the cluster checks that the replica recovered exactly what was durable.
// In simulation, a replica can also crash in the middle of an iteration ([Cluster.CrashAt]), and
// its work can take time according to a cost model.
package local
