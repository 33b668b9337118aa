package readindex

import "github.com/consbench/consbench/bench/smr"

// lead grants the requests that the lease or a round has confirmed, and sends a round for the rest.
func (t *Tracker) lead(now smr.Time, commit uint64, rd *smr.Ready) {
	if t.newQuorum {
		t.raiseIndexes(commit)
	}
	waiting := false
	for i := range t.members {
		q := &t.members[i].requests
		if q.Len() == 0 {
			continue
		}
		requests := q.Items()
		t.joinRound(requests, commit)
		n := 0
		if t.holdsLease(now) {
			n = len(requests)
		}
		for n < len(requests) && t.confirmed(requests[n].round) {
			n++
		}
		t.resolve(i, n, msgGrant, rd)
		waiting = waiting || q.Len() > 0
	}
	if !waiting {
		return
	}
	m := message{typ: msgConfirm, term: t.term, number: t.round}
	for i := range t.members {
		if i == t.self || !t.quorum.Counts(i) {
			continue
		}
		if t.sendPaced(now, &t.members[i], &m, rd) {
			t.roundOpen = false
		}
	}
}

// raiseIndexes gives all waiting requests the commit index as their read index.
func (t *Tracker) raiseIndexes(commit uint64) {
	t.newQuorum = false
	for i := range t.members {
		requests := t.members[i].requests.Items()
		for k := range requests {
			requests[k].index = commit
		}
	}
}

// joinRound gives the new requests their read index, and a round that has not been sent yet.
func (t *Tracker) joinRound(requests []request, commit uint64) {
	for k := len(requests) - 1; k >= 0 && requests[k].round == 0; k-- {
		if !t.roundOpen {
			t.round++
			t.roundOpen = true
		}
		requests[k].round = t.round
		requests[k].index = commit
	}
}

// confirmed reports whether a quorum has answered the given round or a later one.
func (t *Tracker) confirmed(round uint64) bool {
	var voters smr.Set
	for i := range t.members {
		if i == t.self || t.members[i].pacer.answered >= round {
			voters.Add(i)
		}
	}
	return t.quorum.Reached(voters)
}

// answerRound answers a peer's round, unless this replica may have voted in a later term. A
// non-voter cannot know that, because it has lost its votes with its log. No negative answer is
// needed: the responses to its heartbeats tell a deposed leader about the later term.
func (t *Tracker) answerRound(p *member, rd *smr.Ready) {
	if p.confirm.typ == 0 {
		return
	}
	if t.term <= p.confirm.term && !t.nonVoter {
		t.send(p, &message{typ: msgConfirmed, term: p.confirm.term, number: p.confirm.number}, rd)
	}
	p.confirm = message{}
}
