package gateway

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// The error codes of lin-kv that have their own meaning.
const (
	CodeUnsupported = 10
	CodeUnavailable = 11
	CodeMalformed   = 12
	CodeIndefinite  = 13 // Any code without a meaning has this one.
	CodeAbsent      = 20
	CodeMismatch    = 22
)

// definite lists the codes that mean that a request had no effect, and may be sent again.
var definite = []uint64{1, CodeUnavailable, 14, 21, 30}

// Answer is the reply of a program or of a described server to a request.
type Answer struct {
	Succeeded bool   // the request has had its effect
	Value     []byte // that a read has returned; nil if the key is absent

	// The rest describes an error.
	Code     uint64 // of lin-kv
	CodeText []byte // as a program has printed it, which need not be a number
	Text     []byte // for people
	Rule     string // see [described.Answer.Rule]
	IsUnsent bool   // consbench had no free connection, so the node never saw the request
	IsSilent bool   // the connection failed or timed out, so the node gave no reply
}

// isDefinite reports whether the answer is an error that promises that its request had no effect.
func (a *Answer) isDefinite() bool { return slices.Contains(definite, a.Code) }

// quotedText returns the text of an error after a colon, or "" if it has none.
func (a *Answer) quotedText() string {
	if len(a.Text) == 0 {
		return ""
	}
	return `: "` + phrase.Excerpt(a.Text) + `"`
}

// TakePending removes a request from those that wait for an answer. It returns false if it has been answered before.
func (c *Gateway) TakePending(id uint64) (Request, bool) {
	r, ok := c.pending[id]
	delete(c.pending, id)
	return r, ok
}

// Settle processes the answer to a request. Its error describes the answer.
func (n *Node) Settle(now smr.Time, r Request, a *Answer) error {
	c := n.cluster
	switch {
	case a.Succeeded && r.Op == command.Read:
		if err := n.readValue(now, &r, a.Value); err != nil {
			return err
		}
	case a.Succeeded && r.Op == command.CompareAndSwap:
		r.Found = r.Expect
	case a.Succeeded:
		r.Found = consistency.Unreported
	case a.Code == CodeUnsupported:
		return n.replaceSwap(now, &r, a)
	case a.Code == CodeAbsent && r.Op != command.Write:
	case a.Code == CodeMismatch && r.Op == command.CompareAndSwap:
		r.Found = consistency.Unreported
	case c.isFinal(&r):
		n.keepError(now, r, a, a.isDefinite())
		c.finalFailed(&r, a)
		return nil
	case r.Op == command.Read || a.isDefinite():
		r.to.audited(&r, false)
		c.countError(&r, a)
		n.keepError(now, r, a, a.isDefinite())
		n.reject(now, &r, a)
		c.noteFailed(&r)
		return nil
	default:
		c.countError(&r, a)
		n.keepError(now, r, a, false)
		n.giveUp(&r)
		c.noteFailed(&r)
		return nil
	}
	if r.Op == command.CompareAndSwap && r.Found != 0 {
		c.swaps.executed = true
		if c.swaps.unsupported {
			return errSomeSwaps
		}
	}
	r.Return = c.tick(now)
	c.noteServed(&r)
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
func (n *Node) giveUp(r *Request) {
	if r.Op == command.Read {
		return
	}
	n.observe(r)
	if r.IsFromClient() {
		n.finish(r, command.Unknown)
	}
}

// observe gives the checker a request that the node has answered or abandoned. It leaves out the keys of the probes and of
// the final write, and a damaged value, which has no version; see [Gateway.ReportValues].
func (n *Node) observe(r *Request) {
	if c := n.cluster; r.Key != 0 && r.Key != c.finalKey() && !r.damaged {
		c.checker.observe(n, *r)
	}
}

// acknowledge handles a request that took effect.
func (n *Node) acknowledge(r *Request) {
	c := n.cluster
	value := r.Op.Do(r.Found, r.Expect, r.ID)
	if r.Key == c.contestKey() {
		n.observe(r)
		if value == r.ID {
			c.Contest.Written(r.to.ID, r.ID)
		}
		return
	}
	if c.Opts.Written != nil && value == r.ID {
		c.Opts.Written(n.ID, r.term < c.Term)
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
	c.Totals.Commits++
	n.observe(r)
	if c.isMarker(r.Key) {
		c.markers.latest = max(c.markers.latest, r.Key)
		return
	}
	if c.isStaleGet(r.ticket) {
		n.servedStaleGet(r)
		return
	}
	if r.IsFromClient() {
		c.progress = r.Return
		c.countIfTooLate(r)
		if r.Op == command.Read && c.Opts.Measured.Has(r.Call) {
			c.reads.add(r.Found == 0)
		}
		n.responder(r).finish(r, command.Done)
	}
	if value == r.ID {
		c.audit(r.Return, n, r.Key)
	}
}

// countIfTooLate counts a measured write that a node has answered after its client gave up.
func (c *Gateway) countIfTooLate(r *Request) {
	_, clientWaits := c.sent[r.ticket]
	if !clientWaits && r.Op != command.Read && c.Opts.Measured.Has(r.Call) {
		c.tooLate++
	}
}

// probed handles a probe that n has acknowledged.
func (c *Gateway) probed(now smr.Time, n *Node) {
	if c.probing {
		for _, f := range c.onFirstWrite {
			f(now, n)
		}
	}
	if n == c.CurrentLeader && n.ClaimsToLead() {
		c.announcedAt = now
	}
	if c.CurrentLeader == nil || c.stalled(now) && now-c.announcedAt > c.Opts.Clients.RetryAfter { // The traffic shows no better node.
		c.Presume(n)
	}
	c.probing = false
}

// finish gives the client of a request its final response, unless it has one.
func (n *Node) finish(r *Request, status command.Status) {
	c, cmd := n.cluster, command.Named(r.ticket.id)
	if !c.finished[cmd.Session][r.ticket.get].Add(cmd.Seq) {
		return
	}
	delete(c.sent, r.ticket)
	c.checker.finished(r.ticket)
	c.failed.finished(r.ticket, status == command.Done)
	n.respond(r, status)
}

// respond sends a response to the client of a request.
func (n *Node) respond(r *Request, status command.Status) {
	c, cmd := n.cluster, command.Named(r.ticket.id)
	if r.ticket.get == 1 && status == command.Done {
		// The client verifies a value that only the history knows, so it gets the initial one.
		key := r.ticket.key
		value := c.value[:c.Opts.Clients.InitialSize(0, key)]
		command.PutInitial(value, key)
		c.answer = command.AppendValue(c.answer[:0], uint32(n.ID), cmd.Session, cmd.Seq, 0, value)
	} else {
		a := command.Answer{Status: status, From: uint32(n.ID), Session: cmd.Session, Seq: cmd.Seq, Result: uint64(r.ticket.get)}
		c.answer = a.Append(c.answer[:0])
	}
	n.clients[int(cmd.Session)%len(n.clients)].Send(c.answer)
}

// notify sends a notice from the node to all clients.
func (n *Node) notify(notice command.Answer) {
	c := n.cluster
	notice.From = uint32(n.ID)
	c.answer = notice.Append(c.answer[:0])
	for _, to := range n.clients {
		to.Send(c.answer)
	}
}

// ReportLateWrites warns of the writes that [Gateway.countIfTooLate] has counted.
func (c *Gateway) ReportLateWrites(o *cluster.Outcome) {
	if c.tooLate > 0 {
		o.Warn(result.WarnRemark, fmt.Sprintf("the servers answered %s of the writes only after the clients had given up on them, "+
			"because the leader had changed or --timeout had passed: those writes count as never acknowledged",
			workload.Count(c.tooLate)))
	}
}
