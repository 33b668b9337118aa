doc: A minority of followers is partitioned away. The leader and the majority continue undisturbed.
protocols: [raft, multipaxos]
cluster: {nodes: 5}
workload: {rate: 2k/s, duration: 8s}
faults:
  - partition majority with leader at 2s for 3s
expect:
  - raft, multipaxos, paxos: unavailable<=100ms
  - epaxos: unavailable<=300ms # the clients of the minority's replicas fail over within an election timeout
  - mencius: unavailable<=160ms # the minimum election timeout, and then a revocation
