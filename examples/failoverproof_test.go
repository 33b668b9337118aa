//go:build long && linux

package examples

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// This file checks that only a real change of server counts as a failover behind one address.

const (
	inconclusive = 4 // the exit status

	// reloadingProxy is the script of an HAProxy that uses its second server while the first is down. SIGUSR2 reloads it.
	reloadingProxy = `cat >$DIR/haproxy.cfg <<END
global
  hard-stop-after 1s
listen all
  bind 127.0.0.1:$PORT
  mode tcp
  retries 0
  timeout connect 1s
  timeout client 1m
  timeout server 1m
  server first %s check inter 200ms fall 1 rise 1 on-marked-up shutdown-backup-sessions
  server second %s backup
END
echo $$ >$DIR/pid
PATH=$PATH:/usr/sbin exec haproxy -W -db -f $DIR/haproxy.cfg`

	ordinaryPostgresUser = psql + " -c 'CREATE USER app; GRANT CREATE ON SCHEMA public TO app'"

	// olderThanItsError waits until the uptime of a standby, which has whole seconds, shows that it ran before the failover.
	olderThanItsError = 2 * time.Second
)

// proxiedPair is a primary that restarts three seconds after a crash, and its standby, behind HAProxy.
type proxiedPair struct {
	drill
	primary, standby, proxy *ownServer
	crash, promote, writes  string // scripts; the last one succeeds at a primary
}

func (p *proxiedPair) startProxy(t *testing.T, u *ordinaryUser) *proxiedPair {
	p.proxy = u.newServer(t).start(fmt.Sprintf(reloadingProxy, p.primary.address, p.standby.address), p.writes)
	p.endpoints = []*ownServer{p.proxy}
	time.Sleep(olderThanItsError)
	return p
}

func proxiedRedis(t *testing.T, u *ordinaryUser) *proxiedPair {
	p := &proxiedPair{crash: killByPID, promote: redisCLI + " REPLICAOF NO ONE", writes: redisCLI + " DEL none | grep -x 0"}
	p.server = "redis"
	p.primary = u.newServer(t).start(restarting(durableRedis+" --repl-diskless-sync-delay 0", 3), p.writes)
	p.standby = u.newServer(t).start(startRedis+" --replicaof 127.0.0.1 "+portOf(p.primary.address), redisCLI+" ROLE | grep -x connected")
	return p.startProxy(t, u)
}

func proxiedPostgres(t *testing.T, u *ordinaryUser) *proxiedPair {
	p := &proxiedPair{crash: crashPrimary, promote: psql + " -c 'SELECT pg_promote()'", writes: psql + " -c 'SELECT txid_current()'"}
	p.server, p.flags = "postgres", []string{"--user=app"}
	p.primary = u.newServer(t).start(newPostgres+restarting(runPostgres, 3), postgresIsUp)
	p.primary.mustRun(ordinaryPostgresUser)
	backup := "pg_basebackup -D $DIR/pg -R -c fast -h 127.0.0.1 -U postgres -p " + portOf(p.primary.address) + "\n"
	p.standby = u.newServer(t).start(backup+runPostgres, postgresIsUp)
	return p.startProxy(t, u)
}

// disturb measures an event beside an application with a real driver. It checks that consbench has the given exit status
// for a threshold on lost writes, and that the two outages agree within a second.
func (p *proxiedPair) disturb(t *testing.T, u *ordinaryUser, event func(), status int, flags ...string) *result.Run {
	finish := p.startApplication(t)
	flags = append(flags, "--server="+p.server, "--endpoints="+p.proxy.address+p.database(), "--allow-lost-writes")
	run := u.launch(t, append(flags, p.flags...)...)
	event()
	r := run.result(status)
	theirs, ours := finish(), time.Duration(r.Unavailable).Seconds()
	t.Logf("the outage is %.2f s, and the application saw %.2f s; the changes are %+v", ours, theirs.Outage, r.Running.LeaderChanges)
	if math.Abs(ours-theirs.Outage) > 1 || !r.Running.Identified {
		t.Errorf("the run has %+v and the warnings %q", r.Running, r.Warnings)
	}
	return r
}

func (p *proxiedPair) database() string {
	if p.server == "postgres" {
		return "/postgres"
	}
	return ""
}

func TestIntegrationFailoverBehindAProxy(t *testing.T) {
	nightly.Only(t)
	t.Parallel()
	u := newOrdinaryUser(t)
	const noLoss = "--threshold=lost.writes<=0"
	for server, start := range map[string]func(*testing.T, *ordinaryUser) *proxiedPair{"Redis": proxiedRedis, "PostgreSQL": proxiedPostgres} {
		t.Run("a reload in front of "+server, func(t *testing.T) {
			t.Parallel()
			p := start(t, u)
			r := p.disturb(t, u, func() { p.proxy.mustRun("kill -USR2 $(cat $DIR/pid)") }, inconclusive, noLoss, "-d=6s")
			if r.Running.Undisturbed || !r.LacksFailover() {
				t.Errorf("the run has %+v", r.Running)
			}
		})
		t.Run("a restart of "+server, func(t *testing.T) {
			t.Parallel()
			p := start(t, u)
			if r := p.disturb(t, u, func() { p.primary.mustRun(p.crash) }, inconclusive, noLoss, "--until-recovered"); !r.LacksFailover() {
				t.Errorf("the run has %+v", r.Running)
			}
		})
		t.Run("a promotion of "+server, func(t *testing.T) {
			t.Parallel()
			p := start(t, u)
			failover := func() {
				p.primary.kill()
				time.Sleep(2 * time.Second)
				p.standby.mustRun(p.promote)
			}
			r := p.disturb(t, u, failover, 0, "--threshold=lost.writes<=1000", "--until-recovered")
			if len(r.Running.LeaderChanges) != 1 {
				t.Errorf("the run has %+v", r.Running)
			}
		})
	}
}

// primarySeekingProxy is the script of an HAProxy that sends new connections to the Redis server that is the primary.
const primarySeekingProxy = `cat >$DIR/haproxy.cfg <<'END'
global
  nbthread 1
listen all
  bind "127.0.0.1:$PORT"
  mode tcp
  timeout connect 1s
  timeout client 1m
  timeout server 1m
  option tcp-check
  tcp-check send "INFO replication\r\n"
  tcp-check expect string role:master
  default-server check inter 500ms fall 2 rise 1 %s
  server first %s
  server second %s backup
END
PATH=$PATH:/usr/sbin exec haproxy -db -f $DIR/haproxy.cfg`

// After a switchover, redis-py keeps a connection that answers READONLY, unless the proxy closes it.
func TestIntegrationSwitchoverBehindAProxy(t *testing.T) {
	nightly.Only(t)
	t.Parallel()
	u := newOrdinaryUser(t)
	for name, tc := range map[string]struct {
		options string
		status  int
	}{
		"the sessions stay open":        {"", inconclusive},
		"the proxy closes the sessions": {"on-marked-down shutdown-sessions", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			primary, replica := startRedisPair(t, u)
			script := fmt.Sprintf(primarySeekingProxy, tc.options, primary.address, replica.address)
			proxy := u.newServer(t).start(script, redisCLI+" DEL none | grep -x 0")
			time.Sleep(olderThanItsError)
			run := u.launch(t, "--server=redis", "--endpoints="+proxy.address, "--allow-lost-writes", "--until-recovered",
				"--threshold=unavailable<=1m")
			primary.mustRun(redisCLI + " FAILOVER TO 127.0.0.1 " + portOf(replica.address))
			r := run.result(tc.status)
			stale := r.Running.StaleConnections
			t.Logf("the outage is %v, and the stale connections are %+v", time.Duration(r.Unavailable), stale)
			if stillOpen := stale != nil && stale.StillOpen; stillOpen != (tc.status == inconclusive) || len(r.Running.LeaderChanges) != 1 {
				t.Errorf("the run has %+v and the warnings %q", r.Running, r.Warnings)
			}
		})
	}
}

// changesBehindOneAddress returns the changes of server that a run sees during an event.
func changesBehindOneAddress(t *testing.T, u *ordinaryUser, event func(), flags ...string) []result.LeaderChange {
	time.Sleep(olderThanItsError)
	run := u.launch(t, append(flags, "--allow-lost-writes", "-d=10m")...)
	event()
	r := run.interrupt()
	if !r.Running.Identified {
		t.Errorf("the server gave no identity: %q", r.Warnings)
	}
	t.Logf("the changes are %+v", r.Running.LeaderChanges)
	return r.Running.LeaderChanges
}

func TestIntegrationIdentitiesOfBuiltInServers(t *testing.T) {
	nightly.Only(t)
	t.Parallel()
	u := newOrdinaryUser(t)
	t.Run("MariaDB servers with the same server_id", func(t *testing.T) {
		t.Parallel()
		start := func() *ownServer {
			s := u.newServer(t).start(builtinServers[1].start, builtinServers[1].ready)
			s.mustRun(mariadb + ` -e "DELETE FROM mysql.global_priv WHERE user = ''; FLUSH PRIVILEGES; CREATE USER app; GRANT ALL ON test.* TO app"`)
			return s
		}
		first, second := start(), start()
		name := newForwarder(t, first)
		failover := func() {
			name.target.Store(second)
			first.kill()
			second.await(mariadb + " test -e 'SHOW TABLES' | grep consbench")
		}
		if changes := changesBehindOneAddress(t, u, failover, "--server=mysql", "--user=app", "--endpoints="+name.address+"/test"); len(changes) != 1 {
			t.Errorf("the changes are %+v", changes)
		}
	})
	t.Run("PostgreSQL is promoted after its own restart, as by Patroni", func(t *testing.T) {
		t.Parallel()
		s := u.newServer(t).start(newPostgres+"("+runPostgres+") || :; touch $DIR/pg/standby.signal; "+runPostgres, postgresIsUp)
		restart := func() {
			s.mustRun(crashPrimary)
			s.await(psql + " -c 'SELECT pg_promote()'")
		}
		if changes := changesBehindOneAddress(t, u, restart, "--server=postgres", "--user=postgres", "--endpoints="+s.address); len(changes) != 0 {
			t.Errorf("the changes are %+v", changes)
		}
	})
	t.Run("etcd moves its leader", func(t *testing.T) {
		t.Parallel()
		members := []*ownServer{u.newServer(t), u.newServer(t)}
		var peers []string
		for _, s := range members {
			peers = append(peers, strings.TrimSpace(s.mustRun("echo n$PORT=http://127.0.0.1:$PORT2")))
		}
		for _, s := range members {
			s.start(startEtcd+" --name n$PORT --initial-cluster "+strings.Join(peers, ","), "true")
		}
		members[0].await(etcdctl + " get 0")
		both := "ETCDCTL_API=3 etcdctl --endpoints " + members[0].address + "," + members[1].address
		move := func() {
			members[0].mustRun(both + " move-leader $(" + both + " endpoint status | awk -F', ' '$5 == \"false\" { print $2 }')")
		}
		if changes := changesBehindOneAddress(t, u, move, "--server=etcd", "--endpoints="+members[0].address); len(changes) != 1 {
			t.Errorf("the changes are %+v", changes)
		}
	})
}

// The former primary returns as a standby without pg_rewind, and an ordinary user cannot see the status of its receiver.
func TestIntegrationDivergedStandbyDoesNotFollow(t *testing.T) {
	nightly.Only(t)
	t.Parallel()
	u := newOrdinaryUser(t)
	old := u.newServer(t).start(newPostgres+"("+runPostgres+") || :; touch $DIR/pg/standby.signal; "+runPostgres, postgresIsUp)
	old.mustRun(ordinaryPostgresUser)
	backup := "pg_basebackup -D $DIR/pg -R -c fast -h 127.0.0.1 -U postgres -p " + portOf(old.address) + "\n"
	next := u.newServer(t).start(backup+runPostgres, postgresIsUp)
	old.mustRun(psql + ` -c "ALTER SYSTEM SET primary_conninfo = 'host=127.0.0.1 user=postgres port=` + portOf(next.address) + `'"`)
	flags := []string{"--server=postgres", "--user=app", "--endpoints=" + old.address + "/postgres," + next.address + "/postgres", "--allow-lost-writes"}
	if r := u.begin(t, append(flags, "-d=500ms")...).result(0); r.EndState.Nodes[1].State != result.NodeFollows {
		t.Errorf("a healthy standby has the end state %+v", r.EndState)
	}

	run := u.launch(t, append(flags, "-d=10m")...)
	next.mustRun(psql + " -c 'SELECT pg_promote()'")
	old.mustRun(psql + " -c 'CREATE TABLE diverged ()'; " + crashPrimary)
	old.await("grep 'forked off' $DIR/log")
	if r := run.interrupt(); r.EndState.Nodes[0].State != result.NodeNotJoined {
		t.Errorf("the end state is %+v", r.EndState)
	}
}

// Two Redis primaries stand in for the nodes of Galera, which all accept writes.
func TestIntegrationSeveralWritableNodesGetAdvice(t *testing.T) {
	nightly.Only(t)
	t.Parallel()
	u := newOrdinaryUser(t)
	start := func() string { return u.newServer(t).start(startRedis, redisCLI+" PING").address }
	run := u.begin(t, "--server=redis", "--endpoints="+start()+","+start())
	run.wait(1)
	if !strings.Contains(run.stderr.String(), "proxy") {
		t.Errorf("the refusal does not advise one node or the proxy:\n%s", &run.stderr)
	}
}
