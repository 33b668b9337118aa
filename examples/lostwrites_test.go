//go:build long && linux

package examples

import (
	"encoding/csv"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/testdir"
)

// A lister shows the keys in a node's kept directory without consbench. Both commands run there, and get a free $PORT.
type lister struct{ server, client string }

var (
	redisKeys = lister{
		server: `exec redis-server --bind 127.0.0.1 --port $PORT --appendonly yes`,
		client: `redis-cli -e -h 127.0.0.1 -p $PORT KEYS '*'`,
	}
	postgresKeys = lister{
		server: `exec postgres -D data -h 127.0.0.1 -p $PORT`,
		client: `env -u PGSERVICE psql -At -h 127.0.0.1 -p $PORT -U postgres -c 'SELECT k FROM kv'`,
	}
)

// keys starts the server as the user, and returns what the client prints.
func (l lister) keys(t *testing.T, u *ordinaryUser, dir string) map[string]bool {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(free.Addr().String())
	free.Close()
	shell := func(script string) *exec.Cmd {
		c := exec.Command("sh", "-c", "PORT="+port+"; "+script)
		c.Dir, c.Env, c.SysProcAttr = dir, u.env, &syscall.SysProcAttr{Credential: u.credential}
		return c
	}
	server := shell(l.server)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = server.Process.Signal(syscall.SIGTERM)
		_ = server.Wait()
	}()
	out, err := shell(l.client).CombinedOutput()
	for deadline := time.Now().Add(time.Minute); err != nil; out, err = shell(l.client).CombinedOutput() {
		if time.Now().After(deadline) {
			t.Fatalf("%s: %v\n%s", l.client, err, out)
		}
		time.Sleep(50 * time.Millisecond)
	}
	keys := map[string]bool{}
	for _, key := range strings.Fields(string(out)) {
		keys[key] = true
	}
	return keys
}

// verify requires that the lost writes of a failover from n1 to n2 are exactly the acknowledged keys that the lister
// does not find in the data of n2. It also requires that n1 has all keys that it is said to have acknowledged.
func (l lister) verify(t *testing.T, u *ordinaryUser, r *result.Run) {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(readText(t, r.LostWrites.File))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	atOld, atNew := l.keys(t, u, filepath.Join(r.DataDir, "n1")), l.keys(t, u, filepath.Join(r.DataDir, "n2"))
	var missing uint64
	for _, row := range rows[1:] {
		key, by, state := row[0], row[2], row[4]
		if !atNew[key] {
			missing++
		}
		if atNew[key] != (state == "present") || by == "n1" && !atOld[key] {
			t.Fatalf("the list has %q, but the key's presence is %v at n1 and %v at n2", row, atOld[key], atNew[key])
		}
	}
	if counted := r.LostWrites.Worst().Lost; counted != missing || uint64(len(rows)-1) != r.LostWrites.Acknowledged {
		t.Errorf("the client misses %d of %d keys, but the result is %+v", missing, len(rows)-1, r.LostWrites)
	}
	t.Logf("the independent client misses %d", missing)
}

// wantLoss requires a complete count after a failover, with lost writes or without.
func wantLoss(t *testing.T, r *result.Run, loses bool) {
	t.Helper()
	l := r.LostWrites
	if !l.Complete() || l.Takeovers == 0 || (l.Worst().Lost > 0) != loses {
		t.Fatalf("got %+v, want a failover of which it is %v that it loses writes", l, loses)
	}
	logLoss(t, r)
}

func logLoss(t *testing.T, r *result.Run) {
	t.Helper()
	outage := slices.Max(lists.Map(r.Faults, func(f result.Fault) int64 { return f.Unavailable }))
	worst := r.LostWrites.Worst()
	t.Logf("lost %d of %d writes within %v; the longest outage took %v",
		worst.Lost, r.LostWrites.Acknowledged, time.Duration(worst.Window()), time.Duration(outage))
}

func TestIntegrationRedisCountsLostWrites(t *testing.T) {
	r := runServers(t, "servers/redis-replica.yaml", "-n=2", "--allow-lost-writes", "--rate=200/s", "-d=3s", "--warmup=0s",
		"--keep", "--dir="+testdir.New(t), "--fault=isolate node 1 at 500ms; crash node 1 at 1500ms; run promote on node 2 at 1600ms")
	wantLoss(t, r, true)
	redisKeys.verify(t, &ordinaryUser{}, r)
}

// TestLostWritesOfClusters logs the figures of results/servers.md.
func TestLostWritesOfClusters(t *testing.T) {
	if !*runsSQLClusters {
		t.Skip("make conformance runs this test, which takes two minutes")
	}
	const (
		crash     = "crash node 1 at 3s; run promote on node 2 at 4s"
		isolation = "isolate node 1 at 2s; " + crash
		recovery  = "isolate node 3 at 1s; crash {1,2} at 5s; run force on node 3 at 5500ms; crash node 3 at 6s for 100ms"
	)
	u := newOrdinaryUser(t)
	measure := func(t *testing.T, description string, nodes int, schedule string, flags ...string) *result.Run {
		common := []string{"--allow-lost-writes", "--keep", "--rate=500/s", "-d=6s", fmt.Sprint("-n=", nodes), "--fault=" + schedule}
		return u.measure(t, description, append(common, flags...)...)
	}
	synchronous := readText(t, "servers/postgres-standby.yaml")
	asynchronous := strings.Replace(synchronous, "synchronous_commit = on", "synchronous_commit = local", 1)
	for _, c := range []struct {
		name, description string
		lister
	}{{"redis", readText(t, "servers/redis-replica.yaml"), redisKeys}, {"postgres-asynchronous", asynchronous, postgresKeys}} {
		t.Run(c.name+"-isolation", func(t *testing.T) {
			r := measure(t, c.description, 2, isolation)
			wantLoss(t, r, true)
			c.verify(t, u, r)
		})
		t.Run(c.name+"-crash", func(t *testing.T) { // It loses few writes or none.
			r := measure(t, c.description, 2, crash, "--delay=30ms")
			logLoss(t, r)
			c.verify(t, u, r)
			if r.LostWrites.Isolated != 0 {
				t.Errorf("%+v counts as the worst case", r.LostWrites)
			}
		})
	}
	t.Run("postgres-synchronous", func(t *testing.T) {
		r := measure(t, synchronous, 2, isolation)
		wantLoss(t, r, false)
		postgresKeys.verify(t, u, r)
	})
	etcd := readText(t, "servers/etcd-forced-recovery.yaml")
	t.Run("etcd-failover", func(t *testing.T) { wantLoss(t, measure(t, etcd, 3, "isolate leader at 2s", "-d=8s"), false) })
	t.Run("etcd-forced-recovery", func(t *testing.T) { wantLoss(t, measure(t, etcd, 3, recovery, "-d=10s"), true) })
}
