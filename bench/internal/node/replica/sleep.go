package replica

import (
	"encoding/binary"
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// sleep stops the timers of an idle group; see "Sleeping groups" in the package documentation.
// Nodes are identified by their positions in Core.Peers.
type sleep struct {
	*liveness
	g    *Group
	core smr.Sleeper

	asleep bool
	seen   activity // as of the last review
	round  uint64   // grows with every activity, and so makes earlier messages obsolete
	usedAt smr.Time // leader: when it last took a command or had a read
	sendAt smr.Time // when to send the next offer or alarm
	agreed smr.Set  // leader: the followers that have accepted the offer of this round

	offerer    int    // the node of the last offer that this replica made or accepted; -1 if there was none
	offerRound uint64 // the round of that offer
	hasOffered bool   // followers may still sleep under it, even if it has accepted another leader's offer since
}

// activity is the state of a replica whose change wakes it.
type activity struct {
	leader             smr.NodeID
	term, last, commit uint64
	read               smr.ReadTag // only at a leader, which must stay awake to renew its lease
}

// The types of a [sleepMessage].
const (
	sleepOffer  = iota // the leader asks a follower to sleep
	sleepAccept        // the follower sleeps; the round is that of the offer
	sleepAlarm         // the sender has lost its leader
)

// sleepMessage is a message on channelSleep. It is encoded as one unsigned varint per field.
type sleepMessage struct{ typ, incarnation, round, term, commit uint64 }

func (m *sleepMessage) fields() [5]*uint64 {
	return [...]*uint64{&m.typ, &m.incarnation, &m.round, &m.term, &m.commit}
}

func (m *sleepMessage) encode(data []byte) []byte {
	for _, field := range m.fields() {
		data = binary.AppendUvarint(data, *field)
	}
	return data
}

func (m *sleepMessage) decode(data []byte) (ok bool) {
	for _, field := range m.fields() {
		value, size := binary.Uvarint(data)
		if size <= 0 {
			return false
		}
		*field = value
		data = data[size:]
	}
	return len(data) == 0 && m.typ <= sleepAlarm
}

func newSleep(g *Group) (*sleep, error) {
	core, ok := smr.As[smr.Sleeper](g.core)
	if !ok {
		return nil, fmt.Errorf("%s does not support --sleep, because its core does not implement smr.Sleeper", g.Protocol.Name)
	}
	return &sleep{liveness: g.host.liveness, g: g, core: core, offerer: -1}, nil
}

// asleep reports whether the group's replica on this host sleeps.
func (g *Group) asleep() bool { return g.sleep != nil && g.sleep.asleep }

func (s *sleep) leads() bool { return s.seen.leader == s.g.id }

// sleepsUnder reports whether the replica is asleep, and its leader is on the given node.
func (s *sleep) sleepsUnder(node int) bool { return s.asleep && s.offerer == node }

// refresh tells a sleeping core which of the nodes that it depends on are alive. It precedes all other input.
func (s *sleep) refresh() {
	for i, n := range s.nodes {
		switch {
		case !n.alive:
		case s.sleepsUnder(s.self):
			smr.Contact(s.g.core, s.host.now, n.id, 0) // Like a new leader, it gets a whole timeout for its first round trip.
		case s.sleepsUnder(i):
			smr.Contact(s.g.core, s.host.now, n.id, s.silence(i))
		}
	}
}

// wake ends the sleep, or any attempt to start it.
func (s *sleep) wake() {
	if s.asleep {
		s.refresh()
		s.asleep = false
		s.cfg.Probes.Hit(probe.GroupsWoken)
		s.resumeTimers()
	}
	s.round++
	s.agreed = smr.Set{}
	s.sendAt = s.host.now
	if s.leads() {
		// Without recent commands, the offer follows the next heartbeat. An election or a restart
		// would otherwise keep thousands of groups awake for a whole timeout.
		s.sendAt = max(s.sendAt+s.cfg.Heartbeat/2+1, s.usedAt+s.cfg.ElectionMax)
	}
}

func (s *sleep) resumeTimers() {
	s.g.deadline = s.host.now
	s.host.mux.wake(s.g.index)
}

// noteActivity wakes the replica if its state has changed. Messages alone do not wake it, because a late
// heartbeat would then leave a follower awake under a sleeping leader.
func (s *sleep) noteActivity() {
	g := s.g
	status := &g.status
	g.core.Status(status)
	current := activity{leader: status.Leader, term: status.Term, last: status.Last, commit: status.Commit}
	busy := false
	if status.Role == smr.Leader {
		busy = len(g.inbound) > 0 || !s.core.Quiet()
		busy = busy || (s.host.devices.Database.committing() && g.awaitsStateMachine()) // The commit may hang.
		if g.reader != nil {
			current.read = g.reader.tag
		}
		s.usedAt = max(s.usedAt, g.taken)
		if current.read != s.seen.read {
			s.usedAt = s.host.now
		}
	}
	if !busy && current == s.seen {
		return
	}
	rejoins := s.returnsToOfferer(current)
	s.seen = current
	s.wake()
	if rejoins {
		s.send(s.offerer, sleepAlarm, s.round)
	}
}

// returnsToOfferer reports whether a follower that had timed out has heard from the leader whose offer it had accepted.
// A late heartbeat can do that before any alarm has arrived. The leader would then never repeat its offer.
func (s *sleep) returnsToOfferer(current activity) bool {
	hasAccepted := s.offerer >= 0 && s.offerer != s.self
	returns := s.seen.leader == smr.None && current.term == s.seen.term
	return hasAccepted && returns && current.leader == s.nodes[s.offerer].id
}

// review follows the core's output in every iteration, and adjusts the group's deadline. ticked says
// that the core's timers have just run, so that an alarm need not wait for another turn.
func (s *sleep) review(now smr.Time, ticked bool) {
	s.noteActivity()
	switch {
	case s.leads():
		if !s.asleep && now >= s.sendAt {
			s.offer(now)
		}
		s.asleep = s.offerer == s.self && s.offerRound == s.round && s.allowsSleep(s.agreed)
		if s.asleep {
			s.g.deadline = smr.Never
		}
	case s.asleep:
		if s.nodes[s.offerer].alive && s.core.Quiet() {
			s.g.deadline = smr.Never
		}
	case s.seen.leader == smr.None && s.offerer >= 0:
		if now >= s.sendAt && (ticked || !s.g.timersWait()) {
			s.alarm(now)
		}
		s.g.deadline = min(s.g.deadline, s.sendAt)
	}
}

// offer asks the followers to sleep. That includes those on silent nodes, which may still hear the leader.
// It needs no timer, because the leader keeps sending heartbeats until it sleeps.
func (s *sleep) offer(now smr.Time) {
	s.offerer = s.self
	s.offerRound = s.round
	s.hasOffered = true
	s.sendAt = now + s.cfg.Heartbeat
	for i := range s.nodes {
		if i != s.self && !s.agreed.Has(i) {
			s.send(i, sleepOffer, s.round)
		}
	}
}

// alarm wakes the former leader or the former followers, which cannot tell from the heartbeats of this
// node that its replica has no leader.
func (s *sleep) alarm(now smr.Time) {
	s.sendAt = now + s.cfg.Heartbeat
	for i, n := range s.nodes {
		formerFollower := s.hasOffered && i != s.self // It may hear this node even if it is silent.
		formerLeader := s.offerer == i && n.alive
		if formerFollower || formerLeader {
			s.send(i, sleepAlarm, s.round)
		}
	}
}

func (s *sleep) send(to int, typ, round uint64) {
	m := sleepMessage{typ: typ, incarnation: s.incarnation, round: round, term: s.seen.term, commit: s.seen.commit}
	s.scratch = m.encode(s.scratch[:0])
	s.g.counters.Sent(smr.Heartbeat, len(s.scratch))
	s.host.send(s.host.now, s.g, channelSleep, &smr.Frame{To: s.nodes[to].id, Kind: smr.Heartbeat, Head: s.scratch})
}

// step processes a [sleepMessage], and reports whether it was well formed.
func (s *sleep) step(sender smr.NodeID, data []byte) bool {
	var m sleepMessage
	if !m.decode(data) {
		return false
	}
	from := s.cfg.Position(sender)
	s.noteIncarnation(from, m.incarnation)
	if m.incarnation < s.nodes[from].incarnation {
		s.g.traceDrop(sender, data, nil, "the sender of this sleep message has restarted since")
		return true
	}
	s.noteActivity()
	sameLog := m.term == s.seen.term && m.commit == s.seen.commit
	switch m.typ {
	case sleepOffer:
		if sameLog && sender == s.seen.leader && s.core.Quiet() {
			s.asleep = true
			s.offerer = from
			s.offerRound = m.round
			s.send(from, sleepAccept, m.round)
		}
	case sleepAccept:
		if sameLog && m.round == s.round {
			s.agreed.Add(from)
		}
	case sleepAlarm:
		leaderResigned := s.sleepsUnder(from) && m.round > s.offerRound
		if s.leads() || leaderResigned {
			s.wake()
		}
	}
	return true
}

// nodeLost wakes a leader that has lost its quorum. A follower of that node only runs its election timer,
// so it sleeps on without any message if the node returns in time.
func (s *sleep) nodeLost(node int) {
	switch {
	case s.sleepsUnder(node):
		s.cfg.Probes.Hit(probe.GroupsLeaderLostAsleep)
		smr.Contact(s.g.core, s.host.now, s.nodes[node].id, s.silence(node))
		s.resumeTimers()
	case s.sleepsUnder(s.self) && !s.allowsSleep(s.agreed):
		s.wake()
	}
}

// nodeReturned wakes a leader that fell asleep without that node, whose replica may therefore lag.
func (s *sleep) nodeReturned(node int) {
	if s.sleepsUnder(s.self) && !s.agreed.Has(node) {
		s.wake()
	}
}

// nodeRestarted wakes the followers of that node, and every leader, because the new replicas know none.
func (s *sleep) nodeRestarted(node int) {
	if s.leads() || s.sleepsUnder(node) {
		s.wake()
	}
}
