package play

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// shownSlots is how many entries at the end of a log are shown.
const shownSlots = 10

// replica is what is known of a replica. Its log is made of the entries that it writes.
type replica struct {
	protocol  *smr.Protocol
	up        bool
	status    smr.Status
	vote      watch.Vote
	member    string // see Replica.Member
	deadline  smr.Time
	since     smr.Time // when deadline was set
	lease     smr.Time // the time left on its lease, by its own clock
	persisted uint64   // number of the last write that is durable
	log       map[uint64]entry
	end       uint64       // highest index in log
	promiser  smr.Promiser // nil: it promises for all slots at once
	last      int          // index of the last step that shows how it stands
}

// entry is a slot of the log.
type entry struct {
	ballot uint64
	value  string
	write  uint64 // number of the write that it is in
}

// entryName returns the short name under which the page shows an entry.
func entryName(data []byte, membership bool) string {
	if membership {
		return "members"
	}
	return smr.Name(data)
}

func newReplica(p *smr.Protocol) *replica {
	return &replica{protocol: p, deadline: smr.Never, log: make(map[uint64]entry)}
}

// crash forgets what was not durable.
func (n *replica) crash() {
	n.up, n.deadline, n.lease = false, smr.Never, 0
	for i, e := range n.log {
		if e.write > n.persisted {
			delete(n.log, i)
		}
	}
}

// start takes what a replica has recovered.
func (n *replica) start(e *watch.Event) {
	n.up, n.persisted = true, 0
	n.stand(e)
	for i, e := range n.log {
		e.write = 0 // numbers begin anew
		n.log[i] = e
	}
}

// stand takes what a core says of itself.
func (n *replica) stand(e *watch.Event) {
	n.status = e.Status
	n.promiser, _ = smr.As[smr.Promiser](e.Core)
	if e.Vote != nil {
		n.vote = *e.Vote
	}
	switch m := e.Members; {
	case m == nil || m.Votes(e.Node):
		n.member = ""
	case m.Contains(e.Node):
		n.member = "learner"
	default:
		n.member = "not a member"
	}
	for ; n.end > n.status.Last; n.end-- {
		delete(n.log, n.end)
	}
}

// output takes what a core wants done.
func (n *replica) output(e *watch.Event) {
	for _, s := range e.Slots {
		n.log[s.Index] = entry{ballot: s.Ballot, value: entryName(s.Data, s.Membership), write: e.Ready.Number}
		n.end = max(n.end, s.Index)
	}
	for _, c := range e.Ready.Committed {
		if have, value := n.log[c.Index], entryName(c.Data, c.Membership); have.value != value {
			n.log[c.Index] = entry{value: value}
			n.end = max(n.end, c.Index)
		}
	}
	n.stand(e)
	n.lease = 0
	if holder, ok := smr.As[smr.Leaseholder](e.Core); ok && e.Status.Role == smr.Leader {
		if end := holder.LeaseEnd(); end != smr.Never {
			n.lease = max(0, end-e.Clock)
		}
	}
	deadline := e.Ready.Deadline
	if deadline != smr.Never {
		deadline += e.At - e.Clock
	}
	if deadline != n.deadline {
		n.deadline, n.since = deadline, e.At
	}
}

// show is how the replica stands.
func (n *replica) show() *Replica {
	st := &n.status
	s := &Replica{
		Up: n.up, Role: st.Role.String(), Member: n.member, Term: st.Term, Ballot: ballot(n.protocol, st.Term),
		Leader: st.Leader, Lease: n.lease, Commit: st.Commit, First: 1, Log: []Slot{},
	}
	if n.vote.Term == st.Term {
		s.Vote = n.vote.To
	}
	if n.deadline != smr.Never {
		s.Timer, s.Since = n.deadline, n.since
	}
	last := st.Last
	for n.up && n.promiser != nil && n.promiser.Promised(last+1) != 0 {
		last++ // there is a promise and nothing accepted yet
	}
	if last > shownSlots {
		s.First = last - shownSlots + 1
	}
	for i := s.First; i <= last; i++ {
		slot := Slot{}
		if e, ok := n.log[i]; ok {
			slot = Slot{Ballot: ballot(n.protocol, e.ballot), Value: e.value, Durable: e.write <= n.persisted}
		}
		if n.up && n.promiser != nil {
			if promised := n.promiser.Promised(i); promised != 0 {
				slot.Promise = ballot(n.protocol, promised)
			}
		}
		s.Log = append(s.Log, slot)
	}
	return s
}
