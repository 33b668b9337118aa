doc: A follower is isolated for 400 ms every 600 ms. Pre-vote stops it from disrupting the leader.
protocols: [raft, multipaxos]
cluster: {nodes: 5, leader: 1}
workload: {rate: 2k/s, duration: 10.2s} # The run ends between two cuts.
faults:
  - isolate node 3 every 600ms for 400ms jitter 50ms
expect:
  - unavailable<=1s
