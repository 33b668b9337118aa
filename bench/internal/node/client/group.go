package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// group is a worker's state for one consensus group. Its sessions exist only in that group.
type group struct {
	number   int      // of the consensus group
	tag      uint64   // its index among the groups of its worker loop, shifted by command.GroupShift; see also command.MayForwardTag
	replicas []Target // replica n is at n-1
	touched  []bool   // by replica: its part of Worker.unwoken

	firstSession uint32 // the number that histories and traces give to its session 0

	sessions []session           // own ones: session s at s / Workers; then their Gets, if the workload has any
	own      int                 // the number of own sessions
	slots    []slot              // Inflight for each element of sessions
	routes   []route             // those of Gets that bypass the log come last
	ready    ring                // own sessions with room in their window
	queue    fifo.Queue[arrival] // requests that wait for such a session; see [Options.dispatches]

	scanAt   smr.Time      // when the timeouts are checked next; Never while no command is open
	retries  *retries      // of the commands that pass through the log
	leader   uint16        // the replica that announced the highest term
	term     uint64        // that term
	unserved []uint64      // by replica number: the term that it announced, until its first acknowledgement
	terms    []FirstCommit // the first acknowledgement of each term, in the order of time
	staying  *route        // the route that still reads from an earlier leader, or nil; see staysForLease

	electedIn uint64 // the highest term whose winner has announced its election; it may not serve yet

	detour *detour // nil unless Forward is ForwardAuto

	// These fields are used only with several groups.
	stats  GroupStats
	gaps   [requestClasses]openGap
	shared []sharedGap // for each class that has a record; nil with a single worker
}

// newGroup returns the state of the group with the given number, in which the worker has n sessions.
func (w *Worker) newGroup(number, n int, firstSession uint32) *group {
	nodes := len(w.Replicas) / w.Groups.Hosts()
	rows := n
	if w.Mix.HasReads() {
		rows = 2 * n
	}
	first := number % w.Groups.Hosts() * nodes
	g := &group{
		firstSession: firstSession,
		number:       number,
		tag:          uint64(number/w.Groups.Hosts()) << command.GroupShift,
		replicas:     w.Replicas[first:][:nodes],
		touched:      w.unwoken[first:][:nodes],
		sessions:     make([]session, rows),
		own:          n,
		slots:        make([]slot, rows*w.Inflight),
		ready:        newRing(n),
		scanAt:       smr.Never,
		retries:      newRetries(&w.Options, nodes),
		unserved:     make([]uint64, nodes+1),
	}
	for i := range n {
		g.sessions[i].window = uint8(w.Inflight)
		g.list(i)
	}
	for i := range g.slots {
		g.slots[i].first = smr.Never // touches the memory, too
	}
	if w.Groups.Many() && w.Workers > 1 {
		g.shared = w.Control.gaps.of(number, w.Groups.Active)[:len(w.classGaps)]
	}
	switch w.Forward {
	case ForwardAuto:
		g.detour = &detour{probedAt: -smr.Never}
	case ForwardAlways:
		g.tag |= command.MayForwardTag
	}
	w.addRoutes(g)
	return g
}

// retry handles the timeouts of g, and resends its commands.
func (w *Worker) retry(g *group, now smr.Time) {
	if g.staying != nil && now >= g.graceEnd() {
		w.moveToLeader(g, now, g.staying, g.leader)
		g.staying = nil
	}
	if g.detour != nil {
		w.reviewDetour(g, now)
	}
	if now >= g.scanAt {
		w.scan(g, now)
	}
	for i := range g.routes {
		w.resend(g, &g.routes[i], now)
	}
}

// nextRetry returns when [Worker.retry] must be called again for g.
func (w *Worker) nextRetry(g *group, now smr.Time) smr.Time {
	if !g.waits() {
		g.scanAt = smr.Never
		return smr.Never
	}
	if g.scanAt == smr.Never {
		g.scanAt = now + w.RetryAfter/4
	}
	next := g.scanAt
	if g.staying != nil {
		next = min(next, g.graceEnd())
	}
	if g.detour != nil {
		next = min(next, w.nextDetourProbe(g, now))
	}
	return next
}

// waits reports whether a command in one of the slots has no response.
func (g *group) waits() bool {
	for i := range g.routes {
		if g.routes[i].open > 0 {
			return true
		}
	}
	return false
}

// tagged returns a sequence number as it is sent, with the index of the consensus group.
func (g *group) tagged(seq uint64) uint64 { return seq | g.tag }

// unique renumbers an operation of g, so that its IDs differ from those of other groups.
func (g *group) unique(o Operation) Operation {
	o.Session += g.firstSession
	o.ID = g.uniqueID(o.ID)
	o.Expect = g.uniqueID(o.Expect)
	o.Found = g.uniqueID(o.Found)
	return o
}

// uniqueID is [group.unique] for one ID, which may be 0. It also selects the command's payload, so that
// the digests differ if an entry reaches the wrong group.
func (g *group) uniqueID(id uint64) uint64 {
	if id == 0 {
		return 0
	}
	c := command.Named(id)
	return command.ID(c.Session+g.firstSession, c.Seq)
}
