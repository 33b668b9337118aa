# A running PostgreSQL, version 10 or later. The user must be allowed to create a table.
#   consbench run --server postgres --endpoints tls://HOST:5432/DATABASE --user NAME:PASSWORD --rate 100/s
connections: 10
preflight:
  # A subscriber stops at a table that it lacks. pg_depend shows the publications FOR TABLES IN SCHEMA, whose own catalog
  # does not exist before version 15.
  - postgres: >
      SELECT string_agg(pubname, ', ') FROM pg_publication p WHERE puballtables OR EXISTS (
      SELECT FROM pg_depend a JOIN pg_depend b USING (classid, objid) JOIN pg_namespace n ON n.oid = b.refobjid
      WHERE a.classid = to_regclass('pg_catalog.pg_publication_namespace') AND a.refclassid = p.tableoid
      AND a.refobjid = p.oid AND b.refclassid = n.tableoid AND n.nspname = current_schema())
    forbidden: .
    repeat: true
    message: >
      has a publication that includes each new table, and its subscribers stop at a table that they lack.
      Create an empty database in the same cluster, as with CREATE DATABASE consbench, and put its name into --endpoints
  # Plugins other than pgoutput send the changes of all tables, without a publication. pgoutput sends the logical messages
  # of the reads to a consumer that asks for them, which a user with pg_read_all_stats can see.
  - postgres: >
      SELECT string_agg(slot_name, ', ') FROM pg_replication_slots WHERE database = current_database() AND (
      plugin <> 'pgoutput' OR active_pid IN (SELECT pid FROM pg_stat_activity WHERE query ~* 'messages\W+(true|on|1)'))
    forbidden: .
    repeat: true
    message: >
      has a replication slot that sends the writes of a run to its consumer.
      Create an empty database in the same cluster, as with CREATE DATABASE consbench, and put its name into --endpoints
  - postgres: >
      SELECT string_agg(evtname, ', ') FROM pg_event_trigger WHERE evtenabled IN ('O', 'A')
      AND evtevent IN ('ddl_command_start', 'ddl_command_end', 'sql_drop')
      AND (evttags IS NULL OR evttags && ARRAY['CREATE TABLE', 'DROP TABLE'])
    forbidden: .
    message: >
      has an event trigger that the table of the run would fire; nothing was written.
      Create an empty database in the same cluster, as with CREATE DATABASE consbench, and put its name into --endpoints
  - postgres: SELECT pid FROM pg_stat_activity WHERE application_name = 'pg_dump' AND datname = current_database()
    forbidden: .
    message: is being dumped, and the table of the run could make that dump fail; nothing was written. Wait until it has ended
room:
  # An inactive replication slot retains the log of the run, and is lost when that exceeds max_slot_wal_keep_size.
  - postgres: >
      SELECT coalesce(max(pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn)), 0),
      coalesce(max(pg_size_bytes(current_setting('max_slot_wal_keep_size', true))), 0) FROM pg_replication_slots
      WHERE NOT active AND restart_lsn IS NOT NULL AND NOT pg_is_in_recovery() AND to_regproc('aurora_version') IS NULL
    used: ^-?\d+
    limit: \|(-?\d+)
    setting: max_slot_wal_keep_size, because an inactive replication slot retains that much of the log
  # The limits on the connections of the server, of the database and of the user.
  - postgres: >
      SELECT * FROM (
      SELECT sum(numbackends), current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
      FROM pg_stat_database
      UNION SELECT numbackends, datconnlimit FROM pg_stat_database s JOIN pg_database d ON d.oid = s.datid
      WHERE d.datname = current_database()
      UNION SELECT (SELECT count(*) FROM pg_stat_activity WHERE usename = rolname), rolconnlimit FROM pg_roles
      WHERE rolname = session_user
      ) limits (sessions, most) WHERE most > 0 ORDER BY most - sessions LIMIT 1
    sessions: ^\d+
    max-sessions: \|(\d+)
setup:
  postgres: CREATE TABLE IF NOT EXISTS consbench_{run_id} (k bigint PRIMARY KEY, v text)
write:
  postgres: INSERT INTO consbench_{run_id} VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = {value}
read:
  # A plain SELECT can return an old value. FOR SHARE makes a standby refuse it. The empty log message makes it wait for a
  # synchronous standby even if there is no row to lock, so that a deposed primary cannot answer. Logical decoding sees
  # that message. If it must not, or if your server forbids the function, remove the FROM clause here and under cas.
  postgres: >
    SELECT (SELECT v FROM consbench_{run_id} WHERE k = {key} FOR SHARE)
    FROM pg_logical_emit_message(true, 'consbench', '')
stale-read:
  postgres: SELECT v FROM consbench_{run_id} WHERE k = {key}
read-many:
  postgres: >
    SELECT k, v FROM consbench_{run_id} WHERE k = ANY (string_to_array({key.list}, ',')::bigint[]) FOR SHARE
  each: .+
  entry-key: ^\d+
  entry-value: \|(.*)
cas:
  # An UPDATE that matches no row writes nothing, so it needs the log message too. A mismatch returns NULL.
  postgres: >
    WITH u AS (UPDATE consbench_{run_id} SET v = {value} WHERE k = {key} AND v = {expected} RETURNING 1)
    SELECT (SELECT 1 FROM u) FROM pg_logical_emit_message(true, 'consbench', '')
cleanup:
  # A statement that waits for a lock blocks each new dump, and keeps waiting after its client has gone.
  postgres: DO 'BEGIN SET LOCAL lock_timeout = 1000; DROP TABLE IF EXISTS consbench_{run_id}; END'

# This is used only with one address. Each promotion begins a new timeline. Patroni also promotes a primary that it has
# restarted, which the uptime shows. Aurora rejects functions about the log, so it has no identity.
identity:
  postgres: >
    SELECT CASE WHEN NOT pg_is_in_recovery() AND to_regproc('aurora_version') IS NULL
    THEN 'timeline ' || ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END,
    extract(epoch FROM clock_timestamp() - pg_postmaster_start_time())::bigint
  id: ^timeline \d+
  uptime: \|(\d+)

# The rest is used only with several addresses.
status:
  # The timeline of a primary, which rises with each promotion, or 0 at a standby. Aurora's nodes share their storage,
  # and it rejects functions about the log, so its primary reports 1.
  postgres: >
    SELECT CASE WHEN pg_is_in_recovery() THEN 0 WHEN to_regproc('aurora_version') IS NOT NULL THEN 1
    ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END
  leads: ^[1-9]
  term: \d+
joined:
  # An ordinary user sees the row of a connected standby, but its status is NULL. A standby that has diverged from the
  # primary connects too. It receives the log only up to the point where they parted, and has replayed its own beyond that.
  postgres: >
    SELECT 1 WHERE CASE WHEN NOT pg_is_in_recovery() OR to_regproc('aurora_version') IS NOT NULL THEN true
    ELSE EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' OR status IS NULL)
    AND pg_last_wal_receive_lsn() >= pg_last_wal_replay_lsn() END
