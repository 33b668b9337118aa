package mencius

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// maxDescribed is the number of entries of one message or record that a transcript shows.
const maxDescribed = 8

var opNames = [...]string{
	opSuggest: "suggest", opLearn: "learn", opPromise: "promise", opAccept: "accept", opPrepare: "prepare",
	opAccepted: "accepted", opChosen: "chosen", opReject: "reject", opWant: "want",
}

var flagNames = [...]struct {
	flag, value flags
	name        string
}{
	{flagActive, 0, "inactive"},
	{flagNonVoter, flagNonVoter, "non-voter"},
	{flagHung, flagHung, "log hung"},
	{flagHears, 0, "does not hear you"},
	{flagBlocked, flagBlocked, "blocked by flow control"},
	{flagFull, flagFull, "no room"},
	{flagSnapshot, flagSnapshot, "needs a snapshot"},
}

func describeBallot(b roles.Ballot) string {
	if b == learned {
		return "learned"
	}
	return b.String()
}

// describeSlots formats the slots of one lane from lo to hi.
func describeSlots(lo, hi uint64) string {
	if lo == hi {
		return fmt.Sprintf("slot %d", lo)
	}
	return fmt.Sprintf("slots %d..%d", lo, hi)
}

// describeEntries formats the slot and the data of entries, and optionally their ballots.
func describeEntries(entries []window.Encoded, ballots bool) string {
	var words []string
	for i := range entries[:min(len(entries), maxDescribed)] {
		e, of := &entries[i], ""
		if ballots {
			of = " of " + describeBallot(roles.Ballot(e.Ballot))
		}
		words = append(words, fmt.Sprintf("%d%s = %s", e.Index, of, smr.Name(e.Data)))
	}
	if len(entries) > maxDescribed {
		words = append(words, "...")
	}
	return strings.Join(words, ", ")
}

// describeSpan formats a span and its entries.
func describeSpan(sp *span, entries []window.Encoded) string {
	text := opNames[sp.op] + " " + describeSlots(sp.lo, sp.hi)
	switch {
	case sp.op == opSuggest && len(entries) == 0:
		return "skip " + describeSlots(sp.lo, sp.hi)
	case sp.op == opSuggest && sp.lo == sp.hi:
		return text + " = " + smr.Name(entries[0].Data)
	case sp.op == opReject:
		return fmt.Sprintf("reject (promised %v up to slot %d)", sp.ballot, sp.hi)
	case sp.ballot != 0:
		text += " ballot " + sp.ballot.String()
	}
	switch {
	case sp.op == opPromise && len(entries) > 0:
		text += " (accepted " + describeEntries(entries, true) + ")"
	case len(entries) > 0:
		text += " (" + describeEntries(entries, false) + ")"
	case sp.op == opAccept || sp.op == opLearn:
		text += " (no-ops)"
	}
	if sp.other != 0 {
		text += " (accepted no-ops of " + sp.other.String() + ")"
	}
	return text
}

// parse decodes a message for a transcript. If only its entries are invalid, m has the rest.
func parse(frame []byte) (m *message, err error) {
	m = new(message)
	body, err := m.parseHead(frame)
	if err != nil {
		return nil, err
	}
	return m, m.parseEntries(nil, body)
}

// describe formats a message for a transcript: its spans, and then the state of its sender.
func describe(frame []byte) string {
	m, err := parse(frame)
	if m == nil {
		return err.Error()
	}
	var parts []string
	for i := range m.spans {
		switch sp := &m.spans[i]; {
		case sp.op > opAccept:
			parts = append(parts, describeSpan(sp, nil))
		case err != nil:
			parts = append(parts, opNames[sp.op]+" "+describeSlots(sp.lo, sp.hi)+" (truncated or corrupt entries)")
		default:
			parts = append(parts, describeSpan(sp, m.entries))
		}
	}
	// Every message repeats the acknowledgement and the notice. They are shown if they are new, and in
	// a heartbeat, which makes up for a lost message.
	heartbeat := len(parts) == 0 && m.flags&(flagAck|flagNotice) == 0
	if heartbeat {
		parts = append(parts, "heartbeat")
	}
	if m.flags&flagAck != 0 || (heartbeat && m.accepted > m.commit) {
		parts = append(parts, fmt.Sprintf("ack up to %d", m.accepted))
	}
	if m.flags&flagNotice != 0 || (heartbeat && m.known > m.commit) {
		parts = append(parts, fmt.Sprintf("notice up to %d", m.known))
	}
	if m.through > m.commit {
		parts = append(parts, fmt.Sprintf("yours revoked up to %d", m.through))
	}
	parts = append(parts, fmt.Sprintf("commit %d", m.commit))
	for _, f := range flagNames {
		if m.flags&f.flag == f.value {
			parts = append(parts, f.name)
		}
	}
	return strings.Join(parts, ", ")
}

// label formats a message in a few words for a diagram.
func label(frame []byte) string {
	m, _ := parse(frame)
	switch {
	case m == nil:
		return "malformed"
	case m.flags&flagAck != 0 && len(m.entries) == 0 && len(m.spans) > 0 && m.spans[0].op == opSuggest:
		return "ack and skip"
	case len(m.spans) > 0:
	case m.flags&flagAck != 0:
		return fmt.Sprintf("ack %d", m.accepted)
	case m.flags&flagNotice != 0:
		return fmt.Sprintf("notice %d", m.known)
	default:
		return "heartbeat"
	}
	sp := &m.spans[0]
	switch {
	case sp.op <= opAccept && len(m.entries) > 0 && sp.op != opPromise:
		return opNames[sp.op] + " " + smr.Unquoted(smr.Name(m.entries[0].Data))
	case sp.op == opSuggest:
		return fmt.Sprintf("skip %d", sp.hi)
	case sp.ballot != 0:
		return opNames[sp.op] + " " + sp.ballot.String()
	}
	return fmt.Sprintf("%s %d", opNames[sp.op], sp.lo)
}

// describeRecord formats a record of the write-ahead log for a transcript.
func describeRecord(b []byte) string {
	rec, err := parseRecord(b, nil)
	switch {
	case err != nil:
		return err.Error()
	case rec.kind == recordCheckpoint:
		return fmt.Sprintf("checkpoint at snapshot %d", rec.commit)
	}
	var parts []string
	for _, sp := range rec.spans {
		if sp.op == opPromise {
			parts = append(parts, fmt.Sprintf("promise: %v for %s", sp.ballot, describeSlots(sp.lo, sp.hi)))
		} else {
			parts = append(parts, fmt.Sprintf("accepted: no-ops of %v in %s", sp.ballot, describeSlots(sp.lo, sp.hi)))
		}
	}
	entries, err := window.DecodeAll(nil, nil, rec.entries)
	if err != nil && len(entries) <= maxDescribed {
		parts = append(parts, "truncated or corrupt entries")
	}
	if len(entries) > 0 {
		parts = append(parts, "accepted: "+describeEntries(entries, true))
	}
	return strings.Join(append(parts, fmt.Sprintf("reserved up to %d, commit %d", rec.reserved, rec.commit)), ", ")
}
