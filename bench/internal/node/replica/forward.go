package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
)

// This file has the follower's part of forwarding, and forward_leader.go has the leader's. See "Forwarding" in the
// package documentation.

// Forwarding lets followers forward commands to the leader. The zero value turns that off.
type Forwarding struct {
	Window int  // the maximum number of in-flight commands per session
	Always bool // the clients use followers even if they can reach the leader
}

// forwarder takes over the mailbox of a group. It removes the commands that it forwards to the leader, and adds
// those that followers have forwarded.
type forwarder struct {
	g       *Group
	mailbox Commands
	window  uint64 // the limit for sent - taken
	head    []byte // scratch; the header of a message

	unsorted []byte     // commands from the mailbox that wait for room in the window or on the link
	awaited  smr.NodeID // the leader for which they wait
	arrived  smr.Time   // the mean arrival of the commands of the last Swap

	// These fields describe the commands that this replica forwards.
	leader      smr.NodeID // their recipient, or None if there have been none since the last change of leader
	sent, taken uint64     // the bytes that were sent to it, and those that it has taken from its queue; see weight
	outgoing    []byte     // the commands of the next message
	weighed     uint64     // their weight
	askAt       smr.Time   // while the window is full: when to ask the leader again what it has taken
	nextReply   []uint64   // by replica ID: the number of its next reply
	local       []bool     // by client: the last Swap has left one of its commands to this replica

	origins
}

// newForwarder returns a forwarder that takes over the mailbox of g.
func newForwarder(g *Group) *forwarder {
	replicas := len(g.Core.Peers)
	f := &forwarder{
		g: g, mailbox: g.Commands, window: forwardWindow(&g.Core),
		nextReply: make([]uint64, replicas+1), local: make([]bool, len(g.Clients)),
	}
	f.followers = make([]follower, replicas+1)
	g.Commands = f
	return f
}

// forwardWindow returns how many bytes a follower may have on their way to the leader or in its queue. On a link with
// a known bandwidth, they delay the follower's acknowledgements by at most a quarter of the election timeout.
func forwardWindow(c *smr.Config) uint64 {
	window := min(c.Inflight, maxHeldWrites/len(c.Peers))
	if c.Bandwidth > 0 {
		const nanosecondsPerSecond = 1e9
		seconds := float64(c.ElectionMin/4) / nanosecondsPerSecond
		window = int(min(float64(window), seconds*float64(c.Bandwidth)))
	}
	return uint64(max(window, 1))
}

// Swap implements [Commands]. It returns the commands that this replica must handle itself.
func (f *forwarder) Swap() []byte {
	own := f.sort()
	f.arrived = arrivalOf(f.mailbox, smr.Never)
	if len(f.queue) == 0 {
		return own
	}
	f.arrivals.Add(min(f.arrived, f.g.host.now), len(own))
	f.arrived = f.arrivals.Mean()
	f.arrivals = mailbox.Arrivals{}
	return append(f.takeQueue(), own...)
}

// Arrived implements [timedCommands].
func (f *forwarder) Arrived() smr.Time { return f.arrived }

// sort forwards commands from the mailbox until it is empty, the window is full, or some are left to this replica.
// It returns those.
func (f *forwarder) sort() (own []byte) {
	f.review()
	for len(own) == 0 {
		if len(f.unsorted) == 0 {
			f.unsorted = f.mailbox.Swap()
		}
		before := len(f.unsorted)
		own, f.unsorted = f.split(f.unsorted)
		if len(f.unsorted) == before {
			break
		}
	}
	if len(f.outgoing) > 0 {
		f.send()
	}
	return own
}

// split forwards those commands in data that allow it, and moves the others to the start of data. It stops at a command
// for which the window has no room, and returns the rest.
func (f *forwarder) split(data []byte) (own, rest []byte) {
	g := f.g
	knowsLeader := g.rd.Leader != smr.None && g.rd.Leader != g.id && !g.membership.outside
	kept := 0
	for rest = data; len(rest) > 0; {
		session, seq, op, size, ok := command.Head(rest)
		if !ok {
			panic(g.malformed())
		}
		c := rest[:size]
		needsLeader := op != command.Get || !g.Core.ReadMode.AnyReplica()
		if knowsLeader && needsLeader && command.Via(c) == command.MayForward {
			if !f.hasRoom() {
				f.awaited = g.rd.Leader
				break
			}
			f.forward(c, op)
		} else {
			command.SetVia(c, 0)
			if op != command.Get {
				f.noteOrigin(session, command.WithoutVia(seq), g.id)
			}
			if f.leader != smr.None && needsLeader {
				f.local[int(session)%len(f.local)] = true
			}
			if kept != len(data)-len(rest) {
				copy(data[kept:], c)
			}
			kept += size
		}
		rest = rest[size:]
	}
	return data[:kept], rest
}

// hasRoom reports whether another command may be forwarded now.
func (f *forwarder) hasRoom() bool {
	if m := f.g.host.mux; m != nil {
		if link := &m.budgets[f.g.rd.Leader]; link.Bytes <= len(f.outgoing) {
			link.Refused = true // The mux resumes the group.
			return false
		}
	}
	return f.sent+f.weighed-f.taken < f.window
}

// forward adds a command to the next message for the leader.
func (f *forwarder) forward(c []byte, op command.Op) {
	g := f.g
	f.leader = g.rd.Leader
	if len(f.outgoing) > 0 && len(f.outgoing)+len(c) > f.bodyLimit() {
		f.send()
	}
	command.SetVia(c, uint8(g.id))
	f.outgoing = append(f.outgoing, c...)
	f.weighed += uint64(len(c))
	if op == command.Get { // The window must also limit the values on the way back.
		f.weighed += uint64(g.ValueSize)
	}
}

// bodyLimit returns the bytes of commands or responses that fit into a message, unless a single one is larger.
func (f *forwarder) bodyLimit() int { return f.g.Core.MaxFrame - smr.Overhead }

// send sends the outgoing commands. Without any, it asks the leader what it has taken.
func (f *forwarder) send() {
	reads := 0
	for rest := f.outgoing; len(rest) > 0 && f.g.reader != nil; {
		_, _, op, size, _ := command.Head(rest)
		if op == command.Get {
			reads += size
		}
		rest = rest[size:]
	}
	f.head = appendWords(f.head[:0], f.sent, f.sent+f.weighed)
	f.transmit(f.leader, channelForward, f.outgoing, reads)
	f.sent += f.weighed
	f.weighed = 0
	f.outgoing = f.outgoing[:0]
	f.askAt = f.g.host.now + f.g.Core.Heartbeat
}

// transmit sends f.head followed by body. That many bytes of body belong to reads that bypass the log, which are
// no part of the cost of a commit.
func (f *forwarder) transmit(to smr.NodeID, channel uint8, body []byte, reads int) {
	g := f.g
	kind := smr.Replication
	if reads > 0 && reads == len(body) {
		kind = smr.Read
	}
	g.counters.Sent(kind, len(f.head)+len(body)-reads)
	g.counters.FrameBytes[smr.Read] += uint64(reads)
	g.host.send(g.host.now, g, channel, &smr.Frame{To: to, Kind: kind, Head: f.head, Body: body})
	g.host.forwarded = true
}

// replied processes a message on channelReply, and reports whether it was well formed.
func (f *forwarder) replied(from smr.NodeID, data []byte) bool {
	g := f.g
	if len(data) < replyHeader || !areResponses(data[replyHeader:]) {
		return false
	}
	number, taken, hasLost := word(data, 0), word(data, 1), word(data, 2) != 0
	start := len(g.answers)
	g.answers = append(g.answers, data[replyHeader:]...)
	for rest := g.answers[start:]; len(rest) > 0; rest = rest[command.AnswerLen(rest):] {
		command.SetFrom(rest, uint32(g.id))
		if command.Status(rest[0]) != command.Refused && g.Measured.Has(g.host.now) {
			g.Recorded.Counters[measure.ForwardedCommands]++
		}
	}
	g.sendAnswers(g.answers[start:])
	g.answers = g.answers[:start]

	missedReply := number > f.nextReply[from]
	f.nextReply[from] = number + 1
	if from != f.leader {
		return true
	}
	if f.taken < taken && taken <= f.sent {
		f.taken = taken
	}
	if hasLost || missedReply {
		f.reportLoss()
	}
	return true
}

// areResponses reports whether data is a sequence of responses to commands.
func areResponses(data []byte) bool {
	for len(data) > 0 {
		size := command.AnswerLen(data)
		status := command.Status(data[0])
		if size == 0 || status != command.Done && status != command.Value && status != command.Refused {
			return false
		}
		data = data[size:]
	}
	return true
}

// reportLoss tells the clients that forwarded commands may get no response.
func (f *forwarder) reportLoss() {
	g := f.g
	g.notify(command.Answer{Status: command.Lost, From: uint32(g.id)})
	if g.reader != nil && !g.Core.ReadMode.AnyReplica() {
		g.notify(command.Answer{Status: command.GetsLost, From: uint32(g.id)})
	}
}

// review notices a change of leader, after which the clients must resend what was forwarded.
func (f *forwarder) review() {
	if f.leader == smr.None || f.leader == f.g.rd.Leader {
		return
	}
	f.leader = smr.None
	f.sent, f.taken = 0, 0
	clear(f.local)
	f.reportLoss()
}

// waits reports whether commands wait for room to be forwarded. f may be nil.
func (f *forwarder) waits() bool { return f != nil && len(f.unsorted) > 0 }

// advance follows the core's output in every iteration. It returns when the forwarder needs the next one.
func (f *forwarder) advance(now smr.Time) (wake smr.Time) {
	f.review()
	switch {
	case !f.waits():
		return smr.Never
	case f.awaited != f.g.rd.Leader:
		return now
	case f.leader == smr.None || f.sent-f.taken < f.window:
		return smr.Never
	case now >= f.askAt: // The last commands or their acknowledgement may have been lost.
		f.send()
	}
	return f.askAt
}

// refuse sends a refusal while this replica forwards commands. Only the clients whose commands it has not forwarded
// get it, because the others would leave. Their earlier commands may still commit, so a loss is reported first.
func (f *forwarder) refuse(refusal command.Answer) {
	g := f.g
	g.flushAnswers()
	notices := command.Answer{Status: command.Lost, From: uint32(g.id)}.Append(g.answers)
	notices = refusal.Append(notices)
	command.SetGroup(notices, g.Number)
	for i, isRefused := range f.local {
		if isRefused {
			g.Clients[i].Send(notices)
		}
	}
	clear(f.local)
}
