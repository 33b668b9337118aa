package smrtest

import "github.com/consbench/consbench/bench/smr"

// capture takes a snapshot of the state machine as it is.
func (r *replica) capture() *snapshot {
	r.tellApplied()
	return &snapshot{r.applied, r.core.Meta(r.applied, nil), r.state.clone()}
}

// compact starts a snapshot when the log has grown enough.
func (r *replica) compact() {
	if r.snapping || r.w.ordering.growth(&r.disk) <= r.w.opts.Compact || r.applied <= r.disk.snap.index {
		return
	}
	r.snapping = true
	r.push(r.w.draw(r.w.opts.Sync), event{kind: evSnapshot, snap: r.capture()})
}

// snapshotted makes an own snapshot durable.
func (r *replica) snapshotted(s *snapshot) {
	if r.paused {
		r.push(1e6, event{kind: evSnapshot, snap: s})
		return
	}
	r.snapping = false
	if s.index <= r.disk.snap.index {
		return // A peer's snapshot has superseded it.
	}
	r.disk.snap = *s
	r.w.note(s.index)
	r.core.Snapshotted(s.index)
	r.input()
}

// transfer sends snapshots to the peers that need one.
func (r *replica) transfer() {
	w := r.w
	for to := range w.replicas {
		if !r.wanted.Has(to) || r.sending[to] > w.now {
			continue
		}
		s := new(r.disk.snap)
		if w.ordering.tooOld(r, w.replicas[to]) || w.rng.IntN(2) == 0 {
			s = r.capture()
		}
		if s.index == 0 {
			r.fail("requested a snapshot for %v before applying any entry", r.config.Peers[to])
			break
		}
		r.sending[to] = w.now + 8*w.opts.Link.Delay.Max + w.opts.Sync.Max + r.config.Heartbeat
		held := &Held{From: r.config.ID, To: r.config.Peers[to], snap: s}
		if script := w.opts.script; script != nil {
			script.say("%s", script.describeMessage(held))
		}
		l := w.link(r.pos, to)
		switch {
		case l.cut || w.chance(w.opts.Link.Loss):
		case w.opts.Manual:
			w.held = append(w.held, held)
		default:
			w.queue.push(w.transit(l), event{kind: evTransfer, from: int16(r.pos), to: int16(to), snap: s})
		}
	}
	r.wanted = smr.Set{}
}

// installed makes a peer's snapshot durable and restores the state machine from it.
func (r *replica) installed(s *snapshot) {
	if r.paused {
		r.push(1e6, event{kind: evInstalled, snap: s})
		return
	}
	r.installing = 0
	if s.index <= r.applied {
		return // The replica has caught up through the log in the meantime.
	}
	r.disk.snap = *s
	r.applied, r.told, r.state = s.index, s.index, s.state.clone()
	r.w.note(s.index)
	meta := append([]byte(nil), s.meta...)
	r.core.Installed(r.w.now, s.index, meta)
	poison(meta)
	r.input()
}
