doc: Every link drops, duplicates and reorders some messages.
outcome: response.p99
protocols: [raft, multipaxos]
cluster: {nodes: 5}
network: {loss: 1%, packets: none}
workload: {rate: 1k/s, duration: 8s, keys: 1000}
faults:
  - duplicate 2% all at 0s
  - reorder 2% all at 0s
expect:
  - p50<=4ms
  - p99<=200ms
