package bench

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/internal/transcript"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// Limits on the number of operations that a live run checks for linearizability: per worker, and
// in total. The total, together with the check, takes up to 300 MB, or 450 MB in stale mode.
const (
	histories    = 200_000
	allHistories = 1_000_000
)

// clusterOptions returns the options that every backend needs.
func (r *runner) clusterOptions() cluster.Options {
	cfg, p := r.cfg, &r.protocol
	o := cluster.Options{
		Nodes: cfg.Replicas(),
		Replica: replica.Options{
			Protocol: *p, Core: cfg.coreConfig(),
			Sessions: cfg.ClientSessions() + len(cfg.Propose), Keys: cfg.Keys, Batch: cfg.Batch, BatchBytes: cfg.BatchBytes,
			KeyValue: cfg.KeyValue(), ValueSize: cfg.Size, ApplyLatency: smr.Time(cfg.ApplyLatency),
			InMemory: cfg.Network != NetworkSim && cfg.Storage == StorageMemory,
			Sample:   cfg.Network != NetworkSim && !cfg.VerifyAll,

			Operations: slices.ContainsFunc(r.schedule, func(f fault.Fault) bool { return f.Verb.Operation() }),
		},
		Clients:  cfg.clientOptions(p),
		Client:   client.Parts{Payloads: cfg.payloads(), Control: new(client.Control), Trace: r.commands},
		Measured: r.measured, Series: r.series, Lean: r.lean,
	}
	window := cfg.Inflight
	if o.Replica.Groups = cfg.groups(); o.Replica.Groups.Many() {
		o.Replica.Sessions, window = o.Clients.PerGroup()
		o.Replica.FirstLeaders = cfg.FirstLeaders()
	}
	if o.Replica.InMemory && !cfg.Processes && len(cfg.Cluster) == 0 { // Snapshots never leave this process.
		o.Replica.Inflight = window
	}
	if cfg.Keys > 0 {
		o.Histories = min(histories, allHistories/cfg.workers())
		o.CheckAll = cfg.Network == NetworkSim
	}
	return o
}

// hardware returns the disks and links of the replicas.
func (r *runner) hardware() cluster.Hardware {
	return cluster.Hardware{
		SyncLatency: smr.Time(r.cfg.SyncLatency), Link: r.cfg.link(),
		Storage: cluster.Storage{Disk: r.cfg.Storage == StorageDisk, Policy: r.cfg.Policy(), Dir: r.logs.path(), Separate: r.cfg.GroupLog == config.GroupLogSeparate},
	}
}

// localOptions returns the options of a cluster in this process, and attaches its observers.
func (r *runner) localOptions() local.Options {
	cfg := r.cfg
	o := local.Options{
		Options: r.clusterOptions(), Hardware: r.hardware(), Links: cfg.links(), Distance: cfg.distances(),
		Clocks: disturbsClocks(r.schedule), First: cfg.firstCandidate(&r.protocol),
		Cost: cfg.Work(), Cores: cfg.Cores, Meter: cfg.Meter,
		Together: cfg.together(), Pollers: cfg.pollers(),
	}
	if n := r.cfg.traced(); n > 0 && !o.Replica.Groups.Many() {
		r.rings, o.Hold = transcript.NewRings(o.Nodes, n)
		o.Tell = func(e *watch.Event) { r.rings[e.Node-1].Observe(e) }
		o.Replica.Protocol = watch.Outline(r.protocol, o.Tell)
	}
	if r.cfg.Network == NetworkSim {
		o.Hold = func() { r.found = cmp.Or(r.found, r.trueTime()) }
	}
	if r.tell != nil {
		o.Tell = r.tell
		o.Replica.Protocol = watch.Cores(r.protocol, r.trueTime, r.tell)
	}
	return o
}

// observe sets up the delivery of events to the transcript and to Config.Watch.
func (r *runner) observe() {
	if r.cfg.Transcript != nil {
		r.transcript = newRunTranscript(r.cfg.Transcript, &r.protocol, maxTranscript)
		r.tell = r.transcript.Observe
	}
	if watched := r.cfg.Watch; watched != nil {
		written := r.tell
		r.tell = func(e *watch.Event) {
			if written != nil {
				written(e)
			}
			watched(e)
		}
	}
	if r.tell != nil {
		r.note(0, "%s, %s, seed %d", r.protocol.Name, r.cfg.size(), r.cfg.Seed)
	}
}

// trueTime returns the cluster's time. A core's own time differs from it while the core replays its
// log, and when its clock is skewed, as that of the first leader is.
func (r *runner) trueTime() smr.Time {
	if r.clients == nil { // the cluster is still starting
		return 0
	}
	return r.clients.Now()
}

// note sends a remark about the whole cluster to the observers.
func (r *runner) note(now smr.Time, format string, args ...any) {
	if r.tell != nil {
		r.tell(&watch.Event{Kind: watch.Noted, At: now, Clock: now, Text: fmt.Sprintf(format, args...)})
	}
}

// disturbsClocks reports whether a schedule contains clock faults.
func disturbsClocks(faults []fault.Fault) bool {
	return slices.ContainsFunc(faults, func(f fault.Fault) bool { return f.Verb == fault.ClockDrift || f.Verb == fault.ClockJump })
}
