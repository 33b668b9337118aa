package smrtest

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/smr"
)

// Nodes returns the size of the cluster. The methods of World identify a replica by its
// position, starting at 0. The replica at position i has ID i+1.
func (w *World) Nodes() int { return len(w.replicas) }

// Core returns the core that the protocol created for replica i, or nil while the replica is down.
func (w *World) Core(i int) smr.Core {
	if c, ok := w.replicas[i].core.(interface{ Unwrap() smr.Core }); ok && w.judge != nil {
		return c.Unwrap()
	}
	return w.replicas[i].core
}

// Peer notifies replica i that its connection to id went up or down.
func (w *World) Peer(i int, id smr.NodeID, up bool) {
	if r := w.replicas[i]; r.up {
		r.core.Peer(w.now, id, up)
		r.input()
	}
}

// Up reports whether replica i is running.
func (w *World) Up(i int) bool { return w.replicas[i].up }

// Status returns the status of replica i after its last event-loop iteration.
func (w *World) Status(i int) smr.Status { return w.replicas[i].status }

// Applied returns the last index that replica i has applied.
func (w *World) Applied(i int) uint64 { return w.replicas[i].applied }

// Leader returns the position of the running leader with the highest term, or -1 if there
// is none.
func (w *World) Leader() int {
	leader := -1
	for i, r := range w.replicas {
		if r.up && r.status.Role == smr.Leader && (leader < 0 || r.status.Term > w.replicas[leader].status.Term) {
			leader = i
		}
	}
	return leader
}

// Propose proposes a unique value of the given size on replica i. size must be at least 8.
func (w *World) Propose(i, size int) (smr.Tag, error) {
	tag, err := w.offer(i, size)
	return tag, w.replicas[i].accepted(err)
}

// offer is like Propose, but does not process the core's output.
func (w *World) offer(i, size int) (smr.Tag, error) {
	if cap(w.payload) < size {
		w.payload = make([]byte, size)
	}
	data := w.payload[:size]
	w.serial++
	binary.LittleEndian.PutUint64(data, w.serial)
	fill := byte(w.serial)
	for j := 8; j < size; j++ {
		data[j] = fill + byte(j)
	}
	return w.replicas[i].offer(data)
}

// Crash stops replica i. The first keep of its unsynced records survive.
func (w *World) Crash(i, keep int) {
	if r := w.replicas[i]; r.up {
		r.crash(keep)
		w.peers(i, false)
	}
}

// Restart restarts replica i from its snapshot and log.
func (w *World) Restart(i int) {
	r := w.replicas[i]
	if r.up || w.err != nil {
		return
	}
	if err := r.start(); err != nil {
		w.fail(r, "%v", err)
		return
	}
	w.peers(i, true)
}

// peers notifies a random subset of replicas that their connection to replica i went up or
// down.
func (w *World) peers(i int, up bool) {
	if w.opts.Manual {
		return
	}
	for j, r := range w.replicas {
		if j != i && r.up && !r.paused && w.rng.IntN(3) > 0 {
			w.Peer(j, w.replicas[i].config.ID, up)
		}
	}
}

// Pause suspends replica i until Resume is called.
func (w *World) Pause(i int) { w.replicas[i].paused = w.replicas[i].up }

// Resume continues a paused replica. It processes its queued messages first, then its
// timers.
func (w *World) Resume(i int) { w.replicas[i].resume() }

// Cut cuts or restores the link from one replica to another, in that direction only.
// Messages in flight on a cut link are lost.
func (w *World) Cut(from, to int, cut bool) { w.link(from, to).cut = cut }

// Heal restores all links and turns off loss, duplication and reordering. Delays remain.
func (w *World) Heal() {
	for i := range w.links {
		w.links[i].cut = false
	}
	w.opts.Link.Loss, w.opts.Link.Dup, w.opts.Link.Reorder = 0, 0, 0
}
