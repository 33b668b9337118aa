package systemtest

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
)

// throttled is a memory that refuses or drops every fifth read, once the run has started.
type throttled struct {
	*memory
	servers int
	drops   bool
	reads   atomic.Uint64
}

func (s *throttled) Members(ctx context.Context) []smr.Member {
	return s.memory.Members(ctx)[:s.servers]
}

func (s *throttled) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	if n := s.reads.Add(1); n < 20 || s.drops && n > 200 || n%5 != 0 {
		return s.memory.Read(ctx, key, consistency)
	}
	if s.drops {
		<-ctx.Done()
		return smr.Item{}, ctx.Err()
	}
	return smr.Item{}, smr.ErrNotApplied
}

func TestServiceRefusalDelaysOnlyItsCommand(t *testing.T) {
	for _, test := range []struct {
		endpoints []string
		clients   int
		drops     bool
	}{
		{[]string{"a"}, 1, false},
		{[]string{"a", "b", "c"}, 3, false},
		{[]string{"a"}, 48, true},
	} {
		s := &throttled{memory: &memory{keys: map[string]*smr.Item{}, latency: 10 * time.Millisecond}, drops: test.drops}
		s.servers = len(test.endpoints)
		protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
			Connect: func(smr.ServiceConfig) (smr.Service, error) { return s, nil },
			Reads:   []smr.Consistency{{Name: "strong", Linearizable: true}},
		}}
		c := memoryConfig()
		c.Endpoints, c.Clients = test.endpoints, test.clients
		if !test.drops {
			c.Inflight = 16 // A response then frees several places, so writes start just after a refusal.
		}
		c.Nodes = len(c.Endpoints)
		c.Keys, c.ReadRatio = 10, 0.5
		c.Warmup, c.Duration = 0, 2*time.Second
		s.inSimulatedTime(t, func(t *testing.T) {
			f, err := bench.Run(t.Context(), c, []smr.Protocol{protocol}, nil)
			if err != nil {
				t.Fatal(err)
			}
			r := &f.Runs[0]
			slowest := time.Duration(*r.Latency.Write.Max)
			if !r.Verdict.Correct || r.Commands.Retried == 0 || slowest > s.latency*101/100 {
				t.Errorf("%+v: %s with %d retries; the slowest write took %v, want %v",
					test, r.Verdict.Word(), r.Commands.Retried, slowest, s.latency)
			}
		})
	}
}
