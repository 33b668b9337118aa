doc: The replicas restart one after another, as in rolling-restarts, but the leader hands over before it restarts.
protocols: [raft, multipaxos]
cluster: {nodes: 5}
workload: {rate: 2k/s, duration: 13s}
faults:
  - transfer to node 5 at 900ms
  - crash node 1 at 1s for 1s
  - crash node 2 at 3s for 1s
  - crash node 3 at 5s for 1s
  - crash node 4 at 7s for 1s
  - transfer to node 1 at 8900ms
  - crash node 5 at 9s for 1s
expect:
  - operation.not_done<=0
  - unavailable<=12ms # five round trips
  - unknown<=0
