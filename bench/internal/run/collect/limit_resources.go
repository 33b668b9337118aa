package collect

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
)

// link returns the utilization of the busiest link that commits need. After a fault or an operation, a link that
// they do not need can be slow, or busy with a catch-up.
func (d *diagnosis) link() result.Bottleneck {
	counter := measure.BusiestLink
	if len(d.injected())+len(d.Operations) > 0 {
		counter = measure.QuorumLink
	}
	b := d.ofProposer(result.ResourceLink, counter)
	if !d.slowedLinks() {
		b.Amount = float64(d.Config.Bandwidth)
	}
	return b
}

// servedElections reports whether b is a busy link or interface whose traffic is mostly due to needless elections. Each
// new leader sends the uncommitted entries again, so the utilization then says nothing about the capacity.
func (d *diagnosis) servedElections(b result.Bottleneck) bool {
	var bytesPerSecond float64 // to each follower
	switch b.Resource {
	case result.ResourceLink:
		bytesPerSecond = b.Amount
	case result.ResourceInterface:
		bytesPerSecond = float64(d.Config.InterfaceRate()) / float64(max(d.Config.Nodes-1, 1))
	}
	elections, _ := values.NeedlessElections(d.run)
	if bytesPerSecond == 0 || b.Busy < heldBack || elections < 2 {
		return false
	}
	bytes := d.writes * (d.Config.MeanSize() + mostHeaderBytes)
	neededByWrites := d.share(bytes / bytesPerSecond * float64(time.Second))
	return neededByWrites < b.Busy/2
}

// slowedLinks reports whether a fault reduced the bandwidth of some link.
func (d *diagnosis) slowedLinks() bool {
	return slices.ContainsFunc(d.injected(), func(f *inject.Applied) bool { return f.Action.Fault.Verb.LimitsBandwidth() })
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
	b := result.Bottleneck{Resource: result.ResourceDisk}
	bulky := d.Config.Network != config.NetworkSim && d.ofAllHosts(activity.SyncBytes) >= bulkSync*d.ofAllHosts(activity.Syncs)
	if d.run.Storage != nil && (d.Config.Policy() == wal.Always || bulky) {
		b.Busy = d.ofNeededDisks(d.syncShare)
	}
	writing := d.ofNeededDisks(func(c *activity.Counts) float64 { return d.share(c[measure.DiskWriting]) })
	if writing > b.Busy/2 { // The bytes take most of the time of a sync.
		b.Busy, b.Amount = max(b.Busy, writing), float64(d.Config.DiskBandwidth)
	}
	return b
}

// syncShare returns the share of the time in which a log of a host was syncing.
func (d *diagnosis) syncShare(c *activity.Counts) float64 {
	return d.share(c[activity.SyncTime] / d.logsPerHost())
}

// ofNeededDisks returns the highest value of a figure among the disks that commands must wait for.
func (d *diagnosis) ofNeededDisks(figure func(*activity.Counts) float64) float64 {
	byNode := map[smr.NodeID]float64{}
	for i, h := range d.Outcome.Hosts {
		byNode[h.Node] = max(byNode[h.Node], figure(&d.counts.Hosts[i]))
	}
	if d.Config.BlockingSync || d.Config.DatabaseSync > 0 { // The leader then waits for its own disk.
		return max(d.quorumOf(byNode), byNode[d.leader])
	}
	return d.quorumOf(byNode)
}

// isSyncBound reports whether syncs made up more than half of the response time of writes.
func (d *diagnosis) isSyncBound() bool {
	if d.writeTime == 0 || d.Config.Policy() == wal.Off {
		return false
	}
	syncing := d.ofNeededDisks(func(c *activity.Counts) float64 { return c[activity.SyncTime] / max(c[activity.Syncs], 1) })
	if d.Config.BlockingSync {
		const inTurn = 3 // the sync in progress at the leader, the command's own, and the one that delays its commit
		syncing *= inTurn
	} else { // A command that finds a sync in progress waits for half of it on average.
		syncing *= 1 + float64(d.ofNeededDisks(d.syncShare)/2) // The conversion keeps arm64 from fusing.
	}
	if d.Config.Topology == "" { // The estimate is an upper bound, and the round trips give another.
		syncing = min(syncing, d.writeTime-float64(2*d.Config.Delay+d.Config.LocalTrip()))
	}
	return syncing > d.writeTime/2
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
	if d.modelled == nil {
		return nil
	}
	b := *d.modelled
	b.CPU, b.Interface = d.stretched(b.CPU), d.stretched(b.Interface)
	b.Busy = b.CPU
	if b.Resource == result.ResourceInterface {
		b.Busy = b.Interface
	}
	generator := lists.MaxOf(d.counts.Clients, func(c activity.Counts) float64 { return c[activity.CPU] })
	all := []result.Bottleneck{{Resource: result.ResourceGenerator, Busy: d.share(generator)}, b}
	if !d.hasOneProposer() || d.leader != smr.None {
		return all
	}
	cpu := d.ofProposer(result.ResourceCPU, measure.ProposerCPU)
	nic := d.ofProposer(result.ResourceInterface, measure.ProposerInterface)
	cpu.CPU, cpu.Interface = cpu.Busy, nic.Busy
	nic.CPU, nic.Interface = cpu.Busy, nic.Busy
	return append(all, nic, cpu)
}

// busiestModelled returns the busiest resource of the cost model according to d.counts.
func (d *diagnosis) busiestModelled() *result.Bottleneck {
	work := func(c activity.Counts) result.Work {
		return result.Work{
			Busy: int64(c[activity.CPU]), Sending: int64(c[activity.Sending]), Receiving: int64(c[activity.Receiving]),
			Done: cost.Work{Proposed: uint64(c[activity.Proposed])},
		}
	}
	c := &result.Cost{Replicas: lists.Map(d.counts.Hosts, work), Clients: lists.Map(d.counts.Clients, work)}
	tookPart := func(i int) bool { return c.Replicas[i].Busy > 0 || d.Config.Cost == "" && c.Replicas[i].Sending > 0 }
	return d.bottleneck(c, d.serving, d.leader, tookPart)
}

// batches reports whether a resource is a CPU that would do less work per command under more load, because more commands
// would share its iterations and messages. They cannot if commands are already queueing.
func (d *diagnosis) batches(resource result.Resource) bool {
	isCPU := resource == result.ResourceCPU || resource == result.ResourceSharedCPUs
	if _, held := d.heldCommands(); held || d.overloaded {
		return false
	}
	if resource == result.ResourceBatchWait {
		return true
	}
	if resource == result.ResourcePipeline {
		return !d.fillsRequests()
	}
	if d.modelled == nil {
		return isCPU || resource == result.ResourceGenerator
	}
	var all cost.Work
	for i, w := range d.run.Cost.Replicas {
		if d.modelled.Node == 0 || d.modelled.Node == uint32(i+1) {
			all.Add(&w.Done)
		}
	}
	shared := cost.Work{Turns: all.Turns, Received: all.Received, Sent: all.Sent}
	if 2*all.Applied <= all.Entries*uint64(d.Config.Batch) { // The entries have room to double.
		shared.Entries = all.Entries
	}
	model := d.Config.Work().For(d.Protocol.Name, d.Config.Nodes)
	return isCPU && model.Cost(&shared) > (1-dominant)*model.Cost(&all)
}

// eventLoops returns the utilization of the event loops of a live run.
func (d *diagnosis) eventLoops() (all []result.Bottleneck) {
	loops := slices.Clone(d.loops)
	for i, h := range d.Outcome.Hosts {
		loops = append(loops, cluster.Loop{Node: h.Node, Busy: d.share(d.counts.Hosts[i][measure.LoopBusy])})
	}
	for _, l := range loops {
		b := result.Bottleneck{Resource: result.ResourceSharedCPUs, Busy: l.Busy}
		if l.Clients {
			b.Resource = result.ResourceGenerator
		} else if l.Node != smr.None {
			b.Resource, b.Node, b.Leader = result.ResourceCPU, uint32(l.Node), l.Node == d.leader
		}
		all = append(all, b)
	}
	return all
}

// machine returns the utilization of all CPUs of this machine, if it runs the replicas or is only a load generator.
// Unrelated programs count only if the run has used more CPU time than they have. If consbench has used more than the
// servers that it measures, it is the limit and they are not.
func (d *diagnosis) machine() result.Bottleneck {
	if d.Wall <= 0 || len(d.run.Machines) > 0 {
		return result.Bottleneck{}
	}
	own, _ := d.ownUtilization()
	generator := result.Bottleneck{Resource: result.ResourceGenerator, Busy: d.stretched(own)}
	if onlySendsLoad(d.run) && (d.Config.Start == "" || generator.Busy >= exhausted) {
		return generator
	}
	users := d.usersOfCPUs()
	used := users.Own + users.Servers
	if !users.CrowdedOut() {
		used += users.Others
	}
	b := result.Bottleneck{Resource: result.ResourceSharedCPUs, Busy: d.stretched(max(own, used))}
	if _, isMeasured := d.measuredPrograms(); isMeasured && b.Busy >= dominant && users.Own > users.Servers {
		b.Resource = result.ResourceGenerator
	}
	return b
}

// ownUtilization is like [Run.utilization], but leaves out the CPU time in which event loops wait for their timers.
func (d *diagnosis) ownUtilization() (share, processors float64) {
	share, processors = d.utilization()
	if d.spins {
		share = min(share, lists.SumOf(d.eventLoops(), func(b result.Bottleneck) float64 { return b.Busy })/processors)
	}
	return share, processors
}

// usersOfCPUs divides the CPUs of a live run on this machine.
func (d *diagnosis) usersOfCPUs() result.CPUUsers {
	own, processors := d.ownUtilization()
	servers := d.startedPrograms()
	return result.CPUUsers{Own: own * processors / d.Processors.Usable(), Servers: servers, Others: max(d.foreign()-servers, 0)}
}

// usersBehind returns [result.Bottleneck.Users] for b.
func (d *diagnosis) usersBehind(b *result.Bottleneck) *result.CPUUsers {
	isLocal := d.Config.Network != config.NetworkSim && len(d.run.Machines) == 0 && d.Wall > 0
	if !isLocal || d.hasSingleCommand() {
		return nil
	}
	users := d.usersOfCPUs()
	if users.CrowdedOut() && d.shortOfProcessors() {
		return &users
	}
	_, isMeasured := d.measuredPrograms()
	machine := d.machine()
	namesMachine := b.Resource == machine.Resource && b.Busy == machine.Busy
	if isMeasured && namesMachine && users.Own+users.Servers+users.Others >= dominant {
		return &users
	}
	return nil
}

// spinsForTimers reports whether the event loops need precise timers. They use CPU time while they wait for those.
func (r *Run) spinsForTimers() bool {
	c := r.Config
	replicasWait := c.SyncLatency > 0 || c.ApplyLatency > 0 || c.BatchWait > 0
	return len(r.Outcome.Hosts) > 0 && (c.Rate > 0 || c.Trip() > 0 || c.Bandwidth > 0 || replicasWait)
}

// startedPrograms returns the share of the CPUs that replicas in other programs used. Unless the operating system
// reports that, it assumes that they caused all foreign load.
func (d *diagnosis) startedPrograms() float64 {
	if d.run.Covers(result.AspectProcesses) {
		return 0
	}
	if share, isMeasured := d.measuredPrograms(); isMeasured {
		return share
	}
	return d.foreign()
}

// measuredPrograms returns the share of the CPUs that the operating system reports for replicas in other programs.
func (d *diagnosis) measuredPrograms() (share float64, isMeasured bool) {
	before := cmp.Or(d.Before.Nodes, d.Before.Servers)
	if before == nil || d.NodesAtEnd == nil {
		return 0, false
	}
	return float64(d.NodesAtEnd.CPU-before.CPU) / float64(d.Wall) / d.Processors.Usable(), true
}

// shortOfProcessors reports whether other programs took so much of the CPUs that commands may have waited for one.
func (d *diagnosis) shortOfProcessors() bool {
	if d.Config.Network == config.NetworkSim || len(d.run.Machines) > 0 || d.hasSingleCommand() || d.Wall <= 0 {
		return false
	}
	own := float64(d.CPU) / float64(d.Wall) / d.Processors.Usable()
	return d.foreign() > own && own+d.foreign() >= exhausted
}
