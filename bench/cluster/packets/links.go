package packets

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// maxInFlight limits the bytes on their way to one node. It is 16 default send buffers of Linux.
const maxInFlight = 64 << 20

// links holds the packets in flight. Its slices are indexed by node, and None stands for unknown callers.
type links struct {
	lines     [][]line           // by sender and receiver
	inFlight  []*netsim.HoldBack // by receiver
	sent      []netsim.Stats     // by sender
	overflows uint64             // packets that exceeded maxInFlight
}

// line is a directed link.
type line struct {
	*netsim.LiveLine
	delay smr.Time // without jitter
}

func newLinks(nodes int, seed uint64, initial netsim.Link) *links {
	l := &links{lines: make([][]line, nodes+1), sent: make([]netsim.Stats, nodes+1)}
	for range nodes + 1 {
		l.inFlight = append(l.inFlight, netsim.NewHoldBack(maxInFlight))
	}
	for from := range smr.NodeID(nodes + 1) {
		for to := range smr.NodeID(nodes + 1) {
			l.lines[from] = append(l.lines[from], line{LiveLine: netsim.NewLiveLine(seed, from, to, netsim.Link{})})
			if from != to {
				l.set(0, from, to, initial)
			}
		}
	}
	return l
}

// set changes a link. A new bandwidth also applies to the packets in its queue.
func (l *links) set(now smr.Time, from, to smr.NodeID, link netsim.Link) {
	line := &l.lines[from][to]
	bandwidthChanges := link.Bandwidth != line.Bandwidth()
	link.Queue = link.RouterQueue()
	line.delay = link.Delay.Base
	line.Set(link)
	line.Update(now)
	if bandwidthChanges {
		l.inFlight[to].Retime(now)
	}
}

// send drops a packet, or keeps a copy until it is due.
func (l *links) send(from, to smr.NodeID, p packet) {
	line := l.lines[from][to]
	fate := line.Send(p.sent, len(p.frame)-ethernetHeader)
	if from != to {
		count(&l.sent[from], p, &fate)
	}
	mail := netsim.Mail{From: from, Data: p.frame}
	for i, due := range fate.Due[:fate.Copies] {
		var fits bool
		if stamp, limited := line.Stamp(due, nil); limited {
			fits = l.inFlight[to].AddStamped(p.sent, due, fate.Reordered[i], mail, stamp, line.LiveLine)
		} else {
			fits = l.inFlight[to].Add(due, fate.Reordered[i], mail)
		}
		if !fits {
			l.overflows++
		}
	}
}

func count(stats *netsim.Stats, p packet, fate *netsim.Fate) {
	stats.SentFrames++
	stats.SentBytes += uint64(p.payload)
	if fate.Copies == 0 {
		stats.Dropped[fate.Dropped]++
	} else {
		stats.Count(fate)
	}
}

// earliest returns the receiver of the next packet and when that is due, which is Never if none is in flight.
func (l *links) earliest() (to smr.NodeID, due smr.Time) {
	due = smr.Never
	for id, held := range l.inFlight {
		if held.Due() < due {
			to, due = smr.NodeID(id), held.Due()
		}
	}
	return to, due
}

// arrival is a packet at the end of its link.
type arrival struct {
	frame []byte
	due   smr.Time
	delay smr.Time // of its link
}

// next returns the earliest packet that is due at now. It is valid until the next call. A cut also drops the packets
// that were in flight.
func (l *links) next(now smr.Time) (arrival, bool) {
	for {
		to, due := l.earliest()
		l.inFlight[to].Release()
		mail, ok := l.inFlight[to].Next(now)
		if !ok {
			return arrival{}, false
		}
		if line := l.lines[mail.From][to]; !line.Cut() {
			return arrival{frame: mail.Data, due: due, delay: line.delay}, true
		}
	}
}
