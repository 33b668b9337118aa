package remote

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/replica"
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
	msgRequest                                    // a [replica.Request] as JSON
	msgReported                                   // sent by the process: a report; see report.go
)

// nodeConfig is the complete configuration of a replica process.
type nodeConfig struct {
	Protocol    string          // the name of Replica.Protocol
	Replica     replica.Options // Core.Seed is the cluster's
	Hardware    cluster.Hardware
	Incarnation int
	AnswerBound int `json:",omitempty"` // bytes of responses that may wait for one worker's socket

	Cluster string                // name for the handshakes
	Addrs   map[smr.NodeID]string // where the replicas listen, or should listen
	Client  string                // where to listen for clients
	Workers int
	Seed    uint64     // of the links
	Links   []nodeLink // the links that differ from Hardware.Link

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
}
