package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

// progressState says how a leader sends entries to a peer.
type progressState uint8

const (
	// probing: the leader does not know how far the peer's log matches its own. It sends
	// one append and waits for the reply.
	probing progressState = iota
	// replicate: appends are pipelined, so next runs ahead of match.
	replicate
	// snapshot: the peer needs entries that the in-memory log has released.
	snapshot
)

func (s progressState) String() string { return [...]string{"probing", "replicate", "snapshot"}[s] }

// progress is a leader's view of one peer. The entries up to match are durable at the peer,
// and match is always less than next.
type progress struct {
	status peerStatus // whether the leader sends to the peer at all

	state progressState // how it sends; only replicate pipelines appends
	match uint64        // it only grows while the leader sends to the peer, unless nonVoter is set
	next  uint64        // probing: next index to try; replicate: first unsent entry; snapshot: first entry in memory
	sent  uint64        // entries up to this index were already sent or precede this term
	held  uint64        // a vote or a rejection has shown that the peer holds the entries up to here, durable or not

	matchEnd  uint64 // raftLog.end of match at the last reply, or of held; the entry may have been released since
	announced uint64 // the highest commit index that the peer can learn from the appends sent so far

	pipeline flow.Pipeline // empty unless smr.Config.Pipeline is set

	replies   uint64   // see smr.ProgressReporter
	repliedAt smr.Time // when the peer last replied, or when this server was elected

	// backlog is the commit index when the peer was last found to have missed something. Sending
	// it the entries up to there counts as catch-up. It affects only the statistics.
	backlog uint64

	// reset is the sequence number of the last append before the last state change. A peer
	// that has restarted rejects all appends in the pipeline, and only the first rejection
	// matters, so the leader ignores rejections up to this number.
	reset uint64

	nonVoter bool // the peer has lost its log; match is used for flow control but not for commits

	down         bool     // the connection went down after the last reply
	probed       bool     // probing: the append is in flight
	heartbeatDue bool     // an append must be sent now, even an empty one
	sentAt       smr.Time // when the last append or vote request was sent
}

// peer is the state that a server keeps about another server.
type peer struct {
	id       smr.NodeID    // constant after New
	progress               // reset when this server is elected or the peer is added
	link     flow.Link     // numbers the appends and limits those in flight; it outlives the term
	removal  removalNotice // valid while the peer is leaving

	// Replies to send as soon as the state that they depend on is durable.
	voteReplyDue  bool   // reply to its RequestVote of the current or an earlier term
	voteRound     uint64 // the round of that request; valid while voteReplyDue is set
	voteNext      uint64 // voteReply.next for that request
	preReplyDue   bool   // reply to its pre-vote request
	preRound      uint64 // the round of that request; valid while preReplyDue is set
	preGranted    bool   // the answer to it, decided when it arrived
	staleReplyDue bool   // reply to its append from an earlier term

	// State of this server's own election or pre-vote round.
	ask      bool   // a vote request must be sent
	answered bool   // the peer has replied or need not be asked; never set together with ask
	lacks    uint64 // voteReply.next of the peer's reply; 0 until that arrives
}

// lead resets the progress for a new leader or a new member. The leader's last entry has index last.
func (p *peer) lead(last uint64) {
	p.progress = progress{next: last + 1, sent: last, reset: p.link.Seq(), heartbeatDue: true}
}

func (p *peer) become(s progressState, next uint64) {
	p.state = s
	p.next = max(next, p.match+1)
	p.reset = p.link.Seq()
	p.probed = false
	p.link.Report(nil)
}

// forget handles a reply from a peer that has lost its log, possibly including entries that
// it had acknowledged. Every such loss leads to a rejection or a gap. Lowering match
// unnecessarily is safe and only causes retransmissions.
func (p *progress) forget(m *appendReply) {
	if !p.nonVoter || m.rejected || len(m.gaps) > 0 {
		p.match = min(p.match, m.match)
	}
	p.nonVoter = true
}

// released switches to the snapshot state if the peer needs entries before first, the new
// start of the in-memory log.
func (p *peer) released(first uint64) {
	if p.next < first {
		p.become(snapshot, first)
	}
}

// outstanding reduces gaps, in place, to the entries that need a retransmission. The peer has
// acknowledged the entries up to match, and those from next onward will be sent anyway.
func (p *progress) outstanding(gaps []flow.Range) []flow.Range {
	kept := gaps[:0]
	for _, g := range gaps {
		g.Lo = max(g.Lo, p.match+1)
		g.Hi = min(g.Hi, p.next-1)
		if g.Lo <= g.Hi {
			kept = append(kept, g)
		}
	}
	return kept
}

// wants returns the lowest index that the peer may still need.
func (p *progress) wants() uint64 {
	if p.state == snapshot {
		return p.next
	}
	return p.match + 1
}

// linkChanged handles a connection that went up or down, which may have lost the appends in
// flight. The leader probes again from match or held, but not while the connection is down.
func (p *peer) linkChanged(now smr.Time, up bool) {
	p.link.Reset(now)
	p.down = !up
	switch p.state {
	case replicate:
		if p.next == p.match+1 {
			return
		}
		p.become(probing, max(p.match, p.held)+1)
		p.probed = !up
	case probing:
		p.probed = !up
	}
	p.heartbeatDue = p.heartbeatDue || up
}
