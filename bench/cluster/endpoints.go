package cluster

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Preparing is implemented by a system that decides for itself when the load can start. Other
// systems are ready when they have a leader.
type Preparing interface {
	// Ready reports whether the load can start.
	Ready() bool
}

// Endpoint is what the clients and the probe saw at one address of an external cluster. The counts
// cover the operations that began in the measured period.
type Endpoint struct {
	Address string
	Node    smr.NodeID // the member that it leads to; None if that is unknown or varies
	Member  string     // the name of that member

	Attempts, Errors    uint64 // of the clients
	Probes, ProbeErrors uint64
	LastError           error
	Available           *measure.Availability
}

// Operations counts the calls of a driver in the whole run. Reads and Writes include the failed ones.
type Operations struct{ Reads, Writes, FailedReads, FailedWrites uint64 }

// Ineffective is a fault that was injected without an error but had no effect on a replica.
type Ineffective struct {
	Kind FaultKind
	Node smr.NodeID
	At   smr.Time // a time at which the fault was active
	Why  string
}
