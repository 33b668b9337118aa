package swarm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// OperationKind is the type of an operation.
type OperationKind string

// The operations that package operate carries out one at a time, as in a benchmark run.
const (
	Transfer   OperationKind = "transfer"    // Node takes over; 0 = any follower
	Drain      OperationKind = "drain"       // Node hands over whatever it leads; 0 = the leader
	Add        OperationKind = "add"         // Node joins, catches up and becomes a voter; 0 = any replica that is not a member
	AddLearner OperationKind = "add-learner" // the same, but it stays a learner
	Promote    OperationKind = "promote"     // Node catches up and becomes a voter; 0 = any learner
	Remove     OperationKind = "remove"      // Node leaves; 0 = the leader
	Replace    OperationKind = "replace"     // any replica that is not a member takes the place of Node; 0 = the leader
)

// The operations that are sent directly to every replica that believes that it is the leader. They
// wait neither for other operations nor for a replica to catch up.
const (
	DirectTransfer OperationKind = "direct-transfer" // Node takes over, whatever its role; 0 = the leader at the moment On, or without On any other voter
	DirectChange   OperationKind = "direct-change"   // the membership becomes Voters and Learners
)

var operationKinds = []OperationKind{Transfer, Drain, Add, AddLearner, Promote, Remove, Replace, DirectTransfer, DirectChange}

func (k OperationKind) transfers() bool { return k == Transfer || k == Drain || k == DirectTransfer }

// Operation is a leadership transfer or a membership change in a case.
type Operation struct {
	At       Time          `json:"at"`
	Kind     OperationKind `json:"kind"`
	Node     int           `json:"node,omitempty"`
	Side     uint64        `json:"side,omitempty"`   // replaces Node in a drain of several nodes; bit i is node i+1
	Voters   uint64        `json:"voters,omitempty"` // bit i is node i+1
	Learners uint64        `json:"learners,omitempty"`
	Wait     Time          `json:"wait,omitempty"`    // how long a direct operation waits for a leader that is ready for it
	Careful  bool          `json:"careful,omitempty"` // it waits for a responsive target, as an action of --fault does without force
	Trigger
}

// membership returns the target of a DirectChange.
func (o *Operation) membership() smr.Membership {
	return smr.Membership{Voters: smr.Set{o.Voters}, Learners: smr.Set{o.Learners}}
}

// voters returns the number of voters that the cluster starts with.
func (c *Case) voters() int { return c.Nodes - c.Spares }

// operates reports whether a run of the case needs an [operator].
func (c *Case) operates() bool {
	return c.Reconfigures || len(c.Operations) > 0 || slices.ContainsFunc(c.Faults, func(f Fault) bool { return f.On != "" })
}

// tolerates reports whether m has a quorum of voters that cannot lose their logs and have no
// lasting fault. No other membership is ever requested, so the cluster must always be able to recover.
func (c *Case) tolerates(m smr.Membership) bool {
	lost := c.mayLoseLog()
	for i := range c.Lasting {
		lost.Add(c.Lasting[i].Node - 1)
	}
	core := c.core()
	return core.Viable(m.Voters, lost)
}

// maxOperatedNodes is the number of replicas that Operation.Voters can name.
const maxOperatedNodes = 64

// validateOperations returns an error for an invalid operation or an invalid setting of operations.
func (c *Case) validateOperations() error {
	core := c.core()
	switch {
	case !c.operates():
		return nil
	case c.Nodes > maxOperatedNodes || len(c.Operations) > maxFaults || c.Alpha > 1<<16:
		return errors.New("case: with operations, nodes must be at most 64, operations at most 10000 and alpha at most 65536")
	case c.Bandwidth > 0:
		return errors.New("case: a case with bandwidth cannot have operations")
	case c.Reconfigures && c.Sync < leastDelay:
		return errors.New("case: with reconfigures, sync must be at least 10us, because a command would take no time on a single voter")
	case c.Reconfigures && !c.tolerates(core.InitialMembership()):
		return errors.New("case: with reconfigures, a quorum of the initial voters must keep their logs and have no lasting fault")
	}
	for i := range c.Operations {
		if err := c.Operations[i].validate(c); err != nil {
			return fmt.Errorf("case: operations[%d]: %w", i, err)
		}
	}
	return nil
}

func (o *Operation) validate(c *Case) error {
	switch {
	case !slices.Contains(operationKinds, o.Kind):
		return fmt.Errorf("kind must be one of %v", operationKinds)
	case !o.Kind.transfers() && !c.Reconfigures:
		return fmt.Errorf(`%s requires "reconfigures": true`, o.Kind)
	case o.At < 0 || o.At > maxSpan || o.Wait < 0 || o.Wait > maxSpan:
		return errors.New("at and wait must be between 0 and an hour")
	case o.Node < 0 || o.Node > c.Nodes:
		return fmt.Errorf("node must be at most %d", c.Nodes)
	case o.Side != 0 && (o.Kind != Drain || o.Node != 0):
		return errors.New("side is allowed only in a drain without node")
	case o.Side >= everyone(c.Nodes):
		return fmt.Errorf("side must name some of the %d nodes, but not all", c.Nodes)
	case o.Kind == DirectChange && !o.membership().Valid(c.Nodes):
		return fmt.Errorf("voters must not be empty, and voters and learners must be different nodes among the first %d", c.Nodes)
	}
	return o.Trigger.validate()
}

// supportedBy returns an error if the case has an operation that p does not declare.
func (c *Case) supportedBy(p smr.Protocol) error {
	system := capability.Simulated(&p)
	if gap := system.Gap(capability.MembershipChanges); gap != nil && c.Reconfigures {
		return fmt.Errorf("case: %v", gap)
	}
	if gap := system.Gap(capability.BatchWait); gap != nil && c.BatchWait > 0 {
		return fmt.Errorf("case: batch_wait: %v", gap)
	}
	if gap := system.Gap(capability.Pipeline); gap != nil && c.Pipeline > 0 {
		return fmt.Errorf("case: pipeline: %v", gap)
	}
	if !system.Has(capability.Internals) && len(c.Trials) > 0 {
		return errors.New("case: a program does not support trials")
	}
	transfers := slices.ContainsFunc(c.Operations, func(o Operation) bool { return o.Kind.transfers() })
	if gap := system.Gap(capability.Transfers); gap != nil && (transfers || c.drainsInTrial()) {
		return fmt.Errorf("case: %v", gap)
	}
	return nil
}

// implemented returns p without the operations and read modes that it declares but its cores do not implement, and
// the checks that are skipped as a result. That happens if a protocol is derived from another one
// and wraps its cores without [smr.Wrapper].
func implemented(p smr.Protocol) (_ smr.Protocol, skipped []invariant.Skip) {
	needsInterfaces := p.Changes != smr.NoChanges || p.Transfers || p.Sleeps || slices.ContainsFunc(p.ReadModes, smr.ReadMode.NeedsIndex)
	if p.New == nil || !needsInterfaces {
		return p, nil
	}
	sample := Case{Nodes: 3, Reconfigures: p.Changes != smr.NoChanges, ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms, MaxFrame: 4 << 10, Inflight: 4 << 10}
	cfg := sample.core()
	cfg.ID = 1
	core, err := p.New(cfg)
	if err != nil {
		return p, nil // Running a case reports the error.
	}
	if invariant.HidesReadIndexer(p, cfg) {
		p.ReadModes = slices.DeleteFunc(slices.Clone(p.ReadModes), smr.ReadMode.NeedsIndex)
		skipped = append(skipped, invariant.SkipReads)
	}
	if _, ok := smr.As[smr.Reconfigurer](core); !ok && p.Changes != smr.NoChanges {
		p.Changes = smr.NoChanges
		skipped = append(skipped, invariant.Skip{Check: "membership changes", Reason: "the protocol sets Changes, but its core does not implement smr.Reconfigurer"})
	}
	if _, ok := smr.As[smr.Sleeper](core); !ok && p.Sleeps {
		p.Sleeps = false
		skipped = append(skipped, invariant.Skip{Check: "sleeping groups", Reason: "the protocol sets Sleeps, but its core does not implement smr.Sleeper"})
	}
	if _, ok := smr.As[smr.Transferer](core); !ok && p.Transfers {
		p.Transfers = false
		skipped = append(skipped, invariant.Skip{Check: "leadership transfers", Reason: "the protocol sets Transfers, but its core does not implement smr.Transferer"})
	}
	return p, skipped
}
