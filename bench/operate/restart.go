package operate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// RestartOptions configure the orderly restarts. A schedule without any does not need them.
type RestartOptions struct {
	View  fault.View             // chooses the targets, also if the protocol has no leader
	Stop  func(smr.NodeID) error // ends a replica at once
	Start func(smr.NodeID)       // starts a replica that Stop has ended

	Leaderless    bool
	HandsOver     bool     // the operator moves the leadership away first
	KnowsLag      bool     // the replicas always report what they have applied; otherwise they may
	Upgrades      bool     // a replica returns with a new version
	ShutdownLimit smr.Time // after which a replica that has been asked to shut down is killed

	// Allowance is how far a current replica may trail a quorum, in addition to the longest round trip.
	Allowance smr.Time
}

// turns is the rest of a restart in turn.
type turns struct {
	action fault.Action
	left   []smr.NodeID // ascending, and at least one
}

// nextTurn returns the replica that a restart applies to now. The leader comes last, so that it changes only once.
func (o *Operator) nextTurn(a *fault.Action, s *state) (smr.NodeID, error) {
	view := o.opts.Restarts.View
	if o.turns == nil {
		effect, err := a.Resolve(view)
		if err != nil {
			return smr.None, err
		}
		members := lists.Filter(effect.Nodes, s.members.Contains)
		if len(members) == 0 {
			return smr.None, fmt.Errorf("%s is not a member", effect.Text)
		}
		o.turns = &turns{action: *a, left: members}
	}
	t, i := o.turns, 0
	if len(t.left) > 1 && t.left[0] == view.Leader() {
		i = 1
	}
	id := t.left[i]
	t.left = slices.Delete(t.left, i, i+1)
	if len(t.left) == 0 {
		o.turns = nil
	}
	return id, nil
}

// skipTurns records the replicas that are still waiting for their turn as not restarted.
func (o *Operator) skipTurns(why string) {
	if o.turns == nil {
		return
	}
	for _, id := range o.turns.left {
		r := newRecord(&o.turns.action)
		r.Node, r.Status, r.Reason = uint32(id), result.OperationNotStarted, why
		o.records = append(o.records, r)
	}
	o.turns = nil
}

// planRestart returns the steps that restart the next replica.
func (o *Operator) planRestart(a *fault.Action, s *state) ([]step, error) {
	id, err := o.nextTurn(a, s)
	if err != nil {
		return nil, err
	}
	o.current.Node = uint32(id)
	delete(o.drainedAt, id)
	steps := []step{&spare{guard: guard{absent: id}}}
	if o.opts.Restarts.HandsOver && s.members.Voters.Len() > 1 {
		steps = append(steps, &handOver{id: id})
	}
	return append(steps, &shutdown{id: id, downFor: a.Fault.For}, &rejoin{id: id, lagUnknown: !o.knowsLag(s)}), nil
}

// knowsLag reports whether the voters say what they have applied.
func (o *Operator) knowsLag(s *state) bool { return o.opts.Restarts.KnowsLag || s.showsProgress() }

// answers reports whether a replica is running and has finished its start.
func (s *state) answers(id smr.NodeID) bool {
	return s.replicas[id-1].Live && !s.replicas[id-1].Starting
}

// showsProgress reports whether all voters that answer say what they have applied.
func (s *state) showsProgress() bool {
	isSilent := func(id smr.NodeID) bool { return s.answers(id) && s.replicas[id-1].View.Applied == 0 }
	return s.mostApplied() > 0 && !slices.ContainsFunc(s.members.Voters.IDs(), isSilent)
}

// mostApplied returns the most entries that any replica has applied.
func (s *state) mostApplied() (most uint64) {
	for i := range s.replicas {
		most = max(most, s.replicas[i].View.Applied)
	}
	return most
}

// handOver drains a replica before its restart. As with a real server, the restart follows even if that fails.
type handOver struct {
	id    smr.NodeID
	drain step // nil before the first poll
}

func (h *handOver) poll(o *Operator, s *state) (end smr.Time, err error) {
	if h.drain == nil {
		h.drain, err = h.plan(o, s)
	}
	if err == nil {
		end, err = h.drain.poll(o, s)
	}
	o.current.Reason = "" // It is not worth a note that a follower had nothing to hand over.
	if err != nil {
		o.current.Reason = "the restart followed without a handover, because " + err.Error()
		return s.now, nil
	}
	return end, nil
}

func (h *handOver) plan(o *Operator, s *state) (step, error) {
	if o.opts.Groups <= 1 {
		return &drain{from: []smr.NodeID{h.id}}, nil
	}
	steps, err := o.planEviction(s.members.Without(h.id).Voters, s)
	if err != nil {
		return nil, err
	}
	return steps[0], nil
}

func (h *handOver) waiting() string { return h.drain.waiting() }

// shutdown ends a replica, keeps it down for a time, and starts it again.
type shutdown struct {
	id      smr.NodeID
	downFor smr.Time

	began     smr.Time
	stopped   bool
	stoppedAt smr.Time
	record    *result.OrderlyRestart // nil before the first poll
}

func (d *shutdown) poll(o *Operator, s *state) (smr.Time, error) {
	if !d.stopped {
		if err := d.stop(o, s); err != nil || !d.stopped {
			return smr.Never, err
		}
	}
	down := s.now - d.stoppedAt
	d.record.Down, d.record.Started = int64(down), int64(s.now-o.from)
	if down < d.downFor {
		return smr.Never, nil
	}
	o.stopping, s.outdated = nil, true
	o.opts.Restarts.Start(d.id)
	return s.now, nil
}

// stop asks the replica to shut down, and stops what is left of it once it has done so or its time is up.
func (d *shutdown) stop(o *Operator, s *state) error {
	opts := &o.opts.Restarts
	system, signals := o.targets.System.(cluster.Terminator)
	if d.record == nil {
		d.began, d.record = s.now, &result.OrderlyRestart{Upgraded: opts.Upgrades}
		o.current.Restart, o.stopping = d.record, d
		if signals {
			system.Terminate(d.id)
		}
	}
	running := signals && system.Terminating(d.id)
	if running && s.now-d.began < opts.ShutdownLimit {
		return nil
	}
	d.record.Shutdown, d.record.Started, d.record.Killed = int64(s.now-d.began), int64(s.now-o.from), running
	if err := opts.Stop(d.id); err != nil {
		o.stopping = nil
		return err
	}
	d.stopped, d.stoppedAt = true, s.now
	return nil
}

func (d *shutdown) waiting() string {
	if d.stopped {
		return fmt.Sprintf("%v was still down", d.id)
	}
	return fmt.Sprintf("%v was still shutting down", d.id)
}

// FinishShutdown continues a shutdown that the end of the measured period has interrupted, and reports whether none
// is left. To kill the replica instead would add a crash that the schedule does not have. A replica that is down
// starts at once.
func (o *Operator) FinishShutdown() bool {
	if d := o.stopping; d != nil {
		d.downFor = 0
		_, _ = d.poll(o, &state{now: o.now()}) // The verdict reports a replica that does not return.
	}
	return o.stopping == nil
}

// rejoin waits until a restarted replica has caught up, and the cluster has a leader. It counts rounds like [catchUp],
// but has no limit on their number.
type rejoin struct {
	id         smr.NodeID
	lagUnknown bool

	goal    uint64   // what the replica must apply in the current round
	roundAt smr.Time // when that round began; 0 between rounds
	pending string   // see [step]
}

func (r *rejoin) poll(o *Operator, s *state) (smr.Time, error) {
	op := o.current
	if s.replicas[r.id-1].Gone {
		return 0, fmt.Errorf("%v cannot read its log", r.id)
	}
	stoppedReporting := op.Restart.Upgraded && s.ready && s.answers(r.id) && s.mostApplied() == 0
	op.LagUnknown = r.lagUnknown || stoppedReporting || s.replicas[r.id-1].Renumbered
	if op.LagUnknown {
		op.CatchUp = nil
	} else if op.CatchUp == nil || !op.CatchUp.Complete {
		r.follow(o, s)
	}
	groupLacksLeader := o.opts.Groups > 1 && cluster.Led(s.replicas) < o.opts.Groups
	switch {
	case !s.answers(r.id):
		r.pending = fmt.Sprintf("%v did not answer yet", r.id)
	case !op.LagUnknown && !op.CatchUp.Complete && s.ready:
		r.pending = fmt.Sprintf("%v was still catching up", r.id)
	case !s.ready || groupLacksLeader:
		r.pending = "no leader was ready"
	default:
		return s.now, nil
	}
	return smr.Never, nil
}

// follow updates the record of the catch-up. Rounds begin only under a leader, because an election can commit entries.
func (r *rejoin) follow(o *Operator, s *state) {
	op := o.current
	if op.CatchUp == nil {
		op.CatchUp = &result.CatchUp{BytesUnknown: true}
	}
	c := op.CatchUp
	c.Time = int64(s.now-o.from) - op.Restart.Started
	if !s.answers(r.id) || !s.ready {
		r.roundAt = 0
		return
	}
	if r.roundAt == 0 {
		r.goal, r.roundAt = s.mostApplied(), s.now
		c.Rounds++
	}
	if s.replicas[r.id-1].View.Applied >= r.goal {
		c.Complete = s.now-r.roundAt < o.opts.Core.ElectionMin
		r.roundAt = 0
	}
}

func (r *rejoin) waiting() string { return cmp.Or(r.pending, fmt.Sprintf("%v was starting", r.id)) }
