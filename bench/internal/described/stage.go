package described

import (
	"cmp"
	"context"
	"strings"

	"github.com/consbench/consbench/bench/support/async"
)

// Stage says how far a node has come in the start of its cluster.
type Stage int32

// The stages, in order.
const (
	Starting Stage = iota
	Started        // it listens
	Joined         // the requests of the section joined have succeeded
)

// Stage returns the last stage in which the start has seen the server.
func (s *Server) Stage() Stage { return Stage(s.stage.Load()) }

// advance returns a step that checks all servers that have not reached a stage yet. It checks them at the same time, so
// that a slow one does not hide how far the others have come.
func advance(servers []*Server, to Stage, check func(*Server, context.Context) error) step {
	return func(ctx context.Context) error {
		errs := make([]error, len(servers))
		async.Each(servers, func(i int, s *Server) {
			if s.Stage() >= to {
				return
			}
			errs[i] = check(s, ctx)
			if errs[i] == nil {
				s.stage.Store(int32(to))
			}
		})
		return cmp.Or(errs...)
	}
}

// AwaitStarted returns when all servers accept a connection for writes.
func AwaitStarted(ctx context.Context, servers []*Server, p Patience) error {
	return p.repeat(ctx, advance(servers, Started, (*Server).checkListening))
}

// Observation returns what the node did, without the advice that would apply if the description were wrong.
func (f *Failure) Observation() string {
	observed, _, _ := strings.Cut(f.What, ";")
	return f.Node.String() + " " + observed
}

// Key returns the key of the request in the file, such as setup[1].
func (f *Failure) Key() string { return f.Origin[strings.LastIndex(f.Origin, " ")+1:] }
