// Package inject applies the fault schedule of a run to the system under test. It records each
// fault, the replicas that it affected and how long it lasted. Package operate carries out the
// operations of the same schedule.
package inject

import (
	"errors"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Injector executes a fault schedule. Its methods must be called from one goroutine.
type Injector struct {
	cluster.Targets // implements [fault.View]

	system  cluster.System
	clients *cluster.Clients
	regions []string // of the clients, by worker
	nodes   int
	standIn smr.NodeID // the first choice of [Injector.Leader] with Options.Nearest, and otherwise None
	note    func(at smr.Time, format string, args ...any)

	from    smr.Time // start of the measured period
	ahead   smr.Time // how early the system needs to know of a fault; see [cluster.Ahead]
	due     smr.Time // scheduled time of the action that is being sent early; 0 means now
	actions []fault.Action

	active []*Applied                               // in order of their start
	all    []*Applied                               // the same, including those that have ended
	down   map[cluster.FaultKind]map[smr.NodeID]int // the number of active crashes and pauses of each replica
	jumped []smr.NodeID                             // replicas whose clocks have jumped
	disks  disks
	holds  holds

	longest smr.Time

	// keepsCrashes is set if the schedule runs a command. That may promote a node, so a former leader that was started
	// again without being asked for could become a second one.
	keepsCrashes bool
}

// Applied is one occurrence of a scheduled fault, whether it was injected or skipped.
type Applied struct {
	Action fault.Action // the scheduled action
	Effect fault.Effect // the replicas and links that it affected
	Record result.Fault // its entry in the result
	Leader smr.NodeID   // the leader that the fault took out of service, or None
	Until  smr.Time     // when it ended, relative to the start of the measured period; Never if it lasted to the end

	untimely bool // it was skipped because it had no target when it was due, or the period was over
	covered  bool // it counts as skipped because earlier faults kept its targets out of service
}

// Options configure an [Injector].
type Options struct {
	Config     *config.Config
	Schedule   []fault.Fault
	Leaderless bool // the protocol has no leader; see [cluster.Leader]
	Nearest    bool // all replicas have the same role; see [Injector.Leader]
	// Note receives a description of each fault when it starts and when it ends. It may be nil.
	Note func(at smr.Time, format string, args ...any)
}

// New returns an Injector for s. A fault that s fails to inject is recorded as skipped.
func New(s cluster.System, o Options) *Injector {
	longest := smr.Time(0)
	for i := range o.Schedule {
		f := &o.Schedule[i]
		if f.Verb.AddsLatency() {
			longest += f.Amount.Max
		}
	}
	if o.Note == nil {
		o.Note = func(smr.Time, string, ...any) {}
	}
	var ahead smr.Time
	if a, ok := s.(cluster.Ahead); ok {
		ahead = a.Ahead()
	}
	cfg := o.Config
	standIn := smr.None
	if o.Nearest {
		standIn = max(cfg.FirstLeader(), 1)
	}
	actions := slices.DeleteFunc(fault.Expand(o.Schedule, smr.Time(cfg.Duration), cfg.Seed), isOperation)
	return &Injector{
		ahead: ahead, standIn: standIn, regions: cfg.RegionsOfClients(),
		system: s, clients: s.Workload(), nodes: len(s.Replicas()), note: o.Note,
		Targets: cluster.Targets{System: s, Leaderless: o.Leaderless, Regions: cfg.NodeRegions()},
		actions: actions, holds: newHolds(s, actions),
		down:  map[cluster.FaultKind]map[smr.NodeID]int{cluster.ReplicaCrash: {}, cluster.ReplicaPause: {}},
		disks: newDisks(), longest: longest,
		keepsCrashes: slices.ContainsFunc(o.Schedule, func(f fault.Fault) bool { return f.Verb.RunsCommand() }),
	}
}

// Leader returns the replica that the target "leader" names. If all replicas have the same role, that
// is the one that --leader names, or node 1, so that a fault hits the same replica as with a protocol
// that has a leader. While that replica is down or paused, or is a non-voter, the next one by number
// takes its place.
func (j *Injector) Leader() smr.NodeID {
	if j.standIn == smr.None {
		return j.Targets.Leader()
	}
	replicas := j.system.Replicas()
	for i := range replicas {
		if r := &replicas[(int(j.standIn)-1+i)%len(replicas)]; r.Live && !r.NonVoter {
			return r.ID
		}
	}
	return smr.None
}

// ClientRegions implements [fault.ClientView].
func (j *Injector) ClientRegions() []string { return j.regions }

// clientLinks returns the links of clients that a fault cuts.
func (j *Injector) clientLinks(a *Applied) []cluster.ClientLink {
	return lists.Map(a.Effect.ClientLinks, func(l fault.ClientLink) cluster.ClientLink {
		return cluster.ClientLink{Worker: slices.Index(j.regions, l.Region), Node: l.Node, Responses: l.Responses}
	})
}

func isOperation(a fault.Action) bool { return a.Fault.Verb.Operation() }

// Begin sets the start of the measured period, to which the times in the schedule are relative.
func (j *Injector) Begin(from smr.Time) { j.from = from }

// Applied returns the faults that have come due so far, in order of their start.
func (j *Injector) Applied() []*Applied { return j.all }

// RestartedAt returns when the latest crash of a replica ended, relative to the start of the measured period.
// It returns 0 if none has ended.
func (j *Injector) RestartedAt(id smr.NodeID) (at smr.Time) {
	for _, a := range j.all {
		crashed := a.Action.Fault.Verb.Subject() == fault.OnProcess && slices.Contains(a.Effect.Nodes, id)
		if crashed && a.Record.Until != nil {
			at = max(at, smr.Time(*a.Record.Until))
		}
	}
	return at
}

// LongestDelay returns the most that all faults together can delay a message or a write.
func (j *Injector) LongestDelay() smr.Time { return j.longest }

// AddedRoundTrip returns the most that the active faults add to a round trip between two replicas.
func (j *Injector) AddedRoundTrip(a, b smr.NodeID) (added smr.Time) {
	for _, f := range j.active {
		if !f.Action.Fault.Verb.AddsLatency() {
			continue
		}
		for _, link := range []fault.Link{{From: a, To: b}, {From: b, To: a}} {
			if slices.Contains(f.Effect.Links, link) {
				added += f.Action.Fault.Amount.Max
			}
		}
	}
	return added
}

// Next returns the time at which to call Step, or Never if no action is left.
func (j *Injector) Next() smr.Time {
	if len(j.actions) == 0 {
		return smr.Never
	}
	next := &j.actions[0]
	return min(max(j.from+next.At-j.ahead, j.heldEnough(next)), j.nextHold(), j.nextAnnouncement())
}

// now returns the time at which the current action takes effect.
func (j *Injector) now() smr.Time { return max(j.clients.Now(), j.due) }

// Step executes the next action, which starts or ends a fault.
func (j *Injector) Step() {
	if j.nextAnnouncement() == j.Next() {
		j.announceStall()
		return
	}
	if j.nextHold() == j.Next() {
		j.beginHold()
		return
	}
	a := j.actions[0]
	j.actions = j.actions[1:]
	if j.ahead > 0 {
		j.due = j.from + a.At
		defer func() { j.due = 0 }()
	}
	if a.Undo {
		if i := slices.IndexFunc(j.active, func(f *Applied) bool { return f.Action.ID == a.ID }); i >= 0 {
			j.end(j.active[i])
		}
		return
	}
	f := &Applied{Action: a, Until: smr.Never, Record: record(&a, j.now()-j.from)}
	j.all = append(j.all, f)
	effect, err := j.resolve(a)
	if err != nil {
		f.Record.Skipped = err.Error()
		f.untimely = errors.Is(err, fault.ErrNoLeader) || errors.Is(err, fault.ErrNobody)
		j.note(j.now(), "FAULT: %s", f)
		return
	}
	f.Effect, f.Record.Target = effect, effect.Text
	for _, id := range effect.Nodes {
		f.Record.Nodes = append(f.Record.Nodes, uint32(id))
	}
	if why := j.whyCovered(f); why != "" { // It is applied anyway, so that its end needs no special case.
		f.Record.Skipped, f.covered = why, true
	} else {
		leader := j.Leader()
		f.Record.HitLeader = new(effect.Hits(a.Fault, leader, j.Voters()))
		if slices.Contains(effect.Out(a.Fault, j.Voters()), leader) {
			f.Leader = leader
		}
	}
	if a.Fault.Verb.Instant() {
		f.Record.Until = new(f.Record.At)
	} else {
		j.active = append(j.active, f)
	}
	j.note(j.now(), "FAULT: %s", f)
	f.Record.SyncsHeld = int64(j.heldFor(f))
	j.inject(f)
	j.endHold(a.ID)
}

// Excused reports whether f was skipped for a reason that the schedule must expect. Either an earlier fault kept its
// targets out of service, or it repeats, and only this occurrence found no target or no time before the end of the period.
func (j *Injector) Excused(f *Applied) bool {
	return f.covered || f.untimely && slices.ContainsFunc(j.all, func(other *Applied) bool {
		return other.Action.Fault == f.Action.Fault && other.Record.Skipped == ""
	})
}

// record returns the result entry for an action that is executed at the given time.
func record(a *fault.Action, at smr.Time) result.Fault {
	return result.Fault{
		At: int64(at), Intended: int64(a.At), Action: a.Fault.Verb.String(), Amount: a.Fault.Quantity(), Role: a.Fault.Where(), Nodes: []uint32{},
	}
}

// AwaitsHealing reports whether an active fault lasts until the cluster has recovered from it.
func (j *Injector) AwaitsHealing() bool {
	return slices.ContainsFunc(j.active, func(f *Applied) bool { return f.Action.Fault.UntilHealed })
}

// EndOvercome ends the faults that last until recovery and from which the cluster has recovered: a
// command sent after they started has been acknowledged. It reports whether it ended any.
func (j *Injector) EndOvercome() (ended bool) {
	served := j.clients.Served() - j.from
	for _, f := range slices.Clone(j.active) {
		if f.Action.Fault.UntilHealed && served > smr.Time(f.Record.At) {
			j.end(f)
			ended = true
		}
	}
	return ended
}

// end ends an active fault.
func (j *Injector) end(f *Applied) {
	f.Until = j.now() - j.from // taken first, because a restart takes time
	f.Record.Until = new(int64(f.Until))
	j.note(j.now(), "FAULT ends: %s", f)
	j.heal(f)
}

// EndAll ends all active faults and discards the rest of the schedule. Faults that were already due
// are recorded as skipped. If the schedule runs a command, a crash without a duration does not end.
func (j *Injector) EndAll() {
	for _, a := range j.actions {
		if !a.Undo && j.from+a.At < j.now() {
			f := &Applied{Action: a, Until: smr.Never, Record: record(&a, a.At), untimely: true}
			f.Record.Skipped = "the measured period ended before it could be injected"
			j.all = append(j.all, f)
			j.note(j.now(), "FAULT: %s", f)
		}
	}
	j.cancelHolds()
	for _, f := range slices.Backward(slices.Clone(j.active)) {
		spec := f.Action.Fault
		isLastingCrash := spec.Verb.Subject() == fault.OnProcess && spec.For == 0 && !spec.UntilHealed
		if !isLastingCrash || !j.keepsCrashes {
			j.heal(f)
		}
	}
	for _, id := range j.jumped {
		_ = j.undo(cluster.Fault{Kind: cluster.ClockJump, Node: id})
	}
	j.active, j.actions, j.jumped = nil, nil, nil
	j.RestartStopped()
}

// parts is [Parts] for the system under test.
func (j *Injector) parts(a *Applied) (parts []cluster.Fault) {
	d, ok := j.system.(cluster.Disconnector)
	if !ok || !d.DisconnectsNodes() || KindOf(a.Action.Fault.Verb) != cluster.LinkFailure {
		return Parts(a.Action.Fault, &a.Effect)
	}
	for _, id := range a.Effect.Nodes {
		parts = append(parts, cluster.Fault{Kind: cluster.LinkFailure, Node: id, Link: cluster.LinkFault{Cut: true}})
	}
	return parts
}

// inject starts a fault on its links and replicas.
func (j *Injector) inject(a *Applied) {
	if a.Action.Fault.Verb == fault.DiskStall {
		j.holds.holdTogether(a.Effect.Nodes)
	}
	j.clients.Disconnect(j.clientLinks(a))
	for _, f := range j.parts(a) {
		switch f.Kind {
		case cluster.ReplicaCrash, cluster.ReplicaPause:
			if j.down[f.Kind][f.Node]++; j.down[f.Kind][f.Node] == 1 {
				j.try(a, f)
			}
		case cluster.DiskFailure:
			j.injectDisk(a, f.Node)
		case cluster.ClockJump:
			j.try(a, f)
			j.jumped = append(j.jumped, f.Node)
		case cluster.SlowProcessor:
			j.setSlowdown(a, f.Node)
		default:
			j.try(a, f)
		}
	}
}

// try injects f. If the system refuses, the fault is recorded as skipped, with the reason.
func (j *Injector) try(a *Applied, f cluster.Fault) {
	f.At = j.due
	if err := j.system.Inject(f); err != nil {
		a.Record.Skipped = err.Error()
	}
}

// undo heals f.
func (j *Injector) undo(f cluster.Fault) error {
	f.At = j.due
	return j.system.Heal(f)
}

// heal ends a fault on its links and replicas.
func (j *Injector) heal(a *Applied) {
	j.active = slices.DeleteFunc(j.active, func(other *Applied) bool { return other == a })
	j.clients.Reconnect(j.clientLinks(a))
	for _, f := range j.parts(a) {
		switch f.Kind {
		case cluster.ReplicaCrash:
			j.endCrash(f.Node)
		case cluster.ReplicaPause:
			if j.down[cluster.ReplicaPause][f.Node]--; j.down[cluster.ReplicaPause][f.Node] == 0 {
				_ = j.undo(f)
			}
		case cluster.DiskFailure:
			j.healDisk(a, f.Node)
		case cluster.SlowProcessor:
			j.setSlowdown(a, f.Node)
		default:
			_ = j.undo(f)
		}
	}
}

// endCrash removes one of the faults that keep a replica down, and restarts it after the last.
func (j *Injector) endCrash(id smr.NodeID) {
	if j.down[cluster.ReplicaCrash][id]--; j.down[cluster.ReplicaCrash][id] == 0 {
		j.restart(id)
	}
}

// StopReplica stops a replica for an orderly restart. It stays down until [Injector.StartReplica],
// even if a fault ends meanwhile.
func (j *Injector) StopReplica(id smr.NodeID) error {
	down := j.down[cluster.ReplicaCrash]
	if down[id] == 0 {
		if err := j.system.Inject(cluster.Fault{Kind: cluster.ReplicaCrash, Node: id}); err != nil {
			return err
		}
	}
	down[id]++
	return nil
}

// StartReplica undoes [Injector.StopReplica]. If a fault keeps the replica down, the end of that fault starts it.
func (j *Injector) StartReplica(id smr.NodeID) { j.endCrash(id) }

// restart restarts a replica that is down. If recovery fails, the replica stays down and the
// verdict gives the reason.
func (j *Injector) restart(id smr.NodeID) {
	if j.undo(cluster.Fault{Kind: cluster.ReplicaCrash, Node: id}) == nil && j.down[cluster.ReplicaPause][id] > 0 {
		_ = j.system.Inject(cluster.Fault{Kind: cluster.ReplicaPause, Node: id})
	}
}

// setSlowdown slows a replica's processor by the product of all active slowdown factors.
func (j *Injector) setSlowdown(a *Applied, id smr.NodeID) {
	factor := 1.0
	for _, f := range j.active {
		if f.Action.Fault.Verb.Subject() == fault.OnProcessor && slices.Contains(f.Effect.Nodes, id) {
			factor *= f.Action.Fault.Amount.Factor
		}
	}
	j.try(a, cluster.Fault{Kind: cluster.SlowProcessor, Node: id, Slowdown: min(factor, fault.MaxFactor)})
}

// String describes the fault in one line.
func (a *Applied) String() string {
	f := &a.Record
	words := f.Action + " " + f.Target
	if f.Amount != "" {
		words += " " + f.Amount
	}
	if f.Skipped != "" {
		words += " (skipped: " + f.Skipped + ")"
	}
	return words
}
