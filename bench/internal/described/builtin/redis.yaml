# A running Redis or Valkey with one primary. All data of a run is in one hash. The user needs the commands HSET, HGET,
# HDEL, EVAL and UNLINK for the keys consbench:*, INFO, and with several addresses also ROLE.
#   consbench run --server redis --endpoints HOST:6379 --user default:PASSWORD --rate 100/s
connections: 10
preflight:
  # A node of a Redis Cluster lets a script read only the keys of its own shard. Unlike CLUSTER INFO, this needs no further
  # privilege. A proxy needs a key in each script.
  - redis:
      - EVAL
      - >
        for i = 1, 128 do
        local reply = redis.pcall('HGET', KEYS[1] .. ':' .. i, 0);
        if type(reply) == 'table' and reply.err:find('non local') then return 'serves only some keys' end
        end;
        return 'ok'
      - 1
      - consbench:{run_id}
    forbidden: [^serves only some keys, ^MOVED]
    message: >
      is a replica or one of several shards of a Redis Cluster, so the run would miss the failures of the others; nothing was
      written. consbench measures one replicated group, so use a cluster with a single shard, and give all its addresses
  - redis:
      - EVAL
      - local info = redis.pcall('INFO', 'replication'); return type(info) == 'string' and info or 'unknown'
      - 1
      - consbench:{run_id}
    forbidden: slave_read_only:0
    message: >
      is a replica with replica-read-only no, so it would accept writes that its primary never gets; nothing was written.
      Set replica-read-only to yes
room:
  - redis: INFO
    used: &used \nused_memory:(\d+)
    limit: &limit ['\nmaxmemory:([1-9]\d*)', '\ntotal_system_memory:([1-9]\d*)']
    evicted: &evicted \nevicted_keys:(\d+)
    setting: maxmemory
    in-place: true
    sessions: \nconnected_clients:(\d+)
    max-sessions: \nmaxclients:(\d+)
  # A proxy such as twemproxy passes this on to the server that has the data of the run.
  - redis: [EVAL, "return redis.call('INFO')", 1, "consbench:{run_id}"]
    used: *used
    limit: *limit
    evicted: *evicted
    setting: maxmemory
    in-place: true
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

# This is used only with one address. run_id also changes when the server restarts, which the uptime shows.
identity:
  redis: [EVAL, "return redis.call('INFO')", 1, "consbench:{run_id}"]
  id: \nrun_id:(\w\w\w\w\w\w\w\w)
  uptime: \nuptime_in_seconds:(\d+)

# The rest is used only with several addresses.
status:
  redis: ROLE
  leads: ^master
joined:
  redis: ROLE
  ok: ^master|\nconnected\n
