//go:build long && linux

package examples

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// The clients' sessions keep a smart shutdown from ending, and go on working.
func testSmartShutdown(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(newPostgres+restarting(runPostgres, 0), postgresIsUp)
	run := u.launch(t, "--server=postgres", "--endpoints="+s.address, "--user=postgres", "-d=10m")
	s.mustRun("pg_ctl stop -D $DIR/pg -m smart -W; sleep 6; pg_ctl stop -D $DIR/pg -m fast -W; sleep 1")
	s.await(postgresIsUp)
	time.Sleep(2 * time.Second)
	r := run.interrupt()
	figure, _ := values.Of(r, "connect.unavailable")
	t.Logf("connect.unavailable is %v, and unavailable is %v", time.Duration(figure.Value), time.Duration(r.Unavailable))
	if time.Duration(figure.Value) < 5*time.Second || !r.Warned(result.WarnNewConnections) {
		t.Errorf("the new connections are %+v, and the warnings %q", r.Running.NewConnections, r.Warnings)
	}
}

func testRejectedNewConnection(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	s.mustRun(redisCLI + " ACL SETUSER app on '>password1' '~*' +@all")
	flags := []string{"--server=redis", "--endpoints=" + s.address, "--user=app:password1"}
	if r := u.begin(t, append(flags, "-d=1s", "--no-connect-probe")...).result(0); r.Running.NewConnections != nil {
		t.Errorf("the flag has not prevented %+v", r.Running.NewConnections)
	}
	run := u.launch(t, append(flags, "-d=10m")...)
	s.mustRun(redisCLI + " ACL SETUSER app resetpass '>password2'")
	s.await(redisCLI + " ACL LOG | grep -x auth")
	s.mustRun("sleep 1; " + redisCLI + " ACL SETUSER app '>password1'")
	if r := run.interrupt(); r.Running.NewConnections != nil {
		t.Errorf("the attempts went on: %+v", r.Running.NewConnections)
	}
}
