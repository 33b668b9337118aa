doc: With etcd's timers, the leader's zone is lost while a disk in another zone is slow. The quorum then needs that disk.
protocols: [raft, multipaxos]
cluster: {leader: a}
timers: {heartbeat: 100ms, election-timeout: 1s-2s}
network: {topology: a b 1ms; a c 1ms; b c 1ms}
workload: {rate: 500/s, duration: 12s}
faults:
  - disk slow 50ms node 2 at 1s
  - crash region a at 4s
expect:
  - raft, multipaxos: p50@before<=3ms
  - raft, multipaxos: unavailable<=4.5s # a second election may be needed
  - raft, multipaxos: p50@after>=50ms # every commit waits for the slow disk
  - raft, multipaxos: p99@after<=250ms # a command waits for the sync in progress and then for its own
  - raft, multipaxos: throughput@after>=450/s
