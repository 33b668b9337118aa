// Package launch starts the system under test. It has one [Func] for each backend.
package launch

import (
	"context"
	"io"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/internal/run/evidence"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// Func starts a system, without load.
type Func func(*Setup) (cluster.System, error)

// Setup is what a [Func] needs to know about a run.
type Setup struct {
	Plan     plan.Plan
	Protocol smr.Protocol
	Schedule []fault.Fault
	Logs     string // the directory of the log files; "" if there are none
	Version  string // of this program, which remote nodes compare with theirs

	Lean, MeasuresHeap bool // see [cluster.Options]
	TimesElections     bool // the run is a series of election trials

	// The system reports to these.
	Measured     *measure.Period
	Series       *measure.Series
	Evidence     *evidence.Recorder
	Connections  *Connections
	Trace        client.Trace       // may be nil
	Explore      bool               // see [cluster.Options.Explore]
	Notify       func(text string)  // receives urgent messages; may be nil
	Waiting      func(text string)  // is told what a slow start waits for; may be nil
	Announce     func(text string)  // receives the ID of a run on a running cluster; may be nil
	CommandFlags []config.Flag      // complete the commands in errors
	Abort        func(reason error) // ends the load, to protect an external cluster

	Interrupted <-chan struct{} // is closed when the caller ends the run
	Checks      context.Context // ends when the final checks must give way to the cleanup

	// Rehearse executes the whole run once, without a result, on a system from start that writes journal.
	// The run then owns the journal.
	Rehearse func(start Func, journal Journal) error
}

// Journal compares a simulation of --exec with an earlier one.
type Journal interface {
	io.Closer
	Finish() error // reports a difference that shows only at the end of a complete run
}

// Simulation starts a cluster in simulated time.
func Simulation(run *Setup) (cluster.System, error) {
	return system(local.NewSimulated(run.localOptions(), run.Plan.Seed))
}

// system converts s to a System. It returns a nil interface if err is not nil.
func system[S cluster.System](s S, err error) (cluster.System, error) {
	if err != nil {
		return nil, err
	}
	return s, nil
}

// Limits on the number of operations that a live run checks for linearizability: per worker, and
// in total. The total, together with the check, takes up to 300 MB, or 450 MB in stale mode.
const (
	histories    = 200_000
	allHistories = 1_000_000
)

// clusterOptions returns the options that every backend needs.
func (run *Setup) clusterOptions() cluster.Options {
	cfg, p := run.Plan, &run.Protocol
	o := cluster.Options{
		Nodes: cfg.Replicas(),
		Replica: replica.Options{
			Protocol: *p, Core: cfg.CoreConfig(),
			Sessions: cfg.ClientSessions() + len(cfg.Propose), Keys: cfg.Keys, Batch: cfg.Batch, BatchBytes: cfg.BatchBytes,
			KeyValue: cfg.KeyValue(), ValueSize: cfg.Size, ApplyLatency: smr.Time(cfg.ApplyLatency),
			Mixed:    replica.MixedSizes{Sizes: cfg.SizeMix(), Seed: cfg.Seed},
			InMemory: cfg.Network != config.NetworkSim && cfg.Storage == config.StorageMemory,
			Sample:   cfg.Network != config.NetworkSim && !cfg.VerifyAll,
			SyncEach: cfg.Storage == config.StorageDisk && cfg.Policy() == wal.Always,

			BatchWait:  smr.Time(cfg.BatchWait),
			Operations: slices.ContainsFunc(run.Schedule, func(f fault.Fault) bool { return f.Verb.Operation() }),
			Divided:    cfg.Divided(),
		},
		Clients:  cfg.ClientOptions(p),
		Client:   client.Parts{Payloads: cfg.Payloads(), Control: new(client.Control), Trace: run.Trace},
		Measured: run.Measured, Series: run.Series, Lean: run.Lean, MeasuresHeap: run.MeasuresHeap, Explore: run.Explore,
		QueueBytes: cfg.QueueBytes(p), Packets: cfg.Packets,
	}
	window := cfg.Inflight
	if o.Replica.Groups = cfg.GroupLayout(); o.Replica.Groups.Many() {
		o.Replica.Sessions, window = o.Clients.PerGroup()
		o.Replica.FirstLeaders = cfg.FirstLeaders()
	}
	if o.Replica.InMemory && !cfg.Processes && len(cfg.Cluster) == 0 { // Snapshots never leave this process.
		o.Replica.Inflight = window
	}
	o.SetForwarding(cfg.Forwarding(p))
	if cfg.Keys > 0 {
		o.Histories = min(histories, allHistories/cfg.Workers())
		o.CheckAll = cfg.Network == config.NetworkSim
	}
	return o
}

// hardware returns the disks and links of the replicas.
func (run *Setup) hardware() cluster.Hardware {
	return cluster.Hardware{
		SyncLatency: smr.Time(run.Plan.SyncLatency), Syncs: run.Plan.SyncDistribution, Link: run.Plan.Link(),
		Storage: cluster.Storage{Disk: run.Plan.Storage == config.StorageDisk, Policy: run.Plan.Policy(), Dir: run.Logs, Separate: run.Plan.GroupLog == config.GroupLogSeparate},
	}
}

// crossRegion returns a counter for the bytes between regions, or nil if the clients are not placed in regions.
func (run *Setup) crossRegion() *cluster.CrossRegion {
	m := run.Plan.World()
	if m == nil || run.Plan.Colocated {
		return nil
	}
	// Two regions without a delay between them count as one, because their clients and replicas need no link.
	separate := func(a, b int) bool { return a != b && m.OneWay(a, b)+m.OneWay(b, a) > 0 }
	places := run.Plan.ClientPlaces()
	return &cluster.CrossRegion{
		SeparatesReplicas: func(a, b smr.NodeID) bool { return separate(m.Of(a), m.Of(b)) },
		SeparatesClients:  func(worker int, node smr.NodeID) bool { return separate(places[worker], m.Of(node)) },
	}
}

// localOptions returns the options of a cluster in this process, and attaches its observers.
func (run *Setup) localOptions() local.Options {
	cfg := run.Plan
	o := local.Options{
		Options: run.clusterOptions(), Hardware: run.hardware(), Links: cfg.Links(), Distance: cfg.Distances(),
		ClientCuts: cfg.CutsRegions(), Clocks: disturbsClocks(run.Schedule), First: cfg.FirstCandidate(&run.Protocol),
		Cost: cfg.Work(), Cores: cfg.Cores, Meter: cfg.Meter,
		Together: cfg.Together(), Pollers: cfg.Pollers(), HoldDuringCuts: cfg.HoldDuringCuts, CrossRegion: run.crossRegion(),
		// A new segment takes two syncs, so smaller segments than those of live runs would limit the throughput.
		Disks: local.SimulatedDisks{Blocking: cfg.BlockingSync, Bandwidth: cfg.DiskBandwidth, Segment: wal.FileSegment},
	}
	if cfg.Durable() {
		o.Disks.DatabaseSync = smr.Time(cfg.DatabaseSync)
	}
	run.Evidence.Attach(&o)
	return o
}

// disturbsClocks reports whether a schedule contains clock faults.
func disturbsClocks(faults []fault.Fault) bool {
	return slices.ContainsFunc(faults, func(f fault.Fault) bool { return f.Verb.ChangesClock() })
}
