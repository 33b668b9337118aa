package basic

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Slot implements smr.Inspector.
func (c *replica) Slot(slot uint64) (ballot uint64, sum uint32, ok bool) {
	s := c.log.At(slot)
	if s == nil {
		return 0, 0, false
	}
	return s.Ballot, s.Sum, true
}

// Promised implements smr.Promiser.
func (c *replica) Promised(slot uint64) (ballot uint64) {
	if !c.holds(slot) {
		return 0
	}
	return uint64(c.at(slot).Promised)
}

// Data implements smr.Reader.
func (c *replica) Data(slot uint64) []byte { return c.log.Data(slot) }

// describe formats a message for a transcript: the type, slot, ballot and value of each item. If
// the message is truncated, it shows the items that are present.
func describe(frame []byte) string {
	b, err := ParseBatch(frame)
	if err != nil {
		claimed, _, ok := parseHead(frame)
		if !ok {
			return err.Error()
		}
		there := (len(frame) - BatchHeadSize) / ItemSize
		b.Known = binary.LittleEndian.Uint64(frame[8:])
		b.items = frame[BatchHeadSize:][:ItemSize*int(min(claimed, uint64(there)))]
	}
	var out []string
	entries := b.Entries
	for i := range b.Len() {
		it := b.Item(i)
		value := ""
		if carries, _ := it.Carries(); carries && len(entries) > 0 {
			value = " = " + smr.Name(entries[0].Data)
			entries = entries[1:]
		}
		s := fmt.Sprintf("%v slot %d", it.Op, it.Slot)
		if it.Ballot != 0 {
			s += " ballot " + it.Ballot.String()
		}
		switch {
		case it.Op == OpPromise && it.Other != 0:
			s += " (accepted " + it.Other.String() + value + ")"
		case it.Op == OpReject:
			s += " (promised " + it.Other.String() + ")"
		default:
			s += value
		}
		out = append(out, s)
	}
	if b.Len() == 0 {
		out = append(out, "heartbeat")
	}
	out = append(out, fmt.Sprintf("chosen up to %d", b.Known))
	if err != nil {
		out = append(out, "("+err.Error()+")")
	}
	return strings.Join(out, ", ")
}

// label formats a message in a few words for a diagram: its first item and the number of further
// items.
func label(frame []byte) string {
	b, err := ParseBatch(frame)
	if err != nil {
		return "malformed"
	}
	if b.Len() == 0 {
		return "heartbeat"
	}
	it := b.Item(0)
	value := ""
	if carries, _ := it.Carries(); carries && len(b.Entries) > 0 {
		value = " " + smr.Unquoted(smr.Name(b.Entries[0].Data))
	}
	text := it.Op.String()
	switch {
	case it.Op == OpPromise && it.Other != 0:
		text += fmt.Sprintf(", has%s %v", value, it.Other)
	case it.Op == OpReject:
		text += fmt.Sprintf(", has %v", it.Other)
	case it.Op == OpFetch || it.Op == OpBehind:
		text += fmt.Sprintf(" %d", it.Slot)
	default:
		text += fmt.Sprintf(" %v%s", it.Ballot, value)
	}
	if more := b.Len() - 1; more > 0 {
		text += fmt.Sprintf(" +%d", more)
	}
	return text
}

// describeRecord formats a WAL record for a transcript.
func describeRecord(b []byte) string {
	if len(b) < recordHeadSize {
		return fmt.Sprintf("not a Paxos record: %d bytes", len(b))
	}
	rest := b[recordHeadSize:]
	switch {
	case b[0] == recordPromises && len(rest)%promiseSize == 0 && len(rest) > 0:
		first := fmt.Sprintf("%v for slot %d", roles.Ballot(binary.LittleEndian.Uint64(rest[8:])), binary.LittleEndian.Uint64(rest))
		if n := len(rest) / promiseSize; n > 1 {
			return fmt.Sprintf("promises for %d slots, starting with %s", n, first)
		}
		return "promise: " + first
	case b[0] == recordPromises && len(rest) == 0:
		return "promises: none"
	case b[0] == recordEntries:
		return "accepted: " + codec.DescribeEntries(rest)
	case b[0] == recordCommit && len(rest) == 8:
		return fmt.Sprintf("commit=%d", binary.LittleEndian.Uint64(rest))
	case b[0] == recordBaseline && len(rest) == 8:
		return fmt.Sprintf("checkpoint at snapshot %d", binary.LittleEndian.Uint64(rest))
	}
	return fmt.Sprintf("not a Paxos record: type %q, %d bytes", b[0], len(b))
}

// AuditPeer verifies what this replica believes about another one. Only "consbench check" calls it.
func (c *replica) AuditPeer(other smr.Core) error {
	p, first := other.(*replica), c.commit+1
	for s := first; s < first+roles.AuditedSlots && c.holds(s) && p.holds(s); s++ {
		a, in := c.at(s).attempt, p.at(s)
		if a == nil || a.Phase == roles.Idle {
			continue
		}
		mayHaveLearned := in.Accepted != 0 && (p.log.At(s).Number == replayed || in.Promised < a.Ballot)
		promisePending := in.Promised == a.Ballot && in.Accepted < a.Ballot && !p.promiseOnDisk(in)
		switch {
		case in.chosen || mayHaveLearned:
			// The peer may have learned the chosen value, and a checkpoint then drops the promise.
		case a.Promises.Has(p.self) && (!in.Supports(a.Ballot, a.Adopted) || promisePending):
			return fmt.Errorf("counts a promise of ballot %v in slot %d that the durable state of %v does not support", a.Ballot, s, p.cfg.ID)
		case a.Learner.Acceptors.Has(p.self) && in.Accepted < a.Ballot:
			return fmt.Errorf("counts an acceptance of slot %d in ballot %v that %v has not given", s, a.Ballot, p.cfg.ID)
		}
	}
	return nil
}
