doc: The leader's syncs take 20 ms longer. A majority has fast disks and writes in parallel, so clients should not notice.
protocols: [raft, multipaxos]
cluster: {nodes: 5, leader: 1}
storage: {sync-latency: 200us}
workload: {rate: 2k/s, duration: 6s}
faults:
  - disk slow 20ms node 1 at 2s for 2s
expect:
  - raft, multipaxos, paxos, mencius: unavailable<=50ms
  - epaxos: unavailable<=65ms # the clients of the slow replica can wait for three of its syncs
  - raft, multipaxos: p99<=5ms
  - paxos: p99<=50ms # the ballot is synced before phase 1, so a command can wait for two slow syncs
