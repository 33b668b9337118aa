doc: Three replicas move from us-east-1 to eu-west-1 one at a time, while clients in both regions keep writing.
protocols: [raft, multipaxos]
cluster: {nodes: 3, leader: 1}
network: {topology: wan5, replica-regions: [us-east-1], client-regions: [us-east-1, eu-west-1]}
workload: {rate: 4k/s, duration: 6s}
faults:
  - replace node 3 with node 4 in eu-west-1 at 1s
  - replace node 2 with node 5 in eu-west-1 at 2500ms
  - transfer to region eu-west-1 at 4s
  - replace node 1 with node 6 in eu-west-1 at 5s
expect:
  - operation.not_done<=0
  - operation.max_during<=350ms # five round trips between the regions
  - needless_elections<=0
  - unknown<=0
