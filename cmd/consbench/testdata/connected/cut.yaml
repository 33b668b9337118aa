protocols: [raft]
cluster: {leader: a}
network: {topology: a b 10ms; a c 10ms; b c 10ms}
workload: {rate: 90/s, duration: 2s}
faults:
  - isolate region a at 200ms for 1s
