//go:build long && linux

package examples

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/async"
)

// startPatroni is the script of a node with a synchronous standby. Its argument is the address of etcd.
const startPatroni = `cat >$DIR/patroni.yml <<END
scope: running
name: n$PORT
restapi: {listen: "127.0.0.1:$PORT2", connect_address: "127.0.0.1:$PORT2"}
etcd: {hosts: "%s"}
bootstrap:
  dcs: {ttl: 5, loop_wait: 1, retry_timeout: 2, synchronous_mode: true}
  initdb: [auth: trust, locale: C, wal-segsize: "1"]
postgresql:
  listen: 127.0.0.1:$PORT
  connect_address: 127.0.0.1:$PORT
  data_dir: $DIR/pg
  pgpass: $DIR/pgpass
  basebackup: [checkpoint: fast]
  parameters: {unix_socket_directories: "", dynamic_shared_memory_type: mmap, shared_buffers: 16MB}
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
watchdog: {mode: "off"}
END
exec patroni $DIR/patroni.yml`

// startHAProxy is the script of a balancer that asks Patroni for the primary. Its argument has a line for each server.
const startHAProxy = `cat >$DIR/haproxy.cfg <<END
listen primary
  bind 127.0.0.1:$PORT
  timeout connect 4s
  timeout client 30m
  timeout server 30m
  option httpchk GET /primary
  default-server inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions
%s
END
PATH=$PATH:/usr/sbin exec haproxy -db -f $DIR/haproxy.cfg`

// The primary is killed while consbench knows only the address of the balancer.
func TestSQLClustersBehindHAProxy(t *testing.T) {
	if !*runsSQLClusters {
		t.Skip("make conformance runs this test, which takes a minute")
	}
	u := newOrdinaryUser(t)
	etcd := u.newServer(t).start(startEtcd+" --enable-v2", etcdctl+" get 0")
	patroni := fmt.Sprintf(startPatroni, etcd.address)
	primary := u.newServer(t).start(patroni, psql+" -c 'SELECT pg_is_in_recovery()' | grep f")
	standby := u.newServer(t).start(patroni, psql+" -c 'SELECT pg_is_in_recovery()' | grep t")
	standby.await("curl --fail --silent --noproxy '*' http://127.0.0.1:$PORT2/synchronous")
	var servers strings.Builder
	for _, s := range []*ownServer{primary, standby} {
		servers.WriteString(s.mustRun("echo '  server' n$PORT 127.0.0.1:$PORT check port $PORT2"))
	}
	balancer := u.newServer(t).start(fmt.Sprintf(startHAProxy, &servers), psql+" -c 'CREATE TABLE independent (at timestamptz)'")
	balancer.await("for i in 1 2 3 4; do " + psql + " -c 'INSERT INTO independent VALUES (now())'; done") // The standby is marked down.

	run := u.launch(t, "--server=postgres", "--user=postgres", "--endpoints="+balancer.address, "--allow-lost-writes", "-d=10m")
	seen := make(chan [2]time.Time, 1)
	go func() { seen <- firstOutage(t.Context(), balancer.address) }()
	rows := balancer.mustRun(psql + " -c 'SELECT count(*) + 50 FROM independent'")
	balancer.await(psql + " -c 'SELECT count(*) > " + rows + " FROM independent' | grep t")
	primary.kill()
	independent := <-seen
	time.Sleep(2 * time.Second) // consbench gets as long to notice the end.
	r := run.interrupt()

	gaps := outage.Of(r)
	if len(gaps) == 0 || independent[1].IsZero() {
		t.Fatalf("consbench saw the outages %+v, and the independent client one from %v to %v", gaps, independent[0], independent[1])
	}
	g, want := outage.Longest(gaps), independent[1].Sub(independent[0])
	got, offset := time.Duration(g.Length()), r.TimeOfDay(g.From).Sub(independent[0])
	t.Logf("consbench measured %v, and the independent client %v; their starts differ by %v", got, want, offset)
	if math.Abs(float64(got-want)) > 0.1*float64(want) || offset.Abs() > want/10 {
		t.Error("the outages differ by more than 10%")
	}
	if !r.Verdict.Correct || !r.LostWrites.Complete() || r.LostWrites.Worst().Lost != 0 {
		t.Errorf("the run has the verdict %+v and the losses %+v", r.Verdict, r.LostWrites)
	}
	if tables := balancer.mustRun(psql + ` -c "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"`); tables != "independent\n" {
		t.Errorf("the database is left with these tables:\n%s", tables)
	}
}

// firstOutage inserts a row every 10 ms, with none of consbench's code. It returns the times of the successes around the
// first gap of over a second, or zero times if there is none within a minute.
func firstOutage(ctx context.Context, address string) (around [2]time.Time) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var conn *pgconn.PgConn
	insert := func() (err error) {
		limited, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if conn == nil {
			if conn, err = pgconn.Connect(limited, "postgres://postgres@"+address+"/postgres?sslmode=disable"); err != nil {
				return err
			}
		}
		if _, err = conn.Exec(limited, "INSERT INTO independent VALUES (now())").ReadAll(); err != nil {
			conn.Close(limited)
			conn = nil
		}
		return err
	}
	for last := time.Now(); async.Sleep(ctx, 10*time.Millisecond); {
		if insert() != nil {
			continue
		}
		if time.Since(last) > time.Second {
			around = [2]time.Time{last, time.Now()}
			conn.Close(ctx)
			break
		}
		last = time.Now()
	}
	return around
}
