package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// Ready implements smr.Core.
func (m *MultiPaxos) Ready(now smr.Time, rd *smr.Ready) {
	rd.Reset()
	m.heads = m.heads[:0]
	if m.started {
		m.readyAt = now
		if m.entriesNumber <= m.persisted {
			m.wroteAt = now
		}
		if m.cfg.Reconfigures {
			m.followMembership(now)
		}
		m.writeRecords(rd)
		m.sendReplies(now, rd)
		switch m.role {
		case smr.Leader:
			m.sendAccepts(now, rd)
			if m.cfg.Reconfigures {
				m.sendPrepares(now, rd)
			}
			if m.transfer.active() {
				m.advanceTransfer(now, rd)
			}
		case smr.PreCandidate, smr.Candidate:
			m.sendPrepares(now, rd)
		default:
			m.sendAccepted(now, rd)
		}
		m.requestSnapshots(rd)
		rd.Leader = m.leader
		m.named = m.leader
		rd.Deadline = m.deadline()
		if m.reads != nil {
			m.readyReads(now, rd)
		}
		if len(m.events)+len(m.lost) > 0 { // Appending nothing would still cost two calls.
			rd.Events = append(rd.Events, m.events...)
			m.events = m.events[:0]
			rd.Lost = append(rd.Lost, m.lost...)
			m.lost = m.lost[:0]
		}
	}
	m.deliver(rd)
}

// send adds a message to rd. Its header stays valid until the next Ready.
func (m *MultiPaxos) send(rd *smr.Ready, to smr.NodeID, kind smr.Kind, head *message, spans []span, body []byte) {
	at := len(m.heads)
	m.heads = appendMessage(m.heads, head, spans)
	rd.Frames = append(rd.Frames, smr.Frame{}) // A full literal would be built on the stack and then copied.
	f := &rd.Frames[len(rd.Frames)-1]
	f.To, f.Kind = to, kind
	f.Head = m.heads[at:len(m.heads):len(m.heads)]
	f.Body, f.Place = body, m.win.Place(body)
}

// sendReplies sends the pending promises, rejections, dismissals and pre-vote replies. They reveal the
// current promise, so they wait until it is durable.
func (m *MultiPaxos) sendReplies(now smr.Time, rd *smr.Ready) {
	if !m.promiseDurable() {
		return
	}
	m.sendPromise(now, rd)
	for i := range m.peers {
		p := &m.peers[i]
		if p.rejected != 0 {
			m.send(rd, p.id, smr.Election, &message{typ: msgReject, ballot: p.rejected, other: uint64(m.promised)}, nil, nil)
			p.rejected = 0
		}
		if p.dismissal != 0 {
			m.sendDismissal(rd, i)
		}
		if p.preVoteAsked != 0 {
			reply := message{typ: msgPreVoteReply, ballot: p.preVoteAsked, other: uint64(m.promised)}
			if p.granted {
				reply.flags = flagGranted
			}
			m.send(rd, p.id, smr.Election, &reply, nil, nil)
			p.preVoteAsked = 0
		}
	}
}

// requestSnapshots lists the peers that need slots that have left the in-memory log.
func (m *MultiPaxos) requestSnapshots(rd *smr.Ready) {
	if m.role != smr.Leader {
		if m.promiseReply.behind && m.promiseReply.ballot == m.promised {
			rd.SnapshotTo = append(rd.SnapshotTo, m.peers[m.promiseReply.to].id)
		}
		return
	}
	for i := range m.peers {
		if p := &m.peers[i]; p.snapshot && p.status == member {
			m.reached(probe.MultiSnapshotWanted)
			rd.SnapshotTo = append(rd.SnapshotTo, p.id)
		}
	}
}

// deadline returns when Tick must be called next.
func (m *MultiPaxos) deadline() smr.Time {
	d := m.timer.Deadline()
	switch m.role {
	case smr.Leader:
		for i := range m.peers {
			if p := &m.peers[i]; i != m.self && p.status != outsider {
				d = min(d, p.sentAt+m.cfg.Heartbeat)
			}
		}
		if m.cfg.CheckQuorum {
			d = min(d, m.stepsDownAt())
		}
		if m.cfg.Reconfigures {
			d = min(d, m.retryAt)
		}
		if m.transfer.active() {
			d = min(d, m.transfer.deadline())
		}
	case smr.PreCandidate, smr.Candidate:
		d = min(d, m.retryAt)
	case smr.Follower:
		d = min(d, m.keepAliveAt())
	}
	return d
}
