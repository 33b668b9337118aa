package systemtest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// stubborn is an in-memory service whose read-back or whose cleanup does not work.
type stubborn struct {
	*memory
	scan      func(context.Context) error // replaces the read-back, unless it is nil
	keepsKeys bool                        // only the preflight can remove its key
}

func (s *stubborn) Scan(ctx context.Context, prefix string, visit func(smr.Item)) error {
	if s.scan != nil {
		return s.scan(ctx)
	}
	return s.List(ctx, prefix, visit)
}

func (s *stubborn) Remove(ctx context.Context, prefix string) error {
	s.mu.Lock()
	hasLoad := len(s.keys) > 1
	s.mu.Unlock()
	if s.keepsKeys && hasLoad {
		return errors.New("permission denied")
	}
	return s.memory.Remove(ctx, prefix)
}

func (s *stubborn) run(ctx context.Context, t *testing.T, o bench.Options) *result.Run {
	t.Helper()
	s.memory = &memory{keys: map[string]*smr.Item{}}
	protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
		Connect: func(smr.ServiceConfig) (smr.Service, error) { return s, nil },
		Reads:   []smr.Consistency{{Name: "strong", Linearizable: true}},
	}}
	c := bench.Defaults()
	c.System, c.Protocols, c.Endpoints, c.Network = "memory", []string{"memory-server"}, []string{"a", "b", "c"}, bench.NetworkTCP
	c.Clients, c.Rate, c.Duration, c.Warmup = 4, 200, 200*time.Millisecond, 0
	f, err := o.Run(ctx, c, []smr.Protocol{protocol}, nil)
	if f == nil || len(f.Runs) != 1 {
		t.Fatalf("got the result %+v and the error %v", f, err)
	}
	return &f.Runs[0]
}

func TestFailedCleanupIsUnhealthy(t *testing.T) {
	r := (&stubborn{keepsKeys: true}).run(t.Context(), t, bench.Options{})
	if !r.Verdict.Correct || r.Outcome().ExitStatus() != 5 {
		t.Errorf("the run has the verdict %+v and the health %+v", r.Verdict, r.Health)
	}
}
