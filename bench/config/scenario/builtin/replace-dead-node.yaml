doc: One of three replicas dies. A new replica receives 10 MB of state and takes its place, and then the leader crashes.
protocols: [raft, multipaxos]
cluster: {nodes: 3, leader: 1}
network: {bandwidth: 100Mbit/s}
workload: {rate: 2k/s, duration: 5s, keys: 10000, size: 1000B, read-ratio: 0}
faults:
  - crash node 3 at 1s
  - replace node 3 at 2s
  - crash leader at 4s # the cluster survives this only if the new replica votes
expect:
  - operation.not_done<=0
  - operation.duration<=2s
  - operation.pause<=12ms # five round trips
  - operation.p99_ratio<=2
  - unavailable<=1s
