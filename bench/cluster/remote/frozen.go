package remote

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
)

// recordExit records how the host's process ended.
func (h *host) recordExit(e *control.Exit) {
	if e.Frozen {
		h.killed.Store(e)
	}
	h.exit.CompareAndSwap(nil, e)
}

// frozen returns an error if the agent or any of its processes has stopped sending heartbeats.
func (h *host) frozen() error {
	if e := h.killed.Load(); e != nil {
		return e
	}
	if err := h.Err(); errors.Is(err, control.ErrFrozen) {
		return err
	}
	return nil
}

// frozen returns the load generators and nodes that have stopped sending heartbeats, or nil.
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
