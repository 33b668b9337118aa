# yaml-language-server: $schema=server.schema.json
# MariaDB Galera Cluster, which has no leader.
# As root, rsync cannot copy the data to a new node. Start consbench with: runuser -u nobody -- consbench ...
# Galera announces the address on which it listens, so delays and link faults need --packets.
quorum: majority
peer-ports: [ist, sst] # for incremental and for whole copies of the data
lists:
  cluster: "{peer}"
# These variables would make the servers use other files, addresses or settings than those of their run.
unset: [MYSQL*, MARIADB*, WSREP*, RSYNC_*]
files:
  my.cnf: |
    [mysqld]
    datadir={dir}/data
    socket={dir}/socket
    pid-file={dir}/pid
    tmpdir={dir}
    bind-address={host}
    port={client.port}
    skip-name-resolve
    innodb_buffer_pool_size=32M
    innodb_log_file_size=8M
    innodb_autoinc_lock_mode=2
    binlog_format=ROW
    wsrep_on=ON
    wsrep_provider=/usr/lib/galera/libgalera_smm.so
    wsrep_cluster_address=gcomm://{cluster}
    wsrep_node_name={name}
    wsrep_node_address={peer}
    wsrep_sst_receive_address={sst}
    wsrep_sst_method=rsync
    wsrep_provider_options="gmcast.listen_addr=tcp://{peer};ist.recv_addr={ist};gcache.size=8M"
  # --defaults-file keeps the server from reading any other configuration.
  server.sh: |
    PATH=$PATH:/usr/sbin
    exec mariadbd --defaults-file={dir}/my.cnf "$@"
start: |
  if [ "$(id -u)" = 0 ]; then echo "Galera cannot copy its data as root; use: runuser -u nobody -- consbench ..."; exit 1; fi
  mariadb-install-db --defaults-file={dir}/my.cnf --auth-root-authentication-method=normal >/dev/null &&
  exec sh {dir}/server.sh --wsrep-new-cluster
join: mkdir {dir}/data && exec sh {dir}/server.sh
# As Debian's service does, find the last commit first, so that the node needs to copy only the later ones.
restart: |
  position=$(sh {dir}/server.sh --wsrep-recover 2>&1 | sed -n 's/.*WSREP: Recovered position: //p')
  exec sh {dir}/server.sh ${position:+--wsrep-start-position=$position}
start-timeout: 2m
sql:
  database: test
  settings:
    wsrep_sync_wait: 7 # Each statement first waits for the earlier commits of all nodes.
setup:
  mysql: CREATE TABLE IF NOT EXISTS kv (k bigint PRIMARY KEY, v longblob)
write:
  mysql: INSERT INTO kv VALUES ({key}, {value}) ON DUPLICATE KEY UPDATE v = {value}
read:
  mysql: SELECT v FROM kv WHERE k = {key}
cas:
  mysql: UPDATE kv SET v = {value} WHERE k = {key} AND v = {expected}
status:
  mysql: SHOW STATUS LIKE 'wsrep_last_committed'
  applied: \|(\d+)
joined:
  - {mysql: SHOW STATUS LIKE 'wsrep_local_state_comment', ok: \|Synced}
  - {mysql: SHOW STATUS LIKE 'wsrep_cluster_size', ok: '\|{nodes}$'}
