# yaml-language-server: $schema=server.schema.json
# etcd, with the recovery of a cluster that has lost its majority for good. After the command force, the next start of
# a node makes it the only member, with the data that it has. docs/your-system/lost-writes.md has the schedule.
lists:
  cluster: "{name}=http://{peer.advertised}"
unset: ETCD_* # These variables would make a member use other files, addresses or settings than those of its run.
start: >
  if [ -e {dir}/force ]; then rm {dir}/force; set -- --force-new-cluster; fi;
  exec etcd "$@" --name {name} --data-dir {dir}/data --initial-cluster {cluster}
  --listen-client-urls http://{client} --advertise-client-urls http://{client}
  --listen-peer-urls http://{peer} --initial-advertise-peer-urls http://{peer.advertised}
  --election-timeout {election_ms} --heartbeat-interval {heartbeat_ms}
commands:
  force: touch {dir}/force
write:
  http: POST /v3/kv/put
  body: '{"key": "{key:base64}", "value": "{value:base64}"}'
  ok: $.header
read:
  http: POST /v3/kv/range
  body: '{"key": "{key:base64}"}'
  value: $.kvs[0].value
  decode: base64
  absent: $.header # It counts only if value finds nothing.
refused: [too many requests, raft proposal dropped]
status:
  http: POST /v3/maintenance/status
  body: "{}"
  leader: $.leader
  id: $.header.member_id
joined: # This read needs a quorum. It does not count the members, because the recovery leaves only one.
  http: POST /v3/kv/range
  body: '{"key": "AA=="}'
  ok: $.header
