package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// Step implements smr.Core.
func (c *replica) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return c.StepParts(now, from, frame, nil)
}

// StepParts implements smr.Gatherer.
func (c *replica) StepParts(now smr.Time, sender smr.NodeID, head, body []byte) error {
	from, m := c.cfg.Position(sender), &c.in
	if from < 0 || from == c.self {
		return malformed("%v is not a peer", sender)
	}
	if err := m.decode(head, body, false, &c.peerMemory); err != nil {
		return err
	}
	defer m.release()
	if m.n != c.n {
		m.reject(&c.peerMemory)
		return malformed("the message is from a cluster of %d replicas, not %d", m.n, c.n)
	}
	for i := range m.items {
		if it := &m.items[i]; it.op == opPreAccept && it.id.Owner(c.n) != from {
			m.reject(&c.peerMemory)
			return malformed("%v does not own instance %s", sender, it.id.Name(c.cfg.Peers))
		}
	}
	c.now = now
	p := &c.peers[from]
	if !p.alive {
		p.alive = true
		c.countPeers()
	}
	p.nonVoter = p.nonVoter || m.flags&fromNonVoter != 0
	p.healthy = m.flags&fromHealthy != 0
	p.wantsSnapshot = m.flags&wantsSnapshot != 0
	p.findsSlow = m.flags&toSlow != 0
	replies := p.replies.Len()
	for i := range m.items {
		c.handle(from, &m.items[i])
	}
	c.detector.NoteBlocked(from, m.flags&fromBlocked != 0)
	c.detector.Heard(now, from, p.index, !p.nonVoter)
	// The peer needs an echo soon if a message is missing, or if entries without a reply fill its window.
	gap := p.received != 0 && m.seq > p.received+1
	unanswered := len(m.entries) > 0 && p.replies.Len() == replies
	p.owed = p.owed || gap || unanswered
	p.received = m.seq
	p.committed[from] = max(p.committed[from], m.committed)
	c.behind = c.behind || m.committed > c.committed[from]
	c.stepEcho(from, &m.header)
	return nil
}

// hearSelf handles the replies of this replica to its own requests that have become durable.
func (c *replica) hearSelf() {
	p := &c.peers[c.self]
	for encoded := c.nextReply(p); encoded != nil; encoded = c.nextReply(p) {
		c.in.n = c.n
		if err := c.in.decodeItems(encoded); err != nil {
			panic(err)
		}
		c.handle(c.self, &c.in.items[0])
	}
}

func (c *replica) handle(from int, it *item) {
	switch it.op {
	case opProgress:
		p := &c.peers[from]
		p.index = uint64(it.ballot)
		copy(p.committed, it.vector(0, c.n))
		copy(p.executed, it.vector(1, c.n))
		c.known.raise(it.vector(2, c.n))
		c.learnBase(it.vector(3, c.n), uint64(it.other))
		c.behind = true
	case opMarks:
		c.known.raise(it.vector(3, c.n))
		c.seal(it.vector(1, c.n), it.vector(2, c.n))
		c.countMarks(from, it.vector(0, c.n), it.vector(1, c.n))
	case opLogReserve:
		c.usable = uint64(it.other)
	case opFetch:
		if p := &c.peers[from]; p.toServe.Len() < maxQueued {
			p.toServe.Push(fetchRequest{id: it.id, holds: it.has(flagHolds), after: p.received})
		}
	case opPreAccept, opAccept, opRecover, opValidate, opCommit, opEntry:
		c.handleRequest(from, it)
	default:
		if in := c.lookup(it.id); in != nil {
			c.handleReply(from, in, it)
		}
	}
}

// handleRequest handles an item that may be the first news of its instance.
func (c *replica) handleRequest(from int, it *item) {
	owner, seq := it.id.Owner(c.n), it.id.Seq(c.n)
	in := c.obtain(owner, seq)
	if in == nil {
		if seq <= c.dropped[owner] && it.op != opCommit && it.op != opEntry {
			c.reply(from, &item{op: opDiscarded, id: it.id})
		}
		return
	}
	if it.entry != nil {
		c.keep(in, it.entry)
	}
	switch it.op {
	case opPreAccept:
		if !c.peers[from].slow { // A vote would make conflicting entries wait for a slow owner.
			c.preAccept(from, in, it.vectors)
		}
	case opAccept:
		c.accept(from, in, it.ballot, it.has(flagNoop), it.vectors)
	case opRecover:
		c.promise(from, in, it.ballot)
	case opValidate:
		c.validate(from, in, it.ballot, it.vectors, it.has(flagStrong))
	case opCommit:
		c.learn(from, in, it.has(flagNoop), it.vectors)
	case opEntry:
		if in.attempt != nil {
			c.chooseValue(in.attempt)
		}
	}
}

// learn handles the news that an instance is committed.
func (c *replica) learn(from int, in *instance, noop bool, deps vector) {
	switch {
	case in.isCommitted():
	case noop || in.hasEntry():
		if in.attempt != nil && in.attempt.stage == preparing {
			c.reached(probe.EPaxosRecoverCommitted)
		}
		c.commit(in, noop, deps, smr.SlowPath)
	case c.relayFor(from) == from: // Otherwise catchUp fetches it.
		c.fetch(from, in)
	}
}

func (c *replica) handleReply(from int, in *instance, it *item) {
	switch it.op {
	case opPreAccepted:
		c.preAccepted(from, in, it.vectors)
	case opAccepted:
		c.accepted(from, in, it.ballot)
	case opPromise:
		c.promised(from, in, it)
	case opValidated:
		c.validated(from, in, it.ballot, verdict(it.other), it.vectors)
	case opReject:
		in.rival = max(in.rival, it.other)
		c.giveWay(from, in, it.other)
	case opDiscarded:
		c.discardedBy(from, in)
	}
}
