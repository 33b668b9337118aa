doc: Clients send 4 KiB commands as fast as the CPUs and network interfaces of the cost model allow.
outcome: throughput
protocols: [raft, multipaxos]
cluster: {nodes: 3}
network: {cost: epyc, delay: 100us}
workload: {clients: 256, size: 4KiB, warmup: 30ms, duration: 150ms, conflicts: 2%}
expect:
  - throughput>=10k/s
