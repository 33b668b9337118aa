package epaxos

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Slot implements smr.Inspector for the executed instances outside the base.
func (c *replica) Slot(index uint64) (ballot uint64, sum uint32, ok bool) {
	if c.inspectedAt != c.count || c.inspected == nil {
		c.inspected = make(map[uint64]smr.Instance)
		c.inspectedAt = c.count
		c.each(c.base, func(in *instance) {
			if in.executed && in.index != 0 && !in.noop {
				c.inspected[in.index] = in.id
			}
		})
	}
	if id := c.inspected[index]; id != 0 {
		if in := c.lookup(id); in != nil {
			return uint64(in.Accepted), in.sum, true
		}
	}
	return 0, 0, false
}

// Data implements smr.Reader.
func (c *replica) Data(index uint64) []byte {
	if _, _, ok := c.Slot(index); !ok {
		return nil
	}
	return c.lookup(c.inspected[index]).data()
}

// recordReader decodes log records for observers.
type recordReader struct {
	message
	state smr.InstanceState
}

// newReader implements smr.PartialOrder.NewReader.
func newReader() smr.RecordReader { return new(recordReader).read }

func (r *recordReader) read(head, body []byte, visit func(*smr.InstanceState)) error {
	if err := r.decode(head, body, true, nil); err != nil {
		return err
	}
	public := func(b roles.Ballot) uint64 {
		if b.Round() == 0 {
			return 0
		}
		return uint64(b)
	}
	for i := range r.items {
		it := &r.items[i]
		if it.id == 0 {
			continue
		}
		r.state = smr.InstanceState{
			Instance: it.id, Phase: it.phase(), Promised: public(it.ballot), Accepted: public(it.other),
			Noop: it.has(flagNoop), Deps: it.vector(0, r.n),
		}
		if it.entry != nil {
			r.state.Data = it.entry.Data
		}
		visit(&r.state)
	}
	return nil
}

// mostDescribed is the number of items that a description lists.
const mostDescribed = 8

// describe formats a message for a transcript.
func describe(frame []byte) string {
	var m message
	if err := m.decode(frame, nil, false, nil); err != nil {
		return err.Error()
	}
	text := m.describe()
	if m.flags&wantsSnapshot != 0 {
		text += "; needs a snapshot"
	}
	return text
}

// describeRecord formats a log record for a transcript.
func describeRecord(record []byte) string {
	var m message
	if err := m.decode(record, nil, true, nil); err != nil {
		return err.Error()
	}
	return m.describe()
}

// shown returns the items without the marks of a heartbeat.
func (m *message) shown() (items []*item) {
	for i := range m.items {
		if m.items[i].op != opMarks {
			items = append(items, &m.items[i])
		}
	}
	return items
}

func (m *message) describe() string {
	items := m.shown()
	if len(items) == 0 {
		return "acknowledgement"
	}
	var parts []string
	for _, it := range items[:min(len(items), mostDescribed)] {
		parts = append(parts, it.describe(m.n))
	}
	if more := len(items) - mostDescribed; more > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(parts, "; ")
}

// label formats a message in a few words for a diagram: its first item and the number of further items.
func label(frame []byte) string {
	var m message
	if m.decode(frame, nil, false, nil) != nil {
		return "malformed"
	}
	items := m.shown()
	if len(items) == 0 {
		return "ack"
	}
	text := shapes[items[0].op].name
	if e := items[0].entry; e != nil {
		text += " " + smr.Unquoted(smr.Name(e.Data))
	} else if id := items[0].id; id != 0 {
		text += " " + instanceName(id.Owner(m.n), id.Seq(m.n))
	}
	if len(items) > 1 {
		text += fmt.Sprintf(" +%d", len(items)-1)
	}
	return text
}

// instanceName assumes that the replicas are numbered from 1, because a message has only positions.
func instanceName(owner int, seq uint64) string { return fmt.Sprintf("n%d.%d", owner+1, seq) }

// describeVector lists the highest instance of each owner.
func describeVector(v vector) string {
	var names []string
	for owner, seq := range v {
		if seq > 0 {
			names = append(names, instanceName(owner, seq))
		}
	}
	return "{" + strings.Join(names, " ") + "}"
}

var verdictNames = [verdicts]string{
	valid:          "no conflict",
	undecided:      "undecided conflicts",
	unordered:      "a committed conflict does not depend on it",
	outvoted:       "a waiting conflict has enough votes",
	olderThanSeals: "it lacks sealed dependencies",
}

func (it *item) describe(n int) string {
	set := func(i int) string { return describeVector(it.vector(i, n)) }
	switch it.op {
	case opProgress:
		return "heartbeat, committed " + set(0)
	case opLogReserve:
		return fmt.Sprintf("reserved numbers up to %d", uint64(it.other))
	case opLogMarks:
		return fmt.Sprintf("floor %s, sealed %s, base %s", set(0), set(1), set(3))
	}
	name, value := instanceName(it.id.Owner(n), it.id.Seq(n)), ""
	if it.has(flagNoop) {
		value = " = no-op"
	} else if it.entry != nil {
		value = " = " + smr.Name(it.entry.Data)
	}
	text := shapes[it.op].name + " " + name
	if it.ballot != 0 && it.op < opLogVote {
		text += " ballot " + it.ballot.String()
	}
	switch it.op {
	case opPreAccept, opPreAccepted, opAccept, opCommit, opValidate, opLogCommit:
		text += value + " deps " + set(0)
		if it.has(flagStrong) {
			text += " (waits with enough votes)"
		}
	case opEntry:
		text += value
	case opPromise:
		if it.other != 0 {
			text += fmt.Sprintf(" (accepted %v%s deps %s)", it.other, value, set(0))
		} else if it.has(flagUnchanged) {
			text += " (pre-accepted unchanged deps " + set(0) + ")"
		}
	case opValidated:
		if text += ": " + verdictNames[it.other]; verdict(it.other) == undecided {
			text += " " + set(0)
		}
	case opReject:
		text += " (promised " + it.other.String() + ")"
	case opLogVote:
		switch it.phase() {
		case smr.InstanceAccepted:
			text = fmt.Sprintf("accepted %s ballot %v%s deps %s", name, it.other, value, set(0))
		case smr.InstancePreAccepted:
			text = "pre-accepted " + name + value + " deps " + set(0)
		default:
			text = "no vote in " + name + value
		}
		if it.ballot > it.other {
			text += ", promised " + it.ballot.String()
		}
	}
	return text
}

// AuditPeer verifies what this replica believes about another one, in the instances that the last
// message names. Only "consbench check" calls it.
func (c *replica) AuditPeer(other smr.Core) error {
	p := other.(*replica)
	if told, d := &c.peers[p.self], &p.durable; d.floor.sum() > 0 && !(d.floor.covers(told.floor) && d.sealed.covers(told.sealed)) {
		return fmt.Errorf("counts a floor or a seal that is not durable on %v", p.cfg.ID)
	}
	for i := range c.in.items {
		id := c.in.items[i].id
		if id == 0 {
			continue
		}
		switch in := c.lookup(id); {
		case in == nil:
		case in.overlooked():
			return fmt.Errorf("holds instance %s, but its later votes would not depend on it", id.Name(c.cfg.Peers))
		case in.attempt != nil && !p.executed.has(in) && !in.attempt.supportedBy(p.self, p.lookup(id)):
			return fmt.Errorf("counts a reply for instance %s in ballot %v that the state of %v does not support", id.Name(c.cfg.Peers), in.attempt.Ballot, p.cfg.ID)
		}
	}
	return nil
}

// overlooked reports whether the key table lacks an entry that this replica has validated or voted for.
func (in *instance) overlooked() bool {
	mayCommit := in.hasInitial && !in.isCommitted()
	hasVote := in.phase != smr.InstanceUnknown && !in.noop
	return !in.indexed && (mayCommit || hasVote)
}

// supportedBy reports whether the state of the instance on a peer justifies the replies counted from it.
func (a *attempt) supportedBy(peer int, in *instance) bool {
	switch {
	case in == nil || in.isCommitted():
		return in != nil || !a.Promises.Has(peer)
	case a.Learner.Acceptors.Has(peer) && in.Accepted < a.Ballot:
		return false
	case a.cleared.Has(peer) && !(in.hasInitial && in.logged):
		return false
	case !a.Promises.Has(peer):
		return true
	case roles.Valid(a.Ballot):
		return in.Supports(a.Ballot, a.Adopted)
	}
	return in.hasInitial && (a.stage == deciding || in.phase != smr.InstancePreAccepted || a.deps.covers(in.deps))
}

// AuditRestart verifies what this replica has recovered. Only the invariant checker calls it.
func (c *replica) AuditRestart(previous smr.Core) (err error) {
	old := previous.(*replica)
	if m := &c.marks; m.floor[c.self] < old.reserved || !m.floor.covers(old.marks.floor) || !m.sealed.covers(old.marks.sealed) {
		return fmt.Errorf("restarted with the floor %s and the seal %s, which lack earlier marks or reserved instances", describeVector(m.floor), describeVector(m.sealed))
	}
	// The checker does not see calls of Peer, which can cause a vote that no Ready has logged.
	old.each(old.base, func(was *instance) {
		is := c.lookup(was.id)
		voted := was.phase != smr.InstanceUnknown || was.Promised != 0
		mustSurvive := old.barrier <= old.persisted && !c.base.has(was) && voted
		if mustSurvive && !is.restores(was) {
			err = fmt.Errorf("recovered another state of instance %s", was.id.Name(c.cfg.Peers))
		}
	})
	return err
}

// restores reports whether in, which may be nil, has all the durable state of was.
func (in *instance) restores(was *instance) bool {
	if in == nil || in.overlooked() {
		return false
	}
	if in.phase != was.phase || in.noop != was.noop || !slices.Equal(in.deps, was.deps) {
		return false
	}
	keepsBallots := in.Promised >= was.Promised && in.Accepted == was.Accepted
	keepsInitial := in.hasInitial == was.hasInitial && slices.Equal(in.initial, was.initial)
	return in.isCommitted() || (keepsBallots && keepsInitial)
}
