package swarm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Moment is a step of a replica that can trigger a fault or an operation.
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
	Campaigns         Moment = "campaigns"          // a replica sends election messages to several peers
	Votes             Moment = "votes"              // a replica sends an election message to one peer
	Replicates        Moment = "replicates"         // a replica sends entries or acknowledges them
	Confirms          Moment = "confirms"           // a replica sends a message for reads
	Retransmits       Moment = "retransmits"        // a replica sends a message for catching up
	Commits           Moment = "commits"            // a replica commits a proposal of its own
	SteppedDown       Moment = "stepped-down"       // a leader or a candidate steps down
	Restarted         Moment = "restarted"          // a replica has recovered from a crash
	SnapshotWanted    Moment = "snapshot-wanted"    // a replica finds that a peer needs a snapshot
	SnapshotInstalled Moment = "snapshot-installed" // a replica has installed a peer's snapshot
	Checkpoints       Moment = "checkpoints"        // a replica writes a checkpoint
	RareStep          Moment = "rare-step"          // a replica takes a kind of step that has been rare in this run
)

// The moments of membership changes, of transfers, of protocols with a leader, and of all protocols.
var (
	changeMoments   = []Moment{ChangeRequested, ChangeCommitted}
	transferMoments = []Moment{TransferRequested, TimeoutNow, TargetCampaigns}
	leaderMoments   = []Moment{Elected, SteppedDown}
	commonMoments   = []Moment{Campaigns, Votes, Replicates, Retransmits, Commits, Restarted, SnapshotWanted, SnapshotInstalled, Checkpoints, RareStep}

	moments = slices.Concat(changeMoments, transferMoments, leaderMoments, commonMoments, []Moment{Confirms})
)

// Trigger postpones a fault or an operation until a moment that follows its time At. Unless it repeats,
// it is canceled if one with a later time begins to wait for the same moment.
type Trigger struct {
	On    Moment `json:"on,omitempty"`    // "" = no trigger
	Skip  int    `json:"skip,omitempty"`  // how many such moments to let pass
	Again int    `json:"again,omitempty"` // at how many further moments it happens again
	After Time   `json:"after,omitempty"` // the delay after the moment
}

func (t Trigger) validate() error {
	switch {
	case t == Trigger{}:
		return nil
	case !slices.Contains(moments, t.On):
		return fmt.Errorf("on must be one of %v", moments)
	case t.Skip < 0 || t.Again < 0 || t.Again > maxFaults || t.After < 0 || t.After > maxSpan:
		return errors.New("skip must not be negative, again must be between 0 and 10000, and after must be between 0 and an hour")
	}
	return nil
}

// Group selects replicas by their part in the step that triggered a fault. It extends Side in
// a partition, and replaces Peer in a cut or a hold, and Node in the other faults.
type Group string

// The groups.
const (
	Targets          Group = "targets"            // the target of a transfer, the replicas whose role changes, or the recipients of the messages
	LeaderAndTargets Group = "leader-and-targets" // the same, and the replica that takes the step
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

// scene describes the replicas that take part in a moment.
type scene struct {
	actor    smr.NodeID // the replica that takes the step; in an operation, the leader
	targets  smr.Set
	from, to smr.Membership // equal in a transfer
}

// group returns the replicas in g.
func (s *scene) group(g Group, core *smr.Config) (set smr.Set) {
	if g == Targets {
		return s.targets
	}
	set.Add(int(s.actor) - 1)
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
		f.Node = int(s.actor)
	}
	if f.Group == "" {
		return []Fault{f}
	}
	group := s.group(f.Group, core)
	if f.Kind == Partition {
		f.Side |= group[0]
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
	*ws = append(slices.DeleteFunc(*ws, func(old waiter) bool { return old.On == w.On && old.at < w.at && old.Again == 0 }), w)
}

// reach triggers the waiters for a moment.
func (ws *waiters) reach(m Moment, s scene) {
	if !slices.ContainsFunc(*ws, func(w waiter) bool { return w.On == m }) {
		return
	}
	all := *ws
	*ws = nil
	for _, w := range all {
		if w.On == m {
			if w.Skip--; w.Skip < 0 {
				w.do(s)
				w.Again--
			}
		}
		if w.Again >= 0 {
			*ws = append(*ws, w)
		}
	}
}

// withinIteration lists the faults that can begin while a replica is running.
var withinIteration = []Kind{CrashPoint, Replay, Isolate, Partition, Cut, Hold, Loss, Duplicate, Reorder, Delay, DiskSlow}

// injectOnTrigger makes f wait for its moment.
func (r *run) injectOnTrigger(f *Fault) {
	o := r.operator
	o.waiters.add(waiter{f.Trigger, f.At, func(s scene) {
		inject := func() {
			for _, resolved := range s.resolve(*f, &o.core) {
				r.inject(resolved)
			}
		}
		if f.After == 0 && slices.Contains(withinIteration, f.Kind) {
			inject()
		} else {
			r.at(r.cluster.Now()+smr.Time(f.After), inject)
		}
	}})
}
