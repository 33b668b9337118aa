package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// support describes the leases that may depend on an acceptor.
type support struct {
	ballot  roles.Ballot // they belong to this ballot or to lower ones
	heardAt smr.Time     // when the acceptor last heard from one of their leaders
}

// withholds reports whether a prepare must go unanswered because a lease may depend on this acceptor.
// The leader that authorized the prepare has given up its lease, and all lower ballots had lost
// theirs before it started serving.
func (m *MultiPaxos) withholds(now smr.Time, in *message) bool {
	leases := support{m.promised, m.heardAt}
	if in.ballot == m.promised {
		if !m.cfg.Reconfigures {
			return false
		}
		leases = m.earlier // an accept may have raised the promise, from a leader that other voters elected
	}
	overridden := in.last != 0 && leases.ballot <= roles.Ballot(in.last)
	return m.reads.Withholds(now, leases.heardAt) && !overridden
}

// RequestRead implements smr.ReadIndexer.
func (m *MultiPaxos) RequestRead(tag smr.ReadTag) { m.reads.Request(tag) }

// LeaseEnd implements smr.Leaseholder.
func (m *MultiPaxos) LeaseEnd() smr.Time { return m.reads.LeaseEnd() }

// readyReads adds the messages and results of read requests to rd. A leader provides no read index
// until all slots that it recovered in phase 1 are chosen, because an earlier leader may have
// committed any of them.
func (m *MultiPaxos) readyReads(now smr.Time, rd *smr.Ready) {
	v := readindex.View{Term: uint64(m.promised), Durable: m.promiseDurable(), Leader: m.leader, Commit: m.commit}
	if m.role == smr.Leader {
		v.Serving = m.knowsAllChosen()
	} else if m.cfg.Reconfigures && !m.isMember() {
		v.Leader = smr.None // the entries up to a read index would never arrive
	}
	m.reads.Ready(now, v, rd)
}

// stepRead handles a message of package readindex. A read index from the leader is also a notice
// that the slots up to it are chosen.
func (m *MultiPaxos) stepRead(now smr.Time, pos int, head, body []byte) error {
	if err := m.reads.Step(now, pos, head, body); err != nil {
		return err
	}
	if f := &m.following; m.role == smr.Follower && f.ballot == m.promised {
		f.notice = max(f.notice, m.reads.Committed(uint64(f.ballot)))
		m.applyNotice()
	}
	return nil
}

// startLeases accounts for a lease that this acceptor may have supported before it restarted. An
// acceptor without a promise has supported none, because replies wait until the promise is durable.
func (m *MultiPaxos) startLeases(now smr.Time) {
	if m.promised != 0 {
		m.heardAt = now
		m.earlier = support{m.promised, now}
	}
}
