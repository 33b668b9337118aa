package multi

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Slot implements smr.Inspector.
func (m *MultiPaxos) Slot(slot uint64) (ballot uint64, sum uint32, ok bool) {
	s := m.win.At(slot)
	if s == nil {
		return 0, 0, false
	}
	return s.Ballot, s.Sum, true
}

// Data implements smr.Reader.
func (m *MultiPaxos) Data(slot uint64) []byte { return m.win.Data(slot) }

// describe formats a message for a transcript. If the message is truncated after its header, it
// shows the part that is present.
func describe(frame []byte) string {
	if readindex.IsMessage(frame) {
		text, _ := readindex.Describe(frame, roles.DescribeBallot)
		return text
	}
	var m message
	err := m.parse(frame, nil, nil)
	if err != nil && !roles.Valid(m.ballot) { // the header is unreadable
		return err.Error()
	}
	var out strings.Builder
	fmt.Fprintf(&out, "%v %v", m.typ, m.ballot)
	switch m.typ {
	case msgPreVoteReply:
		if m.flags&flagGranted != 0 {
			fmt.Fprint(&out, " granted")
		} else {
			fmt.Fprintf(&out, " refused, promised %v", roles.Ballot(m.other))
		}
	case msgPrepare:
		fmt.Fprintf(&out, " from slot %d", m.slot)
		if m.last != 0 {
			fmt.Fprintf(&out, ", taking over from %v", roles.Ballot(m.last))
		}
	case msgTakeOver:
		fmt.Fprintf(&out, ", chosen up to %d", m.known)
	case msgDismiss:
		fmt.Fprintf(&out, ": not a voter after slot %d", m.known)
		if m.flags&flagSettled != 0 {
			fmt.Fprint(&out, ", settled")
		}
	case msgPromise:
		if m.flags&flagBehind != 0 {
			fmt.Fprintf(&out, ": slot %d is below %d, the first in memory", m.slot, m.last)
			break
		}
		if m.last < m.slot {
			fmt.Fprintf(&out, " from slot %d, none accepted", m.slot)
		} else {
			fmt.Fprintf(&out, " slots %d..%d", m.slot, m.last)
		}
		fmt.Fprintf(&out, ", chosen up to %d", m.known)
		if m.flags&flagFinal != 0 {
			fmt.Fprint(&out, ", last page")
		}
	case msgReject:
		fmt.Fprintf(&out, ": promised %v", roles.Ballot(m.other))
	case msgAccept:
		fmt.Fprintf(&out, " base %d, sent up to %d, chosen up to %d", m.slot, m.last, m.known)
	case msgAccepted:
		fmt.Fprintf(&out, " up to %d", m.slot)
		for _, g := range m.gaps {
			fmt.Fprintf(&out, ", missing %d", g.lo)
			if g.hi > g.lo {
				fmt.Fprintf(&out, "..%d", g.hi)
			}
			if g.ballot != 0 {
				fmt.Fprintf(&out, " (holds %v)", g.ballot)
			}
		}
	case msgLearn:
		fmt.Fprintf(&out, " slots %d..%d", m.slot, m.last)
	}
	for _, s := range m.spans {
		if m.proposesNoops() {
			fmt.Fprintf(&out, ", slots %d..%d = no-op", s.lo, s.hi)
		} else {
			fmt.Fprintf(&out, ", %d..%d of %v", s.lo, s.hi, s.ballot)
		}
	}
	for _, e := range m.entries {
		fmt.Fprintf(&out, ", slot %d = %s", e.Index, e.DescribeValue())
		if b := roles.Ballot(e.Ballot); b != m.ballot {
			fmt.Fprintf(&out, " of %v", b)
		}
	}
	if err != nil {
		fmt.Fprintf(&out, " (%v)", err)
	}
	return out.String()
}

// label formats a message in a few words for a diagram.
func label(frame []byte) string {
	if readindex.IsMessage(frame) {
		_, caption := readindex.Describe(frame, roles.DescribeBallot)
		return caption
	}
	var m message
	if err := m.parse(frame, nil, nil); err != nil {
		return "malformed"
	}
	switch {
	case m.typ == msgAccept && len(m.entries) == 0 && len(m.spans) == 0:
		return "heartbeat"
	case m.typ == msgPreVoteReply && m.flags&flagGranted != 0:
		return "pre-vote: yes"
	case m.typ == msgPreVoteReply:
		return "pre-vote: no"
	case m.typ == msgReject:
		return fmt.Sprintf("reject, has %v", roles.Ballot(m.other))
	case m.proposesNoops():
		return fmt.Sprintf("accept %v no-ops", m.ballot)
	case m.typ == msgAccept && m.changes:
		return fmt.Sprintf("accept %v membership", m.ballot)
	case m.typ == msgAccepted && len(m.spans) > 0:
		return fmt.Sprintf("accepted up to %d, %d", m.slot, m.spans[0].lo)
	case m.typ == msgAccepted:
		return fmt.Sprintf("accepted up to %d", m.slot)
	}
	return strings.TrimSpace(fmt.Sprintf("%v %v %s", m.typ, m.ballot, window.Names(frame[headSize+len(m.spans)*spanSize:])))
}

// describeRecord formats a WAL record for a transcript.
func describeRecord(b []byte) string {
	if len(b) < recordHeadSize || (b[0] != recordEntries && b[0] != recordBaseline) {
		return fmt.Sprintf("not a Multi-Paxos record: %d bytes", len(b))
	}
	promised := roles.Ballot(binary.LittleEndian.Uint64(b[8:]))
	commit := binary.LittleEndian.Uint64(b[16:])
	if b[0] == recordBaseline {
		return fmt.Sprintf("checkpoint at snapshot %d: promised %v", commit, promised)
	}
	return fmt.Sprintf("accepted: promised %v, commit=%d, %s", promised, commit, codec.DescribeEntries(b[recordHeadSize:]))
}

// AuditPeer verifies what this replica believes about another one. Only "consbench check" calls it.
func (m *MultiPaxos) AuditPeer(other smr.Core) error {
	p := other.(*MultiPaxos)
	b := m.proposer.Ballot
	f := &m.following
	promised := m.role >= smr.Candidate && m.proposer.Promises.Has(p.self) && p.promised <= b
	if promised && (p.promised < b || !p.promiseDurable()) {
		return fmt.Errorf("counts a promise of ballot %v that %v has not durably given", b, p.cfg.ID)
	}
	for s := m.commit + 1; s <= m.commit+roles.AuditedSlots; s++ {
		ours, theirs := m.win.At(s), p.win.At(s)
		assumesAccepted := f.ballot == m.promised && f.base < s && s <= max(f.received, f.frontier)
		peerMayHaveLearned := theirs != nil && (theirs.X.chosen || theirs.Number == replayed)
		proposed := m.role == smr.Leader && p.promised <= b && s <= m.last
		switch {
		case assumesAccepted && m.at(s).Accepted != f.ballot:
			return fmt.Errorf("assumes that it has accepted slot %d in ballot %v, but has not", s, f.ballot)
		case s <= p.commit || peerMayHaveLearned:
		case promised && s >= m.newest().start && !p.at(s).Supports(b, m.at(s).Accepted):
			return fmt.Errorf("counts the promise of %v for ballot %v, but has not adopted its proposal in slot %d", p.cfg.ID, b, s)
		case proposed && ours.X.learner.Acceptors.Has(p.self) && p.at(s).Accepted < b:
			return fmt.Errorf("counts an acceptance of slot %d in ballot %v that %v has not given", s, b, p.cfg.ID)
		}
	}
	return nil
}

// AuditRestart verifies what this replica has recovered. Only the invariant checker calls it.
func (m *MultiPaxos) AuditRestart(previous smr.Core) error {
	if was := previous.(*MultiPaxos).inForce(); m.inForce().start < was.start {
		return fmt.Errorf("forgot in a restart that the membership of slot %d is in force", was.slot)
	}
	return nil
}

// WouldVote reports whether a follower would promise a rival's next ballot at the given time. It passes
// the prepare to a copy of the replica. Only "consbench check" calls it.
func (m *MultiPaxos) WouldVote(now smr.Time, rival smr.NodeID) bool {
	trial := *m
	trial.cfg.Probes = nil
	trial.stepPrepare(now, m.cfg.Position(rival), &message{typ: msgPrepare, ballot: roles.Next(m.promised, rival), slot: m.commit + 1})
	return trial.promised > m.promised
}
