package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// sendMessages builds the outgoing messages. The items for one peer share a message where possible.
// Only requests and fetched instances wait for the window. The other items are small, and each of them
// follows from one that did wait.
func (c *replica) sendMessages(rd *smr.Ready) {
	c.out.rewind()
	for _, to := range c.others {
		p := &c.peers[to]
		for encoded := c.nextReply(p); encoded != nil; encoded = c.nextReply(p) {
			c.put(rd, to, kindOf(op(encoded[0])), encoded, nil)
		}
		for p.notices.Len() > 0 {
			if in := c.lookup(p.notices.Pop()); in != nil {
				c.putItem(rd, to, smr.Replication, &item{op: opCommit, flags: flagIf(in.noop, flagNoop), id: in.id}, nil, in.deps)
			}
		}
		c.sendFetches(rd, to)
		c.sendWindow(rd, to)
		if p.report {
			c.sendReport(rd, to)
		}
		if c.out.size() > 0 || p.owed {
			c.finishMessages(rd, to)
		}
		if p.wantsSnapshot && p.alive && c.appliedIndex > p.index {
			rd.SnapshotTo = append(rd.SnapshotTo, c.cfg.Peers[to])
		}
	}
}

// kindOf returns the kind of an item that is sent for the first time. Recovery counts as catch-up.
func kindOf(o op) smr.Kind {
	if o <= opAccepted {
		return smr.Replication
	}
	return smr.CatchUp
}

// contents sums up the items of one message by their kinds.
type contents struct {
	has        [smr.Kinds]bool
	entryBytes [smr.Kinds]int
}

// kind returns the kind of the whole message. Its entries take precedence over the small items that
// travel with them.
func (c *contents) kind() smr.Kind {
	switch {
	case c.entryBytes[smr.CatchUp] > c.entryBytes[smr.Replication]:
		return smr.CatchUp
	case c.has[smr.Replication]:
		return smr.Replication
	case c.has[smr.Heartbeat] && !c.has[smr.CatchUp]:
		return smr.Heartbeat
	}
	return smr.CatchUp // This includes a message without items, which echoes lost messages or fetched entries.
}

// sendWindow sends requests and fetched instances while the window has room. If both kinds wait, each
// gets half of the link.
func (c *replica) sendWindow(rd *smr.Ready, to int) {
	p := &c.peers[to]
	for {
		var in *instance
		for p.requests.Len() > 0 {
			in = c.awaited(to, p.requests.Front())
			if in != nil {
				break
			}
			p.unsent -= int(p.requests.Pop().size)
		}
		hasFetch := p.toServe.Len() > 0
		switch {
		case in == nil && !hasFetch:
			return
		case p.link.InFlight()+c.out.size() >= c.window(to):
			return
		case in == nil || (p.credit > 0 && hasFetch):
			served := c.serve(rd, to, p.toServe.Pop())
			p.credit = max(p.credit-served, -c.cfg.MaxFrame)
		default:
			r := p.requests.Pop()
			p.unsent -= int(r.size)
			p.credit = min(p.credit+int(r.size)+maxHeader, c.cfg.MaxFrame)
			c.sendRequest(rd, to, r, in)
		}
	}
}

func (c *replica) sendRequest(rd *smr.Ready, to int, r request, in *instance) {
	p, a, kind := &c.peers[to], in.attempt, kindOf(r.op)
	if r.tries > 0 {
		kind = smr.CatchUp
	}
	var carried *instance
	if carries(to, r.op, in) {
		carried = in
		in.holders.Add(to)
		if r.op != opPreAccept { // The peer has missed the request that first carried the entry.
			kind = smr.CatchUp
		}
	}
	it := item{op: r.op, id: r.id, ballot: r.ballot}
	switch r.op {
	case opPreAccept:
		it.ballot = 0
		c.putItem(rd, to, kind, &it, carried, in.initial)
	case opRecover:
		c.putItem(rd, to, kind, &it, nil)
	case opValidate:
		it.flags = flagIf(c.isStrong(a), flagStrong)
		c.putItem(rd, to, kind, &it, carried, a.deps)
	case opAccept:
		it.flags = flagIf(a.noop, flagNoop)
		c.putItem(rd, to, kind, &it, carried, a.deps)
	}
	r.seq = p.link.Seq() + 1
	r.tries = min(r.tries+1, 4*promptTries)
	p.asked.Push(r)
}

// reportToAll makes the next Ready send this replica's progress to all peers.
func (c *replica) reportToAll() {
	for i := range c.peers {
		c.peers[i].report = true
	}
}

func (c *replica) sendReport(rd *smr.Ready, to int) {
	c.peers[to].report = false
	if d := &c.durable; d.floor.sum() > 0 {
		c.putItem(rd, to, smr.Heartbeat, &item{op: opMarks}, nil, d.floor, d.sealed, d.settled, c.known)
	}
	it := item{op: opProgress, ballot: roles.Ballot(c.appliedIndex), other: roles.Ballot(c.baseIndex)}
	c.putItem(rd, to, smr.Heartbeat, &it, nil, c.committed, c.executed, c.known, c.base)
}

// putItem adds an item to the messages for a peer. If in is not nil, it sends its entry too.
func (c *replica) putItem(rd *smr.Ready, to int, kind smr.Kind, it *item, in *instance, vectors ...vector) {
	const flagsAt = 1
	c.encoded = appendItem(c.encoded[:0], it, vectors...)
	if size := len(c.encoded); in != nil && maxHeader+size+in.size() > c.cfg.MaxFrame {
		// The dependencies in a large cluster do not fit next to an entry of the maximum size.
		c.encoded = appendItem(c.encoded, &item{op: opEntry, flags: flagEntry, id: in.id})
		c.put(rd, to, kind, c.encoded[size:], in)
		c.encoded = c.encoded[:size]
		in = nil
	}
	c.encoded[flagsAt] |= flagIf(in != nil, flagEntry)
	c.put(rd, to, kind, c.encoded, in)
}

// put is like putItem for an encoded item.
func (c *replica) put(rd *smr.Ready, to int, kind smr.Kind, encoded []byte, in *instance) {
	size := len(encoded)
	if in != nil {
		size += in.size()
	}
	tooLarge := c.out.size()+size > c.peers[to].link.Chunk()
	needsOwnMessage := in != nil && !c.out.takes(in)
	if c.out.size() > 0 && (tooLarge || needsOwnMessage) {
		c.send(rd, to)
	}
	c.out.items = append(c.out.items, encoded...)
	if in != nil {
		c.out.addEntry(in)
		c.contents.entryBytes[kind] += in.size()
	}
	c.contents.has[kind] = true
}

// finishMessages sends the last message of this Ready to a peer. Only that one has the new echoes and
// the new committed prefix, because they must not overtake the items that they cover.
func (c *replica) finishMessages(rd *smr.Ready, to int) {
	p := &c.peers[to]
	h := &p.header
	h.echo = p.received
	h.served = p.received
	h.committed = c.committed[c.self]
	if p.replies.Len() > 0 {
		h.echo = p.replies.Front().after
	}
	if p.toServe.Len() > 0 {
		h.served = p.toServe.Front().after
	}
	c.send(rd, to)
	p.owed = false
}

func (c *replica) send(rd *smr.Ready, to int) {
	p := &c.peers[to]
	p.header.seq = p.link.Seq() + 1
	p.header.flags = uint64(flagIf(c.cfg.NonVoter, fromNonVoter) | flagIf(c.healthy, fromHealthy) |
		flagIf(c.donor == to, wantsSnapshot) | flagIf(p.slow, toSlow) | flagIf(c.detector.Blocked(), fromBlocked))
	head, body, place := c.out.finish(c.n, &p.header)
	size := len(head) + len(body)
	c.pacer.Sent(c.now, to, size)
	p.link.Send(c.now, size)
	rd.Frames = append(rd.Frames, smr.Frame{To: c.cfg.Peers[to], Kind: c.contents.kind(), Head: head, Body: body, Place: place})
	c.contents = contents{}
}
