//go:build long && linux

package examples

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// This file checks that a run leaves the replication of a running database intact.

const (
	// startLogicalPostgres is the script of a server that can publish its changes, and that logs all DDL.
	startLogicalPostgres = newPostgres + runPostgres + " -c wal_level=logical -c log_statement=ddl"

	// startLoggingMariaDB is the script of a server with a binary log in the default format.
	startLoggingMariaDB = `set -- --no-defaults --datadir=$DIR/data --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0
		mariadb-install-db "$@" --auth-root-authentication-method=normal
		PATH=$PATH:/usr/sbin exec mariadbd "$@" --bind-address=127.0.0.1 --port=$PORT --socket=$DIR/socket --tmpdir=$DIR \
			--log-bin=log --server-id=$PORT`
)

// postgres runs SQL statements in a database of the server, and returns their rows.
func (s *ownServer) postgres(database, statements string) string {
	s.t.Helper()
	return strings.TrimSpace(s.mustRun(psql + " " + database + " <<'END'\n" + statements + "\nEND"))
}

// mariadb is like [ownServer.postgres] for MariaDB.
func (s *ownServer) mariadb(statements string) string {
	s.t.Helper()
	return strings.TrimSpace(s.mustRun(mariadb + " test <<'END'\n" + statements + "\nEND"))
}

func testChangeCapture(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startLogicalPostgres, psql+" -c 'SELECT 1'")
	for i, c := range []struct {
		setup  string
		status int
	}{
		{"CREATE PUBLICATION theirs FOR ALL TABLES", 1},
		{"CREATE PUBLICATION theirs FOR TABLES IN SCHEMA public", 1},
		{"SELECT pg_create_logical_replication_slot('theirs', 'test_decoding')", 1},
		{`CREATE SCHEMA other; CREATE TABLE kv (k int); CREATE PUBLICATION theirs FOR TABLE kv, TABLES IN SCHEMA other;
			SELECT pg_create_logical_replication_slot('subscriber', 'pgoutput')`, 0},
	} {
		database := fmt.Sprint("case", i)
		s.postgres("postgres", "CREATE DATABASE "+database)
		s.postgres(database, c.setup)
		run := u.begin(t, "--server=postgres", "--endpoints="+s.address+"/"+database, "--user=postgres", "-d=200ms")
		run.wait(c.status)
		isRefused, sentDDL := c.status != 0, strings.Contains(readText(t, s.dir+"/log"), "consbench_")
		if sentDDL == isRefused || strings.Contains(run.stderr.String(), "theirs") != isRefused {
			t.Fatalf("after %s, the run sent DDL: %v", c.setup, sentDDL)
		}
	}
}

// startMariaDBPair returns a primary and its read-only replica.
func startMariaDBPair(t *testing.T, u *ordinaryUser) (primary, replica *ownServer) {
	const ready = mariadb + " -e 'SELECT 1'"
	primary, replica = u.newServer(t).start(startLoggingMariaDB, ready), u.newServer(t).start(startLoggingMariaDB, ready)
	replica.mariadb("SET GLOBAL read_only = 1; CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'root', " +
		"MASTER_USE_GTID = slave_pos, MASTER_PORT = " + portOf(primary.address) + "; START SLAVE")
	return primary, replica
}

// The account root may write despite read_only.
func testReadOnlyMariaDB(t *testing.T, u *ordinaryUser) {
	const position = "SELECT @@gtid_binlog_pos"
	primary, replica := startMariaDBPair(t, u)
	flags := func(s *ownServer) []string {
		return []string{"--server=mysql", "--endpoints=" + s.address + "/test", "--user=root", "-d=10m"}
	}
	atReplica := u.begin(t, flags(replica)...)

	run := u.launch(t, flags(primary)...)
	replica.await(mariadb + ` test -e "SELECT table_name FROM information_schema.tables WHERE table_schema = 'test'" |
		xargs -I % ` + mariadb + ` test -e 'SELECT count(*) > 20 FROM %' | grep -x 1`)
	primary.mariadb("SET GLOBAL read_only = 1")
	before := primary.mariadb(position)
	executed := func() (count int) {
		_, _ = fmt.Sscanf(primary.mariadb("SHOW GLOBAL STATUS LIKE 'Com_stmt_execute'"), "Com_stmt_execute %d", &count)
		return count
	}
	first := executed()
	eventually(t, "statements at the read-only server", func() bool { return executed() > first+100 })
	if after := primary.mariadb(position); after != before {
		t.Errorf("the read-only primary has advanced from %s to %s", before, after)
	}
	primary.mariadb("SET GLOBAL read_only = 0")
	if r := run.interrupt(); !r.Verdict.Correct || r.Unavailable == 0 {
		t.Errorf("the run has the verdict %+v and an outage of %d ns", r.Verdict, r.Unavailable)
	}

	atReplica.wait(1)
	replica.await(mariadb + " -e 'SELECT @@gtid_slave_pos' | grep -x " + primary.mariadb(position))
	if own := replica.mariadb(position); own != "" {
		t.Errorf("the replica has committed transactions of its own, up to %s", own)
	}

	primary.mariadb("SET GLOBAL binlog_format = STATEMENT")
	before = primary.mariadb(position)
	u.begin(t, flags(primary)...).wait(1)
	if after := primary.mariadb(position); after != before {
		t.Errorf("a primary that replicates statements has advanced from %s to %s", before, after)
	}
}

func TestIntegrationRunsDoNoHarm(t *testing.T) {
	t.Parallel()
	u := newOrdinaryUser(t)
	for name, test := range map[string]func(*testing.T, *ordinaryUser){
		"change capture":             testChangeCapture,
		"read-only MariaDB":          testReadOnlyMariaDB,
		"cleanup after a failure":    testCleanupAfterFailure,
		"a locked table":             testLockedTable,
		"closed pipes":               testClosedPipes,
		"SIGTERM":                    testTermination,
		"SIGTERM after SIGINT":       testTerminationAfterInterrupt,
		"SIGKILL in the checks":      testKillDuringChecks,
		"an output that has gone":    testVanishedOutput,
		"long replies":               testLongReplies,
		"a password in a long value": testPasswordInValue,
		"subscriber":                 testSubscriber,
		"PgBouncer":                  testPgBouncer,
	} {
		t.Run(name, func(t *testing.T) {
			nightly.Cases(t, "subscriber", "PgBouncer")
			t.Parallel()
			test(t, u)
		})
	}
}

// Another transaction holds a lock on the table, as a dump does.
func testLockedTable(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(newPostgres+runPostgres+" -c max_prepared_transactions=1", postgresIsUp)
	run := u.launch(t, "--server=postgres", "--endpoints="+s.address, "--user=postgres", "-d=10m")
	table := s.postgres("postgres", "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
	s.postgres("postgres", "BEGIN; LOCK "+table+" IN ACCESS SHARE MODE; PREPARE TRANSACTION 'dump'")
	_ = run.cmd.Process.Signal(os.Interrupt)
	run.wait(5)
	if waiting := s.postgres("postgres", "SELECT count(*) FROM pg_locks WHERE NOT granted"); waiting != "0" {
		t.Errorf("%s statements still wait for the lock", waiting)
	}
}

// The first write of the trial fails, and so does the cleanup.
func testCleanupAfterFailure(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	s.mustRun(redisCLI + " ACL SETUSER default -unlink -eval +hget")
	s.mustRun(`cat >$DIR/server.yaml <<'END'
write: {redis: "HSET {run_id} {key} {value}", ok: never}
read: {redis: "HGET {run_id} {key}"}
cleanup: {redis: "UNLINK {run_id}"}
END`)
	r := u.begin(t, "--server="+s.dir+"/server.yaml", "--endpoints="+s.address).result(5)
	if r.Error == "" || r.Outcome() != result.OutcomeUnhealthy {
		t.Errorf("the run has the error %q and the health %+v", r.Error, r.Health)
	}
}

func testSubscriber(t *testing.T, u *ordinaryUser) {
	const ready, table = psql + " -c 'SELECT 1'", "CREATE TABLE orders (id int PRIMARY KEY);"
	publisher, subscriber := u.newServer(t).start(startLogicalPostgres, ready), u.newServer(t).start(startLogicalPostgres, ready)
	publisher.postgres("postgres", table+"CREATE PUBLICATION everything FOR ALL TABLES; CREATE DATABASE drill")
	subscriber.postgres("postgres", table+"CREATE SUBSCRIPTION everything CONNECTION 'host=127.0.0.1 user=postgres port="+
		portOf(publisher.address)+"' PUBLICATION everything")
	subscriber.await(psql + " -c 'SELECT srsubstate FROM pg_subscription_rel' | grep -x r")

	// The second run follows the advice of the first.
	for id, c := range []struct {
		database string
		status   int
	}{{"postgres", 1}, {"drill", 0}} {
		u.begin(t, "--server=postgres", "--endpoints="+publisher.address+"/"+c.database, "--user=postgres", "-d=1s").wait(c.status)
		publisher.postgres("postgres", fmt.Sprintf("INSERT INTO orders VALUES (%d)", id))
		subscriber.await(fmt.Sprintf("%s -c 'SELECT id FROM orders' | grep -x %d", psql, id))
	}
	if errors := subscriber.postgres("postgres", "SELECT apply_error_count FROM pg_stat_subscription_stats"); errors != "0" {
		t.Errorf("the subscriber has had %s errors", errors)
	}
}
