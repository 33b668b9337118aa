package local

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/netsim"
)

// Options configure a local cluster.
type Options struct {
	cluster.Options
	cluster.Hardware
	Links       func(from, to smr.NodeID) netsim.Link         // the link of each pair of replicas; nil uses Link for all
	Distance    func(worker int, node smr.NodeID) netsim.Dist // one-way delay between clients and a replica; nil means none
	ClientCuts  bool                                          // enables [cluster.Clients.Disconnect]; it needs Distance
	CrossRegion *cluster.CrossRegion                          // nil without regions
	Clocks      bool                                          // enables clock faults
	CrashPoints bool                                          // enables [Cluster.CrashAt]
	First       smr.NodeID                                    // the replica that campaigns first; None leaves it to the election timers

	Disks          SimulatedDisks
	HoldDuringCuts bool // see [netsim.Virtual.HoldDuringCuts]

	Cost  *cost.Model // the simulated time that work takes; with nil, work takes no time
	Cores int         // processors shared by replicas and clients; 0 gives each replica its own and makes clients free
	Meter bool        // count work and the CPU time that it takes; the process must run on one processor

	// Tell receives the events that cores cannot see: crashes, dropped messages and snapshot
	// chunks. It may be nil.
	Tell func(*watch.Event)
	// CountReads, Followed and AtSnapshot are passed to the hosts; see [replica.Parts].
	CountReads bool
	Followed   int
	AtSnapshot func(*replica.Group)
	// Connections tells the hosts of a simulation when a peer crashes or restarts, as TCP does.
	Connections bool
	// MissedWake is passed to [replica.Host.AuditTurn] after every iteration, unless it is nil.
	MissedWake func(g *replica.Group, work string)
	// Hold is called when a correctness problem is found, so that the caller can preserve the
	// events that led to it. It may be nil.
	Hold func()

	// Together runs all actors of a live cluster on one goroutine for each worker loop. It suits actors
	// that pass messages through memory and never block.
	Together bool
	// Pollers is the number of goroutines that run the actors of a live cluster and poll their
	// sockets, unless Together is set. Each needs a processor, and actors must not block. With 0,
	// each actor has its own goroutine.
	Pollers int
}

// SimulatedDisks holds the settings of the disks that only a simulation supports.
type SimulatedDisks struct {
	Blocking     bool     // see [replica.Devices]
	DatabaseSync smr.Time // the interval of each node's [replica.Database]; 0 if there is none
	Bandwidth    int64    // bytes that each disk writes per second; 0 means unlimited
	Segment      int64    // see [cluster.Logs]
}

// hosts returns the number of worker loops of all nodes together.
func (o *Options) hosts() int { return o.Nodes * o.Replica.Groups.Hosts() }

// actors is how many actors the cluster has.
func (o *Options) actors() int {
	n := o.hosts() + o.Clients.Workers
	if o.Distance != nil {
		n++
	}
	if o.Cost != nil {
		n += o.Nodes // their client ports
	}
	return n
}

// preciseReplicas reports whether the replicas of a live cluster need precise timers.
func (o *Options) preciseReplicas() bool {
	return o.TakesTime() || o.Links != nil || o.Replica.NeedsPreciseTimers()
}

// preciseClients reports whether the clients of a live cluster need precise timers.
func (o *Options) preciseClients() bool { return o.OpenLoop() || o.preciseReplicas() }
