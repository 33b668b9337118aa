# A running etcd, version 3.4 or later, through its HTTP gateway.
#   consbench run --server etcd --endpoints HOST:2379 --rate 100/s
# The keys are consbench/runs/{run_id}/k/NUMBER. The gateway wants them in base64, whose pieces can be joined if each
# encodes a multiple of three bytes: Y29uc2JlbmNoL3J1bnMv is "consbench/runs/", L2sv is "/k/" and L2sw is "/k0".
connections: 10
http:
  login: # It is sent only with --user.
    http: POST /v3/auth/authenticate
    body: '{"name": {user:json}, "password": {password:json}}'
    token: $.token
    expired: revision of auth store is old # Any change of a user or a role invalidates a JSON Web Token.
room:
  - http: POST /v3/maintenance/status
    body: "{}"
    used: $.dbSize
    limit: $.dbSizeQuota # since version 3.6
    setting: --quota-backend-bytes
    full: alarm:NOSPACE
    repair: |
      # Add --endpoints with all members, and the TLS and --user flags of an administrator, to each command.
      etcdctl compact --physical "$(etcdctl get 0 -w fields | sed -n 's/^"Revision" : //p')"
      etcdctl defrag --command-timeout=5m
      etcdctl alarm disarm
  - http: GET /metrics
    used: \netcd_mvcc_db_total_size_in_bytes (\S+)
    limit: \netcd_server_quota_backend_bytes (\d\S*)
    setting: --quota-backend-bytes
write:
  http: POST /v3/kv/put
  body: '{"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv{key:base64}", "value": "{value:base64}"}'
  ok: $.header
read:
  http: POST /v3/kv/range
  body: '{"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv{key:base64}"}'
  value: $.kvs[0].value
  decode: base64
  absent: $.header # It counts only if value finds nothing.
stale-read:
  http: POST /v3/kv/range
  body: '{"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv{key:base64}", "serializable": true}'
  value: $.kvs[0].value
  decode: base64
  absent: $.header
read-many:
  http: POST /v3/kv/txn
  body: '{"success": [{key.list}]}'
  item: '{"request_range": {"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv{key:base64}"}}'
  ok: $.responses
  each: $.responses
  entry-key: $.response_range.kvs[0].key
  entry-value: $.response_range.kvs[0].value
  decode: base64
cas:
  http: POST /v3/kv/txn
  body: >
    {"compare": [{"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv{key:base64}",
    "target": "VALUE", "value": "{expected:base64}"}],
    "success": [{"request_put": {"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv{key:base64}",
    "value": "{value:base64}"}}]}
  ok: $.succeeded
  mismatch: $.header
cleanup:
  http: POST /v3/kv/deleterange
  body: >
    {"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv", "range_end": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sw"}
  ok: $.header
refused: [too many requests, raft proposal dropped, not supported for learner]

# This is used only with one address. Every member forwards the writes to the leader, so the ID of that member counts.
identity:
  http: POST /v3/maintenance/status
  body: "{}"
  id: $.leader

# The rest is used only with several addresses.
status:
  http: POST /v3/maintenance/status
  body: "{}"
  leader: $.leader
  id: $.header.member_id
  term: $.raftTerm
  applied: $.raftAppliedIndex
joined: # A linearizable read needs a quorum.
  http: POST /v3/kv/range
  body: '{"key": "Y29uc2JlbmNoL3J1bnMv{run_id:base64}L2sv"}'
  ok: $.header
