package readindex

import "github.com/consbench/consbench/bench/smr"

// forward asks the leader for one read index for all of this replica's waiting requests.
func (t *Tracker) forward(now smr.Time, rd *smr.Ready) {
	q := &t.members[t.self].requests
	if q.Len() == 0 {
		return
	}
	for i := range t.members {
		if p := &t.members[i]; p.id == t.leader {
			t.sendPaced(now, p, &message{typ: msgRequest, number: uint64(q.Back().tag), incarnation: t.incarnation}, rd)
		}
	}
}

// stepResponse handles a grant or a refusal. It resolves only the requests that had been made when
// the message that it answers was sent.
func (t *Tracker) stepResponse(now smr.Time, from *member, m *message) {
	if from.id != t.leader || m.incarnation != t.incarnation || m.number > from.pacer.sent {
		return
	}
	from.pacer.answer(now, m.number)
	newer := m.term > t.grant.term || (m.term == t.grant.term && m.index > t.grant.index)
	if newer {
		t.grant = *m
	}
	q := &t.members[t.self].requests
	waiting := q.Len()
	for q.Len() > 0 && uint64(q.Front().tag) <= m.number {
		q.Drop(1)
	}
	if q.Len() < waiting {
		t.results = append(t.results, m.result())
	}
}

// Committed returns the highest read index that the leader of the given term has sent to this
// replica, or 0. A follower treats it like the commit index in a heartbeat. Otherwise its reads
// would wait for the next heartbeat.
func (t *Tracker) Committed(term uint64) uint64 {
	if term != t.grant.term {
		return 0
	}
	return t.grant.index
}
