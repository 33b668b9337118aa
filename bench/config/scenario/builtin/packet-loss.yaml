doc: TCP connections between regions lose 1% of their packets.
outcome: response.p99
protocols: [raft, multipaxos]
network: {packets: cubic, delay: 20ms, loss: 1%}
workload: {rate: 200/s, duration: 20s}
expect:
  - p50<=100ms
  - p99<=250ms
