//go:build long && linux

package examples

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// drill is a cluster whose failover consbench and an application with a real driver observe at the same time.
type drill struct {
	server    string       // the built-in description
	endpoints []*ownServer // of consbench
	driver    string       // the first argument of application.py; by default it is server
	monitors  []*ownServer // consbench gets these too, and the application only these
	flags     []string

	hasReaders bool // the load has stale reads, and so has a second application

	fault func() // returns when the cluster has recovered
}

const (
	durableRedis = "redis-server --bind 127.0.0.1 --port $PORT --dir $DIR --appendonly yes --pidfile $DIR/pid"
	killByPID    = "kill -KILL $(cat $DIR/pid)"
	newPostgres  = "initdb -D $DIR/pg -U postgres -A trust --no-sync --locale C\n"
	runPostgres  = "postgres -D $DIR/pg -p $PORT -h 127.0.0.1 -k '' -c fsync=off"
	crashPrimary = "pg_ctl stop -D $DIR/pg -m immediate"
	postgresIsUp = psql + " -c 'SELECT 1'"
)

// restarting returns a script that starts a server again some seconds after it has ended.
func restarting(script string, seconds int) string {
	return fmt.Sprintf("while :; do (%s) || :; sleep %d; done", script, seconds)
}

// crashAndAwait returns a fault that ends a restarting server, and waits until the script ready succeeds again.
func crashAndAwait(s *ownServer, crash string, through *ownServer, ready string) func() {
	return func() {
		s.mustRun(crash)
		time.Sleep(time.Second)
		through.await(ready)
	}
}

// behindHAProxy starts a proxy that accepts connections even while its server is down.
func behindHAProxy(t *testing.T, u *ordinaryUser, s *ownServer, ready string) *ownServer {
	const script = `cat >$DIR/haproxy.cfg <<END
listen all
  bind 127.0.0.1:$PORT
  mode tcp
  retries 0
  timeout connect 1s
  timeout client 1m
  timeout server 1m
  server only %s
END
PATH=$PATH:/usr/sbin exec haproxy -db -f $DIR/haproxy.cfg`
	return u.newServer(t).start(fmt.Sprintf(script, s.address), ready)
}

// rejectedWrites requires a replica that does not exist. A lower maxmemory would make consbench abort the run.
func rejectedWrites(t *testing.T, u *ordinaryUser) drill {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	return drill{server: "redis", endpoints: []*ownServer{s}, flags: []string{"--rate=20/s"}, fault: func() {
		const requireReplicas = redisCLI + " CONFIG SET min-replicas-to-write "
		s.mustRun(requireReplicas + "1; sleep 5; " + requireReplicas + "0")
	}}
}

func redisBehindHAProxy(t *testing.T, u *ordinaryUser) drill {
	const ready = redisCLI + " PING | grep PONG"
	s := u.newServer(t).start(restarting(durableRedis, 6), ready)
	proxy := behindHAProxy(t, u, s, ready)
	return drill{server: "redis", endpoints: []*ownServer{proxy}, fault: crashAndAwait(s, killByPID, proxy, ready)}
}

func etcdBehindHAProxy(t *testing.T, u *ordinaryUser) drill {
	const ready = etcdctl + " get 0"
	s := u.newServer(t).start(restarting("sh -c 'echo $$ >$DIR/pid; "+startEtcd+"'", 10), ready)
	proxy := behindHAProxy(t, u, s, ready)
	return drill{
		server: "etcd", endpoints: []*ownServer{proxy}, flags: []string{"--timeout=500ms"},
		fault: crashAndAwait(s, killByPID, proxy, ready),
	}
}

func postgresBehindPgBouncer(t *testing.T, u *ordinaryUser) drill {
	const script = `echo '"postgres" ""' >$DIR/users; cat >$DIR/pgbouncer.ini <<END
[databases]
postgres = host=127.0.0.1 port=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $PORT
unix_socket_dir =
auth_type = trust
auth_file = $DIR/users
server_login_retry = 1
END
PATH=$PATH:/usr/sbin exec pgbouncer $DIR/pgbouncer.ini`
	s := u.newServer(t).start(newPostgres+restarting(runPostgres, 5), postgresIsUp)
	pooler := u.newServer(t).start(fmt.Sprintf(script, portOf(s.address)), postgresIsUp)
	return drill{
		server: "postgres", endpoints: []*ownServer{pooler}, flags: []string{"--user=postgres"},
		fault: crashAndAwait(s, crashPrimary, pooler, postgresIsUp),
	}
}

func startPostgresPair(t *testing.T, u *ordinaryUser) (primary, standby *ownServer) {
	primary = u.newServer(t).start(newPostgres+runPostgres, postgresIsUp)
	backup := "pg_basebackup -D $DIR/pg -R -c fast -h 127.0.0.1 -U postgres -p " + portOf(primary.address) + "\n"
	return primary, u.newServer(t).start(backup+runPostgres, postgresIsUp)
}

// postgresWithReaders has no primary for some seconds, in which the standby serves the reads.
func postgresWithReaders(t *testing.T, u *ordinaryUser) drill {
	primary, standby := startPostgresPair(t, u)
	return drill{
		server: "postgres", endpoints: []*ownServer{primary, standby}, hasReaders: true,
		flags: []string{"--user=postgres", "--read-ratio=50%", "--read-mode=stale"},
		fault: func() {
			primary.mustRun(crashPrimary + "; sleep 3")
			standby.mustRun(psql + " -c 'SELECT pg_promote()'")
		},
	}
}

func promotedStandby(t *testing.T, u *ordinaryUser) drill {
	primary, standby := startPostgresPair(t, u)
	return drill{server: "postgres", endpoints: []*ownServer{primary, standby}, flags: []string{"--user=postgres"}, fault: func() {
		standby.mustRun(psql + " -c 'SELECT pg_promote()'; sleep 6")
		primary.mustRun(crashPrimary)
	}}
}

// withSentinels returns a drill of three Redis nodes with three Sentinels. fault gets the primary and a Sentinel.
func withSentinels(fault func(primary, sentinel *ownServer)) func(*testing.T, *ordinaryUser) drill {
	const (
		node     = durableRedis + " --repl-diskless-sync-delay 0"
		sentinel = `cat >$DIR/sentinel.conf <<END
bind 127.0.0.1
port $PORT
sentinel monitor main 127.0.0.1 %s 2
sentinel down-after-milliseconds main 2000
END
exec redis-server $DIR/sentinel.conf --sentinel --dir $DIR`
	)
	return func(t *testing.T, u *ordinaryUser) drill {
		primary := u.newServer(t).start(restarting(node, 5), redisCLI+" PING")
		d := drill{server: "redis", driver: "sentinel", endpoints: []*ownServer{primary}}
		for range 2 {
			script := node + " --replicaof 127.0.0.1 " + portOf(primary.address)
			d.endpoints = append(d.endpoints, u.newServer(t).start(script, redisCLI+" ROLE | grep -x connected"))
		}
		for range 3 {
			d.monitors = append(d.monitors, u.newServer(t).start(fmt.Sprintf(sentinel, portOf(primary.address)), redisCLI+" PING"))
		}
		for _, s := range d.monitors {
			s.await(redisCLI + " SENTINEL MASTER main | grep -A1 -E 'num-(slaves|other-sentinels)' | grep -cx 2 | grep -x 2")
		}
		d.fault = func() {
			fault(primary, d.monitors[0])
			primary.await(redisCLI + " ROLE | grep -x connected")
		}
		return d
	}
}

// TestDrillsAgreeWithRealDrivers logs the figures of results/servers.md.
func TestDrillsAgreeWithRealDrivers(t *testing.T) {
	if !*runsSQLClusters {
		t.Skip("make conformance runs this test, which takes three minutes")
	}
	u := newOrdinaryUser(t)
	for name, prepare := range map[string]func(*testing.T, *ordinaryUser) drill{
		"Redis rejects writes":        rejectedWrites,
		"Redis behind HAProxy":        redisBehindHAProxy,
		"etcd behind HAProxy":         etcdBehindHAProxy,
		"PostgreSQL behind PgBouncer": postgresBehindPgBouncer,
		"PostgreSQL with readers":     postgresWithReaders,
		"a promoted standby":          promotedStandby,
		"a planned failover":          withSentinels(func(_, s *ownServer) { s.mustRun(redisCLI + " SENTINEL FAILOVER main") }),
		"a killed primary returns":    withSentinels(func(p, _ *ownServer) { p.mustRun(killByPID) }),
		"a stopped primary returns": withSentinels(func(p, _ *ownServer) {
			p.mustRun("kill -STOP $(cat $DIR/pid); sleep 7; kill -CONT $(cat $DIR/pid)")
		}),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := prepare(t, u)
			d.compare(t, u)
		})
	}
}

// compare causes the fault, and checks that consbench and the application agree within 10% or 0.3 s.
func (d *drill) compare(t *testing.T, u *ordinaryUser) {
	finish, finishReader := d.startApplication(t), func() applicationFigures { return applicationFigures{} }
	if d.hasReaders {
		finishReader = (&drill{server: "reader", endpoints: d.endpoints}).startApplication(t)
	}
	addresses := lists.Map(slices.Concat(d.endpoints, d.monitors), func(s *ownServer) string { return s.address })
	flags := []string{"--server=" + d.server, "--endpoints=" + strings.Join(addresses, ","), "--allow-lost-writes", "-d=10m"}
	run := u.launch(t, append(flags, d.flags...)...)
	d.fault()
	time.Sleep(3 * time.Second) // Both clients get this long to notice the recovery.
	theirs, readers := finish(), finishReader()
	r := run.interrupt()
	wanted := map[string]float64{"unavailable": theirs.Outage, "lost.window": theirs.Window}
	if d.hasReaders {
		wanted = map[string]float64{"write.unavailable": theirs.Outage, "read.unavailable": readers.Outage, "lost.window": theirs.Window}
		if slowest, _ := values.Of(r, "read.max"); time.Duration(slowest.Value) > time.Second {
			t.Errorf("a read took %v, so its client did not leave the crashed node at once", time.Duration(slowest.Value))
		}
	}
	for metric, want := range wanted {
		figure, known := values.Of(r, metric)
		got := time.Duration(figure.Value).Seconds()
		t.Logf("%s is %.2f s, and the application saw %.2f s", metric, got, want)
		agrees := math.Abs(got-want) <= max(0.1*want, 0.3)
		if !known || figure.AtLeast || !agrees {
			t.Errorf("%s is %+v, and the verdict is %+v", metric, figure, r.Verdict)
		}
	}
}

// applicationFigures is the output of application.py, in seconds.
type applicationFigures struct{ Outage, Window float64 }

// startApplication returns when the application has written once. finish ends it.
func (d *drill) startApplication(t *testing.T) (finish func() applicationFigures) {
	driver, servers := d.server, d.endpoints
	if d.driver != "" {
		driver, servers = d.driver, d.monitors
	}
	ports := lists.Map(servers, func(s *ownServer) string { return portOf(s.address) })
	application := exec.CommandContext(t.Context(), "/usr/bin/python3", append([]string{"testdata/application.py", driver}, ports...)...)
	application.Env, application.Stderr = []string{}, os.Stderr
	input, _ := application.StdinPipe() // Start reports a lack of descriptors too.
	pipe, _ := application.StdoutPipe()
	if err := application.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = application.Wait() })
	output := bufio.NewReader(pipe)
	if line, err := output.ReadString('\n'); line != "ready\n" {
		t.Fatalf("the application printed %q: %v", line, err)
	}
	return func() (figures applicationFigures) {
		input.Close()
		if err := json.NewDecoder(output).Decode(&figures); err != nil {
			t.Fatalf("the application printed no figures: %v", err)
		}
		return figures
	}
}
