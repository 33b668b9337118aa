package result

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Resource is something that can limit throughput.
type Resource string

// The resources of a cost model. In a live run, the CPUs are real.
const (
	ResourceCPU        Resource = "cpu"         // the CPU of a replica
	ResourceInterface  Resource = "interface"   // the network interface of a replica, in its busier direction
	ResourceSharedCPUs Resource = "shared_cpus" // all CPUs of --cores together, or CPUs that run several replicas or clients
)

// The other resources that [Run.Limit] can name.
const (
	ResourceRate      Resource = "rate"           // the offered rate of an open loop
	ResourceClients   Resource = "clients"        // the commands that the clients may have in flight
	ResourceWindow    Resource = "window"         // the bytes that a proposer may have in flight
	ResourcePipeline  Resource = "pipeline"       // the append requests that a leader may have in flight to a follower
	ResourceBatchWait Resource = "batch_wait"     // the time for which a leader holds a batch that is not full
	ResourceLink      Resource = "link"           // the bandwidth of a link between replicas
	ResourceDisk      Resource = "disk"           // the log devices of a quorum
	ResourceApply     Resource = "apply"          // the state machine
	ResourceGenerator Resource = "load_generator" // the CPU of a load generator
	ResourceDevice    Resource = "packet_device"  // the CPU that carries the packets of a live run with --packets
	ResourceOutage    Resource = "outage"         // the cluster, or some of its groups, acknowledged no writes
	ResourceElections Resource = "elections"      // needless elections made new leaders send the same entries again
	ResourceUnknown   Resource = "unknown"        // the evidence is missing
)

// The reasons for which TCP can limit a link. Their utilization is the share of the time in which it held back data.
const (
	ResourceTCPCongestion    Resource = "tcp_congestion"     // the sender's congestion control
	ResourceTCPSendBuffer    Resource = "tcp_send_buffer"    // the sender's socket buffer
	ResourceTCPReceiveWindow Resource = "tcp_receive_window" // the room in the receiver's socket buffer
)

// IsTCP reports whether r is a limit of a TCP connection.
func (r Resource) IsTCP() bool {
	return r == ResourceTCPCongestion || r == ResourceTCPSendBuffer || r == ResourceTCPReceiveWindow
}

// IsLoad reports whether r is a property of the workload. Throughput then says nothing about capacity.
func (r Resource) IsLoad() bool { return r == ResourceRate || r == ResourceClients }

// Saturation is the utilization from which a resource of a cost model counts as saturated.
const Saturation = 0.95

// Bottleneck names a resource, with the evidence. In [Run.Limit] it is what limited the throughput. In [Cost] it
// is the busiest resource of the cost model, even if that limited nothing. A utilization is the share of the
// measured period in which a resource was busy.
type Bottleneck struct {
	Resource  Resource `json:"resource"`
	Node      uint32   `json:"node,omitempty"`   // the replica that has the resource; 0 if no single one has it
	Leader    bool     `json:"leader,omitempty"` // that replica was the leader throughout the period; without Node, the resource is that of each leader in turn
	Saturated bool     `json:"saturated"`        // in Cost, the utilization is at least [Saturation]; in Limit, the resource is not the load, an outage or unknown
	CPU       float64  `json:"cpu"`              // with a cost model, utilization of that replica's CPU, or of the shared CPUs
	Interface float64  `json:"interface"`        // with a cost model, utilization of that replica's interface; for shared CPUs, of the busiest one

	Bypassed int `json:"bypassed,omitempty"` // the number of saturated followers that a quorum does not need, which are left out

	// Only Limit has these fields. Its shares are those of the time outside outages.
	Amount  float64  `json:"amount,omitempty"`   // the commands per second, the clients, the requests of the pipeline, the nanoseconds of the batch wait, the bytes of the window or the bytes per second of a link or disk, if known
	Busy    float64  `json:"busy,omitempty"`     // utilization of the resource; if there is a Busiest, of that
	Waiting float64  `json:"waiting,omitempty"`  // the share of the time in which a proposer held commands back for the resource; for the pipeline, its share of the time from proposal to commit; for the batch wait, its share of the response time
	Busiest Resource `json:"busiest,omitempty"`  // if the limit is the load or unknown, the resource with the highest utilization
	FreeCPU bool     `json:"free_cpu,omitempty"` // the run was simulated, and work took no time

	// Users is set if the CPUs of this machine were saturated, and it is known who used them. Otherwise it is nil.
	Users *CPUUsers `json:"cpu_users,omitempty"`

	// OfGroup is set if the resource is the state machine of the busiest of several groups.
	OfGroup bool `json:"of_group,omitempty"`

	// BusyAtRate is the utilization that corresponds to Busy at exactly the requested rate, and may exceed 1. It is set
	// if the run was steady, and that utilization is both higher than Busy and at least [Saturation].
	BusyAtRate float64 `json:"busy_at_rate,omitempty"`

	// BusyAtMost is set if this summarizes runs that the load limited, of which some were clearly less busy.
	BusyAtMost bool `json:"busy_at_most,omitempty"`

	// Batches is set if the resource, or else Busiest, is a CPU that would do less work per command under more
	// load. Its utilization then does not show how much room is left. It is also set for a pipeline whose requests
	// would grow under more load.
	Batches bool `json:"batches,omitempty"`
	// SyncBound is set if the load was the limit, and syncs made up most of the response time of writes.
	SyncBound bool `json:"sync_bound,omitempty"`

	// The limit held for Length nanoseconds between From and Until. All are 0 if it held for the whole run.
	From   int64 `json:"from_ns,omitempty"`
	Until  int64 `json:"until_ns,omitempty"`
	Length int64 `json:"length_ns,omitempty"`
	// Otherwise is the limit of the other periods of a run whose limit is an outage. It may be nil.
	Otherwise *Bottleneck `json:"otherwise,omitempty"`
	// Also is another resource that was nearly exhausted at the same time. It may be nil, or have an Also of its own.
	Also *Bottleneck `json:"also,omitempty"`
	// AtOtherTimes is the limit of the most harmful period with another problem, if b is a resource. It may be nil.
	AtOtherTimes *Bottleneck `json:"at_other_times,omitempty"`
}

// CPUUsers divides the CPUs of this machine in a live run. Each field is a share of all of them in the measured period.
type CPUUsers struct {
	Own     float64 `json:"consbench"` // this program, with any replicas that it runs itself
	Servers float64 `json:"servers"`   // the programs or servers that it has started
	Others  float64 `json:"others"`    // unrelated programs
}

// CrowdedOut reports whether unrelated programs used more of the CPUs than the whole run did. u may be nil.
func (u *CPUUsers) CrowdedOut() bool { return u != nil && u.Others >= u.Own+u.Servers }

// WhileServing returns what limited the cluster outside outages, or b itself if that is not known. b may be nil.
func (b *Bottleneck) WhileServing() *Bottleneck {
	if b == nil {
		return nil
	}
	return cmp.Or(b.Otherwise, b)
}

// NearlyFull reports whether the busiest resource could have taken little more load.
func (b *Bottleneck) NearlyFull() bool { return max(b.Busy, b.BusyAtRate) >= Saturation && !b.Batches }

// ExceedsCapacity reports whether the busiest resource is too slow for the requested rate, although the run was steady.
// b may be nil.
func (b *Bottleneck) ExceedsCapacity() bool { return b != nil && b.BusyAtRate > 1 }

// Utilization returns the utilization of the busiest resource. It is 0 if b is nil.
func (b *Bottleneck) Utilization() float64 {
	if b == nil {
		return 0
	}
	return max(b.CPU, b.Interface, b.Busy)
}

// Is reports whether b names one of the resources. It returns false if b is nil.
func (b *Bottleneck) Is(resources ...Resource) bool {
	return b != nil && slices.Contains(resources, b.Resource)
}

// Name returns a phrase without measurements, such as "the 64 clients" or "the leader's interface".
func (b *Bottleneck) Name() string {
	whose := "a replica's"
	if b.Leader {
		whose = "the leader's"
	} else if b.Node != 0 {
		whose = fmt.Sprintf("n%d's", b.Node)
	}
	switch b.Resource {
	case ResourceRate:
		return "the offered rate"
	case ResourceClients:
		switch b.Amount {
		case 0:
			return "the clients"
		case 1:
			return "the single client"
		}
		return "the " + workload.Count(uint64(b.Amount)) + " clients"
	case ResourceWindow:
		if b.Amount == 0 {
			return "the window"
		}
		return fmt.Sprintf("the window of %v", workload.Size(b.Amount))
	case ResourcePipeline:
		switch b.Amount {
		case 0:
			return "the pipeline"
		case 1:
			return "the pipeline of 1 request"
		}
		return fmt.Sprintf("the pipeline of %.0f requests", b.Amount)
	case ResourceBatchWait:
		if b.Amount == 0 {
			return "the batch wait"
		}
		return "the batch wait of " + workload.FormatDuration(time.Duration(b.Amount))
	case ResourceLink:
		if b.Amount == 0 {
			return whose + " link"
		}
		return fmt.Sprintf("%s link of %v", whose, workload.Bandwidth(b.Amount))
	case ResourceTCPCongestion:
		return "TCP's congestion control on " + whose + " links"
	case ResourceTCPSendBuffer:
		return "TCP's send buffer on " + whose + " links"
	case ResourceTCPReceiveWindow:
		return "TCP's receive window on " + whose + " links"
	case ResourceDisk:
		if b.Amount > 0 {
			return fmt.Sprintf("the disks of %v/s", workload.Size(b.Amount))
		}
		return "the disks"
	case ResourceOutage:
		return "an outage"
	case ResourceElections:
		return "needless elections"
	case ResourceApply:
		if b.OfGroup {
			return "the busiest group's state machine"
		}
		return "the state machine"
	case ResourceDevice:
		return "the packet device of consbench"
	case ResourceGenerator:
		return "the load generator's CPU"
	case ResourceSharedCPUs:
		return "the shared CPUs"
	case ResourceInterface:
		return whose + " interface"
	case ResourceCPU:
		return whose + " CPU"
	}
	return "unknown"
}

// String returns the name with its evidence, such as "the leader's interface (100%; CPU 42%)".
func (b *Bottleneck) String() string {
	switch {
	case b.Resource.IsLoad(), b.Is(ResourceUnknown, ResourceOutage, ResourceElections):
		return b.Name()
	case !b.Saturated && b.Bypassed > 0:
		return fmt.Sprintf("no CPU or interface of the quorum is saturated (at most %.0f%%)", max(1, 100*b.Utilization()))
	case !b.Saturated:
		return fmt.Sprintf("no CPU or interface is saturated (at most %.0f%%)", max(1, 100*b.Utilization()))
	case b.isModelled() && b.Resource == ResourceInterface && b.CPU == 0: // CPU time is not modelled.
		return fmt.Sprintf("%s (%.0f%% busy)", b.Name(), 100*b.Interface)
	case b.isModelled() && b.Resource == ResourceInterface:
		return fmt.Sprintf("%s (%.0f%%; CPU %.0f%%)", b.Name(), 100*b.Interface, 100*b.CPU)
	case b.isModelled():
		return fmt.Sprintf("%s (%.0f%%; interface %.0f%%)", b.Name(), 100*b.CPU, 100*b.Interface)
	case b.Resource == ResourcePipeline:
		return fmt.Sprintf("%s (entries waited for it %.0f%% of their time to commit)", b.Name(), 100*b.Waiting)
	case b.Resource == ResourceBatchWait:
		return fmt.Sprintf("%s (%.0f%% of the response time)", b.Name(), 100*b.Waiting)
	case b.Resource.IsTCP():
		return fmt.Sprintf("%s (data waited %.0f%% of the time)", b.Name(), 100*b.Busy)
	case b.Busy == 0:
		return fmt.Sprintf("%s (full %.0f%% of the time)", b.Name(), 100*b.Waiting)
	}
	return fmt.Sprintf("%s (%.0f%% busy)", b.Name(), 100*b.Busy)
}

// Bottleneck returns the busiest resource of r, or nil if r has no cost model.
func (r *Run) Bottleneck() *Bottleneck {
	if r.Cost == nil {
		return nil
	}
	return r.Cost.Bottleneck
}

// Bottleneck returns the bottleneck of the good run with the median utilization, or nil if there is none.
func (s *Side) Bottleneck() *Bottleneck {
	return medianBottleneck(s.Samples, func(s Sample) *Bottleneck { return s.Bottleneck })
}

// Bottleneck is like [Side.Bottleneck]. It returns nil if p is nil.
func (p *SweepPoint) Bottleneck() *Bottleneck {
	if p == nil {
		return nil
	}
	return medianBottleneck(p.Samples, func(s SweepSample) *Bottleneck { return s.Bottleneck })
}

// Bottleneck returns the point that shows what limits the throughput of c, and its bottleneck. That is
// the result of a search, or else the point with the highest throughput.
func (c *SweepCurve) Bottleneck() (at *SweepPoint, b *Bottleneck) {
	if c.Found != nil && c.Found.Value != "" {
		at = c.PointAt(c.Found.Value)
	} else if len(c.Points) > 0 {
		at = new(slices.MaxFunc(c.Points, func(a, b SweepPoint) int {
			return cmp.Compare(a.Values["throughput"].Median, b.Values["throughput"].Median)
		}))
	}
	return at, at.Bottleneck()
}

func medianBottleneck[S any](samples []S, of func(S) *Bottleneck) *Bottleneck {
	all := lists.Filter(lists.Map(samples, of), func(b *Bottleneck) bool { return b != nil })
	if all == nil {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *Bottleneck) int { return cmp.Compare(a.Utilization(), b.Utilization()) })
	return all[len(all)/2]
}
