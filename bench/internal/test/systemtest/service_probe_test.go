package systemtest

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// stalling is a cluster whose writes can be slow or lost. It must run in simulated time.
type stalling struct {
	*addressed
	lost       func(since time.Duration) bool // the write gets no response; nil: none is lost
	probeDelay time.Duration                  // added to the latency of each small write
	outcome    result.Outcome                 // the expected one, unless that is CORRECT

	start time.Time
	sizes sync.Map // the sizes of the values that were written
}

type stallingClient struct {
	addressedClient
	cluster *stalling
}

func (c stallingClient) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	c.cluster.sizes.Store(len(value), true)
	if c.cluster.lost != nil && c.cluster.lost(time.Since(c.cluster.start)) {
		<-ctx.Done()
		return 0, ctx.Err()
	}
	if len(value) <= 8 {
		time.Sleep(c.cluster.probeDelay)
	}
	return c.addressedClient.Create(ctx, key, value)
}

// simulate runs a closed loop of six clients on three endpoints.
func (s *stalling) simulate(t *testing.T, latency time.Duration, change func(*bench.Config)) (run *result.Run) {
	t.Helper()
	s.addressed = &addressed{memory: &memory{keys: map[string]*smr.Item{}, latency: latency}}
	protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
		Connect: func(c smr.ServiceConfig) (smr.Service, error) {
			return stallingClient{addressedClient{s.addressed, c}, s}, nil
		},
		Reads: []smr.Consistency{{Name: "strong", Linearizable: true}},
	}}
	c := memoryConfig()
	c.Endpoints, c.Clients, c.Size = []string{"host1", "host2", "host3"}, 6, 1000
	change(&c)
	s.inSimulatedTime(t, func(t *testing.T) {
		s.start = time.Now()
		f, err := bench.Run(t.Context(), c, []smr.Protocol{protocol}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if run = &f.Runs[0]; run.Outcome() != cmp.Or(s.outcome, result.OutcomeCorrect) {
			t.Fatalf("the run is %s: %s", run.Outcome(), run.Reason())
		}
	})
	return run
}

func TestServiceNeedsNoProbesWhileTheLoadIsAnswered(t *testing.T) {
	t.Parallel()
	run := new(stalling).simulate(t, 50*time.Millisecond, func(c *bench.Config) { c.Duration = 4 * time.Second })
	if p := run.Probes; p.Count > 0 || run.Sent.Probe.Writes > 0 || run.Warned(result.WarnProbeLoad) || p.Resolution < 50e6 || p.Resolution > 70e6 {
		t.Errorf("%+v, want no probes, and a resolution of about one response time", *p)
	}
}

func TestServiceProbesAreSmallAndReported(t *testing.T) {
	t.Parallel()
	s := new(stalling)
	run := s.simulate(t, 100*time.Millisecond, func(c *bench.Config) { c.Duration, c.ProbeInterval = time.Second, 20*time.Millisecond })
	p := run.Probes
	if _, small := s.sizes.Load(8); !small || p.ValueSize != 8 || p.Count != run.Sent.Probe.Writes || p.Count < 10 || p.Count > 50 {
		t.Errorf("%+v, want 10 to 50 probes of 8 bytes", *p)
	}
	if want := float64(p.Count) / float64(run.Commands.Offered); *p.AddedRequests != want || *p.AddedBytes > want/10 {
		t.Errorf("the probes added %v of the requests and %v of the bytes, want %v and far less", *p.AddedRequests, *p.AddedBytes, want)
	}
	if !run.Warned(result.WarnProbeLoad) || !strings.Contains(fmt.Sprint(run.Warnings), "--probe-interval") {
		t.Errorf("no warning about the probes: %q", run.Warnings)
	}
}

// All clients wait for lost writes when an outage ends, so only probes can notice the end. The error
// must be within the reported resolution, whether or not the ration suffices. The first of three
// silent endpoints is probed after three intervals and the last after five, give or take a tick.
func TestServiceOutagesAreWithinTheResolution(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct{ latency, interval, length, every, coarsest time.Duration }{
		"rationed":         {100 * ms, 0, 1300 * ms, time.Hour, 1100 * ms},
		"ample ration":     {2 * ms, 0, 300 * ms, time.Hour, 150 * ms},
		"repeated":         {20 * ms, 0, 450 * ms, 1100 * ms, 1100 * ms},
		"chosen interval":  {20 * ms, 10 * ms, 450 * ms, 1100 * ms, 60 * ms},
		"a longer spacing": {20 * ms, 200 * ms, 1300 * ms, time.Hour, 1010 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &stalling{lost: func(since time.Duration) bool { return since > 1500*ms && (since-1500*ms)%test.every < test.length }}
			run := s.simulate(t, test.latency, func(c *bench.Config) { c.Duration, c.ProbeInterval = 3300*ms, test.interval })
			got, resolution := time.Duration(run.Unavailable), time.Duration(run.Probes.Resolution)
			if (got-test.length).Abs() > resolution+test.latency || resolution > test.coarsest {
				t.Errorf("an outage of %v is reported as %v, with a resolution of %v; want at most %v", test.length, got, resolution, test.coarsest)
			}
			if ration := max(4, (run.Commands.Offered+run.Commands.Retried)/100); test.interval == 0 && run.Probes.Count > ration {
				t.Errorf("%d probes, want at most %d", run.Probes.Count, ration)
			}
		})
	}
}

// A probe that is acknowledged after the clients have stopped is no unfinished outage, wherever the
// period ends between two ticks of the probes. The client mostly reads, so its last response does not
// end the wait of the probes, which write.
func TestServiceLateProbeIsNoUnfinishedOutage(t *testing.T) {
	t.Parallel()
	for end := range 10 {
		s := &stalling{probeDelay: 200 * time.Millisecond}
		run := s.simulate(t, time.Millisecond, func(c *bench.Config) {
			c.Clients, c.Duration, c.ProbeInterval = 1, time.Duration(41+end)*time.Millisecond, 10*time.Millisecond
			c.Mix, c.ReadRatio, c.Keys = "ycsb-b", 0.95, 10
		})
		if run.UnavailableAtLeast || run.Writes.UnavailableAtLeast || run.Probes.Count == 0 {
			t.Errorf("a healthy run of %v with %d probes must have probes and no unfinished outage", time.Duration(run.Measured), run.Probes.Count)
		}
	}
}

func TestServiceOutageThatNeverEndsIsUnfinished(t *testing.T) {
	t.Parallel()
	s := &stalling{outcome: result.OutcomeUndecided, lost: func(since time.Duration) bool { return since > 500*time.Millisecond }}
	run := s.simulate(t, 20*time.Millisecond, func(c *bench.Config) { c.Duration = time.Second })
	if !run.UnavailableAtLeast {
		t.Errorf("an outage of %v is reported as finished", time.Duration(run.Unavailable))
	}
}
