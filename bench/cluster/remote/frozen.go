package remote

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
)

// tolerateSilence makes conn wait for its host to end a silence. The user is told at once, and the
// result gets a warning. name identifies the host in both.
func (r *Cluster) tolerateSilence(conn *control.Conn, name string) {
	notify := func(text string) {
		if r.opts.Notify != nil {
			r.opts.Notify(text)
		}
	}
	conn.SetPatience(control.Patience{
		Interrupted: r.opts.Interrupted,
		Silent: func() {
			notify(fmt.Sprintf("%s: no heartbeat for %v, so it is %v; waiting up to %v for it (interrupt the run to stop now and keep the partial result)",
				name, control.SilenceLimit, control.ErrFrozen, control.AnswerLimit))
		},
		Resumed: func(silence time.Duration) {
			text := fmt.Sprintf("%s was %v for %v and then resumed", name, control.ErrFrozen, silence.Round(time.Second))
			notify(text)
			r.silences.add(text + "; the results may include that time")
		},
	})
}

// silences collects the warnings about silences that have ended. It is safe for concurrent use.
type silences struct {
	mu       sync.Mutex
	warnings []string
}

func (s *silences) add(warning string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.warnings = append(s.warnings, warning)
}

func (s *silences) list() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.warnings)
}

// frozen returns an error if the run has given up on the host because it was silent.
func (h *host) frozen() error {
	if err := h.Err(); errors.Is(err, control.ErrFrozen) {
		return err
	}
	return nil
}

// frozen returns the load generators and nodes that the run has given up on, or nil.
func (r *Cluster) frozen() *cluster.FrozenError {
	var f cluster.FrozenError
	for _, g := range r.generators {
		if err := g.frozen(); err != nil {
			g.mu.Lock()
			if !f.Generator || g.heard < f.LastReport {
				f.Generator, f.LastReport = true, g.heard
			}
			g.mu.Unlock()
			f.Peers = append(f.Peers, fmt.Sprintf("load generator %s: %v", g.addr, err))
		}
	}
	for _, m := range r.members {
		if err := m.host.frozen(); err != nil {
			f.Peers = append(f.Peers, m.named(err).Error())
		}
	}
	if len(f.Peers) == 0 {
		return nil
	}
	return new(f)
}
