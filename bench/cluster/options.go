package cluster

import (
	"cmp"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// Options are the settings that every backend needs. Each backend embeds them in its own options
// or takes them as they are.
type Options struct {
	Nodes     int
	Replica   replica.Options // the backend sets Core.ID for each replica
	Clients   client.Options  // the backend sets Worker for each worker
	Client    client.Parts    // the parts that all workers share; [Clients.NewWorker] fills in the rest
	Measured  *measure.Period
	Series    *measure.Series
	Histories int // maximum number of operations in a worker's history; 0 records no history

	// Packets names a TCP congestion control. If it is set, the links carry IP packets instead of whole messages.
	Packets string

	// QueueBytes, if not 0, replaces CommandBound in [Options.NewCommandBox].
	QueueBytes int

	// CheckAll checks every operation for linearizability as it completes, instead of recording a
	// history. It needs a simulated scheduler.
	CheckAll bool

	// Lean allocates memory on demand instead of in advance. It suits runs in which a page fault takes no
	// measured time.
	Lean bool

	// MeasuresHeap means that the retained memory of the run is measured. It must not depend on the latencies then.
	MeasuresHeap bool

	// Explore means that the run searches for bugs. A backend may add requests, and need not keep precise time.
	Explore bool
}

// Hardware describes the disks and links of replicas that run a protocol core. Third-party
// libraries and external clusters bring their own.
type Hardware struct {
	SyncLatency smr.Time               // duration of a sync on the modelled log device
	Syncs       *synctime.Distribution // if not nil, the duration of each sync is drawn from it instead
	Storage     Storage
	Link        netsim.Link // the state of every link until a fault changes it
}

// TakesTime reports whether links or syncs have a modelled delay. In a live run, such a delay is
// only as accurate as the timer that ends it.
func (h *Hardware) TakesTime() bool { return h.Link.TakesTime() || h.SyncLatency > 0 }

// OpenLoop reports whether the clients send commands on a schedule, which needs precise timers.
func (o *Options) OpenLoop() bool { return o.Clients.Rate != 0 }

// CommandBound is the maximum number of bytes of commands that can wait for one replica.
const CommandBound = 32 << 20

// ReferToPayloads makes the clients queue references in place of payloads, if that saves a copy. The replicas must be
// in this process, and only the clients may write to their queues.
func (o *Options) ReferToPayloads() {
	if o.Clients.Size >= command.LeastReferenced && !o.Client.Payloads.Names() {
		o.Client.References = true
		o.Replica.Sharing.Payloads = o.Client.Payloads.Pool()
	}
}

// NewCommandBox returns a mailbox for the commands that are sent to one replica.
func (o *Options) NewCommandBox() *mailbox.Box {
	bound := cmp.Or(o.QueueBytes, CommandBound)
	if o.Lean {
		return mailbox.New(4<<10, bound)
	}
	return mailbox.New(1<<20, bound)
}

// NewHistogram returns an empty histogram, which allocates on demand if o.Lean is set.
func (o *Options) NewHistogram() *measure.Histogram {
	switch {
	case !o.Lean:
		return measure.NewHistogram()
	case o.MeasuresHeap:
		return measure.NewLazyHistogram()
	}
	return measure.NewPagedHistogram()
}

// SetForwarding makes the clients send commands through followers, and the replicas forward them. Call it after the
// sessions and the groups are set.
func (o *Options) SetForwarding(when client.Forwarding) {
	if when == client.ForwardNever {
		return
	}
	o.Clients.Forward = when
	o.Replica.Forward = replica.Forwarding{Window: o.Clients.Inflight, Always: when == client.ForwardAlways}
	if o.Clients.Groups.Many() {
		_, o.Replica.Forward.Window = o.Clients.PerGroup()
	}
}
