package program

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// The error codes of lin-kv that have their own meaning.
const (
	codeUnsupported = 10
	codeUnavailable = 11
	codeMalformed   = 12
	codeIndefinite  = 13 // Any code without a meaning has this one.
	codeAbsent      = 20
	codeMismatch    = 22
)

// definite lists the codes that mean that a request had no effect, and may be sent again.
var definite = []uint64{1, codeUnavailable, 14, 21, 30}

var successes = [...]string{command.Write: "write_ok", command.Read: "read_ok", command.CompareAndSwap: "cas_ok"}

// answer is the reply of a program or of a described server to a request.
type answer struct {
	succeeded bool
	value     []byte // that a read has returned; nil if the key is absent

	// The rest describes an error.
	code     uint64
	codeText []byte // as a program has printed it, which need not be a number
	text     []byte
	rule     string // see [described.Answer.Rule]
}

// isDefinite reports whether the answer is an error that promises that its request had no effect.
func (a *answer) isDefinite() bool { return slices.Contains(definite, a.code) }

// quotedText returns the text of an error after a colon, or "" if it has none.
func (a *answer) quotedText() string {
	if len(a.text) == 0 {
		return ""
	}
	return `: "` + excerpt(a.text) + `"`
}

// takePending removes a request from those that wait for an answer. It returns false if it has been answered before.
func (c *Cluster) takePending(id uint64) (request, bool) {
	r, ok := c.pending[id]
	delete(c.pending, id)
	return r, ok
}

// answered processes a message to a client. Its error describes the message.
func (n *node) answered(now smr.Time, m *message) error {
	c := n.cluster
	n.note("answers ", m.body)
	id, ok := m.integer("in_reply_to")
	if !ok || id > c.last || id == initID && !n.initialized {
		return errors.New("an answer that fits no request")
	}
	r, ok := c.takePending(id)
	if !ok {
		return nil
	}
	a := answer{succeeded: m.is(successes[r.Op])}
	if a.succeeded && r.Op == command.Read {
		a.value = m.field("value")
	}
	if !a.succeeded {
		a.code, _ = m.integer("code")
		a.codeText, a.text = m.field("code"), m.text("text")
		isUnsupported := a.code == codeUnsupported && r.Op != command.CompareAndSwap
		if !m.is("error") || isUnsupported || a.code == codeMalformed {
			return fmt.Errorf("an answer to a %v that lin-kv does not allow", r.Op)
		}
	}
	return n.settle(now, r, &a)
}

// settle processes the answer to a request. Its error describes the answer.
func (n *node) settle(now smr.Time, r request, a *answer) error {
	c := n.cluster
	switch {
	case a.succeeded && r.Op == command.Read:
		if err := n.readValue(now, &r, a.value); err != nil {
			return err
		}
	case a.succeeded && r.Op == command.CompareAndSwap:
		r.Found = r.Expect
	case a.succeeded:
		r.Found = consistency.Unreported
	case a.code == codeUnsupported:
		return n.replaceSwap(now, &r, a)
	case a.code == codeAbsent && r.Op != command.Write:
	case a.code == codeMismatch && r.Op == command.CompareAndSwap:
		r.Found = consistency.Unreported
	case c.isFinal(&r):
		n.keepError(now, r, a, a.isDefinite())
		c.finalFailed(&r, a)
		return nil
	case r.Op == command.Read || a.isDefinite():
		r.to.audited(&r, false)
		c.countError(&r, a)
		n.keepError(now, r, a, a.isDefinite())
		n.reject(now, &r)
		return nil
	default:
		c.countError(&r, a)
		n.keepError(now, r, a, false)
		n.giveUp(&r)
		return nil
	}
	if r.Op == command.CompareAndSwap && r.Found != 0 {
		c.swaps.executed = true
		if c.swaps.unsupported {
			return errSomeSwaps
		}
	}
	r.Return = c.tick(now)
	if c.isFinal(&r) {
		n.finalAnswered(&r)
		return nil
	}
	if !r.isAudit() {
		c.failed.persisting = false
	}
	r.to.audited(&r, true)
	n.acknowledge(&r)
	return nil
}

// giveUp handles a request whose outcome will never be known. A client resends a read by itself.
func (n *node) giveUp(r *request) {
	if r.Op == command.Read {
		return
	}
	n.observe(r)
	if r.ticket != (ticket{}) {
		n.finish(r, command.Unknown)
	}
}

// observe adds a request that the node has answered or abandoned to the history. The keys of the probes
// and of the final write have none.
func (n *node) observe(r *request) {
	switch c := n.cluster; {
	case r.Key == 0 || r.Key == c.finalKey():
	case r.damaged: // It has no version; see [Cluster.reportValues].
	case c.isMarker(r.Key) || c.isFinal(r):
		o := r.Checked(0)
		o.Node = n.id
		o.Stale = c.ObservedStale && o.OnlyReads() && !r.settled
		c.Audits = append(c.Audits, o)
	default:
		c.Observed.AddAt(r.Operation, n.id)
	}
}

// acknowledge handles a request that took effect.
func (n *node) acknowledge(r *request) {
	c := n.cluster
	value := r.Op.Do(r.Found, r.Expect, r.ID)
	if r.Key == c.contestKey() {
		n.observe(r)
		c.ending.contest.acknowledged(r, value == r.ID)
		return
	}
	if c.opts.Written != nil && value == r.ID {
		c.opts.Written(n.id, r.term < c.term)
	}
	if value == r.ID {
		c.timeWrite(r)
	}
	n.endSearch(r)
	if r.Key == 0 {
		if r.Op == command.Write {
			c.probed(r.Return, n)
		}
		return
	}
	c.totals.Commits++
	n.observe(r)
	if c.isMarker(r.Key) {
		c.markers.latest = max(c.markers.latest, r.Key)
		return
	}
	if c.isStaleGet(r.ticket) {
		n.servedStaleGet(r)
		return
	}
	mayBeStale := c.ObservedStale && r.Op == command.Read
	if value != consistency.Unreported && !mayBeStale && !r.damaged {
		c.values[r.Key] = value
		if c.sized != nil {
			c.sized.lengths[r.Key] = r.size
		}
	}
	if r.ticket != (ticket{}) {
		c.progress = r.Return
		c.countIfTooLate(r)
		if c.servers != nil && r.Op == command.Read && c.opts.Measured.Has(r.Call) {
			c.servers.reads.add(r.Found == 0)
		}
		n.responder(r).finish(r, command.Done)
	}
	if value == r.ID {
		c.audit(r.Return, n, r.Key)
	}
}

// countIfTooLate counts a measured write that a described server has answered after its client gave up.
func (c *Cluster) countIfTooLate(r *request) {
	_, clientWaits := c.sent[r.ticket]
	if c.servers != nil && !clientWaits && r.Op != command.Read && c.opts.Measured.Has(r.Call) {
		c.servers.tooLate++
	}
}

// probed handles a probe that n has acknowledged.
func (c *Cluster) probed(now smr.Time, n *node) {
	if c.probing {
		c.checkRoute(n.id)
	}
	if c.probing && c.ending != nil {
		c.ending.contest.prepare(now, n)
	}
	if n == c.leader && n.status.Role == smr.Leader {
		c.announcedAt = now
	}
	if c.leader == nil || c.stalled(now) && now-c.announcedAt > c.opts.Clients.RetryAfter { // The traffic shows no better node.
		c.presume(n)
	}
	c.probing = false
}

// finish gives the client of a request its final response, unless it has one.
func (n *node) finish(r *request, status command.Status) {
	c, cmd := n.cluster, command.Named(r.ticket.id)
	if !c.finished[cmd.Session][r.ticket.get].Add(cmd.Seq) {
		return
	}
	delete(c.sent, r.ticket)
	c.failed.finished(r.ticket, status == command.Done)
	n.respond(r, status)
}

// respond sends a response to the client of a request.
func (n *node) respond(r *request, status command.Status) {
	c, cmd := n.cluster, command.Named(r.ticket.id)
	if r.ticket.get == 1 && status == command.Done {
		// The client verifies a value that only the history knows, so it gets the initial one.
		value := c.value[:c.opts.Clients.InitialSize(0, r.Key)]
		command.PutInitial(value, r.Key)
		c.answer = command.AppendValue(c.answer[:0], uint32(n.id), cmd.Session, cmd.Seq, 0, value)
	} else {
		a := command.Answer{Status: status, From: uint32(n.id), Session: cmd.Session, Seq: cmd.Seq, Result: uint64(r.ticket.get)}
		c.answer = a.Append(c.answer[:0])
	}
	n.clients[int(cmd.Session)%len(n.clients)].Send(c.answer)
}

// notify sends a notice from the node to all clients.
func (n *node) notify(notice command.Answer) {
	c := n.cluster
	notice.From = uint32(n.id)
	c.answer = notice.Append(c.answer[:0])
	for _, to := range n.clients {
		to.Send(c.answer)
	}
}
