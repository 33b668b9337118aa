doc: Three regions serve a steady load. All are 60 ms apart, so their order and the leader's region do not matter.
protocols: [raft, multipaxos]
network: {topology: a b 60ms; a c 60ms; b c 60ms}
workload: {rate: 500/s, duration: 6s, conflicts: 2%}
expect:
  - raft, multipaxos: p50<=130ms # one round trip to the leader and one to a follower
  - p50<=500ms
