package capability

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Sets of backends that several rows use.
const (
	oneProcess      = Simulation | InProcess
	separate        = Processes | Remote
	liveCores       = InProcess | separate
	execNodes       = SimulatedProgram | LiveProgram
	livePrograms    = LiveProgram | DescribedServers
	described       = DescribedServers | RunningServers
	startedPrograms = Programs &^ RunningServers
)

// Advice that several rows give.
const (
	useSimulation = "use --network sim"
	useTCP        = "use --network tcp"
	useOneProcess = "run without --processes and --cluster"
	addSystem     = "add --system or --start"
	useOwnServers = "remove it, or let consbench start the servers, without --endpoints"
	useStart      = "remove it, or use local servers with --start"
)

const ownNetwork = "uses its own network, which consbench cannot change"

// Where the replicas and the clients run.
var (
	SimulatedTime = define(Simulation|SimulatedProgram,
		refused(liveCores|LiveProgram, "is not simulated").instead(useSimulation),
		refused(Library, "runs only in real time").instead("use --network inproc or --network tcp"),
		refused(described, "runs only in real time").instead("use inproc"),
		refused(External, "runs only in real time").instead(useTCP))

	MemoryNetwork = define(oneProcess|Library|Programs,
		refused(separate|External, "communicates over TCP").instead(useTCP))

	TCPNetwork = define(Cores|Library|External,
		refused(execNodes, "communicates through pipes, not TCP").instead("use inproc for real time or sim for simulation"),
		refused(described, "opens its own connections"))

	SeparateProcesses = define(separate,
		refused(oneProcess, "has all replicas in one process").instead("use --network tcp with --processes or --cluster"),
		refused(Library, "runs all its replicas in one process"),
		refused(execNodes, "always runs as local processes that communicate through pipes"),
		refused(DescribedServers, "always runs as local processes"),
		refused(RunningServers, "has its own processes"),
		ignored(External, "has its own servers and only local clients"))

	ListenAddress = define(InProcess|Processes,
		refused(Simulation|execNodes, "has no listen address"),
		refused(DescribedServers, "listens on ports that consbench assigns"),
		refused(Remote, "uses the listen address of each remote node"),
		ignored(Library|External|RunningServers, "chooses its own addresses"))

	// Transcripts are the events that --transcript writes.
	Transcripts = define(Simulation|SimulatedProgram,
		refused(liveCores, "saves only a trace of its last events, if it is INCORRECT").instead(useSimulation),
		refused(LiveProgram, "has no transcript in real time").instead(useSimulation),
		refused(Library|described|External, "does not report its events"))

	// ServerModels are the settings that make a simulated replica, its disk and its clients resemble a real deployment.
	ServerModels = define(Simulation,
		refused(liveCores, "models this only in simulation").instead(useSimulation),
		refused(Library|Programs|External, "is measured as it is, and cannot be modelled"))

	CostModels = define(Simulation,
		refused(liveCores, "does real work, so it has no cost model").instead(useSimulation),
		refused(Library|Programs|External, "does work that cannot be modelled"))
)

// The links between the replicas.
var (
	// LinkModels delay, cut and limit links, throughout a run or as a fault.
	LinkModels = define(Cores|startedPrograms|StartedServers,
		refused(RunningServers, ownNetwork).instead(useOwnServers),
		refused(Library, ownNetwork),
		refused(ExistingServers, ownNetwork).instead(useStart),
	).unlessStarted(bypassesProxy)

	// MessageFaults drop, repeat and reorder single messages.
	MessageFaults = define(Cores|startedPrograms,
		refused(Library|ExistingServers|RunningServers, ownNetwork),
		refused(StartedServers, "uses TCP connections, whose bytes cannot be lost, duplicated or reordered").
			instead("add --packets cubic, or use a fault such as delay, slow, cut or isolate instead"))

	// Packets are links that carry IP packets below TCP.
	Packets = define(oneProcess|startedPrograms|StartedServers,
		refused(RunningServers, ownNetwork).instead(useOwnServers),
		refused(separate, "cannot intercept the packets of its replicas").instead(useOneProcess),
		refused(Library, ownNetwork),
		refused(ExistingServers, ownNetwork).instead(useStart),
	).unlessStarted(bypassesProxy)

	Regions = define(oneProcess|startedPrograms|StartedServers,
		refused(RunningServers, ownNetwork).instead(useOwnServers),
		refused(separate, "cannot place replicas in regions").instead(useOneProcess),
		refused(Library, ownNetwork),
		refused(ExistingServers, ownNetwork).instead(useStart),
	).unlessStarted(bypassesProxy)
)

// The logs.
var (
	StorageChoice = define(Cores|Library|startedPrograms,
		ignored(External|RunningServers, "has its own storage"))

	// BatchedSyncs is the default policy of --fsync, and SyncPolicies are the others.
	BatchedSyncs = define(Cores|Library,
		refused(Programs, "decides when to sync"),
		ignored(External, "has its own storage"))

	SyncPolicies = define(Cores,
		refused(Library, "uses its own log, which always syncs in batches").instead("use --fsync batch"),
		refused(Programs, "decides when to sync"),
		ignored(External, "has its own storage"))

	SyncLatency = define(Cores|startedPrograms|StartedServers,
		refused(Library, "uses its own log, whose syncs cannot be delayed"),
		ignored(ExistingServers|RunningServers, "has its own storage"))

	LocalDirectory = define(oneProcess|Processes|Library|Programs|External,
		refused(Remote, "uses the --dir of each remote node"))

	KeptLogs = define(InProcess|Processes|Library|Programs,
		refused(Simulation, "has no log files to keep").instead("use --storage disk with --network inproc or tcp"),
		refused(Remote, "always has its files removed after the run"),
		ignored(External, "has its own storage"))
)

// The workload and the state machine.
var (
	// Payloads are commands of any content, with or without a key.
	Payloads = define(Cores|Library|External,
		refused(Programs, "supports only operations on keys, with values that consbench chooses"))

	ManualProposals = define(Simulation,
		refused(liveCores, "cannot propose a value at an exact time").instead(useSimulation),
		refused(Library|Programs|External, "gets commands only from the clients"))

	ApplyLatency = define(Cores,
		refused(Library, "calls the state machine from its own goroutines, which cannot be delayed precisely"),
		refused(Programs, "has its own state machine"),
		skipped(External, "has its own state machine"))

	// SampledEntries means that only a sample of the applied entries is verified by default.
	SampledEntries = define(liveCores|Library,
		ignored(Simulation, "always verifies every entry"),
		skipped(Programs|External, "does not expose its log entries"))
)

// Reads returns the capability to serve reads in a mode.
func Reads(mode smr.ReadMode) *Capability {
	serves := func(p *smr.Protocol) bool { return p.ServesReads(mode) }
	reason := func(p *smr.Protocol) string {
		modes := lists.Map(lists.Filter(smr.ReadModes(), p.ServesReads), func(m smr.ReadMode) string { return string(m) })
		return fmt.Sprintf("has no %s reads, only %s", mode, cmp.Or(strings.Join(modes, ", "), "its default reads"))
	}
	if mode == smr.ReadStale { // For a program, the mode only says where clients read and what is checked.
		allows := func(p *smr.Protocol) bool { return p.Command != "" || serves(p) }
		return define(All).onlyIfExplained(allows, Refused, reason)
	}
	return define(Cores|Library|External,
		refused(Programs, "decides how to serve reads").instead("use --read-ratio or --mix instead"),
	).onlyIfExplained(serves, Refused, reason)
}

// The options of protocols.
var (
	Batching = define(Cores|Library|startedPrograms,
		ignored(External|RunningServers, "forms its own batches"))

	// BatchWait is the wait of a proposer for more commands.
	BatchWait = define(Cores,
		skipped(Library|Programs|External, "decides itself when to send a batch"))

	// Pipeline is the limit on the append requests in flight to each follower.
	Pipeline = define(Cores|Library,
		skipped(Programs|External, "decides itself how many requests are in flight"),
	).onlyIf(hasLeader, Skipped, "has no leader that sends append requests").
		onlyIf(func(p *smr.Protocol) bool { return p.LimitsPipeline }, Skipped, "limits its requests in flight only by --window")

	// BufferLimits bound the entries in flight and the retained log.
	BufferLimits = define(Cores|Library,
		skipped(Programs, "manages its own buffers"),
		ignored(External, "manages its own buffers"))

	Timers = define(Cores|Library|startedPrograms|StartedServers,
		ignored(ExistingServers|RunningServers, "keeps the timers that its servers were started with"))

	PreVote = define(Cores|Library|startedPrograms|StartedServers,
		ignored(ExistingServers|RunningServers, "has its own election settings"),
	).onlyIf(hasLeader, Ignored, "has no leader elections").
		onlyIf(func(p *smr.Protocol) bool { return p.Service == nil || p.Service.PreVote }, Ignored, "has its own election settings")

	CheckQuorum = define(Cores|Library|startedPrograms,
		ignored(External|RunningServers, "has its own election settings"),
	).onlyIf(func(p *smr.Protocol) bool { return !p.IgnoresCheckQuorum }, Ignored, "does not have this option")

	// FirstLeader is the choice of the first leader of a single group.
	FirstLeader = define(oneProcess|startedPrograms|StartedServers,
		refused(separate, "cannot choose the first leader of a single group"),
		ignored(Library|ExistingServers|RunningServers, "elects its own first leader"),
	).unlessStarted(keepsLeader)

	FlexibleQuorums = define(Cores|Library,
		skipped(Programs|External, "chooses its own quorums"),
	).onlyIf(func(p *smr.Protocol) bool { return p.Flexible }, Skipped, "supports only majority quorums")

	OutOfOrderCommit = define(Cores|Library,
		skipped(Programs|External, "has no out-of-order commit"),
	).onlyIf(func(p *smr.Protocol) bool { return p.CommitsOutOfOrder }, Skipped, "has no out-of-order commit")

	ManyProposers = define(Cores|Library|External,
		skipped(Programs, "decides which nodes propose"),
	).onlyIf(func(p *smr.Protocol) bool { return !hasLeader(p) }, Skipped, "lets only its leader propose")

	// Forwarding lets clients send to a follower, which forwards their commands to the leader.
	Forwarding = define(Cores,
		skipped(Library, "has followers that consbench does not let forward commands"),
		skipped(Programs|External, "decides itself whether its followers forward commands"),
	).onlyIf(hasLeader, Skipped, "has no leader to which a replica could forward commands")

	// NoForwarding is the guarantee that no follower forwards a command.
	NoForwarding = define(Cores|Library,
		ignored(Programs|External, "decides itself whether its followers forward commands"))

	// Alpha is the number of slots after which a membership change takes effect.
	Alpha = define(Cores,
		skipped(Library|Programs|External, "does not delay membership changes by a number of slots"),
	).onlyIf(changesAfterAlpha, Skipped, "does not delay membership changes by a number of slots")
)

// Several consensus groups on each node.
var (
	Groups = define(Cores|Library,
		refused(Programs|External, "runs only one group per node"),
	).onlyIf(hasLeader, Refused, "has no leader, which several groups need").
		onlyIf(hostsGroups, Refused, "runs only one group per node")

	SleepingGroups = define(Cores|Library,
		refused(Programs|External, "runs only one group per node"),
	).onlyIf(func(p *smr.Protocol) bool { return p.Sleeps }, Skipped, "cannot put idle groups to sleep")

	// GroupLeaders is the choice of the first leaders of several groups.
	GroupLeaders = define(Cores,
		refused(Library, "spreads its first leaders over all nodes"),
		refused(Programs|External, "runs only one group per node"))
)

// The client of an external cluster.
var (
	DriverOptions = define(External,
		skipped(Cores|Library, "is not an external cluster").instead(addSystem),
		skipped(Programs, "is not an external cluster"))

	// StorageLimits bound what a run may write to a cluster that outlives it.
	StorageLimits = define(External|RunningServers,
		skipped(Cores|Library, "is not an external cluster").instead(addSystem),
		skipped(startedPrograms, "is not an external cluster"))

	Authentication = define(External|RunningServers,
		ignored(Cores|Library|startedPrograms, "is not an external cluster"))

	// NamedReads are the consistency levels of --read.
	NamedReads = define(External,
		refused(Cores|Library|Programs, "is not an external cluster").instead("use --read-mode"))

	// FaultCommands are shell commands that inject faults.
	FaultCommands = define(ExistingServers|RunningServers,
		refused(StartedServers, "from --start is controlled with signals"),
		ignored(Cores|Library|startedPrograms, "is not an external cluster"))
)

// Faults and operations, besides those that need LinkModels or CostModels.
var (
	Crashes = define(Cores | Library | Programs | External)

	Pauses = define(Cores|Programs|External,
		refused(Library, "runs its own goroutines, which cannot be paused").instead("use a crash instead"))

	Isolation = define(Cores|Programs|External,
		refused(Library, ownNetwork),
	).unlessStarted(bypassesProxy)

	// RegionCuts are the faults that cut off a region together with its clients.
	RegionCuts = define(oneProcess,
		refused(separate|Library|Programs|External, "cannot cut off the clients of a region"))

	// PowerLosses are crashes that discard unsynced writes.
	PowerLosses = define(oneProcess|livePrograms|StartedServers,
		refused(separate, "cannot discard the unsynced writes of a killed process").instead("use a crash, or "+useOneProcess),
		refused(SimulatedProgram, "cannot lose unsynced writes in simulation").instead("use --network inproc, or a crash"),
		refused(Library|ExistingServers|RunningServers, "writes its own files, whose unsynced writes cannot be discarded").
			instead("use a crash instead"))

	// SlowDisks delay or stall syncs, and DiskFaults are the other faults of a disk.
	SlowDisks = define(oneProcess|livePrograms|StartedServers,
		refused(separate, "cannot inject disk faults").instead(useOneProcess),
		refused(SimulatedProgram, "does not sync in simulation").instead("use --network inproc, a pause or --sync-latency instead"),
		refused(Library|RunningServers, "writes its own files"),
		refused(ExistingServers, "writes its own files").instead(useStart))

	DiskFaults = define(oneProcess,
		refused(separate, "cannot inject disk faults").instead(useOneProcess),
		refused(Library|Programs|External, "writes its own files"))

	ClockFaults = define(oneProcess|SimulatedProgram,
		refused(separate, "cannot inject clock faults").instead(useOneProcess),
		refused(LiveProgram, "reads the real clock in a live run").
			instead("remove it, or use --network sim if the nodes have simulated time"),
		refused(Library|described|External, "reads the real clock"))

	// Restarts are orderly, unlike those that end a crash.
	Restarts = define(Cores|livePrograms|StartedServers,
		refused(SimulatedProgram, "cannot be sent a signal in simulation").instead("use --network inproc, or a crash"),
		refused(Library, "cannot be shut down in good order").instead("use a crash instead"),
		refused(ExistingServers|RunningServers, "has servers that consbench cannot signal").
			instead("use a crash, with a --kill command that stops a server in good order"))

	// Upgrades let a restart start another version.
	Upgrades = define(livePrograms,
		refused(SimulatedProgram, "is upgraded only in real time").instead("use --network inproc"),
		refused(RunningServers, "has servers that consbench does not start"),
		skipped(Cores|Library|External, "has only one version").instead("name the old version with --exec or --server"))

	// Transfers and MembershipChanges of described servers also need requests in their description.
	Transfers = define(Cores|Library|External|DescribedServers,
		refused(execNodes, "does not support leadership transfer"),
		refused(RunningServers, "gets no operations from consbench").
			instead("put your switchover under commands in the server config, and use 'run NAME on node 1'"),
	).onlyIf(hasLeader, Refused, "has no leader").
		onlyIf(transfers, Refused, "does not support leadership transfer")

	MembershipChanges = define(Cores|DescribedServers,
		refused(Library|execNodes, "does not support membership changes"),
		refused(External|RunningServers, "has a membership that consbench never changes"),
	).onlyIf(changesMembers, Refused, "does not support membership changes")

	// Drills are runs in which the user may cause faults by hand at any time, and whose clients act like an application.
	Drills = define(RunningServers,
		refused(Cores|Library|startedPrograms|External, "is not a running cluster of --server").instead("remove it, or use --server with --endpoints"))

	// NamedCommands are the shell commands that a description names.
	NamedCommands = define(described,
		refused(Cores|Library|execNodes|External, "has no server config that could name a command").instead("use --server"))
)

// What a run can observe. Package result derives from these rows what it stores about a backend.
var (
	// HostedReplicas are replicas that the run configures and whose status it follows.
	HostedReplicas = define(Cores|Library|Programs,
		refused(External, "is observed only by its clients"))

	// OwnProcesses means that the replicas run in processes of this program, and keep their logs where it tells them to.
	OwnProcesses = define(Cores|Library,
		refused(Programs|External, "runs in its own processes"))

	// Internals are the steps and the log records of a replica.
	Internals = define(Cores,
		refused(Library|Programs|External, "does not expose the inside of its replicas"))

	// Commits are the entries that the replicas commit and apply.
	Commits = define(Cores|Library,
		refused(Programs|External, "does not expose its log entries"))

	// Traffic is the messages and the syncs of the replicas.
	Traffic = define(Cores|startedPrograms,
		refused(Library|External|RunningServers, "does not report its messages and syncs"))

	// RecoveryTime is the time that a restarting replica takes to read its log.
	RecoveryTime = define(liveCores,
		refused(Simulation, "does not model the time to read a log").instead("use --network inproc or tcp"),
		refused(Library|Programs|External, "does not report how it reads its log"))

	// RetainedHeap is the live heap of the replicas and the clients.
	RetainedHeap = define(Simulation,
		refused(liveCores, "does not measure the retained heap").instead(useSimulation),
		refused(Library|Programs|External, "does not report its heap"))

	// LostWrites is the count of the acknowledged writes that are absent at the end.
	LostWrites = define(LiveProgram|described,
		refused(SimulatedProgram, "has its lost writes counted only in real time").instead("use --network inproc"),
		refused(Cores|Library|External, "must never lose an acknowledged write").instead("remove it, or use --server or --exec"))

	// Staleness is the age of the values that stale reads return.
	Staleness = define(Cores|Library|External,
		refused(Programs, "does not say which value a write has replaced"))

	// NodeUsage is the CPU time and the memory of the processes of each node.
	NodeUsage = define(livePrograms,
		refused(RunningServers, "runs in processes that consbench cannot see"),
		refused(SimulatedProgram, "has its processes measured only in real time").instead("use --network inproc"),
		refused(Cores|Library|External, "is not a program of --exec"))
)

func hasLeader(p *smr.Protocol) bool         { return p.Routing().HasLeader() }
func changesMembers(p *smr.Protocol) bool    { return p.Changes != smr.NoChanges || p.IsDescribed() }
func transfers(p *smr.Protocol) bool         { return p.Transfers || p.IsDescribed() }
func changesAfterAlpha(p *smr.Protocol) bool { return p.Changes == smr.ChangeAfterAlpha }
func hostsGroups(p *smr.Protocol) bool       { return p.Library == nil || p.HostsGroups }

func bypassesProxy(p *smr.Protocol) string {
	if p.Service.NoProxy == "" {
		return ""
	}
	return "cannot use a modelled network, because " + p.Service.NoProxy
}

func keepsLeader(p *smr.Protocol) string {
	if p.Transfers {
		return ""
	}
	return "elects its own leader, which consbench cannot move"
}
