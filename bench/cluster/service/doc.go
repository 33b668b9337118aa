// Package service is the backend for external clusters ([smr.Service]), such as etcd.
//
// Each command is retried until its outcome is certain, as a careful application would do. Its
// latency is the time to the first acknowledgement, however many attempts that takes. A write to a
// shared key cannot be retried safely, so its outcome may remain unknown.
//
// The servers' internals are not visible, so the verdict is based on what a client can verify; see
// checks.go. Package hooks injects the faults.
//
// # The memory of the servers
//
// A leader keeps writes in memory for a member that is silent, slow or catching up. A write therefore counts until
// all members report that they have it (backlog.go). The load stops when these writes and the stored data would take
// 80% of a server's memory, and the preflight refuses a planned pause that would reach this (memory.go). Nothing is
// counted for a member that was never reached. Each driver describes its system in an [smr.Memory]:
//
//   - ZooKeeper has one copy of each unconfirmed write, and three of each recent write and each write in progress.
//     A silent member counts for syncLimit + 1 ticks, or for 20 s unless the conf command is allowed. After that time
//     or a crash, up to 100,000 missed writes still count, because the leader loads them when the member returns.
//   - NATS needs twice the size of each unconfirmed write, or four times with five replicas. A silent member counts
//     for 20 s, which is twice the default write_deadline. A crashed one does not count.
package service
