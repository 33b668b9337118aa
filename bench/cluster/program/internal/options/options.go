// Package options defines the options of a cluster of programs or of described servers.
package options

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/journal"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/netsim"
)

// Options configure a cluster. Replica.Protocol.Command starts a node, unless there is a Description.
type Options struct {
	cluster.Options
	cluster.Hardware
	Links    func(from, to smr.NodeID) netsim.Link // the link of each pair of nodes; nil uses Link for all
	Distance cluster.Distance                      // nil means none

	Disks cluster.DiskControl // only in real time

	// Description is nil unless the nodes are described servers. They need real time and sized values.
	Description *described.Description
	// Running is nil unless those servers are already running.
	Running *Running

	// UpgradeTo is the command of a node after its first orderly shutdown. It is empty if the run has no new version.
	// For described servers, it is the path of NewDescription.
	UpgradeTo      string
	NewDescription *described.Description

	Simulated bool
	Maelstrom bool       // the names, the envelopes and init are exactly those of Maelstrom
	Dir       string     // the parent of the data directories; empty means the system's temporary directory
	Keep      bool       // the data directories remain after the run
	First     smr.NodeID // the node that gets to campaign before the others start; may be None

	// SmallestValue is the size of the smallest value in bytes, or 0 if the values are integers; see [extension.SizedValues].
	SmallestValue int

	// Audit is the number of acknowledged writes after which the last one's key is read at another node.
	// Clients use only the leader, so they would not notice stale reads elsewhere. Each new leader is
	// asked for that key too, because the last write is the most likely one to be lost.
	Audit int

	// AllowLostWrites gives each write a new key, and counts the lost ones instead of keeping a history. It needs real time.
	AllowLostWrites bool
	MaxNewKeys      int     // the run fails if it needs more of those keys; 0 means no limit
	ReadBackRate    float64 // the most requests per second, at all nodes together, that read them back; 0 means no limit

	// WantsProgress offers the nodes the extension [extension.Progress]. Without it, their Applied stays 0. Ordinary
	// runs set it, but the simulations of check and elections do not.
	WantsProgress bool

	// The cluster fails if the run needs something that its nodes cannot provide.
	NeedsNetwork  bool   // it delays or impairs links
	NeedsCallers  bool   // its links differ, or each has its own bandwidth
	NeedsMessages string // the flag that loses, duplicates or reorders messages; empty if there is none
	NeedsRestarts bool
	NeedsLeader   bool // a fault chooses its target by the role
	NeedsStatus   bool
	NeedsTimers   bool

	// FollowsClaims makes the clients of described servers move to each new leader, even if the old one still serves them.
	FollowsClaims bool

	// HasSchedule is set if described servers will get faults or operations.
	HasSchedule bool

	// LinkFlags are the settings that cause NeedsNetwork. A refusal names them.
	LinkFlags []string

	// Record receives the starts, the failures and the changes of status of the nodes. It may be nil.
	Record func(at smr.Time, format string, args ...any)

	// Notify is told what held up an interrupted start of described servers. It may be nil, and is called from any goroutine.
	Notify func(text string)
	// Waiting is told what a slow start of described servers waits for. It may be nil, and is called from any goroutine.
	Waiting func(text string)

	// The rest is optional, and applies only to simulations.
	Journal *journal.Journal
	Pool    process.Pool
	Tell    func(*watch.Event) // receives the events of the nodes; an output is reported before it is sent

	// Written is called when a node acknowledges a write. inherited is set if it was sent to an earlier leader.
	Written func(by smr.NodeID, inherited bool)
}

// Secrets returns those of the commands of a program, and of the environment.
func (o *Options) Secrets() *secret.Set {
	return secret.OfPrograms(o.Replica.Protocol.Command, o.UpgradeTo)
}

// LoadDescriptions reads the files of --server and of o.UpgradeTo into o, and checks them against a schedule for the
// given number of initial nodes.
func (o *Options) LoadDescriptions(path string, schedule []fault.Fault, nodes int) (err error) {
	load := func(path string) (*described.Description, error) {
		d, err := o.Running.load(path)
		if err != nil {
			return nil, err
		}
		if err := d.CheckSchedule(schedule, nodes); err != nil {
			return nil, &config.FieldError{Flag: "fault", Msg: err.Error()}
		}
		return d, nil
	}
	o.Description, err = load(path)
	if err != nil || o.UpgradeTo == "" {
		return err
	}
	o.NewDescription, err = load(o.UpgradeTo)
	if err != nil {
		return err
	}
	if err := o.Description.CheckUpgrade(o.NewDescription); err != nil {
		return &config.FieldError{Flag: "upgrade-to", Msg: err.Error()}
	}
	return nil
}

// PeerPorts returns the number of addresses per node that the other nodes dial.
func (o *Options) PeerPorts() int {
	if o.Description == nil {
		return 1
	}
	return len(o.Description.PeerPorts)
}

// OwnPorts returns the number of addresses per node in addition to [Options.PeerPorts].
func (o *Options) OwnPorts() int {
	if o.Description == nil {
		return 0
	}
	return len(o.Description.Ports)
}

// WitnessCount returns the number of witnesses, which are the last nodes.
func (o *Options) WitnessCount() int {
	if o.Description == nil {
		return 0
	}
	return len(o.Description.Witnesses)
}
