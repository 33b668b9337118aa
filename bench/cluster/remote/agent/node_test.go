//go:build long

package agent_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/agent"
	"github.com/consbench/consbench/bench/cluster/remote/certs"
)

var protocols = builtin.Protocols()

// TestIntegrationHTTPPortTaken checks that a second node starts although the first has the default HTTP port,
// and that an address chosen by the user is never replaced.
func TestIntegrationHTTPPortTaken(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	o := agent.Options{Purpose: agent.Replica, Listen: "127.0.0.1:0", HTTP: taken.Addr().String(), Log: slog.New(slog.DiscardHandler)}
	if _, err := agent.Listen(o); err == nil || !strings.Contains(err.Error(), "--http") {
		t.Errorf("with a chosen address: %v", err)
	}
	o.AnyHTTPPort = true
	s, err := agent.Listen(o)
	if err != nil {
		t.Fatal(err)
	}
	if got := s.HTTPAddr(); got == o.HTTP || !strings.HasPrefix(got, "127.0.0.1:") {
		t.Errorf("HTTP is served at %q", got)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.Serve(ctx); err != nil {
		t.Error(err)
	}
}

// TestMain lets this binary serve as the replica processes and load generators of its tests.
func TestMain(m *testing.M) {
	var err error
	switch {
	case os.Getenv(remote.NodeEnv) != "":
		err = remote.ServeNode(protocols, os.Stdin, os.Stdout)
	case os.Getenv(remote.LoadEnv) != "":
		err = remote.ServeLoad(os.Stdin, os.Stdout)
	default:
		goleak.VerifyTestMain(m)
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// logBuffer collects the log output of a node.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// start runs a node until the test ends or stop is called.
func start(t *testing.T, o agent.Options, log io.Writer) (s *agent.Server, stop func()) {
	t.Helper()
	o.Purpose = cmp.Or(o.Purpose, agent.Replica)
	o.Listen, o.HTTP, o.Dir = "127.0.0.1:0", "127.0.0.1:0", t.TempDir()
	o.Version, o.Machine, o.Command = bench.ProgramVersion(), "a machine", []string{os.Args[0]}
	o.Log = slog.New(slog.NewTextHandler(log, nil))
	s, err := agent.Listen(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := s.Serve(ctx); err != nil {
			t.Error(err)
		}
	}()
	stop = sync.OnceFunc(func() {
		cancel()
		<-done
		if left, err := os.ReadDir(o.Dir); err != nil || len(left) > 0 {
			t.Errorf("the node left %v behind (%v)", left, err)
		}
	})
	t.Cleanup(stop)
	return s, stop
}

// three starts three nodes and returns the configuration of a short run on them.
func three(t *testing.T, o agent.Options, log io.Writer) (c bench.Config, servers []*agent.Server, stops []func()) {
	c = bench.Defaults()
	c.Network, c.Processes = bench.NetworkTCP, true
	c.Clients, c.Warmup, c.Duration, c.Drain = 16, 100*time.Millisecond, 300*time.Millisecond, time.Minute
	for range 3 {
		s, stop := start(t, o, log)
		c.Cluster = append(c.Cluster, s.Addr())
		servers, stops = append(servers, s), append(stops, stop)
	}
	return c, servers, stops
}

func get(t *testing.T, s *agent.Server, path string) string {
	t.Helper()
	answer, err := http.Get("http://" + s.HTTPAddr() + path)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	defer http.DefaultClient.CloseIdleConnections()
	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v", path, answer.Status, err)
	}
	return string(body)
}

// TestRaceRuns runs two protocols in turn on the same nodes and load generators, with TLS, logs
// on disk and a leader crash. It checks the results and the metrics of the nodes.
func TestRaceRuns(t *testing.T) {
	dir := t.TempDir()
	if _, err := certs.Issue(dir, nil, 1); err != nil {
		t.Fatal(err)
	}
	id, err := certs.Load(filepath.Join(dir, "node"))
	if err != nil {
		t.Fatal(err)
	}
	var log logBuffer
	o := agent.Options{Certs: filepath.Join(dir, "node"), Identity: id}
	c, servers, _ := three(t, o, &log)
	o.Purpose = agent.Load
	one, _ := start(t, o, &log)
	two, _ := start(t, o, &log)
	c.Generators = []string{one.Addr(), two.Addr()}
	c.Protocols, c.Storage, c.Certs = []string{"raft", "multipaxos"}, bench.StorageDisk, filepath.Join(dir, "control")
	c.Faults = []string{"crash leader at 50ms for 50ms", "partition {1} | {2,3} at 200ms for 50ms"}
	seen := ""
	file, err := bench.Run(context.Background(), c, protocols, func(u bench.Update) {
		if u.Phase == bench.Draining && seen == "" {
			for _, s := range servers { // a replica that has just restarted may not have synced yet
				seen += get(t, s, "/metrics")
			}
		}
	})
	if err != nil {
		t.Fatalf("%v\n%s", err, log.String())
	}
	for _, r := range file.Runs {
		if !r.Verdict.Correct || r.Commands.Acknowledged == 0 || len(r.Totals.Recoveries) != 1 {
			t.Errorf("%s: %+v", r.Protocol, r.Verdict)
		}
		if len(r.Machines) != 3 || r.Machines[2].Node != 3 || r.Machines[2].Machine != "a machine" || r.Machines[2].ClockError <= 0 {
			t.Errorf("%s was on %+v", r.Protocol, r.Machines)
		}
		if g := r.Generators; len(g) != 2 || g[0].Acknowledged == 0 || g[0].Acknowledged+g[1].Acknowledged != r.Commands.Acknowledged || g[1].Machine != "a machine" {
			t.Errorf("%s: %+v of %+v", r.Protocol, g, r.Commands)
		}
		if f := r.Faults[0]; f.At < f.Intended {
			t.Errorf("%s: the fault of %d ns came at %d ns", r.Protocol, f.Intended, f.At)
		}
	}
	for _, want := range []string{
		"consbench_replica_up 1", `consbench_replica_role{role="[a-z-]+"} 1`, `consbench_replica_commands_total \d+`, `consbench_replica_syncs_total [1-9]`,
		`consbench_replica_sync_seconds_bucket{le="\+Inf"} [1-9]`,
	} {
		if !regexp.MustCompile("(?m)^" + want).MatchString(seen) {
			t.Errorf("no %s in\n%s", want, seen)
		}
	}
	if health := get(t, servers[0], "/healthz"); !strings.HasPrefix(health, "ok") {
		t.Errorf("%q", health)
	}
	if page := get(t, one, "/metrics"); !strings.Contains(page, "consbench_node_runs_total 2") || strings.Contains(page, "replica") {
		t.Errorf("a load generator shows\n%s", page)
	}
	if err := agent.Check(servers[0].HTTPAddr()); err != nil {
		t.Error(err)
	}
}

// TestIntegrationUnauthorizedClients checks that a client without a control certificate gets an error
// and is counted, and that the log does not repeat the rejection for every attempt.
func TestIntegrationUnauthorizedClients(t *testing.T) {
	dir, other := t.TempDir(), t.TempDir()
	for _, d := range []string{dir, other} {
		if _, err := certs.Issue(d, nil, 1); err != nil {
			t.Fatal(err)
		}
	}
	id, err := certs.Load(filepath.Join(dir, "node"))
	if err != nil {
		t.Fatal(err)
	}
	var log logBuffer
	c, servers, _ := three(t, agent.Options{Certs: filepath.Join(dir, "node"), Identity: id}, &log)
	for _, test := range []struct{ certs, want string }{
		{"", "may require TLS"},
		{filepath.Join(dir, "node"), "not a control certificate"},
		{filepath.Join(other, "control"), "certificate"},
	} {
		for range 2 {
			c.Certs = test.certs
			if _, err := bench.Run(context.Background(), c, protocols, nil); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("with %q: %v", test.certs, err)
			}
		}
	}
	if page := get(t, servers[0], "/metrics"); !regexp.MustCompile(`(?m)^consbench_node_refused_total [1-9]`).MatchString(page) {
		t.Errorf("no connection was rejected:\n%s", page)
	}
	if n := strings.Count(log.String(), "rejected a connection"); n == 0 || n > 2*len(servers) {
		t.Errorf("%d refusals were logged:\n%s", n, log.String())
	}
}

// TestIntegrationUnreachable checks that the run, the nodes' logs and their metrics give the reason
// when replicas reject each other's certificates.
func TestIntegrationUnreachable(t *testing.T) {
	if testing.Short() {
		t.Skip("a run waits 10 s for a leader")
	}
	t.Parallel()
	dir := t.TempDir()
	if _, err := certs.Issue(dir, nil, 1); err != nil {
		t.Fatal(err)
	}
	own := filepath.Join(dir, "node")
	id, err := certs.Load(own)
	if err != nil {
		t.Fatal(err)
	}
	const name = "0.0.0.0" // reaches this machine, but is not in the certificate
	var log logBuffer
	c, servers, _ := three(t, agent.Options{Certs: own, Identity: id, Advertise: name}, &log)
	c.Certs = filepath.Join(dir, "control")
	told, metric := "not "+name, regexp.MustCompile(`(?m)^consbench_replica_refused_total [1-9]`)
	isCounted := false
	_, err = bench.Run(context.Background(), c, protocols, func(bench.Update) {
		isCounted = isCounted || metric.MatchString(get(t, servers[0], "/metrics"))
	})
	if err == nil || !strings.Contains(err.Error(), "no leader was elected") || !strings.Contains(err.Error(), told) {
		t.Errorf("the run says %v", err)
	}
	if !isCounted || !strings.Contains(log.String(), told) {
		t.Errorf("counted: %v; the nodes say\n%s", isCounted, &log)
	}
}

// TestIntegrationNodeEnds checks that a run ends with an error that names a node that was stopped.
func TestIntegrationNodeEnds(t *testing.T) {
	var log logBuffer
	c, _, stops := three(t, agent.Options{}, &log)
	c.Duration = time.Hour
	stop := sync.OnceFunc(func() { go stops[1]() })
	_, err := bench.Run(context.Background(), c, protocols, func(u bench.Update) {
		if u.Phase == bench.Measuring && u.Acknowledged > 0 {
			stop()
		}
	})
	if err == nil || !strings.Contains(err.Error(), "n2: ") || !strings.Contains(err.Error(), c.Cluster[1]) {
		t.Errorf("%v", err)
	}
}

// TestRaceBusy checks that a node rejects a second run and names the process of the first.
func TestRaceBusy(t *testing.T) {
	t.Parallel() // It waits for a timeout of the node.
	c, _, _ := three(t, agent.Options{}, io.Discard)
	first := c
	first.Duration = time.Hour
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	running, over := make(chan struct{}), make(chan struct{})
	begun := sync.OnceFunc(func() { close(running) })
	go func() {
		defer close(over)
		_, _ = bench.Run(ctx, first, protocols, func(u bench.Update) {
			if u.Phase == bench.Measuring {
				begun()
			}
		})
	}()
	<-running
	if _, err := bench.Run(context.Background(), c, protocols, nil); err == nil || !strings.Contains(err.Error(), "busy with another run: process ") {
		t.Errorf("%v", err)
	}
	cancel()
	<-over
}

// TestIntegrationSlowCallers checks that idle connections are closed and do not block a run.
func TestIntegrationSlowCallers(t *testing.T) {
	t.Parallel() // It waits for a timeout of the node.
	c, servers, _ := three(t, agent.Options{}, io.Discard)
	var slow []net.Conn
	for range 50 {
		conn, err := net.Dial("tcp", servers[0].Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		slow = append(slow, conn)
	}
	if _, err := bench.Run(context.Background(), c, protocols, nil); err != nil {
		t.Error(err)
	}
	for _, conn := range slow {
		if _, err := conn.Read(make([]byte, 1)); err == nil {
			t.Error("an idle connection received a response")
		}
	}
}
