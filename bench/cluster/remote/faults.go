package remote

import (
	"context"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// Supports implements [cluster.System]. The clocks, processors and disks of other processes cannot
// be controlled.
func (r *Cluster) Supports(kind cluster.FaultKind) bool {
	return kind == cluster.ReplicaCrash || kind == cluster.ReplicaPause || kind == cluster.LinkFailure
}

// Ahead implements [cluster.Ahead]. It allows enough time for a request to reach the farthest node.
func (r *Cluster) Ahead() (d smr.Time) {
	const margin = smr.Time(2 * time.Millisecond) // for this process to be scheduled
	for _, m := range r.members {
		if m.host.name != "" {
			d = max(d, smr.Time(2*m.host.clock.Error)+margin)
		}
	}
	return d
}

// Inject implements [cluster.System].
func (r *Cluster) Inject(f cluster.Fault) error {
	r.instant = f.At
	defer func() { r.instant = 0 }()
	switch f.Kind {
	case cluster.ReplicaCrash:
		if m := r.member(f.Node); m.up && f.At > r.Now() {
			m.dying = new(m.host.At(m.host.localTime(r, f.At), control.Kill, nil))
			return nil
		}
		r.Crash(f.Node)
	case cluster.ReplicaPause:
		r.Pause(f.Node)
	case cluster.LinkFailure:
		r.Impair(f.Node, f.To, f.Link)
	default:
		return cluster.ErrUnsupported
	}
	return nil
}

// Heal implements [cluster.System].
func (r *Cluster) Heal(f cluster.Fault) error {
	r.instant = f.At
	defer func() { r.instant = 0 }()
	switch f.Kind {
	case cluster.ReplicaCrash:
		if f.At > r.Now() {
			_, _ = r.driver.Await(context.Background(), f.At, nil)
		}
		return r.Restart(f.Node)
	case cluster.ReplicaPause:
		r.Resume(f.Node)
	case cluster.LinkFailure:
		r.Repair(f.Node, f.To, f.Link)
	}
	return nil
}

// localTime converts a cluster time to the host's clock.
func (h *host) localTime(r *Cluster, at smr.Time) int64 { return r.clock + h.clock.Ahead + int64(at) }

// Crash kills the process of replica id.
func (r *Cluster) Crash(id smr.NodeID) {
	m := r.member(id)
	r.reap(m)
	if !m.up {
		return
	}
	if m.host.alive() {
		m.host.end(control.Kill)
		r.retire(m)
	} // otherwise it exited unexpectedly, which Await reports
}

// reap retires the replicas whose scheduled kills have completed. If m has a scheduled kill, reap
// waits for it.
func (r *Cluster) reap(m *member) {
	for _, other := range r.members {
		if p := other.dying; p != nil && (other == m || p.Answered()) {
			other.dying = nil
			other.host.ended(*p)
			r.retire(other)
		}
	}
}

// retire adds the counters of an incarnation whose process has ended to those of m.
func (r *Cluster) retire(m *member) {
	m.mu.Lock()
	defer m.mu.Unlock()
	spent := m.host.usage(m.spent)
	m.before.Allocs += spent.Allocs
	m.before.CPU += spent.CPU
	m.past.Counters.Add(&m.now.Counters)
	r.furthest.Reach(m.now)
	m.up, m.paused = false, false
	m.received = m.view.Received
	m.view, m.now, m.spent = replica.View{Received: m.received}, cluster.Totals{}, measure.Usage{}
}

// Restart starts a new process for a replica that was killed. If recovery fails, Restart returns
// the error and records it for the verdict, and the replica stays down.
func (r *Cluster) Restart(id smr.NodeID) error {
	m := r.member(id)
	r.reap(m)
	if m.up {
		return nil
	}
	at := r.Now()
	ready, err := r.spawn(m)
	if err == nil {
		r.Restarts = append(r.Restarts, cluster.Restart{Killed: true, Node: id, At: at, Took: r.Now() - at, Recovery: ready.Read})
		r.announce(m, ready)
		err = r.join(m)
	}
	if err != nil {
		r.Failed(id, err)
	}
	return err
}

// Pause stops running replica id. Its clock keeps running, and its inbound messages queue up.
func (r *Cluster) Pause(id smr.NodeID) { r.setPaused(r.member(id), msgPause) }

// Resume ends a pause.
func (r *Cluster) Resume(id smr.NodeID) { r.setPaused(r.member(id), msgResume) }

// setPaused sends msgPause or msgResume to m, unless that would change nothing.
func (r *Cluster) setPaused(m *member, kind control.Kind) {
	if paused := kind == msgPause; m.up && m.paused != paused {
		r.send(m, kind, nil)
		m.mu.Lock()
		m.paused = paused
		m.mu.Unlock()
	}
}

// SetLink changes a directed link at both of its ends.
func (r *Cluster) SetLink(from, to smr.NodeID, l netsim.Link) {
	k := linkKey{from, to}
	if _, ok := r.changed[k]; !ok && l == r.opts.Link {
		return
	}
	r.changed[k] = l
	for _, m := range r.members {
		if m.id == from || m.id == to {
			r.send(m, msgLink, nodeLink{from, to, l})
		}
	}
}
