//go:build long && linux

package examples

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	psql     = "psql -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p $PORT -U postgres"
	mariadb  = "mariadb --no-defaults -NB -h 127.0.0.1 -P $PORT -u root"
	redisCLI = "redis-cli -h 127.0.0.1 -p $PORT"
	etcdctl  = "ETCDCTL_API=3 etcdctl --endpoints 127.0.0.1:$PORT"

	startRedis = "exec redis-server --bind 127.0.0.1 --port $PORT --dir $DIR --save '' --repl-diskless-sync-delay 0"
	startEtcd  = "exec etcd --data-dir $DIR/etcd --listen-client-urls http://127.0.0.1:$PORT " +
		"--advertise-client-urls http://127.0.0.1:$PORT --listen-peer-urls http://127.0.0.1:$PORT2 " +
		"--initial-advertise-peer-urls http://127.0.0.1:$PORT2 --initial-cluster default=http://127.0.0.1:$PORT2"
)

// builtinServers has a server for each built-in description. fill adds other data, including the keys 0 to 100, and dump
// prints one line for each table, row or key.
var builtinServers = []struct{ name, database, user, start, ready, fill, dump string }{
	{
		name: "postgres", user: "postgres",
		start: `initdb -D $DIR/pg -U postgres -A trust --no-sync --locale C
			postgres -D $DIR/pg -p $PORT -h 127.0.0.1 -k '' -c fsync=off`,
		ready: psql + " -c 'SELECT 1'",
		fill:  psql + ` -c "CREATE TABLE kv AS SELECT k, 'mine' v FROM generate_series(0, 100) k; CREATE TABLE consbench AS TABLE kv"`,
		dump: psql + ` <<'END'
			SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1;
			SELECT format('SELECT %L, * FROM %I ORDER BY 2', tablename, tablename)
			FROM pg_tables WHERE schemaname = 'public' ORDER BY 1 \gexec` + "\nEND",
	},
	{
		name: "mysql", database: "/test", user: "root",
		start: `set -- --no-defaults --datadir=$DIR/data --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0
			mariadb-install-db "$@" --auth-root-authentication-method=normal
			PATH=$PATH:/usr/sbin exec mariadbd "$@" --bind-address=127.0.0.1 --port=$PORT --socket=$DIR/socket --tmpdir=$DIR`,
		ready: mariadb + " -e 'SELECT 1'",
		fill:  mariadb + ` test -e "CREATE TABLE kv AS SELECT seq k, 'mine' v FROM seq_0_to_100; CREATE TABLE consbench AS SELECT * FROM kv"`,
		dump: `for table in $(` + mariadb + ` test -e 'SHOW TABLES'); do
			echo $table; ` + mariadb + ` test -e "SELECT '$table', k, v FROM $table ORDER BY k"; done`,
	},
	{
		name: "redis", start: startRedis, ready: redisCLI + " PING",
		fill: `for k in $(seq 0 100); do echo SET $k mine; echo HSET consbench:other $k mine; done | ` + redisCLI,
		dump: redisCLI + ` EVAL "local all = {}
			for _, key in ipairs(redis.call('KEYS', '*')) do
				if redis.call('TYPE', key).ok == 'string' then table.insert(all, key .. ' ' .. redis.call('GET', key)) else
				for _, f in ipairs(redis.call('HKEYS', key)) do table.insert(all, key .. ' ' .. f .. ' ' .. redis.call('HGET', key, f)) end end
			end
			table.sort(all) return all" 0`,
	},
	{
		name: "etcd", start: startEtcd, ready: etcdctl + " get 0",
		fill: `{ echo; for k in $(seq 0 100) consbench/runs/ consbench/runs/other/k/0; do echo put $k mine; done; echo; echo; } | ` +
			etcdctl + " txn",
		dump: etcdctl + " get '' --from-key | paste - -",
	},
}

var announcedID = regexp.MustCompile(`\Arun ID (\w+):`)

func TestIntegrationRunningClusters(t *testing.T) {
	t.Parallel()
	u := newOrdinaryUser(t)
	for _, b := range builtinServers {
		t.Run("other data in "+b.name, func(t *testing.T) {
			t.Parallel()
			s := u.newServer(t).start(b.start, b.ready)
			s.mustRun(b.fill)
			testOtherData(t, s, b.dump, "--server="+b.name, "--endpoints="+s.address+b.database, "--user="+b.user)
		})
	}
	for name, test := range map[string]func(*testing.T, *ordinaryUser){
		"one address":            testOneAddress,
		"an address that moves":  testMovedAddress,
		"several addresses":      testSeveralAddresses,
		"a sharded Redis":        testShardedRedis,
		"a missing table":        testMissingTable,
		"commands for faults":    testFaultCommands,
		"TLS and a login":        testAccessFlags,
		"descriptions of a user": testOwnDescriptions,
		"a smart shutdown":       testSmartShutdown,
		"a changed password":     testRejectedNewConnection,
		"only Sentinels":         testOnlySentinels,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, u)
		})
	}
}

// testOtherData checks that a normal and an interrupted run leave a server as it was, and that a killed one adds only data
// with its ID.
func testOtherData(t *testing.T, s *ownServer, dump string, flags ...string) {
	before := s.mustRun(dump)
	if lines := strings.Count(before, "mine"); lines < 101 {
		t.Fatalf("the dump has only %d of the other values:\n%s", lines, before)
	}
	wantUnchanged := func(how string, r *result.Run) {
		t.Helper()
		if !r.Verdict.Correct || r.Commands.Acknowledged == 0 || r.Running.Leftover != "" {
			t.Errorf("the %s run acknowledged %d commands, left %q, and has the verdict %+v",
				how, r.Commands.Acknowledged, r.Running.Leftover, r.Verdict)
		}
		if after := s.mustRun(dump); after != before {
			t.Errorf("after the %s run, the server has\n%s\ninstead of\n%s", how, after, before)
		}
	}
	wantUnchanged("normal", s.user.begin(t, append(flags, "-d=500ms")...).result(0))
	counted := s.user.begin(t, append(flags, "-d=1s", "--allow-lost-writes", "--read-ratio=50%", "--read-mode=stale")...).result(0)
	wantUnchanged("counting", counted)
	if lost, isKnown := values.Of(counted, "lost.writes"); !isKnown || lost.Value != 0 {
		t.Errorf("the lost writes are %+v", lost)
	}
	wantUnchanged("interrupted", s.user.launch(t, append(flags, "-d=10m")...).interrupt())

	killed := s.user.launch(t, append(flags, "-d=10m")...)
	_ = killed.cmd.Process.Kill()
	killed.wait(-1)
	id := announcedID.FindStringSubmatch(killed.stderr.String())
	if id == nil {
		t.Fatal("the run did not print its ID first")
	}
	after := slices.Collect(strings.Lines(s.mustRun(dump)))
	others := lists.Filter(after, func(line string) bool { return !strings.Contains(line, id[1]) })
	if strings.Join(others, "") != before || len(others) == len(after) {
		t.Errorf("after the killed run %s, the server has\n%s\ninstead of some of its data and\n%s", id[1], after, before)
	}
}

// startRedisPair returns a primary and its replica.
func startRedisPair(t *testing.T, u *ordinaryUser) (primary, replica *ownServer) {
	primary = u.newServer(t).start(startRedis, redisCLI+" PING")
	replica = u.newServer(t).start(startRedis+" --replicaof 127.0.0.1 "+portOf(primary.address), redisCLI+" ROLE | grep -x connected")
	return primary, replica
}

// redisCount returns the number of keys of the only run that a Redis server has.
func redisCount(s *ownServer) (count int) {
	_, _ = fmt.Sscan(s.mustRun(redisCLI+" KEYS 'consbench:*' | xargs "+redisCLI+" HLEN"), &count)
	return count
}

// wantOutageAround checks that the longest outage of a run includes the time between two moments.
func wantOutageAround(t *testing.T, r *result.Run, from, until time.Time) {
	t.Helper()
	const slack = 250 * time.Millisecond // The next command arrives at a random time.
	gaps := outage.Unscheduled(r)
	if len(gaps) == 0 {
		t.Fatalf("the run has no outage, but the gaps %+v", r.Gaps)
	}
	g := outage.Longest(gaps)
	if began, ended := r.TimeOfDay(g.From), r.TimeOfDay(g.Until); g.AtLeast || began.After(from.Add(slack)) || ended.Before(until.Add(-slack)) {
		t.Errorf("the outage %+v lasted from %v to %v, but nobody served from %v to %v", g, began, ended, from, until)
	}
}

// A replica is promoted without the latest writes. The demoted primary keeps its connections, and refuses their requests.
func testOneAddress(t *testing.T, u *ordinaryUser) {
	primary, replica := startRedisPair(t, u)
	name := newForwarder(t, primary)
	time.Sleep(olderThanItsError)
	run := u.launch(t, "--server=redis", "--endpoints="+name.address, "--allow-lost-writes", "--read-ratio=0%", "--until-recovered",
		"--threshold=lost.writes<=100000", "--threshold=unavailable<=5m")
	replica.mustRun(redisCLI + " REPLICAOF NO ONE")
	kept := redisCount(replica)
	eventually(t, "writes that the replica lacks", func() bool { return redisCount(primary) > kept+20 })
	primary.mustRun(redisCLI + " REPLICAOF 127.0.0.1 $PORT2") // Nothing listens there, so it keeps its data.
	demoted, lost := time.Now(), redisCount(primary)-kept
	time.Sleep(time.Second)
	moved := time.Now()
	name.target.Store(replica)

	r := run.result(inconclusive)
	if changes := r.Running.LeaderChanges; len(changes) != 1 || !r.Warned(result.WarnStaleConnections) {
		t.Errorf("the server has changed like this: %+v; the warnings are %q", changes, r.Warnings)
	}
	wantOutageAround(t, r, demoted, moved)
	if !r.Verdict.Correct || !r.LostWrites.Complete() || r.LostWrites.Worst().Lost != uint64(lost) {
		t.Errorf("the run has the verdict %+v and the losses %+v, want %d lost writes", r.Verdict, r.LostWrites, lost)
	}
	if keys := replica.mustRun(redisCLI + " DBSIZE"); keys != "0\n" || r.EndState != nil {
		t.Errorf("the run has left %q keys, and has the end state %+v", keys, r.EndState)
	}
}

// New connections go to a promoted replica, while the open ones stay with the former primary, which still accepts writes.
func testMovedAddress(t *testing.T, u *ordinaryUser) {
	split := func(t *testing.T, status int, flags ...string) (r *result.Run, lacking int) {
		t.Helper()
		primary, replica := startRedisPair(t, u)
		name := newForwarder(t, primary)
		run := u.launch(t, append(flags, "--server=redis", "--endpoints="+name.address, "--read-ratio=0%", "-d=10m")...)
		replica.mustRun(redisCLI + " REPLICAOF NO ONE")
		name.target.Store(replica)
		writes := func() (count int) {
			_, _ = fmt.Sscanf(primary.mustRun(redisCLI+" INFO commandstats | grep cmdstat_hset:"), "cmdstat_hset:calls=%d", &count)
			return count
		}
		before := writes()
		eventually(t, "writes that the replica lacks", func() bool { return writes() > before+20 })
		lacking = writes() - before
		_ = run.cmd.Process.Signal(os.Interrupt)
		r = run.result(status)
		for _, s := range []*ownServer{primary, replica} {
			if keys := s.mustRun(redisCLI + " DBSIZE"); keys != "0\n" || !r.Warned(result.WarnExternalCluster) {
				t.Errorf("the run has left %q keys at %s, and has the warnings %q", keys, s.address, r.Warnings)
			}
		}
		return r, lacking
	}
	t.Run("lost writes", func(t *testing.T) {
		t.Parallel()
		r, lacking := split(t, 130, "--allow-lost-writes")
		if !r.LostWrites.Complete() || r.LostWrites.Worst().Lost < uint64(lacking) {
			t.Errorf("the run has the losses %+v, want at least %d", r.LostWrites, lacking)
		}
	})
	t.Run("linearizability", func(t *testing.T) {
		t.Parallel()
		if r, _ := split(t, 3); r.Outcome() != result.OutcomeIncorrect {
			t.Errorf("the run has the verdict %+v", r.Verdict)
		}
	})
}

func testSeveralAddresses(t *testing.T, u *ordinaryUser) {
	primary, replica := startRedisPair(t, u)
	run := u.launch(t, "--server=redis", "--endpoints="+primary.address+","+replica.address, "-d=10m")
	primary.mustRun(redisCLI + " CLIENT PAUSE 60000 WRITE")
	stopped := time.Now()
	time.Sleep(time.Second)
	promoted := time.Now()
	primary.mustRun(redisCLI + " FAILOVER")
	replica.await(redisCLI + " ROLE | grep -x master")
	primary.mustRun(redisCLI + " CLIENT UNPAUSE")
	replica.await(redisCLI + " INFO commandstats | grep -E 'cmdstat_eval:calls=[0-9]{2}'")

	r := run.interrupt()
	wantOutageAround(t, r, stopped, promoted)
	if changes := r.Running.LeaderChanges; len(changes) != 1 || changes[0].From != 1 || changes[0].Node != 2 {
		t.Errorf("the leader has changed like this: %+v", changes)
	}
	states := lists.Map(r.EndState.Nodes, func(n result.NodeState) result.Condition { return n.State })
	if !r.Verdict.Correct || !slices.Equal(states, []result.Condition{result.NodeFollows, result.NodeLeads}) {
		t.Errorf("the run has the verdict %+v and the end state %+v", r.Verdict, r.EndState)
	}
}

// One shard serves the key of the run and the other does not, and both must be refused.
func testShardedRedis(t *testing.T, u *ordinaryUser) {
	startShard := func(slots string) *ownServer {
		s := u.newServer(t).start(startRedis+" --cluster-enabled yes --cluster-port $PORT2", redisCLI+" PING")
		s.mustRun(redisCLI + " CLUSTER ADDSLOTSRANGE " + slots)
		return s
	}
	first, second := startShard("0 8191"), startShard("8192 16383")
	first.mustRun(redisCLI + " CLUSTER MEET 127.0.0.1 " + second.mustRun("echo $PORT $PORT2"))
	for _, s := range []*ownServer{first, second} {
		s.await(redisCLI + " CLUSTER INFO | grep cluster_state:ok")
		run := u.begin(t, "--server=redis", "--endpoints="+s.address, "-d=300ms")
		run.wait(1)
		if !strings.Contains(run.stderr.String(), "several shards") {
			t.Errorf("the refusal does not name the shards:\n%s", &run.stderr)
		}
	}
}

// A server without the table of the run stands in for a standby that was promoted before it had received that.
func testMissingTable(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(newPostgres+runPostgres, postgresIsUp)
	run := u.launch(t, "--server=postgres", "--endpoints="+s.address, "--user=postgres", "--allow-lost-writes", "-d=10m")
	table := strings.TrimSpace(s.mustRun(psql + ` -c "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"`))
	s.mustRun(psql + " -c 'DROP TABLE " + table + "'")
	s.await(psql + " -c 'SELECT count(*) > 20 FROM " + table + "' | grep t")
	if r := run.interrupt(); !r.LostWrites.Complete() || r.LostWrites.Worst().Lost == 0 {
		t.Errorf("the run has the losses %+v, want the writes in the dropped table", r.LostWrites)
	}
}

func testFaultCommands(t *testing.T, u *ordinaryUser) {
	primary, replica := startRedisPair(t, u)
	endpoints := fmt.Sprintf("--endpoints=%d=%s,%d=%s", primary.process.Process.Pid, primary.address, replica.process.Process.Pid, replica.address)
	flags := []string{"--server=redis", endpoints, "--pause=kill -STOP {node}", "--resume=kill -CONT {node}"}

	r := u.begin(t, append(flags, "-d=2500ms", "--fault=pause leader at 200ms for 1500ms")...).result(0)
	if f := r.Faults[0]; f.Target != "n1" || time.Duration(f.Unavailable) < time.Second || r.Warned(result.WarnUnverifiedFault) {
		t.Errorf("the run has the fault %+v and the warnings %q", f, r.Warnings)
	}

	r = u.begin(t, append(flags, "-d=2s", "--fault=crash follower at 0s for 1500ms", "--kill=true", "--restart=true")...).result(1)
	if f := r.Faults[0]; r.Outcome() != result.OutcomeUndecided || !strings.Contains(f.Skipped, "no effect") {
		t.Errorf("a command without an effect gave the outcome %v and the fault %+v", r.Outcome(), f)
	}

	log := filepath.Join(primary.dir, "commands")
	isolated := u.launch(t, append(flags, "-d=10m", "--fault=isolate node 2 at 0s",
		"--disconnect=echo disconnect {id} >>"+log, "--reconnect=echo reconnect {id} >>"+log)...)
	_ = isolated.cmd.Process.Kill()
	primary.await("grep reconnect " + log)
	if got := readText(t, log); got != "disconnect 2\nreconnect 2\n" {
		t.Errorf("a run that was killed during an isolation has run these commands:\n%s", got)
	}
}

func testAccessFlags(t *testing.T, u *ordinaryUser) {
	const password = "correct-horse"
	s := u.newServer(t).start(`cd $DIR
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
			-keyout tls.key -out tls.crt
		exec redis-server --bind 127.0.0.1 --port 0 --tls-port $PORT --save '' --requirepass `+password+` \
			--tls-cert-file tls.crt --tls-key-file tls.key --tls-ca-cert-file tls.crt`, "grep 'Ready to accept' $DIR/log")
	cert, key := filepath.Join(s.dir, "tls.crt"), filepath.Join(s.dir, "tls.key")
	for _, flags := range [][]string{
		{"--endpoints=" + s.address, "--cacert=" + cert, "--user=default:" + password},
		{"--endpoints=rediss://:" + password + "@" + s.address + "/2", "--cacert=" + cert},
		{"--endpoints=rediss://" + s.address + "?password=" + password + "&ssl_cert_reqs=none"},
	} {
		run := u.begin(t, append(flags, "--server=redis", "-d=300ms", "--cert="+cert, "--key="+key)...)
		r := run.result(0)
		live, _ := os.ReadFile(run.live)
		output, isVerified := run.stdout.String()+run.stderr.String()+string(live), len(flags) > 1
		if r.Commands.Acknowledged == 0 || strings.Contains(output, password) || strings.Contains(output, "not verified") == isVerified {
			t.Errorf("with %q, the run acknowledged %d commands, and printed:\n%s", flags, r.Commands.Acknowledged, output)
		}
	}
}

func testOwnDescriptions(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	s.mustRun(redisCLI + " SET 57 mine")
	begin := func(description string) *background {
		path := filepath.Join(s.dir, "server.yaml")
		if err := os.WriteFile(path, []byte(description), 0o644); err != nil {
			t.Fatal(err)
		}
		return u.begin(t, "--server="+path, "--endpoints="+s.address, "-d=300ms")
	}
	wantKeys := func(when string, want bool) {
		t.Helper()
		if keys := s.mustRun(redisCLI + " KEYS '*'"); (keys != "57\n") != want || s.mustRun(redisCLI+" GET 57") != "mine\n" {
			t.Errorf("%s, the server has the keys\n%s", when, keys)
		}
	}

	// The ID is in each request, but not in its key.
	begin(`write: {redis: [EVAL, "return redis.call('SET', KEYS[1], ARGV[1])", 1, "{key}", "{value}", "{run_id}"]}
read: {redis: [EVAL, "return redis.call('GET', KEYS[1])", 1, "{key}", "{run_id}"]}
cleanup: {redis: "DEL 57 {run_id}"}`).wait(1)
	wantKeys("after a description that reaches other data", false)

	const requests = "write: {redis: 'SET {run_id}:{key} {value}'}\nread: {redis: 'GET {run_id}:{key}'}\n"
	begin(requests + "cleanup: {redis: 'DEL {run_id}:{key}'}").wait(0)
	wantKeys("after a cleanup of each key", false)

	wrong := begin(requests + "cleanup: {redis: 'DEL {run_id}'}")
	if r := wrong.result(5); !strings.Contains(r.Running.Leftover, r.Running.RunID) || r.Outcome() != result.OutcomeUnhealthy {
		t.Errorf("a cleanup that removes nothing gave %+v and the warnings %q", r.Running, r.Warnings)
	}
	wantKeys("after a cleanup that removes nothing", true)
}
