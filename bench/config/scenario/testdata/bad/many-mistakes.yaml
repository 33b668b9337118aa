seeed: 1
cluster:
  nodes: three
  batch: many
workload:
  rate: 10k
  size: 256
  duration: 5
faults:
  - crash leeder at 2s
  - crash leader
expect:
  - p99=5ms
