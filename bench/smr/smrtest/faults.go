package smrtest

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
)

// drawOptions derives a cluster from the seed. Some seeds produce an election storm:
// frequent elections, with crashes immediately after votes.
func (s *settings) drawOptions(seed uint64) Options {
	o := Options{Seed: seed}
	rng := newRand(seed ^ 0x5ca1ab1e)
	pick := func(times ...smr.Time) smr.Time { return times[rng.IntN(len(times))] }
	o.Nodes = []int{1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7}[rng.IntN(12)]

	o.Link.Delay.Max = pick(100e3, 1e6, 5e6)
	o.Link.Delay.Min = pick(0, o.Link.Delay.Max/2, o.Link.Delay.Max)
	o.Sync.Max = pick(0, 0, 500e3, 5e6)
	o.Sync.Min = pick(0, o.Sync.Max)
	o.Lag = pick(0, 0, 100e3)
	o.Late = float64(pick(0, 0, 1, 3)) / 10

	cfg := DefaultConfig()
	cfg.ElectionMin = 10*(o.Link.Delay.Max+o.Sync.Max+o.Lag) + 20e6
	cfg.ElectionMax = cfg.ElectionMin * pick(3, 4, 6) / 2
	if s.stormy = s.allowed&smr.LeaderCrashes != 0 && rng.IntN(4) == 0; s.stormy {
		if s.protocol.Routing().HasLeader() {
			cfg.ElectionMax = cfg.ElectionMin + 2*o.Link.Delay.Max
		}
		o.Link.Delay.Min, o.Link.Dup, o.Link.Reorder = 0, 0.3, 0.3
		if rng.IntN(3) > 0 {
			o.Nodes = 3
		}
		if s.protocol.Routing().HasLeader() && (s.wipes || s.operates || o.Nodes == 2) { // With two voters, one candidacy must become durable before the other starts.
			cfg.ElectionMax += 2 * o.Sync.Max
		}
	}
	cfg.Heartbeat = cfg.ElectionMin / pick(2, 3, 8)
	cfg.PreVote, cfg.CheckQuorum = rng.IntN(2) > 0, rng.IntN(2) > 0
	cfg.MaxFrame = int(pick(4<<10, 4<<10, 16<<10))
	cfg.Inflight = cfg.MaxFrame * int(pick(1, 2, 8))
	cfg.Retain = int(pick(0, 1<<10, 8<<10, 64<<10))
	o.Compact = max(2*cfg.Retain, int(pick(2<<10, 8<<10)))
	if s.protocol.Flexible && rng.IntN(3) == 0 {
		cfg.Q1 = 1 + rng.IntN(o.Nodes)
		cfg.Q2 = o.Nodes + 1 - cfg.Q1 + rng.IntN(cfg.Q1)
	}
	if s.protocol.Ordering().NeedsKeys() {
		o.Keys = int(pick(0, 1, 3, 3, 8, 64)) // Without keys, all entries conflict.
	}
	o.Config = cfg
	if s.operates {
		s.drawMembers(&o)
	}
	return o
}

// describe returns a one-line summary of the cluster that a seed produces.
func (s *settings) describe(seed uint64) string {
	o := s.drawOptions(seed)
	c := &o.Config
	extra := ""
	if s.protocol.Ordering().NeedsKeys() {
		extra = fmt.Sprintf(" keys=%d", o.Keys)
	}
	if s.operates {
		extra += fmt.Sprintf(" spares=%d alpha=%d read-mode=%q may-lose-log=%v", c.Spares, c.EffectiveAlpha(), s.readMode, s.fragile)
	}
	return fmt.Sprintf("%s n=%d election=%v-%v heartbeat=%v delay=%v-%v sync=%v-%v lag=%v late=%.1f pre-vote=%v check-quorum=%v max-frame=%d inflight=%d retain=%d compact=%d q1=%d q2=%d%s:",
		s.protocol.Name, o.Nodes, c.ElectionMin, c.ElectionMax, c.Heartbeat, o.Link.Delay.Min, o.Link.Delay.Max, o.Sync.Min, o.Sync.Max, o.Lag, o.Late,
		c.PreVote, c.CheckQuorum, c.MaxFrame, c.Inflight, c.Retain, o.Compact, c.Q1, c.Q2, extra)
}

// fault injects one random fault and schedules the next.
func (s *schedule) fault() {
	if !s.faults || s.err != nil {
		return
	}
	s.After(s.gap(s.intensity), s.fault)
	s.inject()
}

// inject injects one random fault, unless the faults have ended.
func (s *schedule) inject() {
	if !s.faults {
		return
	}
	n := s.Nodes()
	i := s.rng.IntN(n)
	if l := s.Leader(); l >= 0 && s.rng.IntN(2) == 0 {
		i = l
	}
	for range 20 { // Retry until an allowed fault is drawn.
		var need smr.Faults
		var do func()
		switch s.rng.IntN(12) {
		case 0, 1, 2:
			need, do = smr.Crashes, func() { s.arm(i) }
		case 3:
			need, do = smr.LeaderCrashes, s.powerFailure
		case 4:
			need, do = smr.Cuts, func() { s.separate(smr.Set{1 << i}, false) }
		case 5:
			need, do = smr.Cuts, s.partition
		case 6:
			need, do = smr.Cuts, func() { s.Cut(i, s.rng.IntN(n), true) }
		case 7:
			need, do = smr.Pauses, func() { s.pause(i) }
		case 8:
			need, do = smr.Losses, func() { s.opts.Link.Loss = s.share(0.4) }
		case 9:
			need, do = smr.Duplicates, func() { s.opts.Link.Dup = s.share(0.3) }
		case 10:
			need, do = smr.Reorders, func() { s.opts.Link.Reorder = s.share(0.5) }
		case 11:
			do = s.Heal
		}
		if s.allowed&need == need {
			do()
			return
		}
	}
}

// share draws a fraction of messages, which is often 0.
func (s *schedule) share(most float64) float64 {
	return max(0, s.rng.Float64()*1.5-0.5) * most
}

// arm makes replica i crash during its next event-loop iteration that has output, and
// restart later.
func (s *schedule) arm(i int) {
	r := s.replicas[i]
	if !r.up || r.crashAt != nowhere || r.status.Role == smr.Leader && s.allowed&smr.LeaderCrashes == 0 {
		return
	}
	r.crashAt = boundary(1 + s.rng.IntN(boundaries-1))
	r.keep = s.keep()
	s.restart(i, r)
}

// keep draws how many unsynced records survive a crash, which is usually none.
func (s *schedule) keep() int { return max(0, s.rng.IntN(8)-4) }

// restart schedules the restart of a replica. If the replica has not crashed by then, the
// crash is cancelled.
func (s *schedule) restart(i int, r *replica) {
	s.After(s.gap(s.intensity), func() {
		switch {
		case !s.faults:
		case r.up:
			r.crashAt = nowhere
		default:
			s.wipe(i)
			s.Restart(i)
		}
	})
}

// strike decides during an election storm whether r crashes after sending rd. A crash is
// most likely just after a vote. The replica restarts quickly enough to receive late or
// duplicated requests from the same election.
func (s *schedule) strike(r *replica, rd *smr.Ready) bool {
	odds := 400
	for i := range rd.Frames {
		if rd.Frames[i].Kind == smr.Election {
			switch {
			case !s.protocol.Routing().HasLeader(): // Half of its messages are of this kind.
				odds = 60
			case r.status.Role == smr.Follower:
				odds = 3
			default:
				odds = 12
			}
		}
	}
	if len(rd.Frames) == 0 || s.rng.IntN(odds) > 0 {
		return false
	}
	r.keep = 0
	s.After(s.draw(Range{0, s.opts.Link.Delay.Max}), func() { s.Restart(r.pos) })
	return true
}

// dethrone crashes the current leader during an election storm and schedules the next such
// crash.
func (s *schedule) dethrone() {
	if !s.faults || s.err != nil {
		return
	}
	s.After(s.gap(s.opts.Config.ElectionMax), s.dethrone)
	if l := s.Leader(); l >= 0 {
		s.Crash(l, 0)
		s.After(s.draw(Range{0, s.opts.Config.ElectionMax}), func() { s.Restart(l) })
	}
}

func (s *schedule) powerFailure() {
	for i, r := range s.replicas {
		s.Crash(i, s.keep())
		s.restart(i, r)
	}
}

// separate cuts the links between the replicas in side and the others. If oneWay is set, messages from
// side still arrive.
func (s *schedule) separate(side smr.Set, oneWay bool) {
	for i := range s.Nodes() {
		for j := range s.Nodes() {
			if side.Has(i) && !side.Has(j) {
				s.Cut(j, i, true)
				s.Cut(i, j, !oneWay)
			}
		}
	}
}

// partition cuts the cluster in two, sometimes in one direction only.
func (s *schedule) partition() {
	oneWay := s.rng.IntN(3) == 0
	s.separate(smr.Set{s.rng.Uint64()}, oneWay)
}

func (s *schedule) pause(i int) {
	s.Pause(i)
	s.After(s.gap(s.intensity), func() { s.Resume(i) })
}
