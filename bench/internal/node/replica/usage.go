package replica

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// This file records the evidence from which a run names its bottleneck: what queued commands waited for,
// and how busy the resources of a proposer were. None of it affects what the replica does.

// wait is a time in which a group has had commands that it could not propose.
type wait struct {
	active bool
	reason measure.CounterID // the counter of the latest reason
	since  smr.Time
}

// stall notes that the queued commands must wait, for the reason that the given counter measures.
func (g *Group) stall(now smr.Time, reason measure.CounterID) {
	g.stalled = true
	if !g.wait.active {
		g.wait = wait{active: true, since: now}
	}
	g.wait.reason = reason
}

// endWait records the part of a wait that lies in the measured period. It is called when a proposal has
// ended the wait. One that outlasted an election timeout was an outage, and says nothing about capacity.
func (g *Group) endWait(now smr.Time) {
	w := &g.wait
	w.active = false
	measured := min(now, g.Measured.To()) - max(w.since, g.Measured.From())
	if measured > 0 && now-w.since <= g.Core.ElectionMax {
		g.Recorded.Counters[w.reason] += uint64(measured)
	}
}

// waitInMux returns the reason for which the host of several groups has no room for a proposal of g.
func (g *Group) waitInMux() measure.CounterID {
	if g.proposed.Used() >= g.proposed.Limit() {
		return measure.WindowWait
	}
	return measure.LinkWait
}

// pipelineTimer measures how long commands wait in the leader's log until they are sent to a quorum.
type pipelineTimer struct {
	g    *Group
	core smr.Pipeliner
	next smr.Tag // the first proposal whose wait is not recorded yet
}

// newPipelineTimer returns nil unless the core limits its requests in flight, and reports the entries that wait.
func newPipelineTimer(g *Group) *pipelineTimer {
	core, reports := smr.As[smr.Pipeliner](g.core)
	if g.Core.Pipeline == 0 || !reports {
		return nil
	}
	return &pipelineTimer{g: g, core: core}
}

// record ends the waits of the proposals that the core has just sent. It takes the unsent entries to be the latest
// proposals, because a leader's other entries are rare.
func (t *pipelineTimer) record(now smr.Time) {
	g := t.g
	t.next = max(t.next, g.tags.first)
	if t.next == g.tags.next {
		return
	}
	for unsent := smr.Tag(t.core.Unsent()); t.next+unsent < g.tags.next; t.next++ {
		if p := g.tags.find(t.next); p != nil && p.taken >= g.Measured.From() {
			g.Recorded.Counters[measure.TimeInPipeline] += uint64(p.commands) * uint64(max(now-p.proposed, 0))
		}
	}
}

// usageInterval is how often a host samples its usage. A crash loses at most one interval.
const usageInterval = smr.Time(20 * time.Millisecond)

// usage holds the cumulative busy times of a host at its last sample.
type usage struct {
	measuring bool     // the last sample was taken in the measured period
	next      smr.Time // when the next one is due

	// spoke marks the peers from which a frame has arrived since then, by ID. Any byte is a valid index, so marking a
	// peer needs no check.
	spoke [256]bool

	links                   []linkUsage // by position in Core.Peers
	linksAt                 smr.Time    // when they were last sampled
	answering               []smr.Time  // scratch; the busy times of the links to the voters that are not silent
	cpu, sending, receiving smr.Time
	tcp                     tcpUsage
}

// linkUsage describes the link to one peer.
type linkUsage struct {
	transmitting uint64
	queued       smr.Time // the part of that time that no sample has counted yet
	heardAt      smr.Time // the last sample before which the peer had sent something
}

// sampleUsage takes a sample at both ends of the measured period, and at intervals within it.
func (h *Host) sampleUsage() {
	measuring := h.Groups[0].Measured.Has(h.now)
	if u := &h.usage; measuring != u.measuring || measuring && h.now >= u.next {
		h.recordUsage()
		u.measuring, u.next = measuring, h.now+usageInterval
	}
}

// recordUsage records the busy times since the last sample, unless the host is only a follower. The
// counters of all hosts therefore add up to those of the leader, even if leadership moves.
func (h *Host) recordUsage() {
	g, u := h.Groups[0], &h.usage
	proposes := h.mux != nil || g.Protocol.Routing().MayPropose(g.id, g.rd.Leader)
	record := func(id measure.CounterID, busy smr.Time) {
		if u.measuring && proposes {
			g.Recorded.Counters[id] += uint64(busy)
		}
	}
	if g.CPU != nil && g.CPU.Charges() {
		cpu, sending := g.CPU.Busy()
		receiving := g.CPU.Receiving()
		record(measure.ProposerCPU, cpu-u.cpu)
		record(measure.ProposerInterface, max(sending-u.sending, receiving-u.receiving))
		u.cpu, u.sending, u.receiving = cpu, sending, receiving
	}
	if h.devices.TCP != nil {
		h.recordTCP(proposes)
	}
	busiest, ofQuorum := h.sampleLinks()
	record(measure.BusiestLink, busiest)
	record(measure.QuorumLink, ofQuorum)
}

// sampleLinks returns for how long the busiest link has transmitted since the last sample, and the same among the least
// busy links that form a quorum. The idle link to a learner or to a failed replica cannot be one of those.
func (h *Host) sampleLinks() (busiest, ofQuorum smr.Time) {
	g, u := h.Groups[0], &h.usage
	if u.links == nil {
		u.links = slices.Repeat([]linkUsage{{heardAt: h.now}}, len(g.Core.Peers))
	}
	stats := h.devices.Port.Stats()
	u.answering = u.answering[:0]
	voters := 0
	var busiestToVoter smr.Time
	for i, id := range g.Core.Peers {
		link := &u.links[i]
		busy := smr.Time(stats.Transmitting[id] - link.transmitting) // It is 0 for the host itself.
		link.transmitting = stats.Transmitting[id]
		if u.spoke[id] || id == g.id {
			link.heardAt, u.spoke[id] = h.now, false
		}
		busiest = max(busiest, busy)
		// A frame counts when it is queued. A slow link would then seem idle in most samples, and so be taken for a fast one.
		link.queued += busy
		busy = min(link.queued, h.now-u.linksAt)
		link.queued -= busy
		if g.Core.Reconfigures && !g.admin.members.Votes(id) {
			continue
		}
		voters++
		busiestToVoter = max(busiestToVoter, busy)
		if h.now-link.heardAt < g.Core.ElectionMin {
			u.answering = append(u.answering, busy)
		}
	}
	u.linksAt = h.now
	_, quorum := g.Core.QuorumSizes(voters)
	if quorum < 1 || len(u.answering) < quorum { // A large frame on a slow link also keeps a peer silent.
		return busiest, busiestToVoter
	}
	slices.Sort(u.answering)
	return busiest, u.answering[quorum-1]
}
