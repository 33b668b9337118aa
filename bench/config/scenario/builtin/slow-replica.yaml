doc: One replica gets a slow link, then a stalled disk, and then crashes. Being slow should be no worse than being down.
protocols: [raft, multipaxos, paxos, mencius, epaxos]
cluster: {nodes: 3, leader: 1}
workload: {rate: 500/s, duration: 15s, conflicts: 2%}
faults:
  - slow 5kB/s node 3 at 1s for 3s
  - disk stall node 3 at 6s for 3s
  - crash node 3 at 11s for 3s
expect:
  - raft, multipaxos: p99<=3ms
  - paxos: p99<=5ms # both phases: two round trips
  - mencius, epaxos: p99<=620ms # the detection time, because every replica has clients of its own
  - p50<=5ms
