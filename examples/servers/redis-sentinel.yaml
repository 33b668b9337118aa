# yaml-language-server: $schema=server.schema.json
# Redis 7 with a Sentinel on each node, from Debian's package redis-server. Its replication is asynchronous, so a
# failover can lose acknowledged writes. Replicas and clients use the same port, so the requests go to the port peer.
quorum: majority
peer-ports: [sentinel]
files: # Redis rewrites both files, and so remembers the roles across restarts.
  redis.conf: |
    bind {host}
    port {peer.port}
    replica-announce-port {peer.advertised.port}
    dir {dir:json}
    appendonly yes
    appendfsync always
    min-replicas-to-write 1
    repl-diskless-sync-delay 0
  sentinel.conf: |
    bind {host}
    port {sentinel.port}
    sentinel announce-port {sentinel.advertised.port}
    dir {dir:json}
    sentinel monitor main {host} {first.peer.advertised.port} {majority}
    sentinel down-after-milliseconds main {election_ms}
    sentinel failover-timeout main {election_max_ms}
start:
  - redis-server {dir}/redis.conf
  - sleep 1 && redis-server {dir}/sentinel.conf --sentinel # It looks for replicas at once, and then only every 10 s.
join:
  - echo replicaof {host} {first.peer.advertised.port} >> {dir}/redis.conf && redis-server {dir}/redis.conf
  - sleep 1 && redis-server {dir}/sentinel.conf --sentinel
restart:
  - redis-server {dir}/redis.conf
  - redis-server {dir}/sentinel.conf --sentinel
write:
  redis: SET {key} {value}
  port: peer
read: # A script that may write runs only at a master. With a plain GET, replicas would return old values.
  redis: [EVAL, "#!lua\nreturn redis.call('GET', KEYS[1])", 1, "{key}"]
  port: peer
refused: [^READONLY, ^LOADING, ^MASTERDOWN, ^NOREPLICAS]
status:
  # Clients find the master with this request. SENTINEL MASTER can name the old master until the failover has ended.
  - redis: SENTINEL GET-MASTER-ADDR-BY-NAME main
    port: sentinel
    leads: \n{peer.advertised.port}$
  - redis: SENTINEL MASTER main
    port: sentinel
    term: config-epoch\n(\d+)
  - redis: INFO replication
    port: peer
    applied: master_repl_offset:(\d+)
joined:
  - redis: SENTINEL MASTER main
    port: sentinel
    ok: num-slaves\n{followers}\nnum-other-sentinels\n{followers}\n
  - redis: INFO replication
    port: peer
    ok: connected_slaves:{followers}\s|master_link_status:up
