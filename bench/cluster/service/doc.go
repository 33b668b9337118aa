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
//
// # Retries
//
// An attempt times out up to 10 ms late, and the next starts 5 to 40 ms later. While all endpoints fail, one waiting
// command is sent every 40 ms, and one after each successful probe.
//
// A request that is too large ends the run, as does a workload that every endpoint refuses from the start. Any other
// refusal is measured as an outage. A connection to NATS ends if the server announces a message of more than 64 MiB.
// For a WebSocket, only the client library's limit on frames applies.
//
// A refusal (smr.ErrNotApplied) within 100 ms delays only its own command. New reads avoid an endpoint once it has
// refused 16 reads without a success in between, and the same holds for writes. After any other error, new commands
// avoid the endpoint at once, unless it has served a command since the failed attempt began.
//
// consbench asks the endpoints for their status every 50 ms, or once a second in a healthy run without faults or index
// reads. While the leader's endpoint is unknown, index reads go to the others, with a warning above 1%.
//
// --gogc applies only to the part of the heap that does not hold the history, because a large heap slows down the
// client libraries. Results store the lowest effective value as environment.client_gogc.
//
// # Faults and transfers
//
// Before each fault, consbench starts a shell that runs the undo command when the fault ends or consbench exits. A
// fault with every may skip an occurrence that finds no target or is delayed beyond the measured period. That does not
// affect the verdict if another occurrence was injected.
//
// During a transfer, consbench polls the target every millisecond, or after 2% of the time so far if that is longer.
// The schedule waits up to 500 ms for etcd to refuse the request, and a later refusal becomes a warning. A transfer
// also fails if another member is elected, or after 10 s plus two maximum election timeouts.
package service
