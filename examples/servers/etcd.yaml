# yaml-language-server: $schema=server.schema.json
# etcd 3.5 or later, through its HTTP gateway, which encodes keys and values in base64.
lists:
  cluster: "{name}=http://{peer.advertised}"
# These variables would make a member use other files, addresses or settings than those of its run.
unset: [
  ETCD_*_FILE, ETCD_*_DIR, ETCD_LOG_OUTPUT*, ETCD_*LOG_ROTATION*, ETCD_LISTEN_*, ETCD_*AUTO_TLS, ETCD_*CLIENT_CERT_AUTH,
  ETCD_INITIAL_CLUSTER*, ETCD_FORCE_NEW_CLUSTER, ETCD_DISCOVERY*, ETCD_PROXY*, ETCD_NAME, ETCD_*ADVERTISE_*_URLS,
  ETCD_ELECTION_TIMEOUT, ETCD_HEARTBEAT_INTERVAL, ETCD_PRE_VOTE, ETCD_LOG_LEVEL]
start: >
  etcd --name {name} --data-dir {dir} --initial-cluster {cluster}
  --listen-client-urls http://{client} --advertise-client-urls http://{client}
  --listen-peer-urls http://{peer} --initial-advertise-peer-urls http://{peer.advertised}
  --election-timeout {election_ms} --heartbeat-interval {heartbeat_ms}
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
cas:
  http: POST /v3/kv/txn
  body: >
    {"compare": [{"key": "{key:base64}", "target": "VALUE", "value": "{expected:base64}"}],
    "success": [{"request_put": {"key": "{key:base64}", "value": "{value:base64}"}}]}
  ok: $.succeeded
  mismatch: $.header
refused: [too many requests, raft proposal dropped, not supported for learner]
status:
  http: POST /v3/maintenance/status
  body: "{}"
  leader: $.leader
  id: $.header.member_id
  term: $.raftTerm
  applied: $.raftAppliedIndex
joined:
  http: POST /v3/cluster/member/list
  body: "{}"
  voters: '"clientURLs"' # A member has them once it has started.
operations:
  members:
    http: POST /v3/cluster/member/list
    body: '{"linearizable": true}'
    each: $.members
    is: '"http://{target.peer.advertised}"'
    id: $.ID
    learner: $.isLearner
  add:
    http: POST /v3/cluster/member/add
    body: '{"peerURLs": ["http://{target.peer.advertised}"], "isLearner": true}'
  start: >
    etcd --name {name} --data-dir {dir} --initial-cluster {cluster} --initial-cluster-state existing
    --listen-client-urls http://{client} --advertise-client-urls http://{client}
    --listen-peer-urls http://{peer} --initial-advertise-peer-urls http://{peer.advertised}
    --election-timeout {election_ms} --heartbeat-interval {heartbeat_ms}
  promote:
    http: POST /v3/cluster/member/promote
    body: '{"ID": "{target.member_id}"}'
  remove:
    http: POST /v3/cluster/member/remove
    body: '{"ID": "{target.member_id}"}'
  transfer:
    http: POST /v3/maintenance/transfer-leadership
    body: '{"targetID": "{target.member_id}"}'
  # etcd changes its members only after they have been connected for 5 s, which gives the status 503.
  retry: [503, in sync with leader, not enough started members, not leader]
