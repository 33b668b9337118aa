//go:build long

package remote_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// machine starts a server that runs copies of this binary as replicas or load generators, with a clock
// that is ahead by the given time. cut closes the connection of the current run.
func machine(t *testing.T, purpose string, ahead time.Duration) (addr string, cut func()) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	place := remote.LoadEnv + "={}"
	if purpose == remote.ForReplica {
		place = remote.NodeEnv + `={"Replicas": "127.0.0.1:0", "Clients": "127.0.0.1:0"}`
	}
	host := control.Host{Command: []string{os.Args[0]}, Env: []string{place, fmt.Sprintf("%s=%d", clockSkew, ahead)}, Skew: int64(ahead)}
	var mu sync.Mutex
	var current io.Closer
	s := control.Server{Version: "test", Purpose: purpose, Session: func(_ control.Hello, stream io.ReadWriteCloser) {
		mu.Lock()
		current = stream
		mu.Unlock()
		host.Serve(stream)
	}}
	s.Welcome.Port = l.Addr().(*net.TCPAddr).Port
	ctx, cancel := context.WithCancel(context.Background())
	var serving sync.WaitGroup
	serving.Go(func() {
		if err := s.Serve(ctx, l); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() { cancel(); serving.Wait() })
	return l.Addr().String(), func() {
		mu.Lock()
		defer mu.Unlock()
		current.Close()
	}
}

func call(purpose, addr string, onMessage func(control.Kind, []byte) error) (*control.Conn, control.Welcome, error) {
	return control.Dial(context.Background(), addr, (*tls.Config)(nil), control.Hello{Version: "test", Purpose: purpose, Run: "test"}, onMessage)
}

// loaded starts a cluster with all clients at load generators.
func loaded(o remote.Options, load ...string) (*remote.Cluster, error) {
	o.Clients.Workers, o.Load, o.Call = len(load), load, call
	return remote.New(o)
}

// TestRaceLoadGenerators checks that the records of remote clients agree with the replicas'
// state and form one linearizable history, and that the generators can serve a second run.
func TestRaceLoadGenerators(t *testing.T) {
	one, _ := machine(t, remote.ForLoad, 0)
	two, _ := machine(t, remote.ForLoad, 0)
	for range 2 {
		o := options(raft.Protocol)
		o.Replica.Keys, o.Clients.Keys, o.Histories = 10, 10, 1_000_000
		r, err := loaded(o, one, two)
		if err != nil {
			t.Fatal(err)
		}
		generate(t, r, &o)
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}

func generate(t *testing.T, r *remote.Cluster, o *remote.Options) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	await := func(done func() bool) {
		t.Helper()
		if ok, err := r.Await(ctx, smr.Never, done); err != nil || !ok {
			t.Fatalf("%v: %s", err, cluster.Describe(r.Replicas()))
		}
	}
	from := r.Soonest()
	if from <= r.Now() {
		t.Error("the earliest start leaves no time for control requests to arrive")
	}
	o.Measured.Set(from, 1<<60)
	r.Load(from, smr.Never)
	await(func() bool { return r.Acknowledged() > 500 && r.Served() > from })
	r.Unload()
	await(func() bool { return r.Open() == 0 && r.Settled() && r.Freeze() })
	r.Silence()
	if err := r.Gather(); err != nil {
		t.Fatal(err)
	}
	out := r.Stop()
	var sessions consistency.Sessions
	tables := make([]consistency.Table, len(out.States))
	var acknowledged uint64
	for _, w := range r.Records() {
		acknowledged += w.Ledger.Acknowledged
		if w.Ledger.Acknowledged == 0 || w.Unsure <= 0 {
			t.Errorf("worker %d: %+v, its clock is off by %d", w.Worker, w.Ledger, w.Unsure)
		}
		for i, s := range w.Sessions {
			for k, state := range out.States {
				tables[k] = consistency.Table{Seen: state.Sessions[w.ID(i)].Seen, Effects: state.Sessions[w.ID(i)].Effects}
			}
			sessions.Check(w.ID(i), s.Acked, s.Next, out.Names, tables)
		}
	}
	if p := sessions.Problems(); len(p) > 0 || sessions.Acknowledged() != acknowledged || len(out.Problems) > 0 {
		t.Errorf("%q, %q: %d acknowledged commands in sessions, %d in ledgers", p, out.Problems, sessions.Acknowledged(), acknowledged)
	}
	if history, _ := r.History(); len(history.Operations) != int(acknowledged) || !history.Linearizable() {
		t.Errorf("%d operations, %d commands, linearizable: %v", len(history.Operations), acknowledged, history.Linearizable())
	}
	var inSeries uint64
	for _, row := range o.Series.Rows(1000 * ms) {
		inSeries += row.Acknowledged
	}
	if late := o.Series.Late(); inSeries == 0 || inSeries > acknowledged || late > 0 {
		t.Errorf("%d in the series, %d of them late, of %d", inSeries, late, acknowledged)
	}
}

// TestIntegrationClocksApart checks that machines with very different clocks report all times on the
// cluster's clock.
func TestIntegrationClocksApart(t *testing.T) {
	o := options(raft.Protocol)
	o.Call = call
	for _, ahead := range []time.Duration{0, 5 * time.Hour, -3 * time.Second} {
		addr, _ := machine(t, remote.ForReplica, ahead)
		o.Hosts = append(o.Hosts, addr)
	}
	for _, ahead := range []time.Duration{-time.Hour, 40 * time.Millisecond} {
		addr, _ := machine(t, remote.ForLoad, ahead)
		o.Load = append(o.Load, addr)
	}
	o.Replica.Keys, o.Clients.Keys, o.Histories, o.Clients.Workers = 10, 10, 1_000_000, 2
	r, err := remote.New(o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	generate(t, r, &o)
	now := r.Now()
	for _, w := range r.Records() {
		for _, op := range w.History.Operations {
			if op.Call < 0 || op.Return > now+w.Unsure {
				t.Fatalf("worker %d: an operation from %d to %d, but the time is %d; the clock may be off by %d", w.Worker, op.Call, op.Return, now, w.Unsure)
			}
		}
		if limit := smr.Time(time.Second); w.Unsure > limit {
			t.Errorf("worker %d: the clock may be off by %d", w.Worker, w.Unsure)
		}
	}
	events := 0
	for _, log := range r.Stop().Elections {
		for _, e := range log.Events {
			if events++; e.Time < 0 || e.Time > now {
				t.Errorf("%v: %+v, but the time is %d", log.Node, e, now)
			}
		}
	}
	if events == 0 {
		t.Error("no election event was recorded")
	}
}

// TestIntegrationLoadGeneratorDies checks that a run ends with an error that names a lost load
// generator.
func TestIntegrationLoadGeneratorDies(t *testing.T) {
	one, _ := machine(t, remote.ForLoad, 0)
	two, cut := machine(t, remote.ForLoad, 0)
	r, err := loaded(options(raft.Protocol), one, two)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	r.Load(r.Soonest(), smr.Never)
	if ok, err := r.Await(ctx, smr.Never, func() bool { return r.Served() > 0 }); !ok || err != nil {
		t.Fatal(err)
	}
	cut()
	if _, err := r.Await(ctx, smr.Never, func() bool { return false }); err == nil || !strings.Contains(err.Error(), "load generator "+two) {
		t.Errorf("%v", err)
	}
	if err := r.Gather(); err == nil || !strings.Contains(err.Error(), two) {
		t.Errorf("%v", err)
	}
	if _, err := loaded(options(raft.Protocol), "127.0.0.1:1"); err == nil || !strings.Contains(err.Error(), "load generator 127.0.0.1:1") {
		t.Errorf("%v", err)
	}
}

// TestRaceGroups runs active and idle groups on nodes, with clients at load generators. In the end,
// it restarts a replica whose log is in memory, which must be noticed.
func TestRaceGroups(t *testing.T) {
	o := options(raft.Protocol)
	for range o.Nodes {
		addr, _ := machine(t, remote.ForReplica, 0)
		o.Hosts = append(o.Hosts, addr)
	}
	one, _ := machine(t, remote.ForLoad, 0)
	two, _ := machine(t, remote.ForLoad, 0)
	o.Call, o.Load = call, []string{one, two}
	groups, core := command.Groups{Count: 300, Active: 5, Loops: 1}, &o.Replica.Core
	core.Heartbeat, core.ElectionMin, core.ElectionMax = 50*ms, 400*ms, 600*ms
	o.Replica.Groups, o.Clients.Groups, o.Clients.Workers = groups, groups, 2
	o.Replica.Keys, o.Clients.Keys, o.Histories = 100, 100, 1_000_000
	o.Replica.Sessions, _ = o.Clients.PerGroup()
	r := start(t, o)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	r.Load(r.Soonest(), smr.Never)
	for _, done := range []func() bool{
		func() bool { return r.Acknowledged() > 500 },
		func() bool { r.Unload(); return r.Open() == 0 && r.Freeze() },
	} {
		if _, err := r.Await(ctx, smr.Never, done); err != nil {
			t.Fatalf("%v: %s", err, cluster.Describe(r.Replicas()))
		}
	}
	r.Silence()
	if err := r.Gather(); err != nil {
		t.Fatal(err)
	}
	totals := r.Totals()
	if history, _ := r.History(); len(history.Operations) != int(totals.Commits) || !history.Linearizable() || totals.Malformed > 0 {
		t.Errorf("%d operations, linearizable: %v; %+v", len(history.Operations), history.Linearizable(), totals)
	}
	r.Crash(3)
	if err := r.Restart(3); err != nil {
		t.Fatal(err)
	}
	out := r.Stop()
	if p := out.Problems; len(p) != 1 || !strings.HasPrefix(p[0], "n3: group 1: recovered entries up to 0") || len(out.Groups) != groups.Count {
		t.Fatalf("%d groups with the problems %q", len(out.Groups), p)
	}
	for i, g := range out.Groups {
		served := false
		for _, log := range g.Elections {
			served = served || slices.ContainsFunc(log.Events, func(e smr.Event) bool { return e.Type == smr.Serving })
		}
		if a, b := g.States[0], g.States[1]; !served || a.Digest != b.Digest || (a.Commands > 0) != (i < groups.Active) {
			t.Errorf("group %d: had a leader: %v; %d commands; digests %x and %x", i+1, served, a.Commands, a.Digest, b.Digest)
		}
	}
}
