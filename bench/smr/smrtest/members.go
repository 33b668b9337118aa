package smrtest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Members runs n random schedules like [Random] that also include the membership changes and
// leadership transfers that p supports. The requests are arbitrary. They overlap, go to deposed
// leaders, replace any number of voters at once, and do not wait for a new voter to catch up. The
// seed also selects the read mode, the number of spares, α, and a replica that may lose its log.
//
// After the faults are healed, the members must agree on the membership, and one more change and
// one more transfer must succeed. A bare quorum of the final voters must then make progress alone.
func Members(t *testing.T, p smr.Protocol, first uint64, n int, opts ...Option) {
	t.Helper()
	if p.Changes == smr.NoChanges && !p.Transfers {
		t.Skip("the protocol supports neither membership changes nor leadership transfers")
	}
	if hidesOperations(p) {
		t.Skip("the protocol lists membership changes or transfers, but its core does not implement smr.Reconfigurer or smr.Transferer")
	}
	Random(t, p, first, n, append(slices.Clone(opts), Operations())...)
}

// Operations makes [Schedule] and [Random] run the schedules of [Members].
func Operations() Option { return func(s *settings) { s.operates = true } }

// hidesOperations reports whether the cores of p lack an interface that p announces. That happens
// if a protocol is derived from another one and wraps its cores without [smr.Wrapper].
func hidesOperations(p smr.Protocol) bool {
	if p.Changes == smr.NoChanges && !p.Transfers {
		return false
	}
	cfg := DefaultConfig()
	cfg.ID, cfg.Peers, cfg.Reconfigures = 1, []smr.NodeID{1, 2, 3}, p.Changes != smr.NoChanges
	core, err := p.New(cfg)
	if err != nil {
		return false // Running the protocol reports the error.
	}
	_, changes := smr.As[smr.Reconfigurer](core)
	_, transfers := smr.As[smr.Transferer](core)
	return cfg.Reconfigures && !changes || p.Transfers && !transfers
}

// drawMembers adds the settings of a schedule with operations to o. It has its own random numbers,
// so that a seed produces the same cluster as without operations.
func (s *settings) drawMembers(o *Options) {
	rng, cfg := newRand(o.Seed^0x3e3be25), &o.Config
	if s.protocol.Changes != smr.NoChanges && (!s.protocol.Transfers || rng.IntN(8) > 0) {
		cfg.Reconfigures, cfg.Spares = true, rng.IntN(min(5, 10-o.Nodes))
		cfg.Alpha = []int{1, 1, 2, 2, 3, 4, 4, 8, 8, 16, 64, 0}[rng.IntN(12)]
		o.Nodes += cfg.Spares
	}
	modes := append([]smr.ReadMode{""}, lists.Filter(s.protocol.ReadModes, smr.ReadMode.NeedsIndex)...)
	s.readMode, s.fragile = modes[rng.IntN(len(modes))], smr.None
	if s.allowed&smr.LostLogs != 0 && !s.needsAll && rng.IntN(4) == 0 {
		sized := *cfg
		sized.Peers = make([]smr.NodeID, o.Nodes)
		if s.fragile = smr.NodeID(1 + rng.IntN(o.Nodes)); !s.viable(&sized, sized.InitialMembership()) {
			s.fragile = smr.None
		}
	}
}

// viable reports whether m has its quorums without the replica that may lose its log.
func (s *settings) viable(cfg *smr.Config, m smr.Membership) bool {
	q1, q2 := cfg.QuorumSizes(m.Voters.Len())
	return s.fragile == smr.None || !m.Votes(s.fragile) || m.Voters.Len() > max(q1, q2)
}

// operate makes one or more random requests and schedules the next ones.
func (s *schedule) operate() {
	if !s.faults || s.err != nil {
		return
	}
	cfg := &s.opts.Config
	mean := cfg.ElectionMax / 2
	if s.rng.IntN(3) == 0 { // The previous operation is probably still in progress.
		mean = 2 * (s.opts.Link.Delay.Max + s.opts.Sync.Max)
	}
	s.After(s.gap(mean), s.operate)
	r := s.replicas[s.rng.IntN(s.Nodes())]
	if l := s.Leader(); l >= 0 && r.status.Role != smr.Leader && s.rng.IntN(8) > 0 {
		r = s.replicas[l]
	}
	if !r.up || r.paused {
		return
	}
	accepted := false
	for more := true; more; more = s.rng.IntN(4) == 0 { // The requests share one Ready.
		if !cfg.Reconfigures || s.Protocol.Transfers && s.rng.IntN(3) == 0 {
			accepted = r.handOver(smr.NodeID(1+s.rng.IntN(s.Nodes()))) == nil || accepted
			continue
		}
		target := s.drawTarget(r.pos)
		if s.rng.IntN(32) == 0 {
			target = s.impossible(target)
		}
		accepted = r.reconfigure(target) == nil || accepted
	}
	r.input()
	// Most random faults would miss the few round trips that an operation takes.
	delay := s.draw(Range{0, smr.Time(s.rng.IntN(5)) * (s.opts.Link.Delay.Max + s.opts.Sync.Max)})
	switch n := s.rng.IntN(6); {
	case !accepted:
	case n == 0:
		s.After(delay, s.inject)
	case n <= 2 && s.allowed&smr.Cuts != 0:
		s.After(delay, func() { s.strand(r.pos) })
	}
}

// strand cuts a leader off during an operation, alone or with some other replicas. The others can then
// elect a successor while it still gets read requests.
func (s *schedule) strand(leader int) {
	if !s.faults {
		return
	}
	m, _ := s.Membership(leader)
	var side smr.Set
	switch n := s.rng.IntN(3); {
	case n == 0:
		side = smr.Set{s.rng.Uint64()}
	case n == 1 && m.Joint():
		side = m.Outgoing
	case n == 2 && m.Joint():
		side = m.Voters
	}
	side.Add(leader)
	s.Heal()
	s.separate(side, s.rng.IntN(2) == 0)
	span := s.draw(Range{s.opts.Config.ElectionMin / 2, 3 * s.opts.Config.ElectionMax})
	for at := span; s.readMode != "" && at > s.opts.Link.Delay.Max; at = at * 2 / 3 {
		s.After(at, func() { s.RequestRead(leader) })
	}
	s.After(span, s.Heal)
}

// drawTarget draws a valid membership. It is either close to the one that replica i knows, or
// unrelated to it.
func (s *schedule) drawTarget(i int) smr.Membership {
	for {
		m, _ := s.Membership(i)
		m.Outgoing = smr.Set{}
		changes := 1 + s.rng.IntN(2)
		if s.rng.IntN(3) == 0 {
			changes = 2 * s.Nodes()
		}
		if s.rng.IntN(6) == 0 {
			m = m.Without(smr.NodeID(i + 1))
		}
		for range changes {
			switch id := smr.NodeID(1 + s.rng.IntN(s.Nodes())); s.rng.IntN(5) {
			case 0, 1, 2:
				m = m.WithVoter(id)
			case 3:
				m = m.WithLearner(id)
			default:
				m = m.Without(id)
			}
		}
		if m.Valid(s.Nodes()) && s.viable(&s.replicas[i].config, m) {
			return m
		}
	}
}

// impossible turns m into a membership that a core must refuse.
func (s *schedule) impossible(m smr.Membership) smr.Membership {
	switch s.rng.IntN(4) {
	case 0:
		m.Voters = smr.Set{}
	case 1:
		m.Outgoing = m.Voters
	case 2:
		m.Learners = m.Voters
	default:
		m.Voters.Add(s.Nodes())
	}
	return m
}

// stable reports whether a voter leads and all members report the last committed membership.
func (s *schedule) stable() bool {
	leads := false
	for i, r := range s.replicas {
		if s.members.Contains(r.config.ID) {
			m, stable := s.Membership(i)
			if m != s.members {
				return false
			}
			leads = leads || stable && s.members.Votes(r.config.ID) && r.status.Commit >= s.changed
		}
	}
	return leads
}

// convergeMembers requires a healed cluster to finish its operations and to carry out new ones.
func (s *schedule) convergeMembers(patience smr.Time) error {
	if !s.RunUntil(s.now+patience, s.stable) {
		return s.stuck("at %v: the members did not agree on the %v after all faults were healed", s.now, s.members)
	}
	if s.opts.Config.Reconfigures {
		target := s.drawTarget(s.Leader())
		if !s.insist(patience, func(leader int) { _ = s.Reconfigure(leader, target) }, func() bool { return s.members == target && s.stable() }) {
			return s.stuck("at %v: the change to the %v did not finish after all faults were healed", s.now, target)
		}
	}
	voters := slices.DeleteFunc(s.rng.Perm(s.Nodes()), func(i int) bool { return !s.members.Voters.Has(i) || s.replicas[i].config.NonVoter })
	if to, before := voters[0], s.members; s.Protocol.Transfers {
		done := func() bool { return s.members != before || s.Leader() == to && s.stable() }
		if !s.insist(patience, func(leader int) { _ = s.TransferLeadership(leader, to) }, done) {
			return s.stuck("at %v: the transfer to n%d did not finish after all faults were healed", s.now, to+1)
		}
		if s.members != before { // In Paxos, the new leader can inherit a change that an earlier leader left unfinished.
			return s.convergeMembers(patience)
		}
	}
	if s.needsAll || s.allowed&smr.LeaderCrashes == 0 {
		return s.err
	}
	return s.bareQuorum(patience, voters)
}

// insist repeats a request to the leader until done returns true. It returns false if the time runs
// out first.
func (s *schedule) insist(patience smr.Time, request func(leader int), done func() bool) bool {
	for limit := s.now + patience; s.now < limit && s.err == nil; {
		if l := s.Leader(); l >= 0 && !done() {
			request(l)
		}
		next := s.now + 2*s.opts.Config.ElectionMax
		if s.RunUntil(next, done) {
			return true
		}
		s.Run(next)
	}
	return false
}

// bareQuorum requires progress while only a quorum of the given voters is running.
func (s *schedule) bareQuorum(patience smr.Time, voters []int) error {
	// A voter that has not learned that the change is complete may still need the previous voters.
	goal := s.Chosen()
	if s.Protocol.Changes == smr.ChangeAfterAlpha && s.changed > 0 {
		goal = max(goal, s.changed+s.opts.Config.EffectiveAlpha()-1)
	}
	if !s.RunUntil(s.now+patience, func() bool { return !slices.ContainsFunc(voters, func(i int) bool { return s.Applied(i) < goal }) }) {
		return s.stuck("at %v: the voters did not reach index %d after all faults were healed", s.now, goal)
	}
	q1, q2 := s.replicas[0].config.QuorumSizes(s.members.Voters.Len())
	s.rng.Shuffle(len(voters), func(a, b int) { voters[a], voters[b] = voters[b], voters[a] })
	for i := range s.replicas {
		if !slices.Contains(voters[:max(q1, q2)], i) {
			s.Crash(i, 0)
		}
	}
	return s.progress(patience, fmt.Sprintf("with a quorum of the %v running", s.members))
}
