package swarm

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// Trial is a single disturbance of a healed cluster without load. Before and after it, the cluster must
// become idle. No other fault or traffic can then hide a missed wake-up, a leak, or a log that an earlier
// recovery has damaged. The zero value disturbs nothing.
type Trial struct {
	Drain bool `json:"drain,omitempty"` // Node must first hand over all of its several groups
	Kind  Kind `json:"kind,omitempty"`  // one of trialKinds
	Node  int  `json:"node,omitempty"`
	Serve bool `json:"serve,omitempty"` // each of several groups must serve a command during the fault
	For   Time `json:"for,omitempty"`   // how long the fault lasts after that
}

var trialKinds = []Kind{Crash, Pause, Isolate, PowerLoss}

// leavesQuorum reports whether a quorum is healthy during the fault of t.
func (c *Case) leavesQuorum(t Trial) bool {
	out := c.mayLoseLog()
	out.Add(t.Node - 1)
	return t.Kind != PowerLoss && out.Len() <= c.spare()
}

func (c *Case) drainsInTrial() bool {
	return slices.ContainsFunc(c.Trials, func(t Trial) bool { return t.Drain })
}

// validateTrials returns an error for an invalid trial.
func (c *Case) validateTrials() error {
	for i, t := range c.Trials {
		switch {
		case t == Trial{}:
		case !slices.Contains(trialKinds, t.Kind):
			return fmt.Errorf("case: trials[%d]: kind must be one of %q", i, trialKinds)
		case t.Node < 1 || t.Node > c.Nodes || t.For < 0 || t.For > maxSpan:
			return fmt.Errorf("case: trials[%d]: node must be between 1 and %d, and for between 0 and an hour", i, c.Nodes)
		case (t.Serve || t.Drain) && (c.Groups <= 1 || !c.leavesQuorum(t)):
			return fmt.Errorf("case: trials[%d]: serve and drain need several groups, and a quorum during the fault", i)
		}
	}
	return nil
}

// runTrials runs the trials of the case.
func (r *run) runTrials() error {
	if len(r.Trials) == 0 {
		return nil
	}
	r.endEvictions()
	for _, t := range r.Trials {
		if err := r.runTrial(t); err != nil {
			return err
		}
	}
	if err := r.becomesIdle(); err != nil {
		return err
	}
	if err := r.staysIdle(); err != nil {
		return err
	}
	return r.everyGroupServes()
}

// staysIdle requires several groups to keep their leaders for longer than an election timeout, although their
// heartbeats are delayed or have stopped.
func (r *run) staysIdle() error {
	if r.Groups <= 1 {
		return nil
	}
	var before []uint64
	stable, err := r.eventually(r.ElectionMax+r.ElectionMin, func() bool {
		termsAndIndexes := lists.Map(r.cluster.Replicas(), func(s cluster.ReplicaStatus) uint64 { return s.View.Executed })
		unchanged := slices.Equal(termsAndIndexes, before)
		before = termsAndIndexes
		return unchanged && r.busyReplica() == nil
	})
	if err == nil && !stable {
		r.fail(invariant.Progress, smr.None, "groups kept waking up or electing leaders for %v without faults or commands", r.patience())
	}
	return err
}

func (r *run) runTrial(t Trial) error {
	if err := r.becomesIdle(); err != nil || t.Kind == "" {
		return err
	}
	if t.Drain {
		if err := r.handsOver(smr.NodeID(t.Node)); err != nil {
			return err
		}
	}
	r.down.Add(t.Node - 1)
	r.inject(Fault{Kind: t.Kind, Node: t.Node, For: maxSpan})
	if t.Serve {
		if err := r.everyGroupServes(); err != nil {
			return err
		}
	}
	if _, err := r.await(r.cluster.Now()+smr.Time(t.For), nil); err != nil {
		return err
	}
	if r.Groups <= 1 {
		return r.heal() // Some protocols need a new command in order to commit their old entries again.
	}
	r.healAll()
	return nil
}

// eventually calls done at the given interval until it returns true, and reports whether it did so in time.
func (r *run) eventually(interval Time, done func() bool) (bool, error) {
	poll := func(until smr.Time, done func() bool) (bool, error) {
		for r.cluster.Now() < until {
			if done() {
				return true, nil
			}
			if _, err := r.act(r.cluster.Now()+smr.Time(interval), func() bool { return false }); err != nil {
				return false, err
			}
			r.revive()
		}
		return false, nil
	}
	return r.whileProgressing(poll, r.cluster.Now(), r.patience(), done)
}

// becomesIdle requires the cluster to settle, and its hosts to finish all work and to release what it needed.
// Groups that can sleep must do so.
func (r *run) becomesIdle() error {
	if err := r.quiesce(r.cluster.Settled); err != nil {
		return err
	}
	r.checkStates()
	var busy *replica.Group
	idle, err := r.eventually(r.Heartbeat, func() bool {
		busy = r.busyReplica()
		return busy == nil
	})
	switch {
	case idle || err != nil:
	case busy.Unfinished(r.cluster.Up) != "":
		r.failIn(busy.Number, invariant.Progress, busy.Core.ID, "still has %s after %v without faults or commands", busy.Unfinished(r.cluster.Up), r.patience())
	default:
		r.failIn(busy.Number, invariant.Progress, busy.Core.ID, "is still awake after %v without faults or commands", r.patience())
	}
	return err
}

// busyReplica returns a replica that is not idle, or nil.
func (r *run) busyReplica() *replica.Group {
	for number := range r.groups {
		for _, g := range r.replicasOf(number) {
			if g.Unfinished(r.cluster.Up) != "" || g.Groups.Sleep && g.Awake() {
				return g
			}
		}
	}
	return nil
}

// everyGroupServes requires each of several groups to apply a new command. An idle group has no sessions, so
// it only needs a leader. The commands go to the leaders alone, so that they cannot wake a group without one.
func (r *run) everyGroupServes() error {
	if r.Groups <= 1 {
		return nil
	}
	waiting := slices.Clone(r.groups)
	served, err := r.eventually(r.ElectionMin/2, func() bool {
		waiting = slices.DeleteFunc(waiting, r.askToServe)
		return len(waiting) == 0
	})
	if err == nil && !served {
		r.failIn(waiting[0].number, invariant.Progress, smr.None, "a group did not serve within %v, although a quorum was healthy: %s",
			r.patience(), cluster.Describe(r.cluster.Replicas()))
	}
	r.groupCommands++
	return err
}

// askToServe reports whether a group has served the command of everyGroupServes. If not, it sends the command.
func (r *run) askToServe(group *watchedGroup) (served bool) {
	for _, g := range r.leadersOf(group.number) {
		session := g.Sessions - 1 // No client uses it.
		if session < 0 || g.State().Sessions[session].Effects > r.groupCommands {
			return true
		}
		seq := uint64(g.Number)<<command.GroupShift | r.groupCommands
		r.local.Submit(g.Core.ID, command.Command{Session: uint32(session), Seq: seq}, make([]byte, r.Size))
	}
	return false
}

// handsOver requires a node to hand over all of its groups. A transfer may fail, so the request is repeated.
func (r *run) handsOver(id smr.NodeID) error {
	evict := replica.Eviction{MaxIdle: smr.Time(r.ElectionMin)}
	for i, s := range r.cluster.Replicas() {
		if s.ID != id && s.Live && !s.NonVoter {
			evict.Targets.Add(i)
		}
	}
	r.record.operation(r.cluster.Now(), "REQUEST: %v is asked to hand over its groups", id)
	drained, err := r.eventually(2*r.ElectionMin, func() bool {
		r.endEvictions()
		if !r.cluster.Up(id) || r.local.View(id).Leads == 0 {
			return true
		}
		_ = r.local.Request(id, replica.Request{Evict: evict}) // A local request cannot fail.
		return false
	})
	if err == nil && !drained {
		r.fail(invariant.Progress, id, "did not hand over its groups within %v: %s", r.patience(), cluster.Describe(r.cluster.Replicas()))
	}
	return err
}

// endEvictions lets nodes with several groups keep their leaders again.
func (r *run) endEvictions() {
	if r.Groups > 1 {
		for _, id := range cluster.Members(r.Nodes) {
			_ = r.local.Request(id, replica.Request{}) // A local request cannot fail.
		}
	}
}
