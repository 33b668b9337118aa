# A running MySQL or MariaDB with one primary. The user must be allowed to create and drop a table in the database.
#   consbench run --server mysql --endpoints tls://HOST:3306/DATABASE --user NAME:PASSWORD --rate 100/s
#
# An account such as root may write despite read_only, which would make a replica diverge. Each statement of the clients
# therefore checks that variable itself: ~0 is the largest integer, so adding 1 fails with the error 1690.
connections: 10
sql:
  # FOR UPDATE makes a proxy send the query to the server that gets the writes.
  # A reader of Aurora has only innodb_read_only, with which it refuses all writes by itself.
  writable: >
    SELECT 1 FROM DUAL
    WHERE REPLACE(CONCAT(@@global.read_only, @@global.innodb_read_only), 'OFF', '0') = '00' FOR UPDATE
preflight:
  - mysql: SELECT @@session.binlog_format FROM DUAL WHERE @@global.log_bin
    forbidden: ^STATEMENT
    message: >
      has binlog_format=STATEMENT, so its replicas would repeat the check of read_only in each write, and stop;
      nothing was written. Set binlog_format to ROW or MIXED
  # mysqldump reads each table like this. The sessions of other users are visible only with the privilege PROCESS.
  - mysql: SELECT id FROM information_schema.processlist WHERE info LIKE 'SELECT /*!40001 SQL_NO_CACHE */%'
    forbidden: .
    message: is being dumped, and the table of the run could make that dump fail; nothing was written. Wait until it has ended
room:
  # MySQL has its status in performance_schema, and MariaDB in information_schema.
  - mysql: >
      SELECT variable_value, @@global.max_connections FROM performance_schema.global_status
      WHERE variable_name = 'Threads_connected'
    sessions: ^\d+
    max-sessions: \|(\d+)
  - mysql: >
      SELECT variable_value, @@global.max_connections FROM information_schema.global_status
      WHERE variable_name = 'Threads_connected'
    sessions: ^\d+
    max-sessions: \|(\d+)
  - mysql: >
      SELECT count(*), @@session.max_user_connections FROM information_schema.processlist
      WHERE user = SUBSTRING_INDEX(USER(), '@', 1)
    sessions: ^\d+
    max-sessions: \|(\d+)
setup:
  mysql: CREATE TABLE IF NOT EXISTS consbench_{run_id} (k bigint PRIMARY KEY, v longblob) ENGINE=InnoDB
write:
  mysql: >
    INSERT INTO consbench_{run_id} VALUES (IF(~0 + (CONCAT(@@global.read_only) NOT IN ('0', 'OFF')), {key}, NULL), {value})
    ON DUPLICATE KEY UPDATE v = {value}
read:
  # A plain SELECT can return an old value. FOR UPDATE makes a server with read_only refuse it.
  mysql: >
    SELECT v FROM consbench_{run_id}
    WHERE k = IF(~0 + (CONCAT(@@global.read_only) NOT IN ('0', 'OFF')), {key}, NULL) FOR UPDATE
stale-read:
  mysql: SELECT v FROM consbench_{run_id} WHERE k = {key}
read-many:
  # A list cannot be a parameter, so this reads the range from its first to its last key.
  mysql: >
    SELECT k, v FROM consbench_{run_id} WHERE k BETWEEN
    IF(~0 + (CONCAT(@@global.read_only) NOT IN ('0', 'OFF')), CAST(SUBSTRING_INDEX({key.list}, ',', 1) AS SIGNED), NULL)
    AND CAST(SUBSTRING_INDEX({key.list}, ',', -1) AS SIGNED) FOR UPDATE
  each: .+
  entry-key: ^\d+
  entry-value: \|(.*)
cas:
  mysql: >
    UPDATE consbench_{run_id} SET v = {value}
    WHERE k = IF(~0 + (CONCAT(@@global.read_only) NOT IN ('0', 'OFF')), {key}, NULL) AND v = {expected}
refused: ^ERROR 1690
cleanup:
  mysql: DROP TABLE IF EXISTS consbench_{run_id}

# This is used only with one address. The nodes of Galera may share their server_id, and containers their host name. A
# container may also get a new name when it restarts, which the uptime shows.
identity:
  - mysql: SELECT CONCAT(@@global.hostname, ':', @@global.port, '/', @@global.server_id) FROM DUAL FOR UPDATE
    id: .+
  - mysql: SHOW GLOBAL STATUS LIKE 'Uptime'
    uptime: \|(\d+)

# The rest is used only with several addresses. It has no key joined, because the state of a replica needs a privilege.
status:
  mysql: SELECT @@global.read_only, @@global.innodb_read_only
  leads: ^(0|OFF)\|(0|OFF)$
