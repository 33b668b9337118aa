doc: The replicas restart in good order, each when the previous one has caught up, and the leader last.
workload: {rate: 2k/s, duration: 20s}
faults:
  - restart all in turn at 5s
expect:
  - operation.not_done<=0
