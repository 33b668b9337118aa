//go:build long && linux

package examples

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// This file checks that a run leaves the storage and the connections of a running server to its application.

func TestIntegrationRunsLeaveRoom(t *testing.T) {
	t.Parallel()
	u := newOrdinaryUser(t)
	for name, test := range map[string]func(*testing.T, *ordinaryUser){
		"Redis near maxmemory":     testRedisNearItsLimit,
		"Redis that evicts":        testRedisThatEvicts,
		"Redis without INFO":       testRedisWithoutInfo,
		"twemproxy":                testTwemproxy,
		"etcd near its quota":      testEtcdNearItsQuota,
		"obstacles in Redis":       testRedisObstacles,
		"obstacles in PostgreSQL":  testPostgresObstacles,
		"obstacles in MariaDB":     testMariaDBObstacles,
		"a login that is rejected": testRejectedLogin,
		"a demoted MariaDB":        testDemotedMariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, u)
		})
	}
}

// wantRefusal checks that a run ends with the status 1, for a reason that has the given words.
func (b *background) wantRefusal(words string) {
	b.t.Helper()
	b.wait(1)
	if text := strings.Join(strings.Fields(b.stderr.String()), " "); !strings.Contains(text, words) {
		b.t.Errorf("the refusal does not say %q", words)
	}
}

// wantAbort checks that the load was stopped, and that the data of the run was removed.
func (b *background) wantAbort(words string) {
	b.t.Helper()
	r := b.result(result.OutcomeAborted.ExitStatus())
	if r.Outcome() != result.OutcomeAborted || !strings.Contains(r.Aborted, words) || r.Health.Worse() {
		b.t.Errorf("the run is %v, with the reason %q and the health %+v", r.Outcome(), r.Aborted, r.Health)
	}
}

// number runs a script that prints one number.
func (s *ownServer) number(script string) int {
	s.t.Helper()
	number, err := strconv.Atoi(strings.TrimSpace(s.mustRun(script)))
	if err != nil {
		s.t.Fatal(err)
	}
	return number
}

// startCache returns a Redis with 9,000 keys of an application, and 2 MiB of room for more.
func startCache(t *testing.T, u *ordinaryUser) (s *ownServer, flags []string) {
	s = u.newServer(t).start(startRedis+" --maxmemory-policy allkeys-lru", redisCLI+" PING")
	s.mustRun(redisCLI + ` EVAL "for i = 1, 9000 do redis.call('SET', i, string.rep('x', 200)) end" 0`)
	used := s.number(redisCLI + " INFO memory | sed -n 's/^used_memory://p'")
	s.mustRun(fmt.Sprint(redisCLI, " CONFIG SET maxmemory ", used+2<<20))
	return s, []string{"--server=redis", "--endpoints=" + s.address}
}

func testRedisNearItsLimit(t *testing.T, u *ordinaryUser) {
	s, flags := startCache(t, u)
	large := append(flags, "--rate=500/s", "-d=5s", "--size=1KiB", "--allow-lost-writes", "--fault=none")
	u.begin(t, large...).wantRefusal("too little room")
	u.begin(t, append(large, "--storage-limit=1GiB")...).wantRefusal("too little room")
	u.begin(t, append(flags, "-d=500ms")...).wait(0)

	// The plan of this run fits, because it only overwrites a few keys. Then the application grows.
	run := u.launch(t, append(flags, "-d=10m", "--keys=10")...)
	s.mustRun(redisCLI + " SETRANGE grown 1200000 x")
	run.wantAbort("80%")
	if keys := s.number(redisCLI + " DBSIZE"); keys != 9001 {
		t.Errorf("the application has %d of its 9,001 keys", keys)
	}
}

// The server evicts keys while it is briefly short of memory, which no poll of its memory sees.
func testRedisThatEvicts(t *testing.T, u *ordinaryUser) {
	s, flags := startCache(t, u)
	run := u.launch(t, append(flags, "-d=10m", "--keys=10")...)
	s.mustRun(redisCLI + " CONFIG SET maxmemory-policy volatile-lru; " + redisCLI + " SET expendable x EX 1000")
	s.mustRun(`{ printf 'SETRANGE burst 4000000 x\r\nDEL burst\r\n'; } | ` + redisCLI + " --pipe")
	run.wantAbort("evict")
}

func testRedisWithoutInfo(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	s.mustRun(redisCLI + " ACL SETUSER default -info")
	flags := []string{"--server=redis", "--endpoints=" + s.address, "-d=300ms"}
	u.begin(t, flags...).wantRefusal("add --storage-limit")
	u.begin(t, append(flags, "--storage-limit=1MiB")...).wait(0)
	wantNoKeys(t, s)
}

func testTwemproxy(t *testing.T, u *ordinaryUser) {
	s, _ := startCache(t, u)
	proxy := u.newServer(t).start(`cat >$DIR/proxy.yml <<END
cache:
  listen: 127.0.0.1:$PORT
  redis: true
  servers:
   - `+s.address+`:1
END
PATH=$PATH:/usr/sbin exec nutcracker -c $DIR/proxy.yml -o $DIR/log -a 127.0.0.1 -s $PORT2`, redisCLI+" GET 1")
	flags := []string{"--server=redis", "--endpoints=" + proxy.address, "--allow-lost-writes"}
	u.begin(t, append(flags, "-d=500ms")...).wait(0)
	u.begin(t, append(flags, "-d=1m", "--size=1KiB")...).wantRefusal("too little room")
}

func testEtcdNearItsQuota(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startEtcd+" --quota-backend-bytes 2097152 --max-request-bytes 32768", etcdctl+" put app mine")
	flags := []string{"--server=etcd", "--endpoints=" + s.address, "--allow-lost-writes", "--fault=none"}
	wantWorking := func() {
		t.Helper()
		if got := s.mustRun(etcdctl + " put other x; " + etcdctl + " get app --print-value-only"); got != "OK\nmine\n" {
			t.Errorf("the application gets %q", got)
		}
	}
	u.begin(t, append(flags, "-d=5s", "--size=8KiB")...).wantRefusal("too little room")
	u.begin(t, append(flags, "-d=1s", "--rate=1/s", "--size=33KiB")...).wantRefusal("lower --size")
	wantWorking()

	// The application fills the server during a run.
	run := u.launch(t, append(flags, "-d=5m", "--rate=3/s", "--size=16B")...)
	run.whilePaused(func() { s.mustRun("while head -c 30000 /dev/zero | " + etcdctl + " put large; do :; done") })
	r := run.result(5)
	if r.Outcome() != result.OutcomeUnhealthy || r.Aborted == "" {
		t.Fatalf("the run is %v, with the reason %q and the health %+v", r.Outcome(), r.Aborted, r.Health)
	}
	u.begin(t, append(flags, "-d=1s")...).wantRefusal("alarm disarm")
	s.mustRun("export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=127.0.0.1:$PORT\n" + strings.Join(r.Health.Repairs(), "\n"))
	wantWorking()
}

func testRedisObstacles(t *testing.T, u *ordinaryUser) {
	primary, replica := startRedisPair(t, u)
	flags := []string{"--server=redis", "--endpoints=" + primary.address + "," + replica.address, "-d=300ms"}
	replica.mustRun(redisCLI + " CONFIG SET replica-read-only no")
	u.begin(t, flags...).wantRefusal("replica-read-only")
	replica.mustRun(redisCLI + " CONFIG SET replica-read-only yes maxclients 14")
	u.begin(t, flags...).wantRefusal("of its 14 connections")
	replica.mustRun(redisCLI + " CONFIG SET maxclients 100 maxmemory 1mb") // It applies after a promotion.
	u.begin(t, flags...).wantRefusal("n2 has too little room")
}

func testPostgresObstacles(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startLogicalPostgres+" -c max_slot_wal_keep_size=1MB", postgresIsUp)
	s.postgres("postgres", "CREATE ROLE app LOGIN; CREATE DATABASE app OWNER app")
	flags := []string{"--server=postgres", "--endpoints=" + s.address + "/app", "--user=app", "-d=1m"}
	for _, c := range []struct{ create, remove, refusal string }{
		{"ALTER ROLE app CONNECTION LIMIT 12", "ALTER ROLE app CONNECTION LIMIT -1", "of its 12 connections"},
		{"ALTER DATABASE app CONNECTION LIMIT 13", "ALTER DATABASE app CONNECTION LIMIT -1", "of its 13 connections"},
		{
			"SELECT pg_create_physical_replication_slot('standby', true)", "SELECT pg_drop_replication_slot('standby')",
			"max_slot_wal_keep_size",
		},
		{
			`CREATE FUNCTION f() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
			CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION f()`, "DROP EVENT TRIGGER audit", "event trigger",
		},
	} {
		s.postgres("app", c.create)
		u.begin(t, flags...).wantRefusal(c.refusal)
		s.postgres("app", c.remove)
	}

	end := s.keepRunning("PGAPPNAME=pg_dump " + psql + " app -c 'SELECT pg_sleep(600)'")
	s.await(psql + " -c 'SELECT application_name FROM pg_stat_activity' | grep -x pg_dump")
	u.begin(t, flags...).wantRefusal("is being dumped")
	end()
	s.postgres("app", "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE application_name = 'pg_dump'")
	if strings.Contains(readText(t, s.dir+"/log"), "CREATE TABLE IF") {
		t.Error("a run that was refused has created its table")
	}

	run := u.launch(t, flags...)
	s.postgres("app", "CREATE PUBLICATION late FOR ALL TABLES")
	run.wantAbort("publication")
}

func testMariaDBObstacles(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startLoggingMariaDB, mariadb+" -e 'SELECT 1'")
	flags := []string{"--server=mysql", "--endpoints=" + s.address + "/test", "--user=root", "-d=1s"}
	s.mariadb("SET GLOBAL max_connections = 12")
	u.begin(t, flags...).wantRefusal("of its 12 connections")
	s.mariadb("SET GLOBAL max_connections = 100, max_allowed_packet = 65536")
	u.begin(t, append(flags, "--size=100KiB")...).wantRefusal("lower --size")

	s.mariadb("CREATE USER app@localhost WITH MAX_USER_CONNECTIONS 11; GRANT ALL ON test.* TO app@localhost")
	u.begin(t, append(flags, "--user=app")...).wantRefusal("of its 11 connections")

	s.keepRunning(mariadb + " -e 'SELECT /*!40001 SQL_NO_CACHE */ SLEEP(600)'")
	s.await(mariadb + " -e 'SHOW PROCESSLIST' | grep SLEEP")
	u.begin(t, flags...).wantRefusal("is being dumped")
	if tables := s.mariadb("SHOW TABLES"); tables != "" {
		t.Errorf("the runs have left %s", tables)
	}
}

// The password changes, and the open connections end.
func testRejectedLogin(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	s.mustRun(redisCLI + " ACL SETUSER app on '>password1' '~*' +@all")
	run := u.launch(t, "--server=redis", "--endpoints="+s.address, "--user=app:password1", "-d=10m", "--rate=20/s")
	s.mustRun(redisCLI + " ACL SETUSER app resetpass '>password2'; " + redisCLI + " CLIENT KILL USER app")
	r := run.result(5)
	rejections := s.number(redisCLI + " ACL LOG | sed -n 2p")
	if !strings.Contains(r.Aborted, "rejecting the credentials") || rejections > 5+drillConnections {
		t.Errorf("the server has rejected %d logins, and the run has the reason %q", rejections, r.Aborted)
	}
	t.Logf("the server has rejected %d logins", rejections)
}

// The former primary stays up and read-only, but follows nobody.
func testDemotedMariaDB(t *testing.T, u *ordinaryUser) {
	primary, replica := startMariaDBPair(t, u)
	run := u.launch(t, "--server=mysql", "--endpoints="+primary.address+"/test,"+replica.address+"/test", "--user=root",
		"--allow-lost-writes", "-d=10m")
	primary.mariadb("SET GLOBAL read_only = 1")
	replica.await(mariadb + " -e 'SELECT @@gtid_slave_pos' | grep -x " + primary.mariadb("SELECT @@gtid_binlog_pos"))
	replica.mariadb("STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0")
	replica.await(mariadb + " -e 'SELECT @@gtid_binlog_pos' | grep .")
	r := run.interrupt()
	table, warnings := primary.mariadb("SHOW TABLES"), fmt.Sprint(r.Warnings)
	if replica.mariadb("SHOW TABLES") != "" || !strings.Contains(warnings, "still on n1") || !strings.Contains(warnings, table) {
		t.Errorf("the former primary has the table %q, and the run has the warnings %s", table, warnings)
	}
}

// drillConnections is the most connections that the manual promises for each address.
const drillConnections = 14

// A hang lasts for more than two of the clients' time limits of 10 s, each of which would add ten sessions.
const hang = 23 * time.Second

// wantFewSessions checks for as long as commits hang that the run keeps to its connections. Each count needs a login.
func wantFewSessions(t *testing.T, count func() int) {
	t.Helper()
	most := 0
	for end := time.Now().Add(hang); time.Now().Before(end); time.Sleep(time.Second) {
		most = max(most, count())
	}
	if most > drillConnections || most < 10 {
		t.Errorf("the run had up to %d sessions", most)
	}
}

// wantRecovery ends a run whose commits hung between two moments, and checks that it has seen the end of that.
func wantRecovery(t *testing.T, run *background, from, until time.Time, rows func() int) {
	t.Helper()
	before := rows()
	eventually(t, "writes after the outage", func() bool { return rows() > before+20 })
	served := time.Now()
	r := run.interrupt()
	wantOutageAround(t, r, from, until)
	t.Logf("the outage was %v, and commits hung for %v", time.Duration(r.Unavailable), until.Sub(from))
	if time.Duration(r.Unavailable) > served.Sub(from)+time.Second || !r.LostWrites.Complete() {
		t.Errorf("the run has an outage of %v, and the losses %+v", time.Duration(r.Unavailable), r.LostWrites)
	}
}

func TestIntegrationHangingCommits(t *testing.T) {
	t.Parallel()
	u := newOrdinaryUser(t)
	flags := []string{"--rate=50/s", "-d=10m", "--allow-lost-writes", "--read-ratio=0%"}
	const setUpPostgres = "CREATE ROLE drill LOGIN SUPERUSER; CREATE TABLE app AS SELECT generate_series(1, 100)"
	postgresSessions := func(s *ownServer) func() int {
		return func() int {
			return s.number(psql + ` -c "SELECT count(*) FROM pg_stat_activity WHERE usename = 'drill'"`)
		}
	}
	postgresRows := func(s *ownServer) func() int {
		return func() int {
			table := s.postgres("postgres", "SELECT tablename FROM pg_tables WHERE tablename LIKE 'consbench%'")
			return s.number(psql + " -c 'SELECT count(*) FROM " + table + "'")
		}
	}
	// startPair returns a primary whose commits wait for its standby.
	startPair := func(t *testing.T) (primary, standby *ownServer) {
		primary = u.newServer(t).start(newPostgres+runPostgres, postgresIsUp)
		primary.postgres("postgres", setUpPostgres)
		standby = u.newServer(t).start("pg_basebackup -D $DIR/pg -R -N -c fast -h 127.0.0.1 -U postgres -p "+
			portOf(primary.address)+"\n"+runPostgres+" || true; sleep 1000", postgresIsUp)
		primary.postgres("postgres", "ALTER SYSTEM SET synchronous_standby_names = '*'; SELECT pg_reload_conf()")
		primary.await(psql + " -c 'SELECT sync_state FROM pg_stat_replication' | grep -x sync")
		return primary, standby
	}
	const restartStandby = "pg_ctl restart -D $DIR/pg -l $DIR/log2"

	t.Run("the standby of PostgreSQL returns", func(t *testing.T) {
		t.Parallel()
		primary, standby := startPair(t)
		run := u.launch(t, append(flags, "--server=postgres", "--endpoints="+primary.address+"/postgres", "--user=drill")...)
		standby.mustRun(crashPrimary)
		from := time.Now()
		wantFewSessions(t, postgresSessions(primary))
		until := time.Now()
		standby.mustRun(restartStandby)
		wantRecovery(t, run, from, until, postgresRows(primary))
		if got := primary.postgres("postgres", "SELECT count(*) FROM app; SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"); got != "100\n1" {
			t.Errorf("the database has these numbers of the application's rows, and of tables: %q", got)
		}
	})

	t.Run("PostgreSQL is replaced", func(t *testing.T) {
		t.Parallel()
		primary, standby := startPair(t)
		name := newForwarder(t, primary)
		run := u.launch(t, append(flags, "--server=postgres", "--endpoints="+name.address+"/postgres", "--user=drill")...)
		standby.mustRun("pg_ctl promote -D $DIR/pg")
		from := time.Now()
		wantFewSessions(t, postgresSessions(primary))
		until := time.Now()
		name.target.Store(standby)
		wantRecovery(t, run, from, until, postgresRows(standby))
		if waiting := postgresSessions(primary)(); waiting < 10 {
			t.Errorf("only %d sessions still hang at the former primary", waiting)
		}
	})

	t.Run("MariaDB waits for a replica", func(t *testing.T) {
		t.Parallel()
		s := u.newServer(t).start(startLoggingMariaDB, mariadb+" -e 'SELECT 1'")
		s.mariadb("CREATE USER drill@localhost; GRANT ALL ON test.* TO drill@localhost")
		run := u.launch(t, append(flags, "--server=mysql", "--endpoints="+s.address+"/test", "--user=drill")...)
		s.mariadb("SET GLOBAL rpl_semi_sync_master_timeout = 600000, rpl_semi_sync_master_enabled = 1")
		from := time.Now()
		wantFewSessions(t, func() int {
			return s.number(mariadb + ` -e "SELECT count(*) FROM information_schema.processlist WHERE user = 'drill'"`)
		})
		until := time.Now()
		s.mariadb("SET GLOBAL rpl_semi_sync_master_enabled = 0")
		wantRecovery(t, run, from, until, func() int {
			return s.number(mariadb + " test -e 'SELECT count(*) FROM " + s.mariadb("SHOW TABLES") + "'")
		})
	})
}
