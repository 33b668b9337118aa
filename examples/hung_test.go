//go:build long && linux

package examples

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// hangTest is a fault that consbench and a real driver observe at the same time.
type hangTest struct {
	flags  []string
	driver *exec.Cmd // prints a line after each success
	fault  func()

	metric    string
	threshold time.Duration
	passes    bool               // the threshold must be met; otherwise it must not be
	agrees    bool               // the metric must be close to the longest wait of the driver
	warning   result.WarningCode // that the run must have, or ""
}

// postgresPIDs lists the postmaster first, so that it starts no further process once it is stopped.
const postgresPIDs = "$(head -1 $DIR/pg/postmaster.pid) $(ps -o pid= --ppid $(head -1 $DIR/pg/postmaster.pid))"

// freeze stops the processes that a shell expression lists, until resume is called or the test ends.
func freeze(s *ownServer, pids string) (resume func()) {
	resume = func() { _ = s.shell("kill -CONT " + pids).Run() } // Some may have ended meanwhile.
	s.t.Cleanup(resume)
	for range 2 { // The second round finds the processes that began during the first.
		_ = s.shell("kill -STOP " + pids).Run()
	}
	return resume
}

func addressesOf(servers ...*ownServer) string {
	return strings.Join(lists.Map(servers, func(s *ownServer) string { return s.address }), ",")
}

func postgresURL(options string, servers ...*ownServer) string {
	return "postgresql://postgres@" + addressesOf(servers...) + "/postgres?target_session_attrs=read-write" + options
}

func postgresFlags(options string, servers ...*ownServer) []string {
	return []string{"--server=postgres", "--endpoints=" + postgresURL(options, servers...)}
}

// pythonDriver keeps its connection until a request fails.
func pythonDriver(name, timeout string, servers ...*ownServer) *exec.Cmd {
	ports := lists.Map(servers, func(s *ownServer) string { return portOf(s.address) })
	driver := exec.Command("/usr/bin/python3", append([]string{"-B", "testdata/successes.py", name, timeout}, ports...)...)
	driver.Env, driver.Stderr = []string{}, os.Stderr
	driver.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	return driver
}

// connectingDriver opens a new connection for each success of a script.
func connectingDriver(s *ownServer, script string) *exec.Cmd {
	return s.shell("while sleep 0.2; do if " + script + " >/dev/null 2>&1; then echo; fi; done")
}

func psqlDriver(s *ownServer, url string) *exec.Cmd {
	return connectingDriver(s, "psql -X '"+url+"' -c 'SELECT 1'")
}

// balancePostgres starts a proxy that uses the standby once the primary has failed its checks.
func balancePostgres(t *testing.T, u *ordinaryUser, primary, standby *ownServer, options string) *ownServer {
	const script = `cat >$DIR/haproxy.cfg <<END
global
  nbthread 1
listen all
  bind 127.0.0.1:$PORT
  mode tcp
  timeout connect 4s
  timeout client 30m
  timeout server 30m
  option pgsql-check user postgres
  default-server check inter 1s fall 2 rise 1 %s
  server primary %s
  server standby %s backup
END
PATH=$PATH:/usr/sbin exec haproxy -db -f $DIR/haproxy.cfg`
	return u.newServer(t).start(fmt.Sprintf(script, options, primary.address, standby.address), postgresIsUp)
}

func freezeAndPromote(primary, standby *ownServer) func() {
	return func() {
		freeze(primary, postgresPIDs)
		standby.mustRun("sleep 3; " + psql + " -c 'SELECT pg_promote()'")
	}
}

func frozenPrimaryInAList(t *testing.T, u *ordinaryUser) hangTest {
	primary, standby := startPostgresPair(t, u)
	return hangTest{
		flags: postgresFlags("&connect_timeout=2", primary, standby), driver: pythonDriver("postgres", "0", primary, standby),
		fault:  freezeAndPromote(primary, standby),
		metric: "unavailable", threshold: 15 * time.Second, warning: result.WarnHungRequests,
	}
}

func frozenPrimaryBehindHAProxy(t *testing.T, u *ordinaryUser) hangTest {
	primary, standby := startPostgresPair(t, u)
	proxy := balancePostgres(t, u, primary, standby, "")
	return hangTest{
		flags: postgresFlags("", proxy), driver: pythonDriver("postgres", "0", proxy), fault: freezeAndPromote(primary, standby),
		metric: "unavailable", threshold: 15 * time.Second, warning: result.WarnHungRequests,
	}
}

func proxyClosesTheSessions(t *testing.T, u *ordinaryUser) hangTest {
	primary, standby := startPostgresPair(t, u)
	proxy := balancePostgres(t, u, primary, standby, "on-marked-down shutdown-sessions")
	return hangTest{
		flags: postgresFlags("", proxy), driver: pythonDriver("postgres", "0", proxy), fault: freezeAndPromote(primary, standby),
		metric: "unavailable", threshold: 15 * time.Second, passes: true, agrees: true,
	}
}

func crashBehindHAProxy(t *testing.T, u *ordinaryUser) hangTest {
	primary, standby := startPostgresPair(t, u)
	proxy := balancePostgres(t, u, primary, standby, "on-marked-down shutdown-sessions")
	return hangTest{
		flags: postgresFlags("", proxy), driver: psqlDriver(proxy, postgresURL("&connect_timeout=2", proxy)),
		fault: func() {
			primary.mustRun(crashPrimary)
			standby.mustRun("sleep 2; " + psql + " -c 'SELECT pg_promote()'")
		},
		metric: "connect.unavailable", threshold: 15 * time.Second, passes: true, agrees: true,
	}
}

func pausedFirstHost(t *testing.T, u *ordinaryUser) hangTest {
	primary, standby := startPostgresPair(t, u)
	return hangTest{
		flags: postgresFlags("", standby, primary), driver: psqlDriver(primary, postgresURL("", standby, primary)),
		fault: func() {
			resume := freeze(standby, postgresPIDs)
			time.Sleep(12 * time.Second)
			resume()
		},
		metric: "connect.unavailable", threshold: 10 * time.Second, agrees: true, warning: result.WarnNewConnections,
	}
}

// The commits hang for longer than consbench waits by default, but giving them up does not end the outage.
func deadSynchronousStandby(t *testing.T, u *ordinaryUser) hangTest {
	primary, standby := startPostgresPair(t, u)
	requireStandby := func(names string) {
		primary.mustRun(psql + ` -c "ALTER SYSTEM SET synchronous_standby_names = '` + names + `'" -c 'SELECT pg_reload_conf()'`)
	}
	requireStandby("*")
	return hangTest{
		flags: postgresFlags("", primary, standby), driver: pythonDriver("postgres", "0", primary, standby),
		fault: func() {
			standby.mustRun(crashPrimary + "; sleep 11")
			requireStandby("")
		},
		metric: "unavailable", threshold: 18 * time.Second, passes: true, agrees: true,
	}
}

func fullConnectionLimit(t *testing.T, u *ordinaryUser) hangTest {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	return hangTest{
		flags: []string{"--server=redis", "--endpoints=" + s.address}, driver: connectingDriver(s, redisCLI+" PING 2>&1 | grep PONG"),
		fault: func() {
			s.mustRun("{ echo CONFIG SET maxclients 1; sleep 9; echo CONFIG SET maxclients 100; } | " + redisCLI)
		},
		metric: "connect.unavailable", threshold: 5 * time.Second, agrees: true,
	}
}

// startSentinels returns three Redis nodes with the primary first, their Sentinels, and the flags for all of them.
func startSentinels(t *testing.T, u *ordinaryUser) (nodes, sentinels []*ownServer, flags []string) {
	d := withSentinels(nil)(t, u)
	return d.endpoints, d.monitors, []string{"--server=redis", "--endpoints=" + addressesOf(slices.Concat(d.endpoints, d.monitors)...)}
}

func stoppedSentinels(t *testing.T, u *ordinaryUser) hangTest {
	nodes, sentinels, flags := startSentinels(t, u)
	return hangTest{
		flags: flags, driver: pythonDriver("sentinel", "0.5", sentinels...),
		fault: func() {
			for _, s := range sentinels {
				s.kill()
			}
			nodes[0].mustRun(redisCLI + " CLIENT KILL TYPE normal")
		},
		metric: "unavailable", threshold: 15 * time.Second,
	}
}

// The Sentinels promote a replica long before the timeout has passed. One of them is frozen from the start.
func frozenRedisWithATimeout(t *testing.T, u *ordinaryUser) hangTest {
	nodes, sentinels, flags := startSentinels(t, u)
	freeze(sentinels[2], fmt.Sprint(sentinels[2].process.Process.Pid))
	return hangTest{
		flags: append(flags, "--timeout=10s"), driver: pythonDriver("sentinel", "10", sentinels[:2]...),
		fault:  func() { freeze(nodes[0], "$(cat $DIR/pid)") },
		metric: "unavailable", threshold: 8 * time.Second, agrees: true,
	}
}

func TestDrillsWithHungServers(t *testing.T) {
	if !*runsSQLClusters {
		t.Skip("make conformance runs this test, which takes two minutes")
	}
	u := newOrdinaryUser(t)
	for name, prepare := range map[string]func(*testing.T, *ordinaryUser) hangTest{
		"a frozen primary in a list":      frozenPrimaryInAList,
		"a frozen primary behind HAProxy": frozenPrimaryBehindHAProxy,
		"HAProxy closes its sessions":     proxyClosesTheSessions,
		"a crash behind HAProxy":          crashBehindHAProxy,
		"a paused first host":             pausedFirstHost,
		"a dead synchronous standby":      deadSynchronousStandby,
		"a full limit on connections":     fullConnectionLimit,
		"stopped Sentinels":               stoppedSentinels,
		"a frozen Redis with a timeout":   frozenRedisWithATimeout,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := prepare(t, u)
			test.run(t, u)
		})
	}
	t.Run("a stated timeout with SQL", func(t *testing.T) {
		t.Parallel()
		testStatedSQLTimeout(t, u)
	})
	t.Run("Ctrl-C in an endless outage", func(t *testing.T) {
		t.Parallel()
		testInterruptedOutage(t, u)
	})
}

func (h *hangTest) run(t *testing.T, u *ordinaryUser) {
	const duration = 25 * time.Second
	longestWait := watchDriver(t, h.driver)
	threshold := fmt.Sprintf("--threshold=%s<=%v", h.metric, h.threshold)
	run := u.launch(t, append(h.flags, "--allow-lost-writes", "-d="+duration.String(), threshold)...)
	end := time.Now().Add(duration - time.Second)
	h.fault()
	time.Sleep(time.Until(end))
	theirs := longestWait()

	_ = run.cmd.Wait() // The status is checked below.
	status := run.cmd.ProcessState.ExitCode()
	file, err := result.Parse(run.stdout.Bytes())
	if err != nil {
		t.Fatalf("consbench ended with the status %d: %v", status, err)
	}
	r := &file.Runs[0]
	figure, isKnown := values.Of(r, h.metric)
	ours := time.Duration(figure.Value)
	t.Logf("%s is %v with the status %d, and the driver waited for %v", h.metric, ours, status, theirs)
	if driverPasses := theirs <= h.threshold; driverPasses != h.passes || (status == 0) != h.passes {
		t.Errorf("both should meet the threshold of %v: %t; the verdict is %+v", h.threshold, h.passes, r.Verdict)
	}
	const tolerance = 1500 * time.Millisecond // Neither tries a new connection more than a few times a second.
	if h.agrees && (!isKnown || figure.AtLeast || (ours-theirs).Abs() > tolerance) {
		t.Errorf("the value %+v does not agree with the driver", figure)
	}
	if h.warning != "" && !r.Warned(h.warning) || h.warning != result.WarnHungRequests && r.Warned(result.WarnHungRequests) {
		t.Errorf("the hung requests are %+v, and the warnings %q, want %q", r.Running.HungRequests, r.Warnings, h.warning)
	}
}

// watchDriver returns after the first success of a driver. longestWait ends it, and returns its longest time without one.
func watchDriver(t *testing.T, driver *exec.Cmd) (longestWait func() time.Duration) {
	pipe, _ := driver.StdoutPipe() // Start reports a lack of descriptors too.
	if err := driver.Start(); err != nil {
		t.Fatal(err)
	}
	kill := func() { _ = syscall.Kill(-driver.Process.Pid, syscall.SIGKILL) }
	t.Cleanup(func() {
		kill()
		_ = driver.Wait()
	})
	lines := bufio.NewScanner(pipe)
	if !lines.Scan() {
		t.Fatal("the driver ended without a success")
	}
	longest := make(chan time.Duration, 1)
	go func() {
		var wait time.Duration
		for hasLine := true; hasLine; {
			began := time.Now()
			hasLine = lines.Scan()
			wait = max(wait, time.Since(began))
		}
		longest <- wait
	}()
	return func() time.Duration {
		kill()
		return <-longest
	}
}

// The standby leads after about 3 s, and the default timeout is 10 s. psycopg2 has no such timeout, so it is no reference.
func testStatedSQLTimeout(t *testing.T, u *ordinaryUser) {
	const timeout = 7 * time.Second
	primary, standby := startPostgresPair(t, u)
	flags := []string{"--allow-lost-writes", "-d=15s", "--timeout=" + timeout.String(), "--threshold=unavailable<=12s"}
	run := u.launch(t, append(postgresFlags("&connect_timeout=2", primary, standby), flags...)...)
	freezeAndPromote(primary, standby)()
	r := run.result(0)
	outage := time.Duration(r.Unavailable)
	t.Logf("the outage was %v", outage)
	if (outage - timeout).Abs() > 1500*time.Millisecond {
		t.Errorf("the outage is not the timeout of %v", timeout)
	}
}

// The checks and the cleanup would take 99 s if each waited for its own time limit.
func testInterruptedOutage(t *testing.T, u *ordinaryUser) {
	primary, standby := startPostgresPair(t, u)
	run := u.launch(t, append(postgresFlags("", primary, standby), "--allow-lost-writes", "-d=10m")...)
	freeze(primary, postgresPIDs)
	time.Sleep(3 * time.Second)
	began := time.Now()
	if err := run.cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	r := run.result(5)
	took := time.Since(began)
	t.Logf("the run ended %v after Ctrl-C", took)
	if took > 45*time.Second || !r.UnavailableAtLeast || r.Running.Leftover == "" {
		t.Errorf("the run has the gaps %+v, and has left %q", r.Gaps, r.Running.Leftover)
	}
}
