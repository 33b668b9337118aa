// Package mine is a textbook Raft that shows how to implement [smr.Core] with elections, recovery
// and snapshots. Copy this file to mine.go in your own module, as docs/your-system/protocol-in-go.md describes.
//
// It favors clarity over speed: it allocates for each entry, and waits for a follower's reply before
// it sends more entries. It ignores Config.PreVote and Config.CheckQuorum.
package mine

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/bench/smr/window"
)

// Protocol describes the core to consbench.
var Protocol = smr.Protocol{
	Name: "mine", Doc: "a textbook Raft", New: New,
	LogMatching: true, CannotSurvive: smr.LostLogs | smr.HungLogs,
}

// The message types, and the meaning of header.Index in each.
const (
	requestVote   = iota // the candidate's last entry
	grantVote            // unused
	appendEntries        // the entry before those in the message
	accept               // the last entry that is known to match the leader's
	reject               // the entry after which the leader should try again
)

// header starts every message, log record and snapshot. Entries may follow it.
type header struct {
	Type           uint8
	Kind           smr.Kind // a reply is counted under the same kind as its request
	Term           uint64
	Index, LogTerm uint64     // a position in the log, and the term of its entry
	Commit         uint64     // only in appendEntries
	Vote           smr.NodeID // only in records
}

func (h header) encode() []byte {
	data, _ := binary.Append(nil, binary.LittleEndian, h) // This cannot fail for fields of fixed size.
	return data
}

func decode(data []byte) (h header, entries []window.Encoded, err error) {
	n, err := binary.Decode(data, binary.LittleEndian, &h)
	for data = data[n:]; err == nil && len(data) > 0; {
		var e window.Encoded
		e, data, err = window.Decode(data)
		entries = append(entries, e)
	}
	if err != nil {
		return h, nil, fmt.Errorf("%w: %w", smr.ErrMalformed, err)
	}
	return h, entries, nil
}

type entry struct {
	term   uint64
	data   []byte
	tag    smr.Tag
	number uint64 // the Ready that writes the entry
	end    int    // the size of the log in bytes, up to and including this entry
}

// follower is what a leader knows about another replica.
type follower struct {
	id          smr.NodeID
	next, match uint64
	waiting     bool // entries were sent, and the reply has not arrived
}

// heldFrame is a message that may be sent once the Ready with this number is durable.
type heldFrame struct {
	frame  smr.Frame
	number uint64
}

type core struct {
	cfg      smr.Config
	election timer.Election

	term   uint64
	vote   smr.NodeID
	role   smr.Role
	leader smr.NodeID

	votes     smr.Set    // of a candidate
	followers []follower // of a leader
	heartbeat smr.Time   // when a leader next sends to all followers

	log      []entry // log[0] stands for the last discarded entry
	base     uint64  // the index of log[0]
	written  uint64  // the last index returned in Ready.Records
	durable  uint64  // the last index confirmed by Persisted
	commit   uint64  // the last index known to be committed
	returned uint64  // the last index returned in Ready.Committed
	restored header  // the snapshot that Restore received

	number, synced uint64       // the last Ready with records, and the last durable one
	sync           smr.SyncKind // why the next Ready must write, or SyncNone if it need not
	checkpoint     uint64       // the index of a new snapshot that needs a checkpoint, or 0
	outbox         []heldFrame
	events         []smr.Event
	lost           []smr.Tag
}

// New returns the core of one replica.
func New(cfg smr.Config) (smr.Core, error) {
	return &core{cfg: cfg, election: timer.NewElection(&cfg), log: make([]entry, 1)}, cfg.Validate()
}

// The log.

func (c *core) last() uint64           { return c.base + uint64(len(c.log)) - 1 }
func (c *core) at(index uint64) *entry { return &c.log[index-c.base] }

func (c *core) has(index, term uint64) bool {
	return c.base <= index && index <= c.last() && c.at(index).term == term
}

// put stores an entry and removes all later ones. It copies the data, which belongs to the caller.
func (c *core) put(index, term uint64, tag smr.Tag, data []byte) {
	end := c.at(index-1).end + window.EncodedSize(len(data))
	c.log = append(c.log[:index-c.base], entry{term: term, data: slices.Clone(data), tag: tag, number: c.number + 1, end: end})
	c.written, c.durable = min(c.written, index-1), min(c.durable, index-1)
	c.sync = max(c.sync, smr.SyncEntries)
}

// continueFrom discards the whole log unless it contains the given entry.
func (c *core) continueFrom(index, term uint64) {
	if !c.has(index, term) {
		c.log, c.base, c.written, c.durable = []entry{{term: term}}, index, index, index
	}
}

func (c *core) Applied(index uint64) {
	for c.base < min(index, c.durable) && c.at(index).end-c.log[1].end > c.cfg.Retain {
		c.log, c.base = c.log[1:], c.base+1
	}
}

// Elections.

func (c *core) Tick(now smr.Time) {
	if !c.election.Expired(now) {
		return // Ready sends the heartbeats.
	}
	c.report(now, smr.TimedOut)
	c.observeTerm(now, c.term+1)
	c.role, c.vote, c.votes, c.sync = smr.Candidate, c.cfg.ID, smr.Set{}, smr.SyncCampaign
	c.report(now, smr.Campaign)
	c.election.Restart(now)
	for _, id := range c.cfg.Peers {
		if id != c.cfg.ID {
			c.send(id, header{Type: requestVote, Kind: smr.Election, Index: c.last(), LogTerm: c.at(c.last()).term})
		}
	}
}

// observeTerm moves to the given term if it is higher, and drops the unsent messages of the old one.
func (c *core) observeTerm(now smr.Time, term uint64) {
	if term > c.term {
		c.stepDown(now)
		c.term, c.vote, c.leader, c.outbox, c.sync = term, smr.None, smr.None, nil, smr.SyncVote
	}
}

func (c *core) stepDown(now smr.Time) {
	if c.role == smr.Leader {
		c.election.Restart(now)
		c.loseProposals()
	}
	if c.role != smr.Follower {
		c.report(now, smr.SteppedDown)
	}
	c.role = smr.Follower
}

// loseProposals gives up the pending proposals, so that their clients retry.
func (c *core) loseProposals() {
	for i := c.returned + 1; i <= c.last(); i++ {
		if e := c.at(i); e.tag != 0 {
			c.lost, e.tag = append(c.lost, e.tag), 0
		}
	}
}

func (c *core) handleRequestVote(now smr.Time, from smr.NodeID, m header) {
	lastTerm := c.at(c.last()).term
	upToDate := m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= c.last()
	if upToDate && (c.vote == smr.None || c.vote == from) {
		c.vote, c.sync = from, smr.SyncVote
		c.election.Restart(now)
		c.send(from, header{Type: grantVote, Kind: m.Kind})
	}
}

func (c *core) countVote(now smr.Time, from smr.NodeID) {
	c.votes.Add(c.cfg.Position(from))
	if c.votes.Len() <= len(c.cfg.Peers)/2 {
		return
	}
	c.role, c.leader, c.heartbeat, c.followers = smr.Leader, c.cfg.ID, now, nil
	c.election.Stop()
	c.report(now, smr.Elected)
	for _, id := range c.cfg.Peers {
		if id != c.cfg.ID {
			c.followers = append(c.followers, follower{id: id, next: c.last() + 1})
		}
	}
	c.put(c.last()+1, c.term, 0, nil) // Committing this no-op commits the entries of earlier terms.
}

func (c *core) report(now smr.Time, what smr.EventType) {
	c.events = append(c.events, smr.Event{Type: what, Time: now, Term: c.term, Node: c.leader})
}

// Replication.

func (c *core) Propose(_ smr.Time, tag smr.Tag, data []byte) error {
	switch {
	case c.role != smr.Leader:
		return smr.ErrNotLeader
	case len(data) > c.cfg.MaxFrame-smr.Overhead:
		return fmt.Errorf("an entry of %d bytes does not fit in a message", len(data))
	case c.at(c.last()).end-c.at(c.commit).end >= c.cfg.Inflight:
		return smr.ErrFull
	}
	c.put(c.last()+1, c.term, tag, data)
	return nil
}

func (c *core) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	m, entries, err := decode(frame)
	if err != nil {
		return err
	}
	c.observeTerm(now, m.Term)
	switch {
	case m.Term < c.term && m.Type == appendEntries:
		c.send(from, header{Type: reject, Kind: m.Kind, Index: c.last()}) // The old leader learns the term.
	case m.Term < c.term:
	case m.Type == requestVote:
		c.handleRequestVote(now, from, m)
	case m.Type == grantVote && c.role == smr.Candidate:
		c.countVote(now, from)
	case m.Type == appendEntries:
		c.handleAppend(now, from, m, entries)
	case c.role == smr.Leader:
		c.handleReply(now, from, m)
	}
	return nil
}

func (c *core) handleAppend(now smr.Time, from smr.NodeID, m header, entries []window.Encoded) {
	c.stepDown(now)
	c.election.Restart(now)
	if c.leader != from {
		c.leader = from
		c.report(now, smr.Following)
	}
	switch {
	case m.Index < c.base: // Committed entries always match the leader's.
		c.send(from, header{Type: accept, Kind: m.Kind, Index: c.commit})
	case m.Index > c.last():
		c.send(from, header{Type: reject, Kind: m.Kind, Index: c.last()})
	case !c.has(m.Index, m.LogTerm):
		c.send(from, header{Type: reject, Kind: m.Kind, Index: c.commit})
	default:
		for _, e := range entries {
			if !c.has(e.Index, e.Ballot) {
				c.put(e.Index, e.Ballot, 0, e.Data)
			}
		}
		match := m.Index + uint64(len(entries))
		c.commit = max(c.commit, min(m.Commit, match))
		c.send(from, header{Type: accept, Kind: m.Kind, Index: match})
	}
}

// handleReply ignores a reply that says nothing new, because messages can be late or duplicated.
func (c *core) handleReply(now smr.Time, from smr.NodeID, m header) {
	f := &c.followers[slices.IndexFunc(c.followers, func(f follower) bool { return f.id == from })]
	switch {
	case m.Type == accept && m.Index > f.match:
		f.match, f.next, f.waiting = m.Index, m.Index+1, false
		c.advanceCommit(now)
	case m.Type == reject && f.match <= m.Index && m.Index+1 < f.next:
		f.next, f.waiting = m.Index+1, false
	}
}

// advanceCommit commits the last entry that is durable on a majority, if it is from the current term.
func (c *core) advanceCommit(now smr.Time) {
	matches := []uint64{c.durable}
	for _, f := range c.followers {
		matches = append(matches, f.match)
	}
	slices.Sort(matches)
	if index := matches[(len(matches)-1)/2]; index > c.commit && c.at(index).term == c.term {
		if c.at(c.commit).term != c.term {
			c.report(now, smr.Serving)
		}
		c.commit = index
	}
}

// replicate sends a follower its next entries, even before they are durable on the leader. If a
// heartbeat is due, it always sends a message, which repeats any unacknowledged entries.
func (c *core) replicate(rd *smr.Ready, f *follower, due bool) {
	if f.next <= c.base {
		rd.SnapshotTo = append(rd.SnapshotTo, f.id)
	}
	if !due && (f.waiting || f.next > c.last()) {
		return
	}
	prev := max(f.next-1, c.base)
	m := header{Type: appendEntries, Kind: smr.Replication, Term: c.term, Index: prev, LogTerm: c.at(prev).term, Commit: c.commit}
	var body []byte
	for i, room := prev+1, c.cfg.MaxFrame-binary.Size(m); i <= c.last() && c.at(i).end-c.at(prev).end <= room; i++ {
		body = window.Append(body, c.at(i).term, i, c.at(i).data)
	}
	if body == nil {
		m.Kind = smr.Heartbeat
	} else if f.waiting {
		m.Kind = smr.CatchUp
	}
	f.waiting = f.next <= c.last()
	rd.Frames = append(rd.Frames, smr.Frame{To: f.id, Kind: m.Kind, Head: m.encode(), Body: body})
}

// Output and durability.

// send queues a message until the current term, vote and log are durable.
func (c *core) send(to smr.NodeID, m header) {
	m.Term = c.term
	held := heldFrame{smr.Frame{To: to, Kind: m.Kind, Head: m.encode()}, c.number}
	if c.sync != smr.SyncNone {
		held.number++ // The latest changes are written by the next Ready.
	}
	c.outbox = append(c.outbox, held)
}

func (c *core) Ready(now smr.Time, rd *smr.Ready) {
	rd.Reset()
	rd.Leader, rd.Deadline = c.leader, c.election.Deadline()
	rd.Events, c.events = append(rd.Events, c.events...), nil
	rd.Lost, c.lost = append(rd.Lost, c.lost...), nil
	c.write(rd)
	for len(c.outbox) > 0 && c.outbox[0].number <= c.synced {
		rd.Frames, c.outbox = append(rd.Frames, c.outbox[0].frame), c.outbox[1:]
	}
	if c.role == smr.Leader {
		due := now >= c.heartbeat
		for i := range c.followers {
			c.replicate(rd, &c.followers[i], due)
		}
		if due {
			c.heartbeat = now + c.cfg.Heartbeat
		}
		rd.Deadline = c.heartbeat
	}
	for c.returned < c.commit {
		c.returned++
		e := c.at(c.returned)
		rd.Committed = append(rd.Committed, smr.Entry{Index: c.returned, Tag: e.tag, Sum: window.Sum(e.data), Data: e.data})
	}
}

// write returns a record with the term, the vote and the new entries. A checkpoint replaces all earlier
// records, so it repeats every entry after the snapshot. It is skipped if some of those were discarded.
func (c *core) write(rd *smr.Ready) {
	prev := c.written
	if c.checkpoint > 0 && c.checkpoint >= c.base {
		rd.Baseline, prev, c.sync = true, c.checkpoint, max(c.sync, smr.SyncEntries)
	}
	if c.sync == smr.SyncNone {
		return
	}
	record := smr.Record{Head: header{Term: c.term, Vote: c.vote, Index: prev, LogTerm: c.at(prev).term}.encode()}
	for i := prev + 1; i <= c.last(); i++ {
		record.Body = window.Append(record.Body, c.at(i).term, i, c.at(i).data)
	}
	c.number++
	rd.Number, rd.Sync, rd.Records = c.number, c.sync, append(rd.Records, record)
	c.written, c.sync, c.checkpoint = c.last(), smr.SyncNone, 0
}

func (c *core) Persisted(now smr.Time, number uint64) {
	c.synced = number
	for c.durable < c.last() && c.at(c.durable+1).number <= number {
		c.durable++
	}
	if c.role == smr.Leader {
		c.advanceCommit(now)
	} else if c.role == smr.Candidate && number == c.number && c.sync == smr.SyncNone {
		c.countVote(now, c.cfg.ID) // The replica's own vote is now durable.
	}
}

// Snapshots and recovery.

func (c *core) Meta(index uint64, dst []byte) []byte {
	return append(dst, header{Term: c.term, Index: index, LogTerm: c.at(index).term}.encode()...)
}

func (c *core) Snapshotted(index uint64) { c.checkpoint = index }

func (c *core) Installed(now smr.Time, _ uint64, meta []byte) {
	snapshot, _, err := decode(meta)
	if err != nil {
		panic(err) // The replica passes exactly what Meta returned.
	}
	c.loseProposals()
	c.install(now, snapshot)
}

func (c *core) install(now smr.Time, snapshot header) {
	index := snapshot.Index
	c.observeTerm(now, snapshot.Term)
	c.continueFrom(index, snapshot.LogTerm)
	c.commit, c.returned = max(c.commit, index), index
}

func (c *core) Restore(index uint64, meta []byte) (err error) {
	if index > 0 {
		c.restored, _, err = decode(meta)
	}
	return err
}

func (c *core) Replay(record []byte) error {
	h, entries, err := decode(record)
	if err != nil {
		return err
	}
	c.term, c.vote = h.Term, h.Vote
	c.continueFrom(h.Index, h.LogTerm)
	for _, e := range entries {
		c.put(e.Index, e.Ballot, 0, e.Data)
	}
	c.written, c.durable, c.sync = c.last(), c.last(), smr.SyncNone
	return nil
}

// Start installs the snapshot last, because it may be newer than the whole log.
func (c *core) Start(now smr.Time) {
	c.install(now, c.restored)
	c.election.Restart(now)
}

// Peer ignores the hint, because heartbeats repeat whatever was lost.
func (c *core) Peer(smr.Time, smr.NodeID, bool) {}

func (c *core) Status(s *smr.Status) {
	*s = smr.Status{Role: c.role, Term: c.term, Leader: c.leader, First: c.base + 1, Last: c.last(), Commit: c.commit, Durable: c.durable}
}

// Vote implements [smr.Voter], so that the checker can verify votes.
func (c *core) Vote() (uint64, smr.NodeID) { return c.term, c.vote }

// Slot implements [smr.Inspector], so that the checker can verify the log after a restart.
func (c *core) Slot(index uint64) (term uint64, sum uint32, ok bool) {
	if index <= c.base || index > c.last() {
		return 0, 0, false
	}
	return c.at(index).term, window.Sum(c.at(index).data), true
}

// Data implements [smr.Reader], so that the checker can verify the stored entries.
func (c *core) Data(index uint64) []byte { return c.at(index).data }
