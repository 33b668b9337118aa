package leaderless

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/timer"
)

// State is the condition of a peer at the last [Detector.Review].
type State uint8

const (
	// Prompt means that the peer is heard and that its lag is within the limit.
	Prompt State = iota
	// Silent means that nothing has arrived from the peer for the patience, but that its lag is still
	// within the limit. It needs no probation if it is heard again.
	Silent
	// Slow means that the lag of the peer has exceeded the limit, and that it has not been both heard
	// and within the limit since. A peer that has crashed becomes Silent and then Slow.
	Slow
	// Probation means that the peer was Slow, and has not kept up for long enough to be Prompt.
	Probation
)

// maxRelapses limits how often the probation doubles.
const maxRelapses = 5

// Detector is the failure detector of one replica. It identifies replicas by their position in
// Config.Peers. It affects only progress, so a wrong judgement cannot violate safety.
type Detector struct {
	cfg    *smr.Config
	quorum int        // the number of voters that the protocol needs, which may include this replica
	self   int        // the position of this replica
	others []int      // the positions of the peers
	peers  []progress // by position; the element for this replica is always Prompt

	resetAt   smr.Time   // no silence or lag counts from before this time
	largest   int        // the size of the largest entry so far
	quorumLag smr.Time   // at the last review, a quorum of voters had at most this lag
	lags      []smr.Time // scratch space
}

// progress is what a Detector knows about one peer.
type progress struct {
	state    State
	link     *flow.Link // belongs to the core, and is only read here
	heardAt  smr.Time   // when its last message arrived
	index    uint64     // how far its log had advanced according to that message
	votes    bool       // it counts towards a quorum
	distance smr.Time   // the shortest round trip at any review; 0 until one is below Config.ElectionMax

	// This replica had the index target at targetAt. Both advance only when the peer has reached target.
	target   uint64
	targetAt smr.Time

	blocked  bool   // flow control keeps commands of its clients waiting
	proposed uint64 // the bytes of all entries that came from it
	keptUp   tally  // at the last review at which it had no backlog

	probationEnd smr.Time // the end of its current or last probation; 0 if it has never been Slow
	relapses     int      // how many times in a row it became Slow soon after probationEnd
}

// tally is how many bytes a peer and this replica had proposed at some time.
type tally struct {
	at        smr.Time
	peer, own uint64
}

// NewDetector returns a detector in which all peers are Prompt. It keeps cfg, and the link that the
// given function returns for each peer.
func NewDetector(cfg *smr.Config, link func(i int) *flow.Link) *Detector {
	d := &Detector{
		cfg:    cfg,
		self:   cfg.Position(cfg.ID),
		others: Others(cfg),
		peers:  make([]progress, len(cfg.Peers)),
	}
	q1, q2 := cfg.Quorums()
	d.quorum = max(q1, q2)
	for _, i := range d.others {
		d.peers[i] = progress{link: link(i), votes: true}
	}
	return d
}

// Reset restarts all timeouts. Call it when this replica starts, or has not been listening.
func (d *Detector) Reset(now smr.Time) { d.resetAt = now }

// Heard records a message from peer i, whose log has advanced to index.
func (d *Detector) Heard(now smr.Time, i int, index uint64, votes bool) {
	p := &d.peers[i]
	p.heardAt = now
	p.index = index
	p.votes = votes
}

// NoteEntry records the size of an entry that was proposed or received.
func (d *Detector) NoteEntry(size int) { d.largest = max(d.largest, size) }

// NoteProposal is like NoteEntry for an entry that came from replica i, which may be this one.
func (d *Detector) NoteProposal(i, size int) {
	d.NoteEntry(size)
	d.peers[i].proposed += uint64(size)
}

// NoteBlocked records whether flow control keeps commands waiting at replica i, which may be this one.
func (d *Detector) NoteBlocked(i int, blocked bool) { d.peers[i].blocked = blocked }

// Blocked reports whether flow control keeps commands waiting at this replica. Its messages must say so.
func (d *Detector) Blocked() bool { return d.peers[d.self].blocked }

// EntryTime returns how long the largest entry so far occupies a link of the configured bandwidth.
func (d *Detector) EntryTime() smr.Time { return transmitTime(d.cfg, d.largest) }

// Patience returns how long a peer may send nothing before it is silent. It allows for a lost
// heartbeat, and for the transmission of large entries, during which nothing else arrives.
func (d *Detector) Patience() smr.Time {
	return max(d.cfg.ElectionMin, 5*d.cfg.Heartbeat/2) + 2*d.EntryTime()
}

// SilentAt returns when peer i becomes silent unless another message arrives.
func (d *Detector) SilentAt(i int) smr.Time { return max(d.peers[i].heardAt, d.resetAt) + d.Patience() }

// Hears reports whether peer i is not silent. Unlike the state, this does not wait for a review.
func (d *Detector) Hears(now smr.Time, i int) bool { return now < d.SilentAt(i) }

// State returns the condition of replica i at the last review.
func (d *Detector) State(i int) State { return d.peers[i].state }

// Excludes reports whether replica i should be treated as failed even if it is heard.
func (d *Detector) Excludes(i int) bool { return d.State(i) == Slow || d.State(i) == Probation }

// QuorumLag returns the lag of the fastest quorum at the last review.
func (d *Detector) QuorumLag() smr.Time { return d.quorumLag }

// lag returns the age of the last message that a peer has echoed, or of an index that it has yet to
// reach, whichever is higher. The first reveals a slow disk, CPU or route. The second reveals a peer
// that is catching up, or a slow link whose queue flow control keeps short.
func (d *Detector) lag(now smr.Time, p *progress) smr.Time {
	return now - max(min(p.link.EchoSentAt(), p.targetAt), d.resetAt)
}

// measureBacklog returns how much sooner this replica would have proposed what a blocked peer has. This
// reveals slow outgoing links, because flow control moves their queue to where no round trip includes it.
// A peer that merely has too many clients has no such backlog, because it proposes more than this replica.
func (d *Detector) measureBacklog(now smr.Time, p *progress) smr.Time {
	current := tally{at: now, peer: p.proposed, own: d.peers[d.self].proposed}
	peer := current.peer - p.keptUp.peer
	own := current.own - p.keptUp.own
	if !p.blocked || d.Blocked() || peer >= own {
		p.keptUp = current
		return 0
	}
	elapsed := now - max(p.keptUp.at, d.resetAt)
	return smr.Time(float64(elapsed) * float64(own-peer) / float64(own))
}

// Review updates the states. Call it at least once per heartbeat interval, with the index to which
// this replica's log has advanced and the time that a sync of its disk takes.
func (d *Detector) Review(now smr.Time, index uint64, sync smr.Time) {
	d.measure(now, index, sync)
	promptVoters := 0
	if !d.cfg.NonVoter {
		promptVoters++
	}
	for _, i := range d.others {
		p := &d.peers[i]
		// The limit is relative, because excluding a peer helps nobody if all links or disks are slow.
		limit := d.Patience() + d.cfg.Heartbeat + 2*sync + 2*max(d.quorumLag, p.distance)
		backlog := d.measureBacklog(now, p)
		d.judge(now, i, limit-backlog)
		if p.votes && p.state == Prompt {
			promptVoters++
		}
	}
	if promptVoters >= d.quorum {
		return
	}
	for _, i := range d.others { // The peers on probation are needed.
		if p := &d.peers[i]; p.state == Probation {
			p.state = Prompt
			p.probationEnd = now
		}
	}
}

// measure updates the target and the distance of each peer, and quorumLag.
func (d *Detector) measure(now smr.Time, index uint64, sync smr.Time) {
	d.lags = d.lags[:0]
	if !d.cfg.NonVoter {
		d.lags = append(d.lags, sync)
	}
	for _, i := range d.others {
		p := &d.peers[i]
		if p.index >= p.target {
			p.target, p.targetAt = index, now
		}
		if trip := p.link.Transit(); trip > 0 && trip < cmp.Or(p.distance, d.cfg.ElectionMax) {
			p.distance = trip
		}
		if p.votes {
			d.lags = append(d.lags, d.lag(now, p))
		}
	}
	d.quorumLag = now - d.resetAt
	if len(d.lags) >= d.quorum {
		slices.Sort(d.lags)
		d.quorumLag = d.lags[d.quorum-1]
	}
}

// judge moves peer i to its next state.
func (d *Detector) judge(now smr.Time, i int, limit smr.Time) {
	p := &d.peers[i]
	silent := !d.Hears(now, i)
	switch {
	case d.lag(now, p) > limit, silent && d.Excludes(i):
		// A slow replica often keeps up only while it has no clients, and each return delays the
		// others again. Each relapse therefore doubles the probation.
		if p.probationEnd == 0 || now >= p.probationEnd+timer.Hung(d.cfg) {
			p.relapses = 0
		} else if !d.Excludes(i) {
			p.relapses = min(p.relapses+1, maxRelapses)
		}
		p.state = Slow
		p.probationEnd = now + (2*d.cfg.ElectionMax)<<p.relapses
	case silent:
		p.state = Silent
	case now < p.probationEnd:
		p.state = Probation
	default:
		p.state = Prompt
	}
}
