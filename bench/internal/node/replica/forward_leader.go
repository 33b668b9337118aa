package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
)

// The headers of the messages consist of little-endian 64-bit integers. Offsets count the weight of the commands that
// the follower has sent to its current leader, which is their size plus that of the values that they read.
const (
	// A message on channelForward has the offsets of its start and its end, followed by commands.
	forwardHeader = 2 * 8
	// A message on channelReply has its number, the offset up to which the leader has taken the commands from its
	// queue, and 1 if some may be lost. Responses follow.
	replyHeader = 3 * 8
)

// maxForwarded bounds the bytes in a leader's queue of forwarded commands. The windows of the followers allow only half
// of that, unless they restart or lose their leader in between.
const maxForwarded = 2 * maxHeldWrites

// origins is the leader's part of a [forwarder]. It queues the forwarded commands, and returns each response to the
// replicas from which the command came.
type origins struct {
	queue, proposing []byte           // the forwarded commands, before and after Swap
	arrivals         mailbox.Arrivals // of queue
	followers        []follower       // by replica ID
	writes           []origin         // Forwarding.Window for each session; nil until a command was forwarded here
}

// origin says from where a write came. Each attempt of a client may take another path.
type origin struct {
	seq uint64
	via smr.Set // the followers, and the leader itself if the client has sent it there
}

// follower is what a leader knows about the commands of one follower.
type follower struct {
	received, taken, reported uint64 // offsets: queued, taken from the queue, and named in the last reply

	forwards bool   // it has forwarded commands since it was last told of a loss
	hasLost  bool   // the next reply must report a loss
	asked    bool   // it waits for a reply, even an empty one
	number   uint64 // of the next reply
	answers  []byte // the responses of the next reply
	reads    int    // the bytes of those that answer reads which bypass the log
}

// receive processes a message on channelForward, and reports whether it was well formed. Its commands are never
// forwarded again.
func (f *forwarder) receive(from smr.NodeID, data []byte) bool {
	g := f.g
	if len(data) < forwardHeader {
		return false
	}
	start, end, commands := word(data, 0), word(data, 1), data[forwardHeader:]
	p := &f.followers[from]
	p.hasLost = p.hasLost || start > p.received
	p.asked = p.asked || len(commands) == 0
	p.received = end
	isFull := len(f.queue) >= maxForwarded
	if isFull {
		g.counters.Overflowed++
	}
	if isFull || g.rd.Leader != g.id {
		p.hasLost = true
		commands = nil
	}
	if f.writes == nil && len(commands) > 0 {
		f.writes = make([]origin, g.Sessions*g.Forward.Window)
	}
	queued := len(f.queue)
	var c command.Command
	for len(commands) > 0 {
		size, err := c.Decode(commands)
		if err != nil || !g.Accepts(&c) || command.Via(commands) != uint8(from) {
			return false
		}
		p.forwards = true
		f.accept(from, &c, commands[:size])
		commands = commands[size:]
	}
	f.arrivals.Add(g.host.now, len(f.queue)-queued)
	if len(f.queue) == 0 {
		p.taken = p.received
	}
	return true
}

// accept queues the forwarded command c, whose encoding is data. It answers a write at once if that is already applied.
func (f *forwarder) accept(from smr.NodeID, c *command.Command, data []byte) {
	if c.Op == command.Get {
		f.queue = append(f.queue, data...)
		return
	}
	c.Seq = command.WithoutVia(c.Seq)
	if result, applied := f.g.state.resultIfApplied(c); applied {
		var answer [command.AnswerSize]byte
		f.queueAnswer(from, command.AppendDone(answer[:0], uint32(f.g.id), c.Session, c.Seq, result))
		return
	}
	f.noteOrigin(c.Session, c.Seq, from)
	at := len(f.queue)
	f.queue = append(f.queue, data...)
	command.SetVia(f.queue[at:], 0)
}

// takeQueue empties the queue of forwarded commands, and returns them.
func (f *forwarder) takeQueue() []byte {
	for i := range f.followers {
		f.followers[i].taken = f.followers[i].received
	}
	f.queue, f.proposing = f.proposing[:0], f.queue
	return f.proposing
}

// originOf returns the place that a write has in f.writes, or nil if there is none.
func (f *forwarder) originOf(session uint32, seq uint64) *origin {
	window := f.g.Forward.Window
	first := int(session) * window
	if first >= len(f.writes) {
		return nil
	}
	return &f.writes[first+int(seq%uint64(window))]
}

// noteOrigin records the replica that a write came from. A client that has sent a later write in its place no longer
// waits for it.
func (f *forwarder) noteOrigin(session uint32, seq uint64, from smr.NodeID) {
	o := f.originOf(session, seq)
	if o == nil || seq < o.seq {
		return
	}
	if seq > o.seq {
		*o = origin{seq: seq}
	}
	o.via.Add(int(from) - 1)
}

// divert queues the responses to forwarded commands for their followers. It removes them from answers, in place, and
// returns those for this replica's own clients.
func (f *forwarder) divert(answers []byte) []byte {
	if f.writes == nil {
		return answers
	}
	own := answers[:0]
	for len(answers) > 0 {
		answer := answers[:command.AnswerLen(answers)]
		answers = answers[len(answer):]
		if f.route(answer) {
			own = append(own, answer...)
		}
	}
	f.reply()
	return own
}

// route queues a response for the followers that have forwarded its command. It reports whether the client has also
// sent the command here.
func (f *forwarder) route(answer []byte) (isDirect bool) {
	if via := command.Via(answer); via != 0 {
		command.SetVia(answer, 0)
		if int(via) < len(f.followers) {
			f.queueAnswer(smr.NodeID(via), answer)
		}
		return false
	}
	_, session, seq, _, isWrite := command.ReadDone(answer)
	o := f.originOf(session, seq)
	if !isWrite || o == nil || o.seq != seq || o.via == (smr.Set{}) {
		return true
	}
	for _, id := range f.g.Core.Peers {
		if id != f.g.id && o.via.Has(int(id)-1) {
			f.queueAnswer(id, answer)
		}
	}
	return o.via.Has(int(f.g.id) - 1)
}

// queueAnswer adds a response to the next reply to a follower.
func (f *forwarder) queueAnswer(to smr.NodeID, answer []byte) {
	p := &f.followers[to]
	if len(p.answers) > 0 && len(p.answers)+len(answer) > f.bodyLimit() {
		f.replyTo(to)
	}
	p.answers = append(p.answers, answer...)
	if f.g.reader != nil && command.Status(answer[0]) != command.Done {
		p.reads += len(answer)
	}
}

// dropped notes that commands which this replica had queued or proposed may get no response.
func (f *forwarder) dropped() {
	for i := range f.followers {
		p := &f.followers[i]
		p.hasLost = p.hasLost || p.forwards
		p.forwards = false
	}
}

// reply sends the replies that are due. A follower usually learns from its responses what the leader has taken.
func (f *forwarder) reply() {
	for id := range f.followers {
		p := &f.followers[id]
		needsRoom := p.taken-p.reported > f.window/4
		if len(p.answers) > 0 || p.hasLost || p.asked || needsRoom {
			f.replyTo(smr.NodeID(id))
		}
	}
}

func (f *forwarder) replyTo(id smr.NodeID) {
	p := &f.followers[id]
	var lost uint64
	if p.hasLost {
		lost = 1
	}
	f.head = appendWords(f.head[:0], p.number, p.taken, lost)
	f.transmit(id, channelReply, p.answers, p.reads)
	p.number++
	p.reported = p.taken
	p.hasLost, p.asked = false, false
	p.answers, p.reads = p.answers[:0], 0
}
