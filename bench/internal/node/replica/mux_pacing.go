package replica

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
)

// leastBatch is the size in bytes that a group's entry may have, however little room the links have.
const leastBatch = 2 << 10

// windowsPerRound is how many times the waiting groups together may fill a link before each has had a turn.
// A lower value would cut their entries smaller, and in a closed loop the pieces never merge again.
const windowsPerRound = 16

// entryOverhead is about the size of the headers with which an entry is sent.
const entryOverhead = 96

// pacing divides the links of a host among its groups. Proposals wait while the links to a quorum have
// their target delay. Entries and snapshots for one peer wait while its link has twice that delay, so
// catching up comes before new commands. Other messages never wait, but see [electionPacing].
type pacing struct {
	links   []peerLink   // by the ID of the peer
	budgets []smr.Budget // what the cores see of links
	peers   []*peerLink  // the links to the other nodes, in any order
	quorum  int          // the number of peers that must acknowledge an entry

	proposalRoom int // the bytes that may still be proposed in this iteration
	proposers    waitList
	entryLimit   int      // the size that an entry may have in this iteration, even if it exceeds proposalRoom
	excess       int      // by how much an entry may exceed proposalRoom
	probingSince smr.Time // since when proposers have waited for a link that shows no queue; otherwise Never

	// A core may accept entries that it cannot send yet, such as a new leader that still probes its followers.
	// They take no room on a link, so proposals pause for the time that they will need.
	unsent      int // the bytes proposed in this iteration, minus those sent
	pausedUntil smr.Time

	elections electionPacing
}

// peerLink is the state of the link to one peer.
type peerLink struct {
	flow.Path
	room    int // the bytes that may still be sent in this iteration
	senders waitList
	marked  bool // the unsent bundle is numbered

	received uint32 // the bytes of all frames from the peer
	echo     flow.Echo
	echoDue  bool // echo has not been sent
}

// sendDelay returns the queueing delay from which entries and snapshots wait.
func (l *peerLink) sendDelay() smr.Time { return 2 * l.Target() }

// waitList is a queue of groups in which each appears at most once.
type waitList struct {
	fifo.Queue[*Group]
	listed []bool // by index
}

func (w *waitList) add(g *Group) {
	if !w.listed[g.index] {
		w.listed[g.index] = true
		w.Push(g)
	}
}

func newPacing(cfg *smr.Config, groups int, free bool) pacing {
	_, q2 := cfg.Quorums()
	p := pacing{links: make([]peerLink, len(cfg.Peers)+1), budgets: make([]smr.Budget, len(cfg.Peers)+1), quorum: q2 - 1}
	p.proposers.listed = make([]bool, groups)
	p.probingSince = smr.Never
	p.elections = electionPacing{room: math.MaxInt, waiting: waitList{listed: make([]bool, groups)}}
	newPath := flow.NewPath
	if free {
		newPath = flow.NewFreePath
	}
	for _, id := range cfg.Peers {
		p.links[id] = peerLink{Path: newPath(cfg), senders: waitList{listed: make([]bool, groups)}}
		if id != cfg.ID {
			p.peers = append(p.peers, &p.links[id])
		}
	}
	return p
}

// setRoom sets the bytes that may still be sent to a peer in this iteration.
func (p *pacing) setRoom(to smr.NodeID, bytes int) {
	p.links[to].room = bytes
	p.budgets[to].Bytes = bytes
}

// quorumLink returns the fullest link that a commit needs, or nil if it needs none. It skips a peer
// that is silent although its link has room, because that peer is probably down. If too few others
// remain, silent peers count too, because their echoes may merely wait in a long queue.
func (m *mux) quorumLink() (link *peerLink) {
	slices.SortFunc(m.peers, func(a, b *peerLink) int {
		byRoom := cmp.Compare(b.Room(m.now, b.Target()), a.Room(m.now, a.Target()))
		return cmp.Or(byRoom, cmp.Compare(a.OpensAt(a.Target()), b.OpensAt(b.Target())))
	})
	needed := m.quorum
	for _, l := range m.peers {
		down := l.Silent(m.now) && l.Room(m.now, l.Target()) > 0
		if needed > 0 && !down {
			link = l
			needed--
		}
	}
	if needed > 0 {
		return m.peers[len(m.peers)-1]
	}
	return link
}

// resumeWaiting computes the room for this iteration, and offers it to the groups that have waited longest.
func (m *mux) resumeWaiting() {
	if m.probingSince < m.now {
		m.record(m.now, measure.ProbingMicroseconds, int(time.Duration(m.now-m.probingSince).Microseconds()))
	}
	m.probingSince = smr.Never
	for id := range m.links {
		l := &m.links[id]
		m.setRoom(smr.NodeID(id), l.Room(m.now, l.sendDelay()))
	}
	m.proposalRoom = 0 // The senders must not overtake the waiting proposers.
	m.resumeElections()
	for _, l := range m.peers {
		m.resume(&l.senders, &l.room)
	}
	m.proposalRoom = math.MaxInt
	if l := m.quorumLink(); l != nil {
		m.proposalRoom = l.Room(m.now, l.Target())
		if m.now < m.pausedUntil {
			m.proposalRoom = 0
		}
		m.excess = l.Window() / 3
		m.entryLimit = l.Window() * windowsPerRound / max(m.proposers.Len(), windowsPerRound)
	}
	for n := m.proposers.Len(); n > 0 && m.proposalRoom > m.roomNeeded(*m.proposers.Front()); n-- {
		m.resumeFirst(&m.proposers)
	}
	if m.proposers.Len() > 0 {
		m.proposalRoom = 0 // Small entries must not keep a large one waiting.
	}
}

// roomNeeded returns the room that g waits for. Cutting its entry to the room of the moment would leave ever
// smaller batches, and sending it at once would delay the heartbeats behind it for too long.
func (p *pacing) roomNeeded(g *Group) int {
	return max(min(len(g.inbound), p.entryLimit)-p.excess, 0)
}

// resume advances waiting groups until they have used up the room. A group that needs more joins the
// end of the list.
func (m *mux) resume(w *waitList, room *int) {
	for n := w.Len(); n > 0 && *room > 0; n-- {
		m.resumeFirst(w)
	}
}

func (m *mux) resumeFirst(w *waitList) {
	g := w.Pop()
	w.listed[g.index] = false
	g.advance()
	m.noteRefusals(g)
	m.agenda.Wake(g.index) // It must also respond and set its timer.
}

// noteRefusals makes a group that has just advanced wait for each link that had no room for its data.
func (p *pacing) noteRefusals(g *Group) {
	for id := range p.budgets {
		if b := &p.budgets[id]; b.Refused {
			b.Refused = false
			g.Core.Probes.Hit(probe.GroupsSenderWaits)
			p.links[id].senders.add(g)
		}
	}
}

// pauseForUnsent ends the proposals of an iteration.
func (m *mux) pauseForUnsent() {
	unsent := int64(m.unsent)
	m.unsent = 0
	if unsent <= 0 {
		return
	}
	if l := m.quorumLink(); l != nil {
		m.pausedUntil = m.now + smr.Time(unsent*int64(time.Second)/l.Capacity())
	}
}

// resumeAt returns when a waiting group can continue.
func (m *mux) resumeAt() smr.Time {
	at := smr.Never
	if m.proposers.Len() > 0 {
		at = m.now
		if l := m.quorumLink(); l != nil {
			needed := min(l.Duration(m.roomNeeded(*m.proposers.Front())), l.Target())
			at = max(l.Await(l.Target()-needed), m.pausedUntil)
			if l.Probing() {
				m.probingSince = m.now
			}
		}
	}
	if m.elections.waiting.Len() > 0 {
		at = min(at, m.nextRefill())
	}
	for _, l := range m.peers {
		if l.senders.Len() > 0 {
			at = min(at, l.Await(l.sendDelay()))
		}
	}
	return max(at, m.now)
}

// roomFor returns the size that the next entry of g should not exceed, or 0 if it must wait.
func (p *pacing) roomFor(g *Group) int {
	switch {
	case g.rd.Leader != g.id:
		return math.MaxInt // It refuses the commands at once.
	case g.proposed.Used() >= g.proposed.Limit():
		return 0 // Its next commit resumes it.
	case p.proposalRoom <= p.roomNeeded(g):
		g.Core.Probes.Hit(probe.GroupsProposalWaits)
		p.proposers.add(g)
		return 0
	}
	return max(p.proposalRoom, p.entryLimit, leastBatch)
}

// noteProposal records that g has proposed an entry of the given size.
func (p *pacing) noteProposal(g *Group, bytes int) {
	p.proposalRoom -= bytes + entryOverhead
	p.unsent += bytes
	g.proposed.Use(g.proposed.Used() + bytes)
}
