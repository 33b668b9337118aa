package fault

import (
	"strconv"

	"github.com/consbench/consbench/bench/capability"
)

// Verb is the kind of a fault, such as crash or partition.
type Verb uint8

// The verbs of the grammar.
const (
	Crash Verb = iota
	Pause
	Isolate
	Partition
	Cut
	Delay
	Loss
	Duplicate
	Reorder
	Slow
	DiskStall
	DiskSlow
	DiskFull
	DiskFail
	DiskCorrupt
	DiskLose
	ClockDrift
	ClockJump
	CPUSlow
	Transfer
	Add
	AddLearner
	Promote
	Remove
	Replace
	Drain
	PowerLoss
	Restart
	Run
	Prefer

	numVerbs
)

// shape is the kind of target that a verb takes.
type shape uint8

const (
	nodes       shape = iota // a target
	groups                   // targets between bars
	link                     // target -> target
	linkOrNodes              // either
)

// amountKind is what a verb takes before its target.
type amountKind uint8

const (
	nothing amountKind = iota
	aTime
	aTimeRange
	aSignedTime
	aPercent
	aSignedPercent
	aBandwidth
	aFactor
)

// Subject is the part of a system that a verb acts on.
type Subject uint8

// The subjects of the verbs. The zero value is invalid.
const (
	OnProcess     Subject = iota + 1 // the process of a replica, which ends
	OnExecution                      // the execution of a replica, which keeps its state
	OnLinks                          // the links between replicas
	OnStorage                        // the log device of a replica
	OnClockRate                      // the speed of a replica's clock
	OnClockTime                      // the time on a replica's clock
	OnProcessor                      // the speed of a replica's CPU
	OnLeadership                     // the choice of the leader
	OnMembership                     // the set of members
	OnLifecycle                      // the process of a replica, which ends in good order and starts again
	OnDescription                    // whatever a command in the description of the servers acts on
)

// Impact says how a verb limits the part that its replicas can take in the cluster.
type Impact uint8

// The impacts of the verbs. The zero value is invalid.
const (
	Harmless     Impact = iota + 1 // the replicas work as before while they are running
	Impairs                        // they work, but later or less reliably
	BlocksWrites                   // they run, but their writes do not become durable
	FailsWrites                    // they stop at their next write
	Suspends                       // they do not run, and keep their state
	Kills                          // they stop at once
	Drops                          // the links lose a share of their messages, which may be all of them
	Cuts                           // the links carry no messages
)

// verbInfo is a row of the table of verbs. Every row must set the first four fields.
type verbInfo struct {
	name    string
	on      Subject
	impact  Impact
	needs   *capability.Capability
	shape   shape
	amount  amountKind
	instant bool // a one-time event that is never undone
}

var verbs = [numVerbs]verbInfo{
	Crash:       {name: "crash", on: OnProcess, impact: Kills, needs: capability.Crashes},
	PowerLoss:   {name: "power-loss", on: OnProcess, impact: Kills, needs: capability.PowerLosses},
	Pause:       {name: "pause", on: OnExecution, impact: Suspends, needs: capability.Pauses},
	Isolate:     {name: "isolate", on: OnLinks, impact: Cuts, needs: capability.Isolation},
	Partition:   {name: "partition", on: OnLinks, impact: Cuts, needs: capability.LinkModels, shape: groups},
	Cut:         {name: "cut", on: OnLinks, impact: Cuts, needs: capability.LinkModels, shape: link},
	Delay:       {name: "delay", on: OnLinks, impact: Impairs, needs: capability.LinkModels, shape: linkOrNodes, amount: aTimeRange},
	Loss:        {name: "loss", on: OnLinks, impact: Drops, needs: capability.MessageFaults, shape: linkOrNodes, amount: aPercent},
	Duplicate:   {name: "duplicate", on: OnLinks, impact: Harmless, needs: capability.MessageFaults, shape: linkOrNodes, amount: aPercent},
	Reorder:     {name: "reorder", on: OnLinks, impact: Impairs, needs: capability.MessageFaults, shape: linkOrNodes, amount: aPercent},
	Slow:        {name: "slow", on: OnLinks, impact: Impairs, needs: capability.LinkModels, shape: linkOrNodes, amount: aBandwidth},
	DiskStall:   {name: "disk stall", on: OnStorage, impact: BlocksWrites, needs: capability.SlowDisks},
	DiskSlow:    {name: "disk slow", on: OnStorage, impact: Impairs, needs: capability.SlowDisks, amount: aTime},
	DiskFull:    {name: "disk full", on: OnStorage, impact: FailsWrites, needs: capability.DiskFaults},
	DiskFail:    {name: "disk fail", on: OnStorage, impact: FailsWrites, needs: capability.DiskFaults},
	DiskCorrupt: {name: "disk corrupt", on: OnStorage, impact: Harmless, needs: capability.DiskFaults, instant: true},
	DiskLose:    {name: "disk lose", on: OnStorage, impact: Kills, needs: capability.DiskFaults},
	ClockDrift:  {name: "clock drift", on: OnClockRate, impact: Impairs, needs: capability.ClockFaults, amount: aSignedPercent},
	ClockJump:   {name: "clock jump", on: OnClockTime, impact: Impairs, needs: capability.ClockFaults, amount: aSignedTime, instant: true},
	CPUSlow:     {name: "cpu slow", on: OnProcessor, impact: Impairs, needs: capability.CostModels, amount: aFactor},
	Transfer:    {name: "transfer", on: OnLeadership, impact: Harmless, needs: capability.Transfers, instant: true},
	Add:         {name: "add", on: OnMembership, impact: Harmless, needs: capability.MembershipChanges, instant: true},
	AddLearner:  {name: "add learner", on: OnMembership, impact: Harmless, needs: capability.MembershipChanges, instant: true},
	Promote:     {name: "promote", on: OnMembership, impact: Harmless, needs: capability.MembershipChanges, instant: true},
	Remove:      {name: "remove", on: OnMembership, impact: Harmless, needs: capability.MembershipChanges, instant: true},
	Replace:     {name: "replace", on: OnMembership, impact: Harmless, needs: capability.MembershipChanges, instant: true},
	Drain:       {name: "drain", on: OnLeadership, impact: Harmless, needs: capability.Transfers, instant: true},
	Restart:     {name: "restart", on: OnLifecycle, impact: Harmless, needs: capability.Restarts, instant: true},
	Run:         {name: "run", on: OnDescription, impact: Harmless, needs: capability.NamedCommands, instant: true},
	Prefer:      {name: "prefer", on: OnLeadership, impact: Harmless, needs: capability.Transfers, instant: true},
}

// Verbs returns all verbs.
func Verbs() (all []Verb) {
	for v := range numVerbs {
		all = append(all, v)
	}
	return all
}

// Needs returns the capability that a system must have for the verb.
func (v Verb) Needs() *capability.Capability { return verbs[v].needs }

// Subject returns the part of a system that the verb acts on.
func (v Verb) Subject() Subject { return verbs[v].on }

// Impact returns how the verb affects its replicas.
func (v Verb) Impact() Impact { return verbs[v].impact }

// Operation reports whether the verb is a planned operation instead of a fault: a leadership
// transfer, a membership change, an orderly restart or a command.
func (v Verb) Operation() bool {
	return v.MovesLeader() || v.ChangesMembers() || v.Restarts() || v.RunsCommand()
}

// RunsCommand reports whether the verb runs a command that the description of the servers names.
func (v Verb) RunsCommand() bool { return v.Subject() == OnDescription }

// Restarts reports whether the verb is an orderly restart.
func (v Verb) Restarts() bool { return v.Subject() == OnLifecycle }

// ChangesMembers reports whether the verb is a membership change.
func (v Verb) ChangesMembers() bool { return v.Subject() == OnMembership }

// MovesLeader reports whether the verb is a leadership transfer, either to a node or away from one.
func (v Verb) MovesLeader() bool { return v.Subject() == OnLeadership }

func (v Verb) String() string {
	if int(v) < len(verbs) {
		return verbs[v].name
	}
	return "verb(" + strconv.Itoa(int(v)) + ")"
}

// Stops reports whether the verb stops the affected replicas, either immediately or at their next
// write, so that they lose their volatile state.
func (v Verb) Stops() bool { return v.Impact() == Kills || v.Impact() == FailsWrites }

// Instant reports whether the verb is a one-time event that is never undone. It has no duration, except that a
// restart may keep its replica down for a time.
func (v Verb) Instant() bool { return verbs[v].instant }

// AddsLatency reports whether the verb adds its amount to the time of each message or sync.
func (v Verb) AddsLatency() bool { return verbs[v].amount == aTime || verbs[v].amount == aTimeRange }

// LimitsBandwidth reports whether the amount of the verb is the bandwidth of its links.
func (v Verb) LimitsBandwidth() bool { return verbs[v].amount == aBandwidth }

// LosesPower reports whether the verb also discards the unsynced writes that would survive the end of a process.
func (v Verb) LosesPower() bool { return v.Needs() == capability.PowerLosses }

// ChangesClock reports whether the verb acts on the speed or the time of a clock.
func (v Verb) ChangesClock() bool { return v.Subject() == OnClockRate || v.Subject() == OnClockTime }

// NeedsArrow reports whether the target of the verb is always a link, and never a replica.
func (v Verb) NeedsArrow() bool { return verbs[v].shape == link }

// takesGroups reports whether the targets of the verb are the sides of a partition.
func (v Verb) takesGroups() bool { return v < numVerbs && verbs[v].shape == groups }
