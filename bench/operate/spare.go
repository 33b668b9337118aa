package operate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// spare waits until a replica is running, and the cluster can do without it.
type spare struct {
	guard
	voters currency // starts again after each interruption
}

func (p *spare) poll(o *Operator, s *state) (smr.Time, error) {
	id, voters, core := p.absent, s.members.Voters, &o.opts.Core
	if !s.ready {
		p.voters = currency{}
		return smr.Never, nil
	}
	var target, away smr.Set
	target.Add(int(id) - 1)
	for _, voter := range voters.IDs() {
		if !s.canLead(voter) {
			away.Add(int(voter) - 1)
		}
	}
	// A cluster of one or two can never spare a voter, so it would be pointless to wait.
	checks := !o.current.Forced && s.members.Votes(id) && core.Viable(voters, target)
	began := o.from + smr.Time(*o.current.At)
	switch {
	case !s.answers(id):
		p.guard.waiting = fmt.Sprintf("%v was not running", id)
	case checks && !core.Viable(voters, away.Union(target)):
		p.guard.waiting = fmt.Sprintf("too few other voters were running for a quorum without %v", id)
	case checks:
		if ok, err := p.othersSuffice(o, s, away.Union(target)); !ok {
			return smr.Never, err
		}
		return s.now, nil
	default:
		return s.now, nil
	}
	p.since, p.voters = s.now, currency{}
	if o.due() && s.now-began > o.patience() {
		return 0, refusal(p.guard.waiting + ", and the next operation was due")
	}
	return smr.Never, nil
}

// othersSuffice reports whether the voters that are not absent include a quorum that is responsive and current. It
// returns a refusal if waiting is pointless.
func (p *spare) othersSuffice(o *Operator, s *state, absent smr.Set) (bool, error) {
	voters, core := s.members.Voters, &o.opts.Core
	behind, stuck := p.voters.observe(o, s)
	behind.Remove(int(p.absent) - 1)
	stuck.Remove(int(p.absent) - 1)
	if !core.Viable(voters, absent.Union(stuck)) {
		return false, refusal(fmt.Sprintf("%s stayed behind for over %v without catching up, so no quorum of current voters "+
			"would remain without %v; %s", names(stuck.IDs()), trendWindow, p.absent, adviseForce))
	}
	responsive := true
	if o.seesAcks(s) {
		var err error
		responsive, err = p.passes(o, s, smr.None, voters)
		if err != nil {
			return false, err
		}
	}
	if !core.Viable(voters, absent.Union(behind)) {
		p.guard.waiting = fmt.Sprintf("%v was waiting for %s to catch up", p.absent, names(behind.IDs()))
		return false, nil
	}
	return responsive, nil
}

func (p *spare) waiting() string { return cmp.Or(p.guard.waiting, "no leader was ready") }

// A voter that is behind counts as catching up while the number of entries that it lacks reaches a new minimum
// within each trendWindow. A shorter window would take the noise of random arrivals for a trend.
// A voter that applies nothing for snapshotPause may be receiving a snapshot, and lack more entries afterwards.
const (
	trendWindow   = smr.Time(3 * time.Second)
	snapshotPause = smr.Time(time.Second)
)

// currency follows which voters are current, by the definition of docs/reports/metrics.md.
type currency struct {
	quorum []quorumPoint // the first is what a current voter must have
	trends map[smr.NodeID]*trend
}

// quorumPoint is what a replication quorum had applied at one time.
type quorumPoint struct {
	at      smr.Time
	applied uint64
}

// trend describes the progress of a voter that is not current.
type trend struct {
	position uint64
	movedAt  smr.Time // when it reached that position
	fewest   uint64   // the fewest entries that it has lacked
	fewestAt smr.Time
	paused   bool // the trend has already started again after a pause
	tooSlow  bool // it makes progress, but does not catch up
}

// update records that the voter has a position and lacks some entries.
func (t *trend) update(now smr.Time, position, lacks uint64) {
	if position == t.position {
		return
	}
	endsFirstPause := !t.paused && now-t.movedAt > snapshotPause
	if lacks < t.fewest || endsFirstPause {
		t.fewest, t.fewestAt = lacks, now
	}
	t.paused = t.paused || endsFirstPause
	t.position, t.movedAt = position, now
	t.tooSlow = now-t.fewestAt > trendWindow
}

// observe returns the running voters that are not current, and those among them that are not catching up either.
// Both sets are empty if the lag is unknown.
func (c *currency) observe(o *Operator, s *state) (behind, stuck smr.Set) {
	if !o.knowsLag(s) || s.isRenumbered() {
		return behind, stuck
	}
	if c.trends == nil {
		c.trends = map[smr.NodeID]*trend{}
	}
	applied := o.appliedByQuorum(s)
	c.quorum = append(c.quorum, quorumPoint{s.now, applied})
	since := s.now - o.allowance(s.members)
	for len(c.quorum) > 1 && c.quorum[1].at <= since {
		c.quorum = c.quorum[1:]
	}
	for _, id := range s.members.Voters.IDs() {
		position := o.position(s, id)
		if !s.canLead(id) || position >= c.quorum[0].applied {
			delete(c.trends, id)
			continue
		}
		behind.Add(int(id) - 1)
		lacks := max(applied, position) - position
		if c.trends[id] == nil {
			c.trends[id] = &trend{position: position, movedAt: s.now, fewest: lacks, fewestAt: s.now}
		}
		t := c.trends[id]
		t.update(s.now, position, lacks)
		// With acknowledgements, the guard tells a voter that is receiving a snapshot from one that does nothing.
		isIdle := !o.seesAcks(s) && s.now-t.movedAt > max(o.patience(), trendWindow)
		if t.tooSlow || isIdle {
			stuck.Add(int(id) - 1)
		}
	}
	return behind, stuck
}

// isRenumbered reports whether the positions of the replicas in the log can no longer be compared.
func (s *state) isRenumbered() bool {
	return slices.ContainsFunc(s.replicas, func(r cluster.ReplicaStatus) bool { return r.Renumbered })
}

// seesAcks reports whether a single group has a leader that reports what the voters have acknowledged.
func (o *Operator) seesAcks(s *state) bool {
	return o.opts.Groups <= 1 && s.leader != nil && s.leader.Acks != nil
}

// position returns how much of the log a voter has applied and, if that is known, made durable.
func (o *Operator) position(s *state, id smr.NodeID) uint64 {
	applied := s.replicas[id-1].View.Applied
	if o.seesAcks(s) {
		return min(applied, s.leader.Acks[id-1].Index)
	}
	return applied
}

// appliedByQuorum returns the most entries that a replication quorum of the voters has applied.
func (o *Operator) appliedByQuorum(s *state) uint64 {
	applied := lists.Map(s.members.Voters.IDs(), func(id smr.NodeID) uint64 { return s.replicas[id-1].View.Applied })
	slices.Sort(applied)
	_, size := o.opts.Core.QuorumSizes(len(applied))
	return applied[len(applied)-size]
}

// allowance returns for how long a current voter may lack what a quorum has applied.
func (o *Operator) allowance(m smr.Membership) smr.Time {
	var longest smr.Time
	voters := m.Voters.IDs()
	for i, a := range voters {
		for _, b := range voters[:i] {
			longest = max(longest, o.opts.RoundTrip(a, b))
		}
	}
	return o.opts.Restarts.Allowance + longest
}
