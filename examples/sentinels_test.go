//go:build long && linux

package examples

import (
	"fmt"
	"strings"
	"testing"
)

// The Sentinel needs no login, although the nodes do, and monitors two primaries.
func testOnlySentinels(t *testing.T, u *ordinaryUser) {
	const login, ping = " --requirepass password1 --masterauth password1", redisCLI + " -a password1 PING"
	const script = `cat >$DIR/sentinel.conf <<END
bind 127.0.0.1
port $PORT
sentinel monitor main 127.0.0.1 %s 1
sentinel auth-pass main password1
sentinel monitor other 127.0.0.1 %s 1
END
exec redis-server $DIR/sentinel.conf --sentinel --dir $DIR`
	primary, other := u.newServer(t).start(startRedis+login, ping), u.newServer(t).start(startRedis, redisCLI+" PING")
	replica := u.newServer(t).start(startRedis+login+" --replicaof 127.0.0.1 "+portOf(primary.address),
		redisCLI+" -a password1 ROLE | grep -x connected")
	sentinel := u.newServer(t).start(fmt.Sprintf(script, portOf(primary.address), portOf(other.address)),
		redisCLI+" SENTINEL REPLICAS main | grep -x ip")
	begin := func(endpoints string) *background {
		return u.begin(t, "--server=redis", "--user=default:password1", "-d=500ms", "--keys=2", "--threshold=max<=1m", "--endpoints="+endpoints)
	}
	complete := strings.Join([]string{primary.address, replica.address, sentinel.address}, ",")
	named := "redis+sentinel://" + sentinel.address + "/main"
	for given, want := range map[string]string{
		named:                                    strings.Join([]string{primary.address, replica.address, named}, ","),
		sentinel.address:                         complete,
		primary.address + "," + sentinel.address: strings.Join([]string{replica.address, primary.address, sentinel.address}, ","),
	} {
		run := begin(given)
		run.wait(1)
		text := run.stdout.String() + run.stderr.String()
		if !strings.Contains(text, " --endpoints "+want+" ") || strings.Contains(text, other.address) != (given == sentinel.address) {
			t.Errorf("with %s, consbench printed:\n%s", given, text)
		}
		if !strings.Contains(text, " --threshold 'response.max<=1m") || !strings.Contains(text, " --live ") {
			t.Errorf("with %s, the command lacks a flag:\n%s", given, text)
		}
	}
	if r := begin(complete).result(0); r.Nodes != 2 || !r.Verdict.Correct {
		t.Errorf("the run has %d nodes and the verdict %+v", r.Nodes, r.Verdict)
	}
}
