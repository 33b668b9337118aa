package service

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/room"
)

// This file has the part of the quota guard that protects the servers' memory from writes that they
// hold only for a while: those in progress, and the backlog of a member.

// memoryShare returns a percentage of the memory of a server, in bytes.
func (q *quota) memoryShare(percent uint64) uint64 { return q.Space.Memory.Limit / 100 * percent }

// beginWrite counts a client's write that is about to be sent, and reports whether the servers have
// memory for it. If so, the caller must call endWrite afterwards.
func (q *quota) beginWrite() bool {
	m := &q.Space.Memory
	if m.Limit == 0 {
		return true
	}
	pending := min(uint64(q.pending.Add(1)), m.MaxPending)
	behind := max(q.backlog.length(), min(q.backlog.missed(), m.MaxReplayed))
	stored := m.Base + q.Sent()/q.Space.PerWrite*m.PerStored
	queued := behind * m.PerQueued
	used := stored + pending*m.PerPending + queued

	const headroom = 8 // a status is requested long before its age alone could stop the load
	q.needsStatus.Store(used+headroom*queued > q.memoryShare(room.StopPercent))
	if used > q.memoryShare(room.StopPercent) {
		q.Stop(func() string { return q.memoryShortage(used, pending, behind) })
	}
	if used > q.memoryShare(room.RefusePercent) {
		q.pending.Add(-1)
		q.withheld.Add(1)
		return false
	}
	return true
}

// endWrite moves a write that is no longer in progress to the backlog.
func (q *quota) endWrite() {
	if q.Space.Memory.Limit > 0 {
		q.backlog.written.Add(1)
		q.pending.Add(-1)
	}
}

// memoryShortage explains why the load was stopped, by the larger of the two temporary uses.
func (q *quota) memoryShortage(used, pending, behind uint64) string {
	m := &q.Space.Memory
	cause := fmt.Sprintf("%s for %d writes that %s had not confirmed", room.Bytes(behind*m.PerQueued), behind, q.backlog.laggard())
	flags := "set or lower --rate, lower --size, shorten any fault"
	if pending*m.PerPending > behind*m.PerQueued {
		cause = fmt.Sprintf("%s for %d writes in progress", room.Bytes(pending*m.PerPending), pending)
		flags = "lower --clients, --rate or --size"
	}
	return fmt.Sprintf("a server needed an estimated %s, including %s, %s",
		room.Bytes(used), cause, q.overMemory(flags))
}

// overMemory returns the end of a message about too little memory.
func (q *quota) overMemory(flags string) string {
	m := &q.Space.Memory
	return fmt.Sprintf("which exceeds %d%% of its assumed memory of %s (%s); %s, or raise --storage-limit if the servers can hold more",
		room.StopPercent, room.Bytes(m.Limit), m.Basis, flags)
}

// checkPause returns an error if the writes during a planned pause of a follower would stop the load.
func (c *Cluster) checkPause() error {
	q, s := &c.safety.quota, &c.opts.Safety
	m, rate, stored := &q.Space.Memory, s.Rate, uint64(0)
	if m.Limit == 0 || c.opts.Read != nil {
		return nil
	}
	if c.kv != nil {
		rate *= 1 - c.opts.Clients.Mix.Reads
		stored = uint64(c.opts.Clients.Keys) * m.PerStored
	}
	length := min(s.FollowerPause, time.Duration(m.DropAfter))
	queued := rate * length.Seconds() * float64(m.PerQueued)
	used := float64(m.Base+stored) + queued
	if queued == 0 || used <= float64(q.memoryShare(room.StopPercent)) {
		return nil
	}
	return fmt.Errorf("the leader would need about %s, including %s to keep %v of writes for the paused member, %s",
		room.Bytes(used), room.Bytes(queued), length, q.overMemory("lower --rate or --size, shorten the pause in --fault"))
}
