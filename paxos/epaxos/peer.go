package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Every message has a number, and echoes the last message of its receiver whose requests have been
// answered. A request that is echoed but not answered was lost or refused, or its reply was lost.
// Nothing else causes a retransmission, so a slow link or a slow disk causes none.

const (
	// maxQueued limits the replies that wait for the disk or for one link. Further ones are dropped.
	maxQueued = 4 * maxOpen
	// promptTries is how often a request is sent without a pause.
	promptTries = 4
)

// request is a request of this replica. It is encoded when it is sent, unless it is obsolete by then.
type request struct {
	op     op
	tries  uint8 // how often it was sent
	size   int32 // of the entry that it is expected to carry
	id     smr.Instance
	ballot roles.Ballot
	seq    uint64 // the message that carried it
}

// reply is an encoded reply that waits for the log.
type reply struct {
	size    int
	barrier uint64 // the Ready that must be durable
	after   uint64 // the peer's message before the one with the request
}

// fetchRequest is a peer's fetch that waits for the link.
type fetchRequest struct {
	id    smr.Instance
	holds bool   // the peer has the entry
	after uint64 // as in reply
}

// peer is what this replica knows about another one. It also has one for itself, for its own votes.
type peer struct {
	// What the peer has reported.
	nonVoter            bool   // it has lost its log; this is never reset
	healthy             bool   // a majority responds to it
	wantsSnapshot       bool   // it has chosen this replica as its donor
	findsSlow           bool   // it finds this replica slow
	index               uint64 // its applied index
	committed, executed vector // its prefixes, by owner
	floor, sealed       vector // its durable marks

	// Its condition. Only a tick or a broken connection makes it worse.
	alive      bool     // the failure detector hears it
	slow       bool     // the failure detector excludes it
	responsive bool     // echoedAt is recent, so its disk and both directions of the link work
	echoedAt   smr.Time // when a message with a new echo last arrived
	late       bool     // it has made a proposal wait for too long, so the fast path does not wait for it

	// This replica's requests.
	link     flow.Link
	header   header                   // of the last message sent
	requests fifo.Queue[request]      // waiting for the window
	unsent   int                      // the bytes of their entries
	asked    fifo.Queue[request]      // sent and not echoed
	paused   fifo.Queue[request]      // lost repeatedly, and waiting for a tick
	notices  fifo.Queue[smr.Instance] // commits that the next Ready announces
	toFetch  fifo.Queue[smr.Instance] // fetches that the next Ready sends
	fetches  fifo.Queue[request]      // sent and not served

	// The peer's requests.
	received uint64                   // the number of its last message
	replies  fifo.Queue[reply]        // waiting for the disk, in the order of their barriers
	encoded  fifo.Queue[byte]         // the items of replies
	toServe  fifo.Queue[fetchRequest] // waiting for the window
	credit   int                      // how many bytes of fetched entries are sent before the next request
	owed     bool                     // it should get an echo now
	report   bool                     // it should get this replica's progress now
}

// votes reports whether a vote of the peer can be expected soon.
func (p *peer) votes() bool { return p.responsive && !p.nonVoter && !p.slow }

// reply queues a reply, which is sent when all votes so far are durable.
func (c *replica) reply(to int, it *item, vectors ...vector) {
	p := &c.peers[to]
	if to != c.self && p.replies.Len() >= maxQueued {
		return
	}
	c.encoded = appendItem(c.encoded[:0], it, vectors...)
	p.encoded.Push(c.encoded...)
	p.replies.Push(reply{size: len(c.encoded), barrier: c.barrier, after: p.received})
}

// nextReply removes and returns the first reply to a peer if it may be sent, and otherwise nil. The
// result is valid until the next reply is queued.
func (c *replica) nextReply(p *peer) []byte {
	if p.replies.Len() == 0 || p.replies.Front().barrier > c.persisted {
		return nil
	}
	encoded := p.encoded.Items()[:p.replies.Pop().size]
	p.encoded.Drop(len(encoded))
	return encoded
}

// broadcast queues a request of the attempt in an instance for all peers.
func (c *replica) broadcast(o op, in *instance) {
	for _, i := range c.others {
		c.request(i, o, in)
	}
}

func (c *replica) request(to int, o op, in *instance) {
	c.enqueue(to, request{op: o, id: in.id, ballot: in.attempt.Ballot}, in)
}

func (c *replica) enqueue(to int, r request, in *instance) {
	p := &c.peers[to]
	r.size = 0
	if carries(to, r.op, in) {
		r.size = int32(in.size())
	}
	p.requests.Push(r)
	p.unsent += int(r.size)
}

// carries reports whether a request to a peer must include the entry.
func carries(to int, o op, in *instance) bool {
	return o != opRecover && !in.attempt.noop && !in.holders.Has(to)
}

// awaited returns the instance of a request if the peer's reply is still needed, and otherwise nil.
func (c *replica) awaited(from int, r *request) *instance {
	in := c.lookup(r.id)
	if in == nil || in.attempt == nil || in.attempt.Ballot != r.ballot {
		return nil
	}
	a, needed := in.attempt, false
	switch r.op {
	case opPreAccept:
		needed = a.stage <= deciding && !a.Promises.Has(from)
	case opRecover:
		needed = a.stage != accepting && !a.Promises.Has(from)
	case opValidate:
		needed = a.stage == validating && !a.replied.Has(from)
	case opAccept:
		needed = !a.Learner.Acceptors.Has(from)
	}
	if !needed {
		return nil
	}
	return in
}

// stepEcho handles the echoes in a message. Call it after the items, which may answer the requests.
func (c *replica) stepEcho(from int, h *header) {
	p := &c.peers[from]
	if h.echo > p.link.Echo() && h.echo <= p.link.Seq() {
		c.behind = c.behind || !p.responsive
		p.echoedAt = c.now
		p.responsive = true
	}
	if h.served <= p.link.Seq() {
		c.endFetches(p, h.served)
	}
	// The echo has waited for up to two syncs, which must not count as a queue on the link.
	if !p.link.AckedAfter(c.now, h.echo, c.voteTime()) {
		return
	}
	c.pacer.Echoed(c.now, from)
	for p.asked.Len() > 0 && p.asked.Front().seq <= h.echo {
		r := p.asked.Pop()
		switch {
		case p.nonVoter || c.awaited(from, &r) == nil:
		case r.tries < promptTries:
			c.resend(from, r)
		default:
			p.paused.Push(r)
		}
	}
}

// resend queues a request again if it is still awaited.
func (c *replica) resend(to int, r request) {
	if in := c.awaited(to, &r); in != nil {
		c.reached(probe.EPaxosRetransmitted)
		in.holders.Remove(to)
		c.enqueue(to, r, in)
	}
}

// resendPaused resends paused requests, at intervals that grow to eight ticks. Such a peer probably has
// no room, and needs the link to catch up.
func (c *replica) resendPaused(to int) {
	p := &c.peers[to]
	for range p.paused.Len() {
		r := p.paused.Pop()
		interval := uint64(1) << min((r.tries-promptTries)/2, 3)
		if c.ticks%interval == 0 {
			c.resend(to, r)
		} else {
			p.paused.Push(r)
		}
	}
}

// countVoters returns how many voters satisfy counts, including this replica.
func (c *replica) countVoters(counts func(*peer) bool) (n int) {
	for i := range c.peers {
		if p := &c.peers[i]; !p.nonVoter && counts(p) {
			n++
		}
	}
	return n
}
