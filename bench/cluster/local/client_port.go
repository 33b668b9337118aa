package local

import (
	"math"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// maxSegment is the most bytes of requests or responses that cross a network interface together, unless a
// single one is larger.
const maxSegment = 64 << 10

// clientPort carries the traffic between a replica and its clients under a cost model. A response
// leaves when the work before it is done, and both directions share the replica's network interface
// with the messages of its peers. As with TCP, a backlog waits outside the interface, so that it does
// not hold up heartbeats.
type clientPort struct {
	node   *node
	period *measure.Period
	wake   netsim.Waker

	requests *mailbox.Box // where clients send; nil if the bandwidth is unlimited
	taken    []byte       // requests from that box that have not reached the replica
	arriving int          // the bytes at the start of taken that the interface is receiving
	arrival  smr.Time     // when it has received them
	blocked  bool         // the replica's mailbox had no room for them

	sending cluster.DelayQueue // responses on the interface
	backlog cluster.DelayQueue // responses that wait until sending has room
	window  int                // the bytes that the interface transfers in a millisecond
	bound   int                // on the bytes of all responses; further ones are dropped and counted
}

func newClientPort(n *node, o *Options, wake netsim.Waker) *clientPort {
	p := &clientPort{node: n, period: o.Measured, wake: wake, window: math.MaxInt, bound: cluster.AnswerBound(&o.Clients)}
	if rate := o.Cost.Bandwidth; rate > 0 {
		p.requests = mailbox.New(4<<10, cluster.CommandBound)
		p.window = int(min(rate/1000, math.MaxInt32))
	}
	return p
}

// target returns where clients send their requests to n.
func (n *node) target(wake netsim.Waker) client.Target {
	if n.front != nil && n.front.requests != nil {
		return client.Target{Box: n.front.requests, Wake: n.front.wake}
	}
	return client.Target{Box: n.box, Wake: wake}
}

// Turn implements [driver.Actor].
func (p *clientPort) Turn(now smr.Time) (wake smr.Time) {
	wake = p.sending.Deliver(now)
	for p.backlog.Size() > 0 && p.hasRoom(now) {
		due, data, to := p.backlog.Pop()
		wake = min(wake, p.transmit(max(now, due), data, to))
	}
	p.backlog.Compact()
	if p.requests != nil {
		wake = min(wake, p.receive(now))
	}
	return wake
}

// share returns how many bytes of clients may be queued in a direction of the interface that holds the given
// bytes of peers. A fixed amount does not suit a slow interface. At 200 kB/s, maxSegment would delay every vote
// by more than an election timeout, and the window alone would leave clients almost nothing beside busy peers.
func (p *clientPort) share(ofPeers int) int { return max(p.window, min(ofPeers, maxSegment)) }

// hasRoom reports whether the interface accepts more responses.
func (p *clientPort) hasRoom(now smr.Time) bool {
	responses := p.sending.Size()
	if responses < p.window {
		return true
	}
	queued, _ := p.node.cpu.Queued(now)
	return responses < p.share(queued-responses)
}

// receive passes the requests that have arrived to the replica, and returns when the next ones arrive.
func (p *clientPort) receive(now smr.Time) smr.Time {
	n := p.node
	if p.arriving > 0 {
		if now < p.arrival {
			return p.arrival
		}
		if p.blocked = !n.box.Append(p.taken[:p.arriving], nil); p.blocked {
			return smr.Never
		}
		p.taken, p.arriving = p.taken[p.arriving:], 0
		n.cluster.driver.Waker(int(n.id - 1)).Wake()
	}
	if len(p.taken) == 0 {
		if p.taken = p.requests.Swap(); len(p.taken) == 0 {
			return smr.Never
		}
	}
	_, fromPeers := n.cpu.Queued(now)
	segment := min(p.share(fromPeers), maxSegment)
	p.arriving = cluster.FirstCommands(p.taken, segment, segment)
	p.arrival = n.cpu.FromClient(now, p.arriving, p.period.From(), p.period.To())
	return p.arrival
}

// resume is called after an iteration of the replica, which may have emptied its mailbox.
func (p *clientPort) resume() {
	if p.blocked {
		p.wake.Wake()
	}
}

// transmit queues responses on the interface, and returns when they have been sent.
func (p *clientPort) transmit(ready smr.Time, data []byte, to replica.Answers) smr.Time {
	sent := p.node.cpu.ToClient(ready, len(data), p.period.From(), p.period.To())
	p.sending.Add(sent, data, to)
	return sent
}

// portAnswers sends a replica's responses to one worker through a clientPort.
type portAnswers struct {
	*clientPort
	to replica.Answers
}

// Send implements [replica.Answers].
func (a portAnswers) Send(data []byte) {
	if a.sending.Size()+a.backlog.Size()+len(data) > a.bound {
		a.node.cluster.Overflowed.Add(1)
		return
	}
	segment := min(a.window, maxSegment)
	for ready := a.node.cpu.Now(); len(data) > 0; {
		n := len(data)
		if n > segment {
			for n = command.AnswerLen(data); n < segment && n+command.AnswerLen(data[n:]) <= segment; {
				n += command.AnswerLen(data[n:])
			}
		}
		if a.backlog.Size() == 0 && a.hasRoom(ready) {
			a.transmit(ready, data[:n], a.to)
		} else {
			a.backlog.Add(ready, data[:n], a.to)
		}
		data = data[n:]
	}
	a.wake.Wake()
}

// chargeAnswers returns the path from n to a worker, with a delay if work takes simulated time.
func (n *node) chargeAnswers(to replica.Answers) replica.Answers {
	if n.front == nil {
		return to
	}
	return portAnswers{n.front, to}
}

// dropAnswers drops the responses that n has not sent when it crashes.
func (n *node) dropAnswers(now smr.Time) {
	if n.cpu != nil {
		n.cpu.Reset(now)
	}
	if p := n.front; p != nil {
		p.sending.Deliver(now)
		p.sending.Clear()
		p.backlog.Clear()
	}
}

// dropRequests discards the requests that were sent to n while it was down.
func (n *node) dropRequests() {
	n.box.Swap()
	if p := n.front; p != nil && p.requests != nil {
		p.requests.Swap()
		p.taken, p.arriving, p.blocked = nil, 0, false
	}
}
