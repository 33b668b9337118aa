package systemtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// addressed is a memory whose endpoints lead to individual servers. The last character of an
// endpoint is the number of its server.
type addressed struct {
	*memory
	window        time.Duration
	write         func() error // if it returns an error, a write of a pinned client fails with it
	reads, writes atomic.Uint64
}

// addressedClient is a client of some endpoints of an addressed cluster.
type addressedClient struct {
	*addressed
	config smr.ServiceConfig
}

func serverOf(endpoint string) int { return int(endpoint[len(endpoint)-1] - '0') }

// request counts an operation of a pinned client, and returns an error if its server is down.
func (c addressedClient) request(count *atomic.Uint64) error {
	if !c.config.Pinned {
		return nil
	}
	if count.Add(1); !c.up(serverOf(c.config.Endpoints[0])) {
		return fmt.Errorf("%w: connection refused", smr.ErrNotApplied)
	}
	return nil
}

func (c addressedClient) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	if err := c.request(&c.writes); err != nil {
		return 0, err
	}
	if c.write != nil && c.config.Pinned {
		if err := c.write(); err != nil {
			return 0, err
		}
	}
	return c.memory.Create(ctx, key, value)
}

func (c addressedClient) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	if err := c.request(&c.reads); err != nil {
		return smr.Item{}, err
	}
	return c.memory.Read(ctx, key, consistency)
}

func (c addressedClient) Survey(ctx context.Context) ([]smr.Member, error) {
	all := c.memory.Members(ctx)
	for i := range all {
		all[i].ID, all[i].Name, all[i].Endpoint = fmt.Sprint("id", i+1), fmt.Sprint("server", i+1), fmt.Sprint("host", i+1)
	}
	return all, nil
}

func (c addressedClient) Members(ctx context.Context) (seen []smr.Member) {
	all, _ := c.Survey(ctx)
	for _, endpoint := range c.config.Endpoints {
		m := all[serverOf(endpoint)-1]
		if m.Err != nil {
			m = smr.Member{Name: endpoint, Err: m.Err}
		}
		seen = append(seen, m)
	}
	return seen
}

func (c addressedClient) Digests(context.Context) ([]uint64, uint64, error) {
	return make([]uint64, len(c.config.Endpoints)), 7, nil
}

func (a *addressed) run(endpoints string, change func(*bench.Config)) (*result.Run, error) {
	a.keys = map[string]*smr.Item{}
	protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
		Connect: func(c smr.ServiceConfig) (smr.Service, error) { return addressedClient{a, c}, nil },
		Reads:   []smr.Consistency{{Name: "strong", Linearizable: true}}, RetryWindow: smr.Time(a.window),
	}}
	c := bench.Defaults()
	c.System, c.Protocols, c.Endpoints, c.Network = "memory", []string{"memory-server"}, strings.Split(endpoints, ","), bench.NetworkTCP
	c.Nodes, c.Clients, c.Rate, c.Duration, c.Warmup = len(c.Endpoints), 6, 300, 300*time.Millisecond, 20*time.Millisecond
	if change != nil {
		change(&c)
	}
	f, err := bench.Run(context.Background(), c, []smr.Protocol{protocol}, nil)
	if err != nil {
		return nil, err
	}
	return &f.Runs[0], nil
}

func (a *addressed) mustRun(t *testing.T, endpoints string, change func(*bench.Config)) *result.Run {
	t.Helper()
	run, err := a.run(endpoints, change)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// simulate is mustRun with a closed loop, in simulated time.
func (a *addressed) simulate(t *testing.T, endpoints string, change func(*bench.Config)) (run *result.Run) {
	t.Helper()
	a.inSimulatedTime(t, func(t *testing.T) {
		run = a.mustRun(t, endpoints, func(c *bench.Config) {
			if c.Rate = 0; change != nil {
				change(c)
			}
		})
	})
	return run
}

func TestServiceMembersComeFromTheCluster(t *testing.T) {
	for endpoints, want := range map[string]struct{ members, says string }{
		"host1,host2,host3":   {"[server1 server2 server3]", "3 servers hold the same data"},
		"host2,alias2,other2": {"[server2 server2 server2]", "leads directly to 1 of the 3 members"},
		"host1,alias1,host3":  {"[server1 server1 server3]", "2 servers hold the same data"},
		"host3":               {"[server3]", "leads directly to 1 of the 3 members"},
	} {
		t.Run(endpoints, func(t *testing.T) {
			t.Parallel()
			run := (&addressed{memory: &memory{}}).simulate(t, endpoints, nil)
			if run.UnavailableAtLeast {
				t.Error("a healthy run reports an outage that did not end")
			}
			var members []string
			for _, e := range run.Endpoints {
				if members = append(members, e.Member); e.Attempts == 0 || e.Errors > 0 {
					t.Errorf("%+v, want attempts and no errors", e)
				}
			}
			if !run.Verdict.Correct || run.Nodes != 3 || fmt.Sprint(members) != want.members || !strings.Contains(fmt.Sprint(run.Verdict), want.says) {
				t.Errorf("%d nodes, members %v, %+v; want %+v", run.Nodes, members, run.Verdict, want)
			}
		})
	}
}

func TestServiceWithAnEndpointDown(t *testing.T) {
	t.Parallel()
	a := &addressed{memory: &memory{isDown: func(name string) bool { return name == "server2" }}}
	run := a.simulate(t, "host1,host2,host3", nil)
	if c := run.Commands; run.Err() != nil || c.Acknowledged != c.Offered || !strings.Contains(fmt.Sprint(run.Warnings), "n2 (server2) never responded") {
		t.Errorf("%v, %+v, %q", run.Err(), c, run.Warnings)
	}
	if e := run.Endpoints[1]; e.Member != "server2" || e.Attempts > 0 || e.ProbeErrors != e.Probes || e.Unavailable != run.Measured || !e.UnavailableAtLeast {
		t.Errorf("%+v, want no attempts, failed probes and an outage of the whole period", e)
	}
}

func TestServiceReadRunOnlyReads(t *testing.T) {
	t.Parallel()
	a := &addressed{memory: &memory{latency: 50 * time.Millisecond}}
	s := a.simulate(t, "host1,host2,host3", func(c *bench.Config) { c.Read, c.Clients = "strong", 1000 }).Sent
	if s.Load.Writes+s.Probe.Writes > 0 || s.Preload.Writes != 1001 || a.writes.Load() != 1001 || s.Load.Reads == 0 || s.Load.Reads+s.Probe.Reads != a.reads.Load() {
		t.Errorf("sent %+v, but the servers got %d reads and %d writes", *s, a.reads.Load(), a.writes.Load())
	}
}

// TestServiceTooLargeIsNotRetried checks that a size limit ends the run even after other writes have succeeded.
func TestServiceTooLargeIsNotRetried(t *testing.T) {
	t.Parallel()
	var writes atomic.Int64
	a := &addressed{memory: &memory{}, write: func() error {
		if writes.Add(1) >= 10 {
			return smr.ErrTooLarge
		}
		return nil
	}}
	if _, err := a.run("host1,host2,host3", nil); !errors.Is(err, smr.ErrTooLarge) {
		t.Errorf("got %v, want the refusal", err)
	}
}

func TestServiceRefusalEndsTheRun(t *testing.T) {
	t.Parallel()
	a := &addressed{memory: &memory{}, write: func() error { return fmt.Errorf("%w: permission denied", smr.ErrRefused) }}
	_, err := a.run("host1,host2,host3", func(c *bench.Config) { c.Keys = 5 })
	if err == nil || !strings.Contains(err.Error(), "refuses the commands of this run") || !strings.Contains(err.Error(), "permission denied") {
		t.Errorf("got %v, want the server's message", err)
	}
}
