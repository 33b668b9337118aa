doc: One of five AWS regions is cut off for 10 s, together with its clients. The other regions keep their leader.
protocols: [raft, multipaxos]
cluster: {leader: us-east-1}
network: {topology: wan5}
workload: {rate: 500/s, duration: 20s}
faults:
  - isolate region ap-northeast-1 at 5s for 10s
expect:
  - downtime<=14s # the cut, and two election timeouts to find the cluster again
  - raft, multipaxos: max@eu-west-1<=150ms # the majority notices nothing
  - unavailable@eu-west-1<=4s
