doc: The load rises to three times the capacity of the links and then falls. The backlog must clear.
outcome: response.p99
protocols: [raft, multipaxos]
workload:
  phases:
    - steady 4k/s for 2s
    - ramp 4k/s to 30k/s for 2s
    - steady 30k/s for 1s
    - steady 4k/s for 6s
  timeout: 1s
faults:
  - slow 4MB/s all at 0s
expect:
  - timed_out<=0
  - unknown<=0
  - raft, multipaxos: goodput>=4k/s
  - paxos: goodput>=1k/s # proposers preempt each other during a backlog, so it drains more slowly
