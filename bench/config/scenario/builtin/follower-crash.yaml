doc: A replica that does not lead crashes and restarts one second later.
outcome: response.max # only the clients of that replica may wait
protocols: [raft, multipaxos]
cluster: {nodes: 5}
workload: {rate: 1k/s, duration: 3s, conflicts: 2%}
faults:
  - crash follower at 1s for 1s
expect:
  - raft, multipaxos: p99<=3ms
  - unavailable<=600ms
