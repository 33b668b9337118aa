package swarm

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// Kind is the type of a fault.
type Kind string

// The kinds that are actions of --fault, and have the same effect; see package fault.
const (
	Crash       Kind = "crash"
	Pause       Kind = "pause"
	Isolate     Kind = "isolate"
	Partition   Kind = "partition"
	Cut         Kind = "cut"
	Delay       Kind = "delay"     // by up to Extra, on all links of Node
	Loss        Kind = "loss"      // of the fraction P, on all links
	Duplicate   Kind = "duplicate" // the same
	Reorder     Kind = "reorder"   // the same
	DiskSlow    Kind = "disk slow" // by Extra
	DiskStall   Kind = "disk stall"
	DiskFull    Kind = "disk full"
	DiskFail    Kind = "disk fail"
	DiskCorrupt Kind = "disk corrupt" // needs Case.Files
	DiskLose    Kind = "disk lose"
	Drift       Kind = "clock drift" // by the fraction P
	Jump        Kind = "clock jump"  // by Extra
)

// The kinds that no single action of --fault can express.
const (
	CrashPoint Kind = "crash-point" // Node crashes when it reaches Point for the Nth time, and restarts after For
	PowerLoss  Kind = "power-loss"  // all nodes crash, and each restarts after a random fraction of For
	DiskTear   Kind = "torn-tail"   // a crash of Node keeps a prefix of the unsynced data; needs Case.Files
	Hold       Kind = "hold"        // messages are late by one to two times Extra in one direction, and later ones overtake them
	Replay     Kind = "replay"      // before the fraction P of its inputs, Node may receive a copy of any earlier message to it
	Disconnect Kind = "disconnect"  // before the fraction P of its inputs, Node is told that a connection is down, and up again at its next input
	Depose     Kind = "depose"      // a leader elected within For is isolated for Extra, before it can announce itself

	// Interrupt cuts replicas off in the middle of a round of messages, again and again for the
	// duration For. Each peer receives the interrupted round with probability P. The sender then stays
	// away for about Extra, or until more than Nth replicas would be away.
	Interrupt Kind = "interrupt"
)

// kinds describes each kind of fault.
var kinds = map[Kind]struct {
	verb   fault.Verb // its action in --fault, or else an action that affects the same replicas or links
	needs  smr.Faults // what a protocol must survive
	weight int        // how often episodes draw it
}{
	Crash:       {fault.Crash, smr.Crashes, 6},
	Pause:       {fault.Pause, smr.Pauses, 2},
	Isolate:     {fault.Isolate, smr.Cuts, 6},
	Partition:   {fault.Partition, smr.Cuts, 6},
	Cut:         {fault.Cut, smr.Cuts, 8},
	Delay:       {fault.Delay, 0, 3},
	Loss:        {fault.Loss, smr.Losses, 2},
	Duplicate:   {fault.Duplicate, smr.Duplicates, 1},
	Reorder:     {fault.Reorder, smr.Reorders, 1},
	DiskSlow:    {fault.DiskSlow, 0, 4},
	DiskStall:   {fault.DiskStall, smr.Pauses, 2},
	DiskFull:    {fault.DiskFull, smr.Crashes, 1},
	DiskFail:    {fault.DiskFail, smr.Crashes, 1},
	DiskCorrupt: {fault.DiskCorrupt, smr.LostLogs, 1},
	DiskLose:    {fault.DiskLose, smr.LostLogs, 2},
	Drift:       {fault.ClockDrift, 0, 2},
	Jump:        {fault.ClockJump, 0, 3},
	CrashPoint:  {fault.Crash, smr.Crashes, 6},
	PowerLoss:   {fault.Crash, smr.LeaderCrashes, 1},
	DiskTear:    {fault.DiskStall, smr.Crashes, 1},
	Hold:        {fault.Delay, smr.Reorders, 8},
	Replay:      {fault.Pause, smr.Duplicates | smr.Reorders, 4},
	Disconnect:  {fault.Pause, smr.Losses | smr.Cuts, 0},
	Depose:      {fault.Isolate, smr.Cuts, 2},
	Interrupt:   {fault.Isolate, smr.Crashes | smr.LeaderCrashes | smr.Cuts | smr.Reorders, 3},
}

// Kinds lists all kinds of faults in alphabetical order.
var Kinds = slices.Sorted(maps.Keys(kinds))

// suits reports whether the cases of p can have faults of kind k.
func (k Kind) suits(p *smr.Protocol) bool {
	survives := kinds[k].needs&p.CannotSurvive == 0
	return survives && k.injectable(p) && (k != Depose || p.Routing().HasLeader())
}

// injectable reports whether the backend that simulates p can inject faults of kind k.
func (k Kind) injectable(p *smr.Protocol) bool {
	if k == CrashPoint || k == Replay || k == Disconnect { // These happen within the event loop of a replica.
		return supports(p, capability.Internals)
	}
	return supports(p, kinds[k].verb.Needs())
}

// supports reports whether p has a capability in simulation.
func supports(p *smr.Protocol, c *capability.Capability) bool {
	return capability.Simulated(p).Has(c)
}

// global reports whether faults of kind k affect the whole cluster instead of given nodes.
func (k Kind) global() bool {
	return slices.Contains([]Kind{PowerLoss, Loss, Duplicate, Reorder, Depose, Interrupt}, k)
}

// Fault is one fault of a case.
type Fault struct {
	At      Time    `json:"at"`
	Kind    Kind    `json:"kind"`
	Node    int     `json:"node,omitempty"` // 0 = the current leader, or node 1 if there is none
	Peer    int     `json:"peer,omitempty"`
	Side    uint64  `json:"side,omitempty"`    // bit i is node i+1; replaces Peer in a cut or a hold, and otherwise Node
	OneWay  bool    `json:"one_way,omitempty"` // cut only the messages that the target sends
	Inbound bool    `json:"inbound,omitempty"` // a hold or a one-way cut affects the messages that Node receives instead
	For     Time    `json:"for,omitempty"`     // duration; 0 = a crashed node restarts at once
	Point   string  `json:"point,omitempty"`   // a crash point within an event-loop iteration
	Nth     int     `json:"nth,omitempty"`
	P       float64 `json:"p,omitempty"`
	Extra   Time    `json:"extra,omitempty"`
	Sync    Time    `json:"sync,omitempty"` // extra sync latency of a deposed leader while it is isolated

	Together bool `json:"together,omitempty"` // interrupted replicas form one side of a partition, and P is ignored

	Trigger       // with a trigger, Node 0 is the replica that takes the step
	Group   Group `json:"group,omitempty"`
}

// target returns the nodes in side, or else the single node.
func target(node int, side uint64) fault.Target {
	switch set := (smr.Set{side}); {
	case side != 0:
		return fault.Target{Role: fault.Nodes, Nodes: set.IDs()}
	case node != 0:
		return fault.Target{Role: fault.Node, Nodes: []smr.NodeID{smr.NodeID(node)}}
	}
	return fault.Target{Role: fault.Leader}
}

// scheduled translates f into the language of --fault, for a cluster of the given size.
func (f *Fault) scheduled(nodes int) *fault.Fault {
	s := &fault.Fault{
		Verb: kinds[f.Kind].verb, Target: target(f.Node, f.Side), At: smr.Time(f.At), For: smr.Time(f.For),
		Amount: fault.Amount{Min: smr.Time(f.Extra), Max: smr.Time(f.Extra), Percent: math.Round(f.P*1e14) / 1e12},
	}
	switch {
	case f.Kind.global():
		s.Target = fault.Target{Role: fault.All}
	case f.Kind == Delay:
		s.Amount.Min = 0
	case f.onLink():
		s.Target, s.Arrow, s.To = target(f.Node, 0), fault.OneWay, target(f.Peer, f.Side)
		if f.Kind == Cut && !f.OneWay {
			s.Arrow = fault.BothWays
		} else if f.Inbound {
			s.Target, s.To = s.To, s.Target
		}
	case f.Kind == Isolate && f.OneWay:
		s.Verb, s.Arrow, s.To = fault.Cut, fault.OneWay, fault.Target{Role: fault.All}
	case f.Kind == Partition && f.OneWay:
		s.Verb, s.Arrow, s.To = fault.Cut, fault.OneWay, target(0, everyone(nodes)&^f.Side)
	case f.Kind == Partition:
		s.Groups = []fault.Target{s.Target}
	}
	return s
}

// everyone returns the side that holds all of the given number of nodes.
func everyone(nodes int) uint64 { return 1<<nodes - 1 }

// losing reports whether f may exclude its node from all future quorums.
func (f *Fault) losing() bool { return f.Kind == DiskCorrupt || f.Kind == DiskLose }

// affectsClock reports whether f makes a clock drift or jump.
func (f Fault) affectsClock() bool { return f.Kind == Drift || f.Kind == Jump }

// onLink reports whether f affects the links between Node and some of its peers.
func (f *Fault) onLink() bool { return f.Kind == Cut || f.Kind == Hold }

func share(p float64) bool { return p >= 0 && p <= 1 }

func (f *Fault) validate(nodes int) error {
	switch {
	case !slices.Contains(Kinds, f.Kind):
		return fmt.Errorf("unknown fault kind %q", f.Kind)
	case f.At < 0 || f.At > maxSpan || f.For < 0 || f.For > maxSpan || f.Extra < 0 && f.Kind != Jump || max(f.Extra, -f.Extra) > maxSpan || f.Sync < 0 || f.Sync > maxSpan:
		return fmt.Errorf("at, for, extra and sync must be between 0 and an hour")
	case f.Node < 0 || f.Node > nodes || f.Peer < 0 || f.Peer > nodes || f.Side>>nodes != 0:
		return fmt.Errorf("node, peer and side must name nodes up to %d", nodes)
	case f.onLink() && f.Group == "" && f.Side == 0 && (f.Peer == 0 || f.Peer == f.Node):
		return fmt.Errorf("a %s fault needs two different nodes in node and peer", f.Kind)
	case f.losing() && (f.Node == 0 || f.Side != 0):
		return fmt.Errorf("a %s fault needs a single node", f.Kind)
	case f.Kind == Drift && !(f.P >= -.9 && f.P <= 9):
		return fmt.Errorf("p of a drift must be between -0.9 and 9")
	case f.Kind != Drift && !share(f.P):
		return fmt.Errorf("p must be between 0 and 1")
	case f.Kind == Interrupt && f.Node != 0:
		return fmt.Errorf("an interrupt fault chooses its own nodes; remove node")
	case (f.Kind == CrashPoint || f.Kind == Interrupt) && f.Nth < 1:
		return fmt.Errorf("nth must be positive")
	}
	if f.Kind == CrashPoint {
		if _, ok := boundary(f.Point); !ok {
			return fmt.Errorf("unknown crash point %q", f.Point)
		}
	}
	return f.validateTrigger()
}

func boundary(name string) (replica.Boundary, bool) {
	for b := replica.Anywhere; b < replica.Boundaries; b++ {
		if b.String() == name {
			return b, true
		}
	}
	return 0, false
}
