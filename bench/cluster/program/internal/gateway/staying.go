package gateway

import (
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
)

// An application's driver keeps its connection until a request fails. With [Traits.ClientsStay], the clients therefore
// stay with their node while it claims to lead and acknowledges their writes, even if another node claims to lead too.

// service is how the leader has treated the deciding requests since it was announced; see [Gateway.decidesStay].
type service struct {
	askedAt   smr.Time // when it was first asked after its latest acknowledgement; 0 if it was not
	hasFailed bool     // it has failed or refused a request since then
	servedAt  smr.Time // when the latest-sent of the clients' acknowledged requests was sent
	typical   smr.Time // the running mean of its response times
}

// leastStay keeps the clients from moving in a busy loop between two nodes that both fail.
const leastStay = smr.Time(25 * time.Millisecond)

// decidesStay reports whether the fate of r shows if the leader serves the clients. A read does that only in a load
// without writes, because a node that cannot write may still read.
func (c *Gateway) decidesStay(r *Request) bool {
	if !c.traits.ClientsStay || r.to != c.CurrentLeader || r.term != c.Term {
		return false
	}
	mix := &c.Opts.Clients.Mix
	onlyReads := mix.HasReads() && !mix.HasWrites()
	return r.Op != command.Read || onlyReads && r.IsFromClient()
}

// noteAsked is called when a request is sent.
func (c *Gateway) noteAsked(r *Request) {
	if c.decidesStay(r) {
		c.service.beginWait(r.Call)
	}
}

func (s *service) beginWait(now smr.Time) {
	if s.askedAt == 0 {
		s.askedAt = now
	}
}

// noteServed is called when a request has taken effect.
func (c *Gateway) noteServed(r *Request) {
	if !c.decidesStay(r) {
		return
	}
	s := &c.service
	s.askedAt, s.hasFailed = 0, false
	s.typical += (r.Return - r.Call - s.typical) / 16
	if r.IsFromClient() {
		s.servedAt = max(s.servedAt, r.Call)
	}
}

// noteFailed is called when a request has ended with an error.
func (c *Gateway) noteFailed(r *Request) {
	if c.decidesStay(r) {
		c.service.hasFailed = true
		c.chooseLeader()
	}
}

// notePaused is called when a node is paused or resumed. It gets no requests meanwhile, so its silence begins with the pause.
func (n *Node) notePaused() {
	switch c := n.cluster; {
	case n != c.CurrentLeader:
	case n.Paused():
		c.service.beginWait(c.Now())
	default:
		c.service.askedAt = 0
	}
}

// ServedUntil returns a time until which the leader has acknowledged the requests of the clients, or 0 if it has
// acknowledged none.
func (c *Gateway) ServedUntil() smr.Time { return c.service.servedAt }

// leavesFor reports whether the clients leave a leader that still claims to lead for a rival that does so too.
func (c *Gateway) leavesFor(rival *Node) bool {
	leader, s, now := c.CurrentLeader, &c.service, c.Now()
	if rival.Paused() || rival.PolledTerm < leader.PolledTerm || now < leader.servesSince+leastStay {
		return false
	}
	patience := c.Opts.Clients.Timeout
	if rival.PolledTerm > leader.PolledTerm {
		limitOfOutage := max(c.Opts.Clients.OutageLimit, outage.Responses*s.typical)
		patience = min(patience, limitOfOutage)
	}
	isSilent := s.askedAt != 0 && now-s.askedAt >= patience
	return s.hasFailed || isSilent
}
