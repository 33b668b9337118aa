//go:build long

package systemtest

import (
	"context"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// The run is terminated during a read-back that would last for half a minute.
func TestIntegrationTerminationEndsTheReadBack(t *testing.T) {
	ctx, terminate := context.WithCancelCause(t.Context())
	defer terminate(nil)
	var interim []result.Run
	s := &stubborn{scan: func(ctx context.Context) error {
		if len(interim) != 1 {
			t.Errorf("%d runs were saved before the read-back", len(interim))
		}
		terminate(bench.ErrTerminated)
		select {
		case <-ctx.Done():
		case <-time.After(20 * time.Second):
			t.Error("the read-back goes on")
		}
		return ctx.Err()
	}}
	r := s.run(ctx, t, bench.Options{Interim: func(f *result.File) { interim = append(interim, f.Runs...) }})
	if r.Outcome() != result.OutcomeUndecided || len(s.keys) > 0 {
		t.Errorf("the run has the verdict %+v, and has left %d keys", r.Verdict, len(s.keys))
	}
	if first := interim[0]; first.Outcome() != result.OutcomeInterrupted || first.Commands != r.Commands || first.Unavailable != r.Unavailable {
		t.Errorf("the first result has the outcome %v and the commands %+v, and the final one %+v", first.Outcome(), first.Commands, r.Commands)
	}
}
