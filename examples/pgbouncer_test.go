//go:build long && linux

package examples

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result/outage"
)

// startPgBouncer is the script of a pooler in transaction mode, whose two sessions all clients share. Its argument is
// the port of the database.
const startPgBouncer = `echo '"postgres" "right"' >$DIR/users
cat >$DIR/pgbouncer.ini <<END
[databases]
postgres = host=127.0.0.1 port=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $PORT
unix_socket_dir =
auth_type = scram-sha-256
auth_file = $DIR/users
pool_mode = transaction
default_pool_size = 2
server_login_retry = 1
END
PATH=$PATH:/usr/sbin exec pgbouncer $DIR/pgbouncer.ini`

// psycopgWriter inserts 50 rows per second until $DIR/stop exists. It then prints the longest time between two
// successes in seconds.
const psycopgWriter = `exec /usr/bin/python3 - <<'END'
import os, time, psycopg2
connection, last, longest = None, None, 0
while not os.path.exists(os.environ["DIR"] + "/stop"):
    try:
        if connection is None:
            connection = psycopg2.connect(host="127.0.0.1", port=os.environ["PORT"], user="postgres", password="right")
            connection.autocommit = True
        connection.cursor().execute("INSERT INTO independent VALUES (now())")
        now = time.monotonic()
        longest, last = max(longest, now - (last or now)), now
    except psycopg2.Error:
        connection = None
    time.sleep(0.02)
print(longest)
END`

func testPgBouncer(t *testing.T, u *ordinaryUser) {
	const pooled = "PGPASSWORD=right " + psql
	database := u.newServer(t).start(startLogicalPostgres+" || true; sleep 1000", psql+" -c 'CREATE TABLE independent (at timestamptz)'")
	pooler := u.newServer(t).start(fmt.Sprintf(startPgBouncer, portOf(database.address)), pooled+" -c 'SELECT 1'")
	flags := []string{"--server=postgres", "--endpoints=" + pooler.address}

	u.begin(t, append(flags, "--user=postgres:wrong")...).wait(1)
	if logins := strings.Count(readText(t, pooler.dir+"/log"), "pooler error: SASL authentication failed"); logins != 1 {
		t.Errorf("a wrong password caused %d failed logins", logins)
	}

	var printed bytes.Buffer
	driver := pooler.shell(psycopgWriter)
	driver.Stdout, driver.Stderr = &printed, os.Stderr
	if err := driver.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = driver.Process.Kill() })
	awaitRows := func() {
		rows := database.postgres("postgres", "SELECT count(*) + 100 FROM independent")
		database.await(psql + " -c 'SELECT count(*) > " + rows + " FROM independent' | grep t")
	}
	run := u.launch(t, append(flags, "--user=postgres:right", "--allow-lost-writes", "-d=10m")...)
	awaitRows()
	database.mustRun("pg_ctl stop -D $DIR/pg -m immediate; sleep 5; pg_ctl restart -D $DIR/pg -l $DIR/log2")
	awaitRows()
	pooler.mustRun("touch $DIR/stop")
	var seconds float64
	if err := driver.Wait(); err != nil {
		t.Fatal(err)
	}
	_, _ = fmt.Sscan(printed.String(), &seconds)
	r := run.interrupt()

	gaps, want := outage.Of(r), time.Duration(seconds*float64(time.Second))
	if len(gaps) == 0 {
		t.Fatalf("consbench saw no outage, and psycopg2 one of %v", want)
	}
	got := time.Duration(outage.Longest(gaps).Length())
	t.Logf("consbench measured %v, and psycopg2 %v", got, want)
	if (got - want).Abs() > want/10 {
		t.Error("the outages differ by more than 10%")
	}
	if !r.Verdict.Correct || !r.LostWrites.Complete() || r.LostWrites.Worst().Lost != 0 {
		t.Errorf("the run has the verdict %+v and the losses %+v", r.Verdict, r.LostWrites)
	}

	// The two transactions overlap, so they see both sessions of the pool.
	const inspect = "PGAPPNAME= " + pooled + ` -c "SELECT (SELECT count(*) FROM pg_prepared_statements), current_setting('application_name'),
		(SELECT count(*) FROM pg_tables WHERE tablename LIKE 'consbench%') FROM pg_sleep(1)"`
	if got := pooler.mustRun(inspect + " & " + inspect + "; wait"); got != "0||0\n0||0\n" {
		t.Errorf("the sessions have these statements, names and tables:\n%s", got)
	}
}
