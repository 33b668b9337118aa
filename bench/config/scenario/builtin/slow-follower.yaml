doc: One follower has slow links in both directions. A majority is still fast, so clients should not notice.
outcome: response.p99
protocols: [raft, multipaxos]
cluster: {nodes: 5}
workload: {rate: 2k/s, duration: 8s}
faults:
  - delay 50ms follower at 1s for 6s
expect:
  - raft, multipaxos: p99<=3ms
  - paxos: p99<=5ms # both phases: two round trips
  - raft, multipaxos, paxos: unavailable<=50ms
  - mencius: unavailable<=105ms # every command waits for a round trip to the slow replica
  - epaxos: unavailable<=105ms # only the clients of the slow replica wait for its round trip
  - epaxos: p50<=3ms
