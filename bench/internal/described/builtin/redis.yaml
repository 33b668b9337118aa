# A running Redis or Valkey with one primary. All data of a run is in one hash. The user needs the commands HSET, HGET,
# HDEL, EVAL and UNLINK for the keys consbench:*, and with several addresses also ROLE.
#   consbench run --server redis --endpoints HOST:6379 --user default:PASSWORD --rate 100/s
connections: 10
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
