//go:build long && linux

package described

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/shellword"
)

// The number under refused also occurs in a value.
const readAndSwap = `
read: {SQL: "SELECT v FROM kv WHERE k = {key}"}
cas: {SQL: "UPDATE kv SET v = {value} WHERE k = {key} AND v = {expected}"}
refused: [22001, 4711]
`

// expectAnswer sends a request, and checks its outcome and the start of its text. Its operands are separated by spaces.
func expectAnswer(t *testing.T, s *Server, op command.Op, operands string, outcome Outcome, text string) Answer {
	t.Helper()
	words := append(strings.Fields(operands), "", "")
	a := s.Do(t.Context(), op, Operands{Key: words[0], Value: words[1], Expected: words[2]})
	if a.Outcome != outcome || !strings.HasPrefix(a.Text(), text) {
		t.Errorf("%v %s: got the outcome %d with %q, want %d with %q", op, operands, a.Outcome, a.Text(), outcome, text)
	}
	return a
}

// testCommonOutcomes covers what the protocols share. requests describes a login with a password.
func testCommonOutcomes(t *testing.T, db *database, requests string) {
	s := db.client(requests + `joined: [{SQL: "SELECT 1, NULL, 'a' UNION ALL SELECT 2, NULL, 'b'", ok: '^1\|\|a\n2\|\|b$'}]`)
	patience := Patience{Attempt: time.Minute, Request: time.Minute}
	_, err := s.Description.Try(t.Context(), []*Server{s}, patience)
	must(t, err)
	if idle := len(s.write.pool.idle); idle != defaultSQLConnections {
		t.Errorf("%d connections are open before the load", idle)
	}
	connections := db.accepted.Load()
	expectAnswer(t, s, command.Read, "1", Absent, "(no row")
	expectAnswer(t, s, command.CompareAndSwap, "1 b a", Mismatch, "(no row")
	expectAnswer(t, s, command.Write, `1 a');--\`, Done, "")
	expectAnswer(t, s, command.Read, "1", Done, `a');--\`)
	expectAnswer(t, s, command.Write, "1 4711a", Done, "")
	expectAnswer(t, s, command.Read, "1", Done, "4711a")
	expectAnswer(t, s, command.CompareAndSwap, "1 b a", Mismatch, "")
	expectAnswer(t, s, command.CompareAndSwap, "1 4711a 4711a", Done, "")
	expectAnswer(t, s, command.Write, "1 longerThanTheColumn", Refused, "ERROR ")
	expectAnswer(t, s, command.Write, "noNumber a", Unknown, "ERROR ")

	db.cutsNextReply.Store(true) // The server commits, but the client never hears of it.
	expectAnswer(t, s, command.CompareAndSwap, "1 cut 4711a", Unknown, "no reply")
	expectAnswer(t, s, command.Read, "1", Done, "cut")
	if opened := db.accepted.Load() - connections; opened > 0 {
		t.Errorf("the requests opened %d connections", opened)
	}

	holder := db.session()
	db.run(holder, "BEGIN", "UPDATE kv SET v = 'held' WHERE k = 1")
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if a := s.Do(ctx, command.Write, Operands{Key: "1", Value: "late"}); a.Outcome != Unknown {
		t.Errorf("a write that timed out has the outcome %d with %q", a.Outcome, a.Text())
	}
	db.run(holder, "ROLLBACK")
	db.await("SELECT 1 FROM kv WHERE k = 1 FOR UPDATE", "1")

	s.Disconnect()
	if a := expectAnswer(t, s, command.Read, "2", Absent, ""); a.Opening == 0 {
		t.Error("the time for opening a connection is missing")
	}
	if empty := db.client(requests + "joined: {SQL: SELECT 1 FROM kv WHERE k = 2}"); empty.checkJoined(t.Context(), 1) == nil {
		t.Error("a query without a row shows that the node has joined")
	}
	stranger := db.client(strings.Replace(requests, "password: secret", "password: wrong", 1))
	_, err = stranger.Description.Try(t.Context(), []*Server{stranger}, patience)
	if f, ok := err.(*Failure); !ok || f.Passing || !strings.Contains(f.What, "rejects the credentials") {
		t.Errorf("a wrong password gives the error %v", err)
	}
	encrypted := certificates("").server(t, s.Description.Text(), &Access{SkipVerify: true}, at(db.address))
	expectMistake(t, encrypted, "has no TLS on {client}")
}

// writeInBackground starts a write, and returns a function that waits for it.
func writeInBackground(t *testing.T, s *Server, operands string, outcome Outcome, text string) (wait func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		expectAnswer(t, s, command.Write, operands, outcome, text)
	}()
	return func() { <-done }
}

func mustPassTrial(t *testing.T, s *Server) {
	t.Helper()
	_, err := s.Description.Try(t.Context(), []*Server{s}, Patience{Attempt: time.Minute, Request: time.Minute})
	must(t, err)
	s.Disconnect()
}

// expectImpossibleSettings requires that each variable ends the start, which would otherwise go on for a minute.
func expectImpossibleSettings(t *testing.T, db *database, requests string, names ...string) {
	t.Helper()
	for _, name := range names {
		s := db.client(requests + "start-timeout: 1m\nsql: {settings: {" + name + ": 1}}")
		_, err := s.Description.Try(t.Context(), []*Server{s}, Patience{Attempt: time.Minute, Request: time.Minute})
		if f, ok := err.(*Failure); !ok || !f.Final || !strings.Contains(f.What, name) {
			t.Errorf("the setting %s gives the error %v", name, err)
		}
	}
}

// patroniClient returns a server with the requests of the example patroni.yaml.
func patroniClient(db *database) *Server {
	d, err := Load(filepath.Join(examplesDir, "patroni.yaml"))
	must(db.t, err)
	s, err := d.Server(at(db.address), 1)
	must(db.t, err)
	db.t.Cleanup(s.Disconnect)
	return s
}

func TestDatabasePostgres(t *testing.T) {
	t.Parallel()
	bin := shellword.QuotePOSIX(filepath.Dir(findProgram(t, "postgres", "/usr/lib/postgresql/*/bin/postgres")))
	db := startDatabase(t, "postgres", bin+`/initdb --no-sync -U postgres -A trust --locale C data
		printf 'host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n' >data/pg_hba.conf
		exec `+bin+`/postgres -D data -h 127.0.0.1 -p $PORT -k '' -F -c dynamic_shared_memory_type=mmap`)
	admin := db.session()
	db.run(admin, "CREATE TABLE kv (k bigint PRIMARY KEY, v varchar(10))", "CREATE USER bench PASSWORD 'secret'",
		"GRANT ALL ON kv TO bench")
	const requests = `write: {SQL: "INSERT INTO kv VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = {value}"}` + readAndSwap
	testCommonOutcomes(t, db, requests+"sql: {user: bench, password: secret, database: postgres}\n")

	db.run(admin, "CREATE TABLE blobs (k bigint PRIMARY KEY, v bytea)")
	mustPassTrial(t, db.client(strings.ReplaceAll(requests, " kv ", " blobs ")))
	example := patroniClient(db)
	expectAnswer(t, example, command.Write, "3 a", Done, "")
	expectAnswer(t, example, command.CompareAndSwap, "3 b a", Done, "")
	expectAnswer(t, example, command.CompareAndSwap, "3 c a", Mismatch, "")
	expectAnswer(t, example, command.CompareAndSwap, "4 c a", Mismatch, "")

	expectImpossibleSettings(t, db, requests, "fsync", "max_connections", "no_such_setting")

	with := func(setting string) *Server { return db.client(requests + "sql: {settings: {" + setting + "}}") }
	expectAnswer(t, with("default_transaction_read_only: on"), command.Write, "1 a", Refused, "ERROR 25006: ")
	db.run(admin, "BEGIN", "UPDATE kv SET v = 'first' WHERE k = 1")
	expectAnswer(t, with("lock_timeout: 1ms"), command.Write, "1 a", Refused, "ERROR 55P03: ")
	distrusting := db.client(requests + "sql: {settings: {lock_timeout: 1ms}, unknown: ^ERROR 55P03}")
	expectAnswer(t, distrusting, command.Write, "1 a", Unknown, "ERROR 55P03: ")
	wait := writeInBackground(t, with("default_transaction_isolation: serializable"), "1 a", Refused, "ERROR 40001: ")
	db.await("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'", "1")
	db.run(admin, "COMMIT")
	wait()

	// These commits wait for a standby that does not exist. Both take effect, and a failover could lose both.
	db.run(admin, "ALTER SYSTEM SET synchronous_standby_names = 'missing'", "SELECT pg_reload_conf()")
	db.await("SHOW synchronous_standby_names", "missing")
	db.run(admin, "CHECKPOINT") // The checkpointer puts the setting into force.
	const waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
	s := db.client(requests)
	for _, action := range []string{"cancel", "terminate"} {
		wait = writeInBackground(t, s, "1 "+action, Unknown, "ERROR ")
		db.await("SELECT count(*)"+waiting, "1")
		db.run(admin, "SELECT pg_"+action+"_backend(pid)"+waiting)
		wait()
		db.await("SELECT v FROM kv WHERE k = 1", action)
	}

	// A deposed primary has no standby either, and must not answer from its old data.
	for _, op := range []command.Op{command.CompareAndSwap, command.Read} {
		outcome := make(chan Outcome)
		go func() { outcome <- example.Do(t.Context(), op, Operands{Key: "4", Value: "b", Expected: "a"}).Outcome }()
		db.await("SELECT count(*)"+waiting, "1")
		db.run(admin, "SELECT pg_cancel_backend(pid)"+waiting)
		if got := <-outcome; got != Unknown {
			t.Errorf("without a standby, the example's %v has the outcome %d", op, got)
		}
	}

	text, err := os.ReadFile(filepath.Join(db.dir, "data", "postmaster.pid"))
	must(t, err)
	segment, err := strconv.Atoi(strings.Fields(strings.Split(string(text), "\n")[6])[1])
	must(t, err)
	hasSegment := func() bool {
		_, err := unix.SysvShmCtl(segment, unix.IPC_STAT, new(unix.SysvShmDesc))
		return err == nil
	}
	if RemoveSharedMemory(db.dir); !hasSegment() {
		t.Error("the shared memory of a running server is missing")
	}
	if db.kill(); hasSegment() {
		t.Error("the shared memory of a killed server remains")
	}
	s.Disconnect()
	expectAnswer(t, s, command.Write, "1 a", Refused, "no reply")
}

func TestDatabaseMariaDB(t *testing.T) {
	t.Parallel()
	server := shellword.QuotePOSIX(findProgram(t, "mariadbd", "/usr/sbin/mariadbd"))
	db := startDatabase(t, "mysql", `options="--no-defaults --datadir=$DIR/data --tmpdir=$DIR --innodb-log-file-size=4M"
		mariadb-install-db $options --auth-root-authentication-method=normal --innodb-flush-method=nosync
		exec `+server+` $options --bind-address=127.0.0.1 --port=$PORT --socket=socket --skip-name-resolve --autocommit=0`)
	admin := db.session()
	db.run(admin, "CREATE TABLE test.kv (k bigint PRIMARY KEY, v varbinary(10))", "CREATE USER bench IDENTIFIED BY 'secret'",
		"GRANT ALL ON test.* TO bench")
	const requests = `write: {SQL: "INSERT INTO kv VALUES ({key}, {value}) ON DUPLICATE KEY UPDATE v = {value}"}` + readAndSwap
	const login = "user: bench, password: secret, database: test"
	db.database = "test"
	testCommonOutcomes(t, db, requests+"sql: {"+login+"}\n")

	expectImpossibleSettings(t, db, requests, "sync_binlog", "port", "max_allowed_packet", "no_such_setting")
	const update = "UPDATE kv SET v = {value} WHERE k = {key} AND v = {expected}"
	const parameters, body = "(a bigint, b blob, c blob)", "UPDATE kv SET v = b WHERE k = a AND v = c"
	db.run(admin, "CREATE PROCEDURE test.counts"+parameters+" "+body,
		"CREATE PROCEDURE test.selects"+parameters+" BEGIN "+body+"; SELECT NULLIF(ROW_COUNT(), 0); END")
	for _, cas := range []string{
		`-- a comment\n` + update, `# not returning\n` + update, "SET STATEMENT max_statement_time = 60 FOR " + update,
		"CALL counts({key}, {value}, {expected})", "CALL selects({key}, {value}, {expected})",
	} {
		s := db.client(strings.Replace(requests, update, cas, 1) + "sql: {" + login + ", connections: 1}")
		mustPassTrial(t, s)
	}

	s := db.client(strings.Replace(requests, "k = {key}", "k = {key} FOR UPDATE", 1) +
		"sql: {" + login + ", settings: {innodb_lock_wait_timeout: 0, time_zone: '+00:00'}}")
	db.run(admin, "BEGIN", "UPDATE test.kv SET v = 'first' WHERE k = 1")
	expectAnswer(t, s, command.Write, "1 a", Refused, "ERROR 1205 (HY000): ")
	db.run(admin, "COMMIT", "SET GLOBAL read_only = 1")
	expectAnswer(t, s, command.Write, "1 a", Refused, "ERROR 1290 (HY000): ")
	expectAnswer(t, s, command.Read, "1", Refused, "ERROR 1290 (HY000): ")
	db.run(admin, "ALTER USER bench WITH MAX_USER_CONNECTIONS 1") // It counts only later sessions.
	first, second := db.client(requests+"sql: {"+login+"}"), db.client(requests+"sql: {"+login+"}")
	expectAnswer(t, first, command.Read, "1", Done, "first")
	if a := expectAnswer(t, second, command.Write, "1 a", Refused, "no reply"); a.ConnectionLimit() == nil {
		t.Errorf("%q does not count as the limit on connections", a.Text())
	}

	db.kill()
	s.Disconnect()
	expectAnswer(t, s, command.Write, "1 a", Refused, "no reply")
}
