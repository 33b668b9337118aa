package swarm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Moment is a step of an operation or an election that can trigger a fault or another operation.
type Moment string

// The moments. A link fault or a crash point without a delay begins before the replica sends the
// messages of that step.
const (
	ChangeRequested   Moment = "change-requested"   // a leader is about to append a membership entry
	ChangeCommitted   Moment = "change-committed"   // a membership entry is committed, so the joint phase ends or the α gap begins
	TransferRequested Moment = "transfer-requested" // a leader is about to start a transfer
	TimeoutNow        Moment = "timeout-now"        // that leader sends an election message to the target
	TargetCampaigns   Moment = "target-campaigns"   // the target of this or an earlier transfer starts an election
	Elected           Moment = "elected"            // a replica wins an election
)

var moments = []Moment{ChangeRequested, ChangeCommitted, TransferRequested, TimeoutNow, TargetCampaigns, Elected}

// Trigger postpones a fault or an operation until a moment that follows its time At. It is canceled
// if one with a later time begins to wait for the same moment.
type Trigger struct {
	On    Moment `json:"on,omitempty"`    // "" = no trigger
	Skip  int    `json:"skip,omitempty"`  // how many such moments to let pass
	After Time   `json:"after,omitempty"` // the delay after the moment
}

func (t Trigger) validate() error {
	switch {
	case t == Trigger{}:
		return nil
	case !slices.Contains(moments, t.On):
		return fmt.Errorf("on must be one of %v", moments)
	case t.Skip < 0 || t.After < 0 || t.After > maxSpan:
		return errors.New("skip must not be negative, and after must be between 0 and an hour")
	}
	return nil
}

// Group selects replicas by their part in the operation that triggered a fault. It replaces Side in
// a partition, Peer in a cut or a delay, and Node in the other faults.
type Group string

// The groups.
const (
	Targets          Group = "targets"            // the target of a transfer, or the replicas whose role changes
	LeaderAndTargets Group = "leader-and-targets" // the same, and the leader
	OldQuorum        Group = "old-quorum"         // the leader and a smallest commit quorum of the old voters, with as few new ones as possible
	NewQuorum        Group = "new-quorum"         // the leader and a smallest commit quorum of the new voters, with as few old ones as possible
)

var groups = []Group{Targets, LeaderAndTargets, OldQuorum, NewQuorum}

// validateTrigger returns an error if the trigger or the group of f is invalid.
func (f *Fault) validateTrigger() error {
	switch {
	case f.Group == "":
	case !slices.Contains(groups, f.Group):
		return fmt.Errorf("group must be one of %v", groups)
	case f.On == "" || f.losing() || f.affectsClock():
		return errors.New("group requires on, and is not allowed for a clock fault or the loss of a log")
	}
	return f.Trigger.validate()
}

// scene describes the operation to which a moment belongs.
type scene struct {
	leader   smr.NodeID
	targets  smr.Set
	from, to smr.Membership // equal in a transfer
}

// group returns the replicas in g.
func (s *scene) group(g Group, core *smr.Config) (set smr.Set) {
	if g == Targets {
		return s.targets
	}
	set.Add(int(s.leader) - 1)
	if g == LeaderAndTargets {
		return set.Union(s.targets)
	}
	own, other := s.from, s.to
	if g == NewQuorum {
		own, other = other, own
	}
	quorum := core.CommitQuorum(own)
	for _, shared := range []bool{false, true} {
		for _, id := range own.Voters.IDs() {
			if other.Votes(id) == shared && !quorum.Reached(set) {
				set.Add(int(id) - 1)
			}
		}
	}
	return set
}

// resolve returns the faults that f stands for in a scene. They name their nodes.
func (s *scene) resolve(f Fault, core *smr.Config) (faults []Fault) {
	if f.Node == 0 {
		f.Node = int(s.leader)
	}
	if f.Group == "" {
		return []Fault{f}
	}
	group := s.group(f.Group, core)
	if f.Kind == Partition {
		f.Side = group[0]
		return []Fault{f}
	}
	for _, id := range group.IDs() {
		if !f.onLink() {
			f.Node = int(id)
		} else if f.Peer = int(id); f.Peer == f.Node {
			continue
		}
		faults = append(faults, f)
	}
	return faults
}

// waiter is a fault or an operation that waits for a moment.
type waiter struct {
	Trigger
	at Time
	do func(scene) // called at the moment, possibly within an event-loop iteration
}

// waiters holds everything that waits for a moment.
type waiters []waiter

// add adds w, and cancels the earlier waiters for the same moment.
func (ws *waiters) add(w waiter) {
	*ws = append(slices.DeleteFunc(*ws, func(old waiter) bool { return old.On == w.On && old.at < w.at }), w)
}

// reach triggers the waiters for a moment.
func (ws *waiters) reach(m Moment, s scene) {
	all := *ws
	*ws = nil
	for _, w := range all {
		if w.On == m {
			if w.Skip--; w.Skip < 0 {
				w.do(s)
				continue
			}
		}
		*ws = append(*ws, w)
	}
}

// withinIteration lists the faults that can begin while a replica is running.
var withinIteration = []Kind{CrashPoint, Isolate, Partition, Cut, Delay, Lossy, Doubling, Shuffled, Slow, SlowDisk}

// injectOnTrigger makes f wait for its moment.
func (r *run) injectOnTrigger(f *Fault) {
	o := r.operator
	o.waiters.add(waiter{f.Trigger, f.At, func(s scene) {
		inject := func() {
			for _, resolved := range s.resolve(*f, &o.core) {
				r.inject(&resolved)
			}
		}
		if f.After == 0 && slices.Contains(withinIteration, f.Kind) {
			inject()
		} else {
			r.at(r.cluster.Now()+smr.Time(f.After), inject)
		}
	}})
}
