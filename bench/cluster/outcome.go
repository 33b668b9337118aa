package cluster

import (
	"errors"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Outcome is the final state of a system, from which the verdict and the result are computed. No
// field says which backend ran: a backend leaves empty what it cannot know, and returns what only it
// knows as finished checks, warnings and facts.
type Outcome struct {
	Names  []string         // names of the members that are up
	States []*replica.State // their state machines, in the same order
	// Groups replaces States and Elections if there are several groups; see [Outcome.SetGroups].
	Groups []Group

	Digests  *consistency.Digests // digests of applied entries, compared during the run
	Problems []string             // correctness violations that replicas reported
	Restarts []Restart
	Stops    []Stop
	Faults   *FaultEffects // nil if faults always take effect and end
	Proof    *Proof        // nil if the backend has no final proof, or the run did not reach it

	Elections []*measure.EventLog   // the election events of each replica
	Recorded  *measure.Set          // the sum of the replicas' measurements; nil if they record none
	Probe     *measure.Availability // availability as seen by a probe that runs alongside the clients; may be nil

	ReplicaWork []ProcessorWork // by replica; nil if work was not counted
	ClientWork  []ProcessorWork // by worker; nil if work was not counted
	Pollers     int             // number of goroutines that polled sockets; 0 if none did
	Spun        smr.Time        // how long they polled without finding work in the measured period

	Hosts []Host // the parts of Recorded
	Loops []Loop // the event loops of a live run, as far as they were observed

	DeviceBusy float64 // the share of the time in which the packet device had work; 0 if there was none

	// Checks are the checks of a backend that cannot inspect the replicas. If there are any, they
	// replace the checks of States, Digests, Problems and Restarts.
	Checks     []result.Check
	ViolatedAt map[string]smr.Time       // when a check was violated, by its name, if that is known
	Omissions  []result.Omission         // what the backend could not check in full
	NoHistory  string                    // why the clients kept no history of the keys; empty if they did
	Errors     []consistency.ErrorAnswer // the latest ones, if the backend keeps them
	WeakReads  string                    // names the setting that allows stale reads; empty if that is --read-mode

	// ContradictedAt is the time of the earlier event that a violation in ViolatedAt contradicts, if that is known.
	ContradictedAt map[string]smr.Time

	// Hidden and Opaque add to what the backend always hides, if that depends on the replicas.
	Hidden result.Aspects
	Opaque bool

	PresumedLeader bool // see [result.Run.PresumedLeader]

	QuorumRule result.QuorumRule // empty unless the servers are described

	Witnesses []result.Witness
	EndState  *result.EndState // nil unless the system is an [EndWatcher], and was asked for it or has lost a node

	SecondLeader *result.SecondLeader // see [result.Run.SecondLeader]

	Disruptions *Disruptions // nil unless the system is a [DisruptionWatcher]

	// LostWrites is nil unless the run allows lost writes. The clients then keep no history, and Omissions says so.
	LostWrites *result.LostWrites

	Extensions []string // of the node protocol, that all nodes declared
	Failure    error    // why the nodes of a program cannot continue, which may have shown only when they were stopped

	Warnings []result.Warning
	Setup    []string // facts about the deployment, for reports
	Evidence []string // further paragraphs for the explanation of a failed run
	// Files are further files for the evidence folder, by their names. Most say how the nodes were set up, and may
	// contain credentials.
	Files map[string]string
	// AddFacts fills in the fields of the result that only this backend knows. It is called when the
	// common figures are complete. It may be nil.
	AddFacts func(*result.Run)
}

// The names in [Outcome.Files].
const (
	DescriptionFile = "server.yaml"
	UpgradeFile     = "upgrade.yaml"
	NodesFile       = "nodes.txt"
	CommandsFile    = "commands.txt"
	LostKeysFile    = "lost.txt"
)

// MaxDeviceBusy is the [Outcome.DeviceBusy] above which packets mostly wait for each other.
const MaxDeviceBusy = 0.7

// Host holds the measurements of a node, or of one of its worker loops.
type Host struct {
	Node      smr.NodeID
	Recorded  *measure.Set
	Snapshots []Snapshot // the longest ones; only a simulation records them
}

// Snapshot is the time in which a host wrote a snapshot to its disk, or received one, until that was durable.
type Snapshot struct {
	measure.Gap
	Received bool
}

// Loop describes the work of an event loop, which can use at most one processor.
type Loop struct {
	Busy    float64    // the share of the measured period in which it had work
	Node    smr.NodeID // the replica that did most of that work, if one did
	Clients bool       // the load generator did most of it
}

// Group is the final state of one consensus group. Its fields are like those of an [Outcome].
type Group struct {
	States    []*replica.State
	Elections []*measure.EventLog
}

// SetGroups stores the final state of one group or of several.
func (o *Outcome) SetGroups(groups []Group) {
	if len(groups) == 1 {
		o.States, o.Elections = groups[0].States, groups[0].Elections
	} else {
		o.Groups = groups
	}
}

// AllGroups returns the final state of every group, also if there is only one.
func (o *Outcome) AllGroups() []Group {
	if o.Groups == nil {
		return []Group{{o.States, o.Elections}}
	}
	return o.Groups
}

// Warn adds a warning for each text.
func (o *Outcome) Warn(code result.WarningCode, texts ...string) {
	for _, text := range texts {
		o.Warnings = append(o.Warnings, result.Warning{Code: code, Text: text})
	}
}

// Skip records that a check was not made, and why.
func (o *Outcome) Skip(check, reason string) {
	o.Omissions = append(o.Omissions, result.Omission{Check: check, Extent: result.OmissionSkipped, Reason: reason})
}

// FaultEffects lists the faults that did not work as intended.
type FaultEffects struct {
	Ineffective []Ineffective
	Unhealed    []string // describes the faults from which a replica did not return
}

// ErrSurvivor is wrapped by the error of a run in which a server that it had started answered during a crash or a pause.
var ErrSurvivor = errors.New("the fault did not reach the server, and the run has no verdict")

// NodeFailure wraps the error of a run whose node has exited by itself, hung or broken its protocol. Unlike an error in
// the setup of the run, it does not invalidate what was measured before.
type NodeFailure struct{ Err error }

func (e NodeFailure) Error() string { return e.Err.Error() }
func (e NodeFailure) Unwrap() error { return e.Err }

// Ineffective is a fault that was injected without an error but had no effect on a replica.
type Ineffective struct {
	Kind FaultKind
	Node smr.NodeID
	At   smr.Time // a time at which the fault was active
	Why  string
}

// ProcessorWork is the work of one processor in the measured period.
type ProcessorWork struct {
	cost.Work
	Busy               smr.Time // how long the processor was busy
	Sending, Receiving smr.Time // how long each direction of the network interface was busy
}
