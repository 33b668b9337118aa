// Package consistency verifies the correctness of a run. It checks that all replicas applied the
// same log, that every acknowledged command took effect exactly once and, if the workload
// uses keys, that the clients' history is linearizable. [Stream] checks a simulated run while it
// is in progress, and [History] checks the sample of a live run afterwards.
//
// The checks use only the state of the replicas and the clients' own records. They do not
// rely on the run's counters.
package consistency
