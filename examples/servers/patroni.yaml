# yaml-language-server: $schema=server.schema.json
# PostgreSQL with synchronous replication under Patroni. Each node also runs a member of etcd, which holds the leader's lease.
# PostgreSQL refuses to run as root. As root, start consbench with: runuser -u nobody -- consbench ...
quorum: majority
peer-ports: [pg, api] # The standbys connect to the same port of PostgreSQL as the clients.
lists:
  cluster: "{name}=http://{peer.advertised}"
# These variables would make the servers use other files, addresses or settings than those of their run.
unset: [PG*, PATRONI_*, ETCD_*]
files:
  patroni.yml: |
    scope: bench
    name: {name}
    restapi:
      listen: {api}
      connect_address: {api.advertised}
    # With etcd3 instead, a paused primary of Patroni 3.0.2 can take the lease back from its successor, which loses writes.
    # Patroni 3.0.3 has fixed that.
    etcd:
      hosts: {client}
      use_proxies: true # Talk only to the member on this node.
    bootstrap:
      dcs:
        # The defaults of these three are 30, 10 and 10, and ttl decides how long a failover takes. Patroni 3.2 and later
        # raise ttl to at least 20 and retry_timeout to at least 3, so their failover takes over 20 s.
        ttl: 5
        loop_wait: 1
        retry_timeout: 2
        synchronous_mode: true
        synchronous_mode_strict: true
        postgresql:
          use_pg_rewind: true
          parameters:
            wal_keep_size: 128MB
      initdb: [auth: trust, locale: C, wal-segsize: "1"]
    postgresql:
      listen: {pg}
      connect_address: {pg.advertised}
      data_dir: {dir}/pg
      pgpass: {dir}/pgpass
      basebackup: [checkpoint: fast]
      parameters:
        unix_socket_directories: ""
        dynamic_shared_memory_type: mmap # Otherwise a crash leaves files in /dev/shm.
        shared_buffers: 16MB
      authentication:
        superuser:
          username: postgres
        replication:
          username: replicator
    watchdog:
      mode: "off"
start:
  - >
    etcd --name {name} --data-dir {dir}/etcd --initial-cluster {cluster} --enable-v2 --logger zap --log-level error
    --listen-client-urls http://{client} --advertise-client-urls http://{client}
    --listen-peer-urls http://{peer} --initial-advertise-peer-urls http://{peer.advertised}
  - |
    if [ "$(id -u)" = 0 ]; then echo "PostgreSQL refuses to run as root; use: runuser -u nobody -- consbench ..."; exit 1; fi
    PATH=$PATH:$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1) HOME={dir} exec patroni {dir}/patroni.yml
start-timeout: 2m
sql:
  port: pg
setup:
  postgres: CREATE TABLE IF NOT EXISTS kv (k bigint PRIMARY KEY, v text)
write:
  postgres: INSERT INTO kv VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = {value}
read:
  # A plain SELECT can return an old value. FOR SHARE makes a standby refuse it. The empty log message makes it wait for
  # the synchronous standby even if there is no row to lock, so that a deposed primary cannot answer.
  postgres: SELECT (SELECT v FROM kv WHERE k = {key} FOR SHARE) FROM pg_logical_emit_message(true, '', '')
cas:
  # An UPDATE that matches no row writes nothing, so it needs the log message too. A mismatch returns NULL.
  postgres: >
    WITH u AS (UPDATE kv SET v = {value} WHERE k = {key} AND v = {expected} RETURNING 1)
    SELECT (SELECT 1 FROM u) FROM pg_logical_emit_message(true, '', '')
status:
  # The timeline of a primary, which rises with each promotion, or 0 at a standby.
  postgres: >
    SELECT CASE WHEN pg_is_in_recovery() THEN 0
    ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END
  leads: ^[1-9]
  term: \d+
joined:
  - postgres: > # An ordinary user sees the row of a connected standby, but its status is NULL.
      SELECT 1 WHERE NOT pg_is_in_recovery()
      OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' OR status IS NULL)
  - {http: GET /cluster, port: api, ok: sync_standby} # Only that standby may take over, so wait until there is one.
