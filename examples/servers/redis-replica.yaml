# yaml-language-server: $schema=server.schema.json
# Redis 7 with a replica that an operator promotes. Run it with -n 2. Its replication is asynchronous, so a failover
# can lose acknowledged writes. The replica and the clients use the same port, so the requests go to the port peer.
files:
  redis.conf: |
    bind {host}
    port {peer.port}
    replica-announce-port {peer.advertised.port}
    dir {dir:json}
    appendonly yes
    appendfsync always
    repl-diskless-sync-delay 0
start: redis-server {dir}/redis.conf
join: echo replicaof {host} {first.peer.advertised.port} >> {dir}/redis.conf && exec redis-server {dir}/redis.conf
restart: redis-server {dir}/redis.conf
start-timeout: 20s # It is also how long the end of a run waits for one of two masters to step down.
commands:
  promote: redis-cli -e -h {host} -p {peer.port} REPLICAOF NO ONE && redis-cli -e -h {host} -p {peer.port} CONFIG REWRITE
write:
  redis: SET {key} {value}
  port: peer
read: # A script that may write runs only at a master. With a plain GET, a replica would return old values.
  redis: [EVAL, "#!lua\nreturn redis.call('GET', KEYS[1])", 1, "{key}"]
  port: peer
refused: [^READONLY, ^LOADING, ^MASTERDOWN]
status:
  redis: ROLE
  port: peer
  leads: ^master
joined:
  redis: INFO replication
  port: peer
  ok: role:master|master_link_status:up
