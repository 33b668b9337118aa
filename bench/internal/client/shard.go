package client

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// shard is a worker's state for one consensus group. Its sessions exist only in that group.
type shard struct {
	number   int      // of the consensus group
	tag      uint64   // its index among the groups of its worker loop, shifted by command.GroupShift
	replicas []Target // replica n is at n-1
	touched  []bool   // by replica: its part of Worker.unwoken

	sessions []session // own ones: session s at s / Workers; then their Gets, if the workload has any
	own      int       // the number of own sessions
	slots    []slot
	groups   []group
	ready    ring                // own sessions with room in their window
	queue    fifo.Queue[arrival] // requests that wait for such a session; see [Options.dispatches]

	scanAt   smr.Time
	retries  *retries      // of the commands that pass through the log
	leader   uint16        // the replica that announced the highest term
	term     uint64        // that term
	unserved []uint64      // by replica number: the term that it announced, until its first acknowledgement
	terms    []FirstCommit // in the order of time
	staying  *group        // the group that still reads from an earlier leader, or nil; see staysForLease

	// These fields are used only with several groups.
	stats GroupStats
	gaps  [requestClasses]openGap
}

// addShard adds the shard of the next consensus group, with n sessions, and makes it the current one.
func (w *Worker) addShard(n int) {
	nodes, rows := len(w.Replicas)/w.Groups.Hosts(), n
	if w.Mix.HasReads() {
		rows = 2 * n
	}
	first := len(w.shards) % w.Groups.Hosts() * nodes
	w.shard = &shard{
		number:   len(w.shards),
		tag:      uint64(len(w.shards)/w.Groups.Hosts()) << command.GroupShift,
		replicas: w.Replicas[first:][:nodes],
		touched:  w.unwoken[first:][:nodes],
		sessions: make([]session, rows),
		own:      n,
		slots:    make([]slot, rows*w.Inflight),
		ready:    newRing(n),
		scanAt:   smr.Never,
		retries:  newRetries(&w.Options, nodes),
		unserved: make([]uint64, nodes+1),
	}
	w.shards = append(w.shards, w.shard)
	for i := range n {
		w.sessions[i].window = uint8(w.Inflight)
		w.list(i)
	}
	for i := range w.slots {
		w.slots[i].first = smr.Never // touches the memory, too
	}
	w.route()
}

// retry handles the timeouts of the current shard, and resends its commands.
func (w *Worker) retry(now smr.Time) {
	if w.staying != nil && now >= w.graceEnd() {
		w.moveToLeader(now, w.staying, w.leader)
		w.staying = nil
	}
	if now >= w.scanAt {
		w.scan(now)
	}
	for i := range w.groups {
		w.resend(&w.groups[i].unsent, now)
	}
}

// nextRetry returns when [Worker.retry] must be called again for the current shard.
func (w *Worker) nextRetry(now smr.Time) smr.Time {
	if !w.waits() {
		w.scanAt = smr.Never
		return smr.Never
	}
	if w.scanAt == smr.Never {
		w.scanAt = now + w.RetryAfter/4
	}
	if w.staying != nil {
		return min(w.scanAt, w.graceEnd())
	}
	return w.scanAt
}

// waits reports whether a command in one of the slots has no response.
func (s *shard) waits() bool {
	for i := range s.groups {
		if s.groups[i].open > 0 {
			return true
		}
	}
	return false
}

// tagged returns a sequence number as it is sent, with the index of the consensus group.
func (s *shard) tagged(seq uint64) uint64 { return seq | s.tag }

// firstSession returns the number that histories and traces give to session 0 of the current shard.
func (w *Worker) firstSession() uint32 { return uint32(w.number * w.perGroup) }

// unique renumbers an operation of the current shard, so that its IDs differ from those of other shards.
func (w *Worker) unique(o Operation) Operation {
	o.Session += w.firstSession()
	o.ID, o.Expect, o.Found = w.uniqueID(o.ID), w.uniqueID(o.Expect), w.uniqueID(o.Found)
	return o
}

// uniqueID is [Worker.unique] for one ID, which may be 0. It also selects the command's payload, so that
// the digests differ if an entry reaches the wrong group.
func (w *Worker) uniqueID(id uint64) uint64 {
	if id == 0 {
		return 0
	}
	c := command.Named(id)
	return command.ID(c.Session+w.firstSession(), c.Seq)
}
