package readindex

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// View is the state of a core that reads depend on.
type View struct {
	// Term is the current term, or the highest ballot promised, whether or not it is durable.
	Term uint64

	// Durable is true if Term is durable, which it always is at a leader. Until then, the replica
	// sends no messages.
	Durable bool

	// Leader is the leader known to the replica, which may be the replica itself, or smr.None.
	Leader smr.NodeID

	// Serving is true at a leader whose Commit covers everything committed in earlier terms.
	Serving bool

	// Commit is the commit index.
	Commit uint64
}

// Tracker holds the pending read requests of one replica, and its part in confirming those of
// other replicas. Replicas are identified by their positions in smr.Config.Peers.
type Tracker struct {
	mode        smr.ReadMode // always a mode that needs a read index
	self        int          // this replica's position in members
	nonVoter    bool         // this replica has lost its log, and confirms no rounds
	incarnation uint64       // distinguishes this replica's tags from those before a restart
	quorum      smr.Quorum   // the voters that confirm a leader, who may include the leader
	timeout     smr.Time     // how long a request may wait
	leaseTime   smr.Time     // how long an acknowledged message supports a lease after it was sent
	withholdFor smr.Time     // how long a voter refuses to vote after hearing from a leader

	members []member   // indexed like smr.Config.Peers, including this replica
	term    uint64     // View.Term at the last Ready
	leader  smr.NodeID // View.Leader at the last Ready

	leaseless uint64 // the last term in which this replica has given up leases; see EndLease
	newQuorum bool   // the quorum has changed since the waiting requests got their read indexes

	round     uint64 // leader: the newest round of this term
	roundOpen bool   // leader: that round has not been sent to anyone, so new requests may join it

	grant message // follower: the grant with the highest term and index

	results []smr.ReadResult // for the next Ready
	heads   []byte           // the messages of the last Ready
}

// member is the state that a Tracker keeps about one replica, which may be its own.
type member struct {
	id       smr.NodeID
	requests fifo.Queue[request] // the member's requests that wait here
	pacer    pacer               // our rounds or forwarded requests to the member
	confirm  message             // the member's newest round that we have yet to answer; zero if none
	leaseEnd smr.Time            // leader: the member helps elect no other leader before this time
}

// request stands for the read requests of one replica up to a tag.
type request struct {
	tag         smr.ReadTag // the newest of these requests
	incarnation uint64      // of the replica that made them; tags are comparable only within one
	expires     smr.Time    // when the request is refused; 0 until the first Ready after its arrival
	round       uint64      // leader: the round that confirms the request; 0 if it has none yet
	index       uint64      // leader: the commit index when the request joined that round
}

// New returns the Tracker for a replica, or nil if cfg.ReadMode needs no read index. A leader is
// confirmed by enough voters to intersect every phase 1 quorum of cfg.
func New(cfg *smr.Config) *Tracker {
	if !cfg.ReadMode.NeedsIndex() {
		return nil
	}
	t := &Tracker{
		mode: cfg.ReadMode, self: cfg.Position(cfg.ID), nonVoter: cfg.NonVoter, incarnation: cfg.Seed,
		quorum:  cfg.ConfirmationQuorum(cfg.InitialMembership()),
		timeout: 2 * cfg.ElectionMax, leaseTime: cfg.LeaseTime(), withholdFor: cfg.ElectionMin,
		members: make([]member, len(cfg.Peers)),
	}
	for i, id := range cfg.Peers {
		t.members[i] = member{id: id, pacer: newPacer(cfg)}
	}
	return t
}

// SetQuorum changes the replicas that confirm a leader and support its lease. It applies to waiting
// requests too, whose read indexes rise to the commit index of the next Ready: the new quorum cannot
// rule out that the earlier voters have committed more. SetQuorum does nothing if t is nil.
func (t *Tracker) SetQuorum(q smr.Quorum) {
	if t != nil && q != t.quorum {
		t.quorum = q
		t.newQuorum = true
	}
}

// Request implements smr.ReadIndexer.RequestRead. It panics if t is nil.
func (t *Tracker) Request(tag smr.ReadTag) {
	if t == nil {
		panic("readindex: a read was requested, but Config.ReadMode needs no read index")
	}
	t.enqueue(t.self, tag, t.incarnation)
}

// Pending reports whether a request of any replica waits here. It is false if t is nil.
func (t *Tracker) Pending() bool {
	if t == nil {
		return false
	}
	for i := range t.members {
		if t.members[i].requests.Len() > 0 {
			return true
		}
	}
	return false
}

// enqueue adds a request of the member at position from. It extends the member's previous request
// if nothing has been sent for that one yet.
func (t *Tracker) enqueue(from int, tag smr.ReadTag, incarnation uint64) {
	q := &t.members[from].requests
	if q.Len() > 0 && q.Back().incarnation == incarnation {
		last := q.Back()
		if tag <= last.tag {
			return // repeated or overtaken: the response to the waiting request covers this one
		}
		unsent := last.expires == 0 || (t.roundOpen && last.round == t.round)
		if unsent {
			last.tag = tag
			last.round = 0
			return
		}
	}
	q.Push(request{tag: tag, incarnation: incarnation})
}

// Step handles a message from the peer at position from. If t is nil, every message is malformed.
func (t *Tracker) Step(now smr.Time, from int, head, body []byte) error {
	m, err := decode(head)
	if t == nil || err != nil || len(body) > 0 {
		return errMalformed
	}
	p := &t.members[from]
	switch m.typ {
	case msgConfirm:
		newer := m.term > p.confirm.term || (m.term == p.confirm.term && m.number > p.confirm.number)
		if newer {
			p.confirm = m
		}
	case msgConfirmed:
		if t.leads() && m.term == t.term && m.number <= p.pacer.sent {
			p.pacer.answer(now, m.number)
		}
	case msgRequest:
		t.enqueue(from, smr.ReadTag(m.number), m.incarnation)
	case msgGrant, msgRefusal:
		t.stepResponse(now, p, &m)
	}
	return nil
}

// Ready adds messages and read results to rd, and lowers rd.Deadline if necessary. A core calls it
// last, so that its own messages are sent first.
func (t *Tracker) Ready(now smr.Time, v View, rd *smr.Ready) {
	t.heads = t.heads[:0]
	rd.Reads = append(rd.Reads, t.results...)
	t.results = t.results[:0]
	changed := v.Term != t.term || v.Leader != t.leader
	if changed {
		t.enter(v)
	}
	for i := range t.members {
		if i != t.self && !v.Durable {
			continue
		}
		t.answerRound(&t.members[i], rd)
		if q := &t.members[i].requests; changed || !t.handles(i) {
			t.refuse(i, q.Len(), rd)
		} else if q.Len() > 0 {
			t.expire(now, i, rd)
		}
	}
	switch {
	case t.leads() && v.Serving:
		t.lead(now, v.Commit, rd)
	case !t.leads() && v.Durable:
		t.forward(now, rd)
	}
	for i := range t.members {
		if q := &t.members[i].requests; q.Len() > 0 && t.handles(i) {
			rd.Deadline = min(rd.Deadline, q.Front().expires)
		}
	}
}

// enter forgets the rounds and the lease when the term or the leader has changed.
func (t *Tracker) enter(v View) {
	t.term = v.Term
	t.leader = v.Leader
	t.round = 0
	t.roundOpen = false
	for i := range t.members {
		t.members[i].pacer.reset()
		t.members[i].leaseEnd = 0
	}
}

func (t *Tracker) leads() bool { return t.leader == t.members[t.self].id }

// handles reports whether this replica can obtain a read index for the member at position i.
func (t *Tracker) handles(i int) bool {
	if t.leads() {
		return true
	}
	return i == t.self && t.mode == smr.ReadFollower && t.leader != smr.None
}

// expire starts the timeouts of a member's new requests, and refuses those that have timed out.
func (t *Tracker) expire(now smr.Time, i int, rd *smr.Ready) {
	requests := t.members[i].requests.Items()
	for k := len(requests) - 1; k >= 0 && requests[k].expires == 0; k-- {
		requests[k].expires = now + t.timeout
	}
	n := 0
	for n < len(requests) && now >= requests[n].expires {
		n++
	}
	t.refuse(i, n, rd)
}

// refuse refuses the n oldest requests of the member at position i.
func (t *Tracker) refuse(i, n int, rd *smr.Ready) { t.resolve(i, n, msgRefusal, rd) }

// resolve removes the n oldest requests of the member at position i, and responds with msgGrant or
// msgRefusal. One response covers consecutive requests of the same incarnation.
func (t *Tracker) resolve(i, n int, response messageType, rd *smr.Ready) {
	p := &t.members[i]
	requests := p.requests.Items()[:n]
	for k, r := range requests {
		if k+1 < n && requests[k+1].incarnation == r.incarnation {
			continue
		}
		m := message{typ: response, number: uint64(r.tag), incarnation: r.incarnation}
		if response == msgGrant {
			m.term = t.term
			m.index = r.index
		}
		if i == t.self {
			rd.Reads = append(rd.Reads, m.result())
		} else {
			t.send(p, &m, rd)
		}
	}
	p.requests.Drop(n)
}

// result converts a grant or a refusal.
func (m *message) result() smr.ReadResult {
	return smr.ReadResult{Tag: smr.ReadTag(m.number), Index: m.index, Refused: m.typ == msgRefusal}
}

// send adds a message to rd.
func (t *Tracker) send(to *member, m *message, rd *smr.Ready) {
	at := len(t.heads)
	t.heads = m.encode(t.heads)
	rd.Frames = append(rd.Frames, smr.Frame{To: to.id, Kind: smr.Read, Head: t.heads[at:len(t.heads):len(t.heads)]})
}

// sendPaced sends a round or a forwarded request if it is due, and reports whether it was. It
// lowers rd.Deadline to the time of the next attempt.
func (t *Tracker) sendPaced(now smr.Time, to *member, m *message, rd *smr.Ready) (sent bool) {
	sent = now >= to.pacer.due(m.number)
	if sent {
		to.pacer.send(now, m.number)
		t.send(to, m, rd)
	}
	rd.Deadline = min(rd.Deadline, to.pacer.due(m.number))
	return sent
}
