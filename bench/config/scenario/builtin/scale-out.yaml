doc: The cluster grows from three to five voters under load. Each new replica first receives 10 MB of state.
protocols: [raft, multipaxos]
cluster: {nodes: 3}
network: {bandwidth: 100Mbit/s}
workload: {rate: 2k/s, duration: 5s, keys: 10000, size: 1000B, read-ratio: 0}
faults:
  - add node 4 at 1s
  - add node 5 at 3s
expect:
  - operation.not_done<=0
  - operation.duration<=2s
  - operation.pause<=12ms # five round trips
  - operation.p99_ratio<=2
  - needless_elections<=0
