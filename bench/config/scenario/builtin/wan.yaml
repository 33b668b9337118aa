doc: Replicas and clients run in five AWS regions. Node 1, which leads, is isolated for 8 s. Its clients stay connected.
protocols: [raft, multipaxos]
cluster: {leader: us-east-1}
network: {topology: wan5}
workload: {rate: 500/s, duration: 20s}
faults:
  - isolate {1} at 5s for 8s
expect:
  - unavailable<=6s
  - raft, multipaxos: commit.p50<=130ms
  - paxos: commit.p50<=255ms # two round trips to the nearest majority, 127.3 ms at most
