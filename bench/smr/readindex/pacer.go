package readindex

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

const (
	// burst is the number of unanswered messages below which a new one is sent at once.
	burst = 16

	// perRoundTrip is how many further messages are sent per round trip. Under heavy load, a
	// request waits for at most this fraction of a round trip.
	perRoundTrip = 32

	// maxUnanswered is the number of unanswered messages from which a new one is sent only as
	// often as a retransmission.
	maxUnanswered = burst + perRoundTrip

	// linkBytes is how much of a link of known bandwidth is set aside for each message while
	// another one is unanswered. It keeps read messages to about a quarter of the link.
	linkBytes = 4 * messageSize
)

// pacer decides when to send the next numbered message to one peer. The messages are either rounds
// or forwarded requests. In both cases a message replaces all those with lower numbers.
type pacer struct {
	retry   smr.Time // the interval at which an unanswered message is repeated
	spacing smr.Time // the shortest interval between messages

	sent       uint64              // the highest number sent
	sentAt     smr.Time            // when a message was last sent or repeated
	answered   uint64              // the highest number answered; at most sent
	unanswered fifo.Queue[sending] // up to maxUnanswered messages in (answered, sent], oldest first
	roundTrip  smr.Time            // of the latest answer, including any queueing
}

type sending struct {
	number uint64
	at     smr.Time
}

func newPacer(cfg *smr.Config) pacer {
	p := pacer{retry: cfg.Heartbeat}
	if cfg.Bandwidth > 0 {
		p.spacing = min(linkBytes*smr.Time(time.Second)/smr.Time(cfg.Bandwidth), p.retry)
	}
	return p
}

// due returns the earliest time at which the message with the given number may be sent.
func (p *pacer) due(number uint64) smr.Time {
	switch {
	case number <= p.answered:
		return smr.Never
	case number == p.sent:
		return p.sentAt + p.retry
	case p.unanswered.Len() == 0:
		return 0
	case p.unanswered.Len() < burst:
		return p.sentAt + p.spacing
	case p.unanswered.Len() >= maxUnanswered:
		return p.sentAt + p.retry
	}
	roundTrip := max(p.roundTrip, p.sentAt-p.unanswered.Front().at)
	return p.sentAt + min(max(roundTrip/perRoundTrip, p.spacing, 1), p.retry)
}

// send records that the message with the given number is sent.
func (p *pacer) send(now smr.Time, number uint64) {
	if number > p.sent && p.unanswered.Len() < maxUnanswered {
		p.unanswered.Push(sending{number, now})
	}
	p.sent = number
	p.sentAt = now
}

// answer records the answer to a message.
func (p *pacer) answer(now smr.Time, number uint64) {
	p.answered = max(p.answered, number)
	for p.unanswered.Len() > 0 && p.unanswered.Front().number <= number {
		p.roundTrip = now - p.unanswered.Front().at
		p.unanswered.Drop(1)
	}
}

// reset forgets all messages.
func (p *pacer) reset() {
	p.sent = 0
	p.answered = 0
	p.unanswered.Clear()
}
