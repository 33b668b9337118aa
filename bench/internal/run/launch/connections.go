package launch

import (
	"strings"
	"sync/atomic"

	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/internal/run/resources"
)

// Connections records the first connection that failed because the machine ran out of a resource. It
// ends the run, because replicas that cannot connect do not form a cluster.
type Connections struct {
	first   atomic.Pointer[error]
	refusal atomic.Pointer[error] // the last rejected handshake; not fatal, but it may explain why no leader is elected
}

// report receives the errors of a network.
func (s *Connections) report(err error) {
	if isExhausted(err) {
		s.first.CompareAndSwap(nil, &err)
	} else if !strings.Contains(err.Error(), byPeer) || s.refusal.Load() == nil {
		s.refusal.Store(&err)
	}
}

// byPeer is part of the text of tcp.ErrRefusedByPeer: the other end rejected the handshake. The
// rejecting end's own error gives a better reason, so it is preferred. The text is matched because
// the errors of replica processes arrive as text; a test keeps the two in agreement.
const byPeer = "refused by the peer"

// Refused returns the last rejected handshake as a suffix for an error message, or "".
func (s *Connections) Refused() string {
	if err := s.refusal.Load(); err != nil {
		return "; " + (*err).Error()
	}
	return ""
}

// Err returns the recorded error of a run of c, if any.
func (s *Connections) Err(c plan.Plan) error {
	if err := s.first.Load(); err != nil {
		return resources.ExplainDescriptors(c, *err)
	}
	return nil
}
