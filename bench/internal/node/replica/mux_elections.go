package replica

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

const (
	// Election messages may take one part in electionShare of the links. The rest is for what follows from
	// them, because a new leader must commit an entry and send heartbeats before its group can sleep.
	electionShare = 8

	// leastElectionBurst is the bytes per peer that may be sent at once, however slow the links are.
	leastElectionBurst = 512
)

// electionPacing is a token bucket for the election messages and alarms of a host. While it is empty, the
// timers of the groups that hear from no leader wait in turn. Otherwise, the campaigns of many groups
// could fill the links, time out behind each other, and repeat forever. Replies never wait.
type electionPacing struct {
	room       int // the bytes that may still be sent; negative after an excess
	refilledAt smr.Time
	waiting    waitList
}

// electionRate returns the bytes per second that elections may send to each peer, or 0 if there is no limit.
// It follows the slowest link that a quorum needs.
func (m *mux) electionRate() int64 {
	var rate int64
	for _, l := range m.peers {
		asFast := 0
		for _, other := range m.peers {
			if other.Capacity() >= l.Capacity() {
				asFast++
			}
		}
		if asFast >= m.quorum {
			rate = max(rate, l.Capacity())
		}
	}
	if rate == math.MaxInt64 {
		return 0
	}
	return rate / electionShare
}

// resumeElections refills the bucket, and runs the timers that have waited longest. The bucket holds the
// share of two heartbeat intervals.
func (m *mux) resumeElections() {
	e := &m.elections
	if m.now < m.nextRefill() {
		return
	}
	if rate := m.electionRate(); rate == 0 {
		e.room = math.MaxInt
	} else {
		bytesIn := func(t smr.Time) int { return int(math.Ceil(float64(rate)*time.Duration(t).Seconds())) * len(m.peers) }
		burst := max(bytesIn(2*m.heartbeat), leastElectionBurst*len(m.peers))
		left := min(max(e.room, -burst), burst) // Replies to other hosts must not build up a lasting debt.
		e.room = min(left+bytesIn(m.now-e.refilledAt), burst)
	}
	e.refilledAt = m.now
	m.resume(&e.waiting, &e.room)
}

// nextRefill returns when resumeElections next has an effect.
func (m *mux) nextRefill() smr.Time { return m.elections.refilledAt + m.heartbeat/8 + 1 }

// timersWait reports whether the expired timers of g must wait. It then resumes g when they may run.
func (g *Group) timersWait() bool {
	m := g.host.mux
	if m == nil || m.elections.room > 0 || g.rd.Leader == g.id {
		return false
	}
	if g.rd.Leader != smr.None && m.now-g.heardAt < g.Core.ElectionMin {
		return false // It cannot be the election timer.
	}
	m.elections.waiting.add(g)
	return true
}
