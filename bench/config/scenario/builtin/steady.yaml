doc: Three replicas in one zone serve a steady load without faults.
protocols: [raft, multipaxos]
cluster: {nodes: 3}
workload: {rate: 2k/s, duration: 3s, conflicts: 2%}
expect:
  - p50<=5ms
