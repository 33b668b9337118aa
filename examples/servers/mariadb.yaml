# yaml-language-server: $schema=server.schema.json
# MariaDB with semi-synchronous replication, whose standby an operator promotes. Run it with -n 2 and a schedule such as:
#   crash leader at 2s for 4s; run promote on node 2 at 4s; run follow on node 1 at 7s
quorum: none
# These variables would make the servers use other files, addresses or settings than those of their run.
unset: [MYSQL*, MARIADB*]
files:
  my.cnf: |
    [mysqld]
    datadir={dir}/data
    socket={dir}/socket
    pid-file={dir}/pid
    tmpdir={dir}
    bind-address={host}
    port={peer.port}
    skip-name-resolve
    innodb_buffer_pool_size=32M
    innodb_log_file_size=8M
    server_id={id}
    log_bin=bin
    relay_log=relay
    log_slave_updates=ON
    binlog_format=ROW
    sync_binlog=1
    gtid_strict_mode=ON
    rpl_semi_sync_slave_enabled=ON
    rpl_semi_sync_master_wait_point=AFTER_SYNC
    # After this many milliseconds, the primary would go on without its standby.
    rpl_semi_sync_master_timeout=3600000
  standby.sql: |
    CHANGE MASTER TO master_host='{host}', master_port={first.peer.advertised.port}, master_user='root',
      master_use_gtid=slave_pos, master_connect_retry=1;
    START SLAVE;
  # --defaults-file and --no-defaults keep the programs from reading any other configuration.
  common.sh: |
    PATH=$PATH:/usr/sbin
    options="--defaults-file={dir}/my.cnf --user=$(id -un)"
    create() { mariadb-install-db $options --auth-root-authentication-method=normal --skip-test-db --skip-log-bin >/dev/null; }
    serve() { exec mariadbd $options "$@"; }
    sql() { mariadb --no-defaults --socket={dir}/socket --user=root --execute="$1"; }
start: . {dir}/common.sh; create && serve --rpl-semi-sync-master-enabled
join: . {dir}/common.sh; create && serve --read-only --init-file={dir}/standby.sql
# A node may have been replaced while it was down, so it stays read-only until it is promoted. With the role SLAVE, an old
# primary discards the transactions that it had not committed.
restart: . {dir}/common.sh; serve --read-only --init-rpl-role=SLAVE
commands:
  # The standby first applies all that it has received. It then has no standby of its own to wait for.
  promote: |
    . {dir}/common.sh
    sql 'STOP SLAVE IO_THREAD' || exit
    received=$(sql 'SHOW SLAVE STATUS\G' | sed -n 's/.*Gtid_IO_Pos: //p')
    sql "DO MASTER_GTID_WAIT('$received'); STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only=OFF"
  # This makes a standby or a restarted old primary follow the current one.
  follow: |
    . {dir}/common.sh
    until sql 'STOP SLAVE' 2>/dev/null; do sleep 0.2; done
    sql "CHANGE MASTER TO master_host='{host}', master_port={leader.peer.advertised.port}, master_user='root',
      master_use_gtid=current_pos, master_connect_retry=1; START SLAVE"
sql:
  port: peer # The standby connects to the same port as the clients.
  user: bench # Unlike root, this user cannot write at a read-only node.
  password: secret
  database: bench
setup:
  - {mysql: CREATE DATABASE IF NOT EXISTS bench, user: root, database: mysql}
  - {mysql: CREATE USER IF NOT EXISTS 'bench'@'127.0.0.1' IDENTIFIED BY 'secret', user: root, database: mysql}
  - {mysql: GRANT ALL ON bench.* TO 'bench'@'127.0.0.1', user: root, database: mysql}
  - mysql: CREATE TABLE IF NOT EXISTS kv (k bigint PRIMARY KEY, v longblob)
write:
  mysql: INSERT INTO kv VALUES ({key}, {value}) ON DUPLICATE KEY UPDATE v = {value}
read:
  mysql: SELECT v FROM kv WHERE k = {key} FOR UPDATE # A read-only node refuses this.
cas:
  mysql: UPDATE kv SET v = {value} WHERE k = {key} AND v = {expected}
status:
  mysql: SELECT @@read_only
  user: root
  database: mysql
  leads: ^0$
joined:
  mysql: >
    SELECT 1 FROM information_schema.global_status
    WHERE variable_name = 'Slave_running' AND (variable_value = 'ON' OR NOT @@read_only)
  user: root
  database: mysql
