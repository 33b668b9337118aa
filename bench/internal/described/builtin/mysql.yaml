# A running MySQL or MariaDB with one primary. The user must be allowed to create and drop a table in the database.
# It must not be allowed to write despite read_only, as root is, because it would then also write to a replica.
#   consbench run --server mysql --endpoints HOST:3306/DATABASE --user NAME:PASSWORD --rate 100/s
connections: 10
setup:
  mysql: CREATE TABLE IF NOT EXISTS consbench_{run_id} (k bigint PRIMARY KEY, v longblob) ENGINE=InnoDB
write:
  mysql: INSERT INTO consbench_{run_id} VALUES ({key}, {value}) ON DUPLICATE KEY UPDATE v = {value}
read:
  # A plain SELECT can return an old value. FOR UPDATE makes a server with read_only refuse it.
  mysql: SELECT v FROM consbench_{run_id} WHERE k = {key} FOR UPDATE
cas:
  mysql: UPDATE consbench_{run_id} SET v = {value} WHERE k = {key} AND v = {expected}
cleanup:
  mysql: DROP TABLE IF EXISTS consbench_{run_id}

# The rest is used only with several addresses. It has no key joined, because the state of a replica needs a privilege.
status:
  mysql: SELECT @@global.read_only
  leads: ^(0|OFF)$
