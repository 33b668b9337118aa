# yaml-language-server: $schema=server.schema.json
# PostgreSQL with a synchronous standby that an operator promotes. Run it with -n 2.
# PostgreSQL refuses to run as root. As root, start consbench with: runuser -u nobody -- consbench ...
unset: PG* # These variables would make the programs use other files or addresses than those of their run.
files:
  settings.conf: |
    # With the value local, a commit does not wait for the standby.
    synchronous_commit = on
    wal_keep_size = 128MB
    unix_socket_directories = ''
    dynamic_shared_memory_type = mmap # Otherwise a crash leaves files in /dev/shm.
  # Debian keeps most of PostgreSQL's programs outside the PATH.
  common.sh: |
    PATH=$(pg_config --bindir):$PATH
    serve() {
      # A promoted standby has no standby to wait for.
      if [ {id} = 1 ]; then standbys='*'; fi
      exec postgres -D {dir}/data -h {host} -p {peer.port} -c "synchronous_standby_names=$standbys"
    }
start: >
  . {dir}/common.sh; initdb -D {dir}/data -U postgres -A trust --no-locale --no-sync &&
  cat {dir}/settings.conf >> {dir}/data/postgresql.conf && serve
join: >
  . {dir}/common.sh;
  until pg_basebackup -D {dir}/data -h {host} -p {first.peer.advertised.port} -U postgres -R -c fast --no-sync;
  do sleep 0.2; done; serve
restart: . {dir}/common.sh; serve
commands:
  promote: . {dir}/common.sh; pg_ctl promote -D {dir}/data
sql:
  port: peer # The standby connects to the same port as the clients.
setup:
  postgres: CREATE TABLE IF NOT EXISTS kv (k bigint PRIMARY KEY, v text)
write:
  postgres: INSERT INTO kv VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = {value}
read: # A standby refuses this statement. The empty log message makes it wait for the standby like a write.
  postgres: SELECT (SELECT v FROM kv WHERE k = {key} FOR SHARE) FROM pg_logical_emit_message(true, '', '')
status:
  postgres: SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END
  leads: primary
joined:
  postgres: SELECT 1 WHERE NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
