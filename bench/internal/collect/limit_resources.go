package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
)

// link returns the utilization of the busiest link that commits need. A fault can slow down links that they do not need.
func (d *diagnosis) link() result.Bottleneck {
	if !d.slowedLinks() {
		b := d.ofProposer(result.ResourceLink, measure.BusiestLink)
		b.Amount = float64(d.Config.Bandwidth)
		return b
	}
	return d.ofProposer(result.ResourceLink, measure.QuorumLink)
}

// slowedLinks reports whether a fault reduced the bandwidth of some link.
func (d *diagnosis) slowedLinks() bool {
	return slices.ContainsFunc(d.injected(), func(f *inject.Applied) bool { return f.Action.Fault.Verb == fault.Slow })
}

// mayLimitLinks reports whether some link had a finite bandwidth. Flow control also finds the queues of slow replicas.
func (d *diagnosis) mayLimitLinks() bool {
	return d.Config.Bandwidth > 0 || d.slowedLinks() || len(d.run.Machines) > 0
}

// bulkSync is the mean size of a sync from which a real disk spends most of its time on the bytes.
const bulkSync = 1 << 20

// disks returns the utilization of the log devices of a quorum. A log with group commit is busy all the time at
// almost any load, and still has room, because more commands would share each sync. It counts only if its syncs are bulky.
func (d *diagnosis) disks() result.Bottleneck {
	byNode := map[smr.NodeID]float64{}
	if s := d.run.Storage; s != nil {
		bulky := d.Config.Network != config.NetworkSim && s.Bytes.Mean >= bulkSync
		if d.Config.Policy() == wal.Always || bulky {
			for _, h := range d.Outcome.Hosts {
				if syncs := h.Recorded.Histograms[measure.SyncTime]; syncs.Count() > 0 {
					byNode[h.Node] = max(byNode[h.Node], d.share(syncs.Mean()*float64(syncs.Count())/d.logsPerHost()))
				}
			}
		}
	}
	return result.Bottleneck{Resource: result.ResourceDisk, Busy: d.quorumOf(byNode)}
}

// logsPerHost returns the number of logs that a host syncs in parallel.
func (d *diagnosis) logsPerHost() float64 {
	if d.Config.GroupLog != config.GroupLogSeparate {
		return 1
	}
	return max(1, float64(d.Groups.Active)/float64(d.Groups.Hosts()))
}

// processors returns the utilization of the CPUs, and of the network interfaces of a cost model.
func (d *diagnosis) processors() []result.Bottleneck {
	switch {
	case d.Config.Network == config.NetworkSim:
		return d.modelledProcessors()
	case d.hasSingleCommand():
		return nil
	}
	return append(d.eventLoops(), d.machine())
}

// hasSingleCommand reports whether at most one command is ever in flight. It never waits for another one, even if
// passing it around keeps a CPU busy.
func (d *diagnosis) hasSingleCommand() bool { return d.Config.Clients*d.Config.Inflight == 1 }

// modelledProcessors returns the busiest resource of the cost model, the CPU of the load generator, and the
// resources of the leaders if there were several.
func (d *diagnosis) modelledProcessors() []result.Bottleneck {
	busiest := d.run.Bottleneck()
	if busiest == nil {
		return nil
	}
	b, period := *busiest, float64(d.run.Measured)
	b.CPU, b.Interface = d.share(b.CPU*period), d.share(b.Interface*period)
	b.Busy = b.CPU
	if b.Resource == result.ResourceInterface {
		b.Busy = b.Interface
	}
	generator := lists.MaxOf(d.run.Cost.Clients, func(w result.Work) int64 { return w.Busy })
	all := []result.Bottleneck{{Resource: result.ResourceGenerator, Busy: d.share(float64(generator))}, b}
	if !d.hasOneProposer() || len(d.run.Elections) == 0 {
		return all
	}
	cpu := d.ofProposer(result.ResourceCPU, measure.ProposerCPU)
	nic := d.ofProposer(result.ResourceInterface, measure.ProposerInterface)
	cpu.CPU, cpu.Interface = cpu.Busy, nic.Busy
	nic.CPU, nic.Interface = cpu.Busy, nic.Busy
	return append(all, nic, cpu)
}

// eventLoops returns the utilization of the event loops of a live run.
func (d *diagnosis) eventLoops() (all []result.Bottleneck) {
	loops := slices.Clone(d.Outcome.Loops)
	for _, h := range d.Outcome.Hosts {
		loops = append(loops, cluster.Loop{Node: h.Node, Busy: float64(h.Recorded.Counters[measure.LoopBusy]) / float64(d.run.Measured)})
	}
	loops = append(loops, lists.Map(d.load, func(g result.Generator) cluster.Loop { return cluster.Loop{Clients: true, Busy: g.Busy} })...)
	for _, l := range loops {
		b := result.Bottleneck{Resource: result.ResourceSharedCPUs, Busy: d.share(l.Busy * float64(d.run.Measured))}
		if l.Clients {
			b.Resource = result.ResourceGenerator
		} else if l.Node != smr.None {
			b.Resource, b.Node, b.Leader = result.ResourceCPU, uint32(l.Node), d.ledThroughout(l.Node)
		}
		all = append(all, b)
	}
	return all
}

// machine returns the utilization of all CPUs of this machine, if it runs the replicas or is only a load generator.
// Unrelated programs count only if the run has used more CPU time than they have.
func (d *diagnosis) machine() result.Bottleneck {
	if d.Wall <= 0 || len(d.run.Machines) > 0 {
		return result.Bottleneck{}
	}
	own, processors := d.utilization()
	if d.spinsForTimers() {
		own = min(own, lists.SumOf(d.eventLoops(), func(b result.Bottleneck) float64 { return b.Busy })/processors)
	}
	generator := result.Bottleneck{Resource: result.ResourceGenerator, Busy: d.share(own * float64(d.run.Measured))}
	if onlySendsLoad(d.run) && (d.Config.Start == "" || generator.Busy >= exhausted) {
		return generator
	}
	used := own*processors/d.Processors.Usable() + d.startedPrograms()
	if unrelated := d.foreign() - d.startedPrograms(); unrelated < used {
		used += max(unrelated, 0)
	}
	return result.Bottleneck{Resource: result.ResourceSharedCPUs, Busy: d.share(max(own, used) * float64(d.run.Measured))}
}

// spinsForTimers reports whether the event loops need precise timers. They use CPU time while they wait for those.
func (d *diagnosis) spinsForTimers() bool {
	c := d.Config
	return len(d.Outcome.Hosts) > 0 && (c.Rate > 0 || c.Trip() > 0 || c.Bandwidth > 0 || c.SyncLatency > 0 || c.ApplyLatency > 0)
}

// startedPrograms returns the share of the CPUs that replicas in other programs used. Unless the operating system
// reports that, it assumes that they caused all foreign load.
func (d *diagnosis) startedPrograms() float64 {
	switch {
	case d.run.Covers(result.AspectProcesses):
		return 0
	case d.Before.Nodes != nil && d.NodesAtEnd != nil:
		return float64(d.NodesAtEnd.CPU-d.Before.Nodes.CPU) / float64(d.Wall) / d.Processors.Usable()
	}
	return d.foreign()
}

// shortOfProcessors reports whether other programs took so much of the CPUs that commands may have waited for one.
func (d *diagnosis) shortOfProcessors() bool {
	if d.Config.Network == config.NetworkSim || len(d.run.Machines) > 0 || d.hasSingleCommand() || d.Wall <= 0 {
		return false
	}
	own := float64(d.CPU) / float64(d.Wall) / d.Processors.Usable()
	return d.foreign() > own && own+d.foreign() >= exhausted
}
