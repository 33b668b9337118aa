package described

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/support/async"
)

// Listens reports whether the port for reads, or any port of a witness, accepts a connection. If none does, the answer
// comes at once.
func (s *Server) Listens(ctx context.Context) bool {
	if s.Witness == nil {
		return s.read.pool.knock(ctx) == nil
	}
	return slices.ContainsFunc(s.addresses, func(address string) bool { return (&pool{address: address}).knock(ctx) == nil })
}

// AwaitSuccess repeats a read and the requests of the status, and reports whether one of them succeeds before ctx ends.
// It shows that a server has survived a fault. Commands are left out, because they may get their output elsewhere.
// A witness gets its requests of the section joined instead.
//
// The requests have no time limit, so a paused server gets only one of each. They leave the clients' connections alone.
func (s *Server) AwaitSuccess(ctx context.Context) bool {
	const interval = 50 * time.Millisecond
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var succeeded atomic.Bool
	requests := append([]*request{s.read}, s.status...)
	if s.Witness != nil {
		requests = s.joined
	}
	async.Each(requests, func(_ int, r *request) {
		if r.isCommand() {
			return
		}
		alone := r.alone()
		defer alone.pool.close()
		for ctx.Err() == nil {
			a := s.ask(ctx, alone, trialOperands(0))
			isSuccess := a.Outcome == Done || a.Outcome == Absent || r != s.read && a.tellsStatus()
			if isSuccess && ctx.Err() == nil {
				succeeded.Store(true)
				cancel()
			}
			async.Sleep(ctx, interval)
		}
	})
	return succeeded.Load()
}
