# A running Redis or Valkey with one primary. All data of a run is in one hash. The user needs the commands HSET, HGET,
# HDEL, EVAL and UNLINK for the keys consbench:*, and with several addresses also ROLE.
#   consbench run --server redis --endpoints HOST:6379 --user default:PASSWORD --rate 100/s
connections: 10
preflight:
  # A node of a Redis Cluster lets a script read only the keys of its own shard, and a replica none. Unlike CLUSTER INFO,
  # this needs no further privilege.
  redis:
    - EVAL
    - >
      local own, foreign = false, false;
      for i = 0, 128 do
      local reply = redis.pcall('HGET', i == 0 and ARGV[1] or ARGV[1] .. ':' .. i, 0);
      if type(reply) ~= 'table' then own = true elseif reply.err:find('non local') then foreign = true end
      end;
      return own and foreign and 'serves only some keys' or 'ok'
    - 0
    - consbench:{run_id}
  forbidden: ^serves only some keys
  message: >
    is one of several shards of a Redis Cluster, so the run would miss the failures of the others; nothing was written.
    consbench measures one replicated group, so use a cluster with a single shard
write:
  redis: HSET consbench:{run_id} {key} {value}
read:
  # A plain HGET can return an old value. The HDEL of a field that never exists makes a replica refuse the script.
  redis:
    - EVAL
    - redis.call('HDEL', KEYS[1], 'none'); return redis.call('HGET', KEYS[1], ARGV[1])
    - 1
    - consbench:{run_id}
    - "{key}"
stale-read:
  redis: HGET consbench:{run_id} {key}
read-many:
  redis:
    - EVAL
    - >
      redis.call('HDEL', KEYS[1], 'none'); local found = {};
      for key in ARGV[1]:gmatch('%d+') do
      local value = redis.call('HGET', KEYS[1], key);
      if value then table.insert(found, key .. '|' .. value) end
      end;
      return found
    - 1
    - consbench:{run_id}
    - "{key.list}"
  each: .+
  entry-key: ^\d+
  entry-value: \|(.*)
cleanup:
  redis: UNLINK consbench:{run_id}
refused: [READONLY You, ^LOADING, ^MASTERDOWN, ^NOREPLICAS, ^CLUSTERDOWN, ^MOVED]

# The rest is used only with several addresses.
status:
  redis: ROLE
  leads: ^master
joined:
  redis: ROLE
  ok: ^master|\nconnected\n
