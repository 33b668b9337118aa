package remote

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// Control messages for a replica process. It also accepts [control.Start], which carries a
// nodeConfig and is answered with a nodeReady, both as JSON. The end of its input tells the process
// that the run has finished or died.
const (
	msgJoin     control.Kind = control.Own + iota // send a report, then start running
	msgAddr                                       // nodeAddr as JSON: a peer has a new address
	msgLink                                       // nodeLink as JSON
	msgPeriod                                     // start and end of the measured period (u64 each)
	msgPause                                      // stop running the replica
	msgResume                                     // continue running the replica
	msgReport                                     // send a report before replying
	msgState                                      // reply with the summary of a group's state; the body is its number as a uvarint, or empty for 0
	msgReported                                   // sent by the process: a report; see report.go
)

// msgRequest carries a [replica.Request] as JSON to a replica process. It follows the messages of a
// load generator, so that the older kinds keep their numbers.
const msgRequest = msgStatus + 1

// nodeConfig is the complete configuration of a replica process.
type nodeConfig struct {
	Protocol    string
	Core        smr.Config // Seed is the cluster's
	Sessions    int
	Keys        int
	Batch       int
	BatchBytes  int
	InMemory    bool
	Sample      bool
	SyncLatency smr.Time
	Storage     cluster.Storage
	Incarnation int

	KeyValue     bool     `json:",omitempty"`
	ValueSize    int      `json:",omitempty"`
	ApplyLatency smr.Time `json:",omitempty"`
	AnswerBound  int      `json:",omitempty"` // bytes of responses that may wait for one worker's socket
	Operations   bool     `json:",omitempty"` // see [Options]

	Groups       command.Groups `json:",omitzero"`
	FirstLeaders []smr.NodeID   `json:",omitempty"`

	Cluster string                // name for the handshakes
	Addrs   map[smr.NodeID]string // where the replicas listen, or should listen
	Client  string                // where to listen for clients
	Workers int
	Seed    uint64      // of the links
	Link    netsim.Link // the default link
	Links   []nodeLink  // the links that differ from Link

	// GOGC and GOMAXPROCS; 0 keeps the default.
	GOGC, Processors int
	Clock            int64    // the machine's clock at cluster time 0
	From, To         smr.Time // the measured period
	Stride           uint64   // entries between two digest comparisons
}

// nodeAddr says where a replica listens.
type nodeAddr struct {
	ID   smr.NodeID
	Addr string
}

// nodeLink is a link that has changed since the start.
type nodeLink struct {
	From, To smr.NodeID
	Link     netsim.Link
}

// nodeReady is a replica process's reply once it has recovered.
type nodeReady struct {
	Addr   string // for replicas
	Client string // for clients
	Read   wal.Recovery
	abilities
}

// abilities lists the settings that a process understands although older builds do not. It is part
// of the reply to [control.Start]. A run normally refuses other builds in the handshake, but builds
// without version information all look alike, and an older one would silently ignore the settings.
type abilities struct {
	KeyValue   bool // key-value workloads, read modes and apply latency
	Operations bool // leadership transfers and membership changes
	Conflicts  bool // a conflict rate, and clients that use the nearest replica
	OutOfOrder bool // out-of-order commit
	Groups     bool `json:",omitempty"` // it runs the several groups that the configuration asks for
	Sleep      bool `json:",omitempty"` // it lets them sleep, as the configuration asks
	Placement  bool `json:",omitempty"` // it places and transfers the leaders of those groups
}

// ownAbilities returns the abilities of a process of this build that runs the given groups.
func ownAbilities(g command.Groups) abilities {
	return abilities{KeyValue: true, Operations: true, Conflicts: true, OutOfOrder: true, Groups: g.Many(), Sleep: g.Sleep, Placement: g.Many()}
}

// check returns an error if a process with these abilities cannot take part in a run.
func (a abilities) check(o *Options) error {
	switch {
	case (o.Replica.KeyValue || o.Replica.ApplyLatency > 0) && !a.KeyValue:
		return errors.New("it runs an older consbench that supports neither key-value workloads nor --apply-latency; upgrade it to this build")
	case (o.Clients.Conflicts != nil || o.Clients.Routing == smr.ToNearest) && !a.Conflicts:
		return errors.New("it runs an older consbench that supports neither --conflicts nor clients that use the nearest replica; upgrade it to this build")
	case o.Replica.Core.OutOfOrder && !a.OutOfOrder:
		return errors.New("it runs an older consbench that does not support --out-of-order; upgrade it to this build")
	case o.Replica.Groups.Many() && !a.Groups:
		return errors.New("it runs an older consbench that does not support --groups; upgrade it to this build")
	case o.Replica.Groups.Sleep && !a.Sleep:
		return errors.New("it runs an older consbench that does not support --sleep; upgrade it to this build")
	case o.Replica.Groups.Many() && (o.Operations || o.Replica.FirstLeaders != nil) && !a.Placement:
		return errors.New("it runs an older consbench that supports neither transfers nor --leader with --groups; upgrade it to this build")
	case o.Operations && !a.Operations:
		return errors.New("it runs an older consbench that supports neither leadership transfers nor membership changes; upgrade it to this build")
	}
	return nil
}
