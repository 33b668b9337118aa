# yaml-language-server: $schema=server.schema.json
# PostgreSQL under repmgr, with two nodes that have data and a witness. Run it with -n 2.
# repmgrd promotes the standby if the primary is out of reach. It leaves the old primary to the operator, so a crash
# or a partition of the primary ends with two leaders.
# PostgreSQL refuses to run as root. As root, start consbench with: runuser -u nobody -- consbench ...
quorum: majority
unset: PG* # These variables would make the programs use other files or addresses than those of their run.
files:
  settings.conf: |
    shared_preload_libraries = repmgr
    wal_keep_size = 128MB
    unix_socket_directories = ''
    dynamic_shared_memory_type = mmap # Otherwise a crash leaves files in /dev/shm.
  repmgr.conf: |
    node_id={id}
    node_name='{name}'
    conninfo='host={host} port={peer.advertised.port} user=postgres dbname=postgres connect_timeout=2'
    data_directory='{dir}/data'
    # With failover=manual, only the command promote below makes a new primary.
    failover=automatic
    promote_command='repmgr -f {dir}/repmgr.conf standby promote'
    follow_command='repmgr -f {dir}/repmgr.conf standby follow --upstream-node-id=%n'
    # These three decide how long a failover takes. Their defaults are 2, 6 and 10.
    monitor_interval_secs=1
    reconnect_attempts=2
    reconnect_interval=1
  # Debian keeps most of PostgreSQL's programs outside the PATH.
  common.sh: |
    PATH=$(pg_config --bindir):$PATH
    first="-h {host} -p {first.peer.advertised.port} -U postgres -d postgres"
    manage() { repmgr -f {dir}/repmgr.conf "$@"; }
    create() { initdb -D {dir}/data -U postgres -A trust --no-locale && cat {dir}/settings.conf >> {dir}/data/postgresql.conf; }
    # Starts PostgreSQL, registers the node if there are arguments for that, and then runs repmgrd.
    serve() {
      # The commits of the first primary wait for a standby. A promoted standby has none to wait for.
      if [ {id} = 1 ]; then standbys='*'; fi
      postgres -D {dir}/data -h {host} -p {peer.port} -c "synchronous_standby_names=$standbys" &
      until pg_isready -q -h {host} -p {peer.port} -U postgres; do sleep 0.2; done
      [ $# = 0 ] || until PGOPTIONS='-c synchronous_commit=local' manage "$@" -F; do sleep 1; done
      exec repmgrd -f {dir}/repmgr.conf --daemonize=false --no-pid-file
    }
start: . {dir}/common.sh; create && serve primary register
join: . {dir}/common.sh; until manage $first standby clone -c -F; do sleep 1; done; serve standby register
restart: . {dir}/common.sh; serve # A node comes back in the role that it had, as after a reboot.
witnesses:
  witness:
    start: . {dir}/common.sh; create && serve witness register $first
    restart: . {dir}/common.sh; serve
    joined:
      postgres: SELECT 1 WHERE repmgr.repmgrd_is_running()
commands:
  promote: . {dir}/common.sh; manage standby promote
sql:
  port: peer # The other nodes connect to the same port as the clients.
setup:
  postgres: CREATE TABLE IF NOT EXISTS kv (k bigint PRIMARY KEY, v text)
write:
  postgres: INSERT INTO kv VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = {value}
# A standby refuses these two. The empty log message makes them wait for the standby even if they change nothing.
read:
  postgres: SELECT (SELECT v FROM kv WHERE k = {key} FOR SHARE) FROM pg_logical_emit_message(true, '', '')
cas:
  postgres: >
    WITH u AS (UPDATE kv SET v = {value} WHERE k = {key} AND v = {expected} RETURNING 1)
    SELECT (SELECT 1 FROM u) FROM pg_logical_emit_message(true, '', '')
status:
  # The timeline of a primary, which rises with each promotion, or 0 at a standby. The position in the log follows.
  postgres: >
    SELECT CASE WHEN pg_is_in_recovery() THEN 0
    ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END,
    CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0'
  leads: ^[1-9]
  term: ^\d+
  applied: \d+$
joined:
  - postgres: SELECT 1 WHERE NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
  - postgres: SELECT 1 WHERE repmgr.repmgrd_is_running()
