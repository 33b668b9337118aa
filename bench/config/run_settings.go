package config

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Groups lists the headings of the run settings in the help, in order.
var Groups = []string{"Cluster", "Network", "Machines", "Workload", GroupReads, "Timers", "Faults", GroupService}

// RunSettings lists the settings of a run. The help, the rerun command and the computation of
// defaults all follow this order, so a setting must come after those that its default depends on.
// This is why the settings for programs, external clusters and reads, and cluster, topology and phase come first.
// Defaults may also depend on the faults, which are always known by then.
var RunSettings = slices.Concat(Settings{execSetting, maelstromSetting}, serviceSettings, readSettings, Settings{
	{
		Name: "cluster", Group: "Machines",
		Help: "comma-separated addresses of remote nodes, which run one replica each. Addresses after the first --nodes are spares for the replicas that --fault adds. Start each node with 'consbench node'",
		Kind: "host:port", Example: "10.0.0.1:7000,10.0.0.2:7000,10.0.0.3:7000", DefaultHelp: "-",
		Field: func(c *Config) any { return &c.Cluster },
	},
	{
		Name: "load", Group: "Machines",
		Help: "comma-separated addresses of remote load generators. The clients are divided evenly among them. Start each one with 'consbench load'",
		Kind: "host:port", Example: "10.0.0.4:7100,10.0.0.5:7100", DefaultHelp: "-",
		Field: func(c *Config) any { return &c.Generators },
	},
	{
		Name: "certs", Group: "Machines",
		Help: "directory with the TLS files for connecting to nodes (ca.crt, tls.crt and tls.key); create the files with 'consbench certs'",
		Kind: "directory", Example: "certs/control", DefaultHelp: "-",
		Field: func(c *Config) any { return &c.Certs },
	},
	{
		Name: "insecure", Group: "Machines",
		Help:    "connect to nodes without TLS; anyone on the network can then read the traffic and control the nodes",
		Example: "true",
		Field:   func(c *Config) any { return &c.Insecure },
	},
	{
		Name: "topology", Group: "Network", Key: "network.topology",
		Help: "place replicas and clients in regions. The value is wan5 or wan9 (five or nine AWS regions), a topology file, or a list of round-trip times such as 'paris oslo 30ms; paris rome 20ms; oslo rome 45ms'",
		Kind: "wan5|wan9|file", Example: "wan5", DefaultHelp: "-",
		Replaces: []string{"delay"},
		Field:    func(c *Config) any { return topologyValue{c} },
	},
	{
		Name: "replica-regions", Group: "Network", Key: "network.replica-regions",
		Help: "comma-separated regions to place the replicas in",
		Kind: "names", Example: "us-east-1,us-west-2,eu-west-1", DefaultHelp: "all, in order",
		Field: func(c *Config) any { return &c.ReplicaRegions },
	},
	{
		Name: "phase", Group: "Workload", Key: "workload.phases",
		Help: "one phase of a load that changes over time, such as 'ramp 1k/s to 20k/s for 5s'; may be repeated. The phases determine the duration of the run (see 'consbench help scenarios')",
		Kind: "phase", Example: "steady 10k/s for 5s",
		Replaces: []string{"clients", "rate", "duration"},
		Field:    func(c *Config) any { return (*phasesValue)(&c.Phases) },
	},
	{
		Name: "protocol", Short: "p", Group: "Cluster", Key: "protocols",
		Help: "comma-separated protocols to run, one after another",
		Kind: "names", Example: "raft,multipaxos", Default: "raft",
		Field: func(c *Config) any { return &c.Protocols },
	},
	{
		Name: "nodes", Short: "n", Group: "Cluster", Key: "cluster.nodes",
		Help: "number of replicas at the start, 1 to 128; --fault can add and remove replicas",
		Min:  1, Max: 128, Example: "5", Default: "3", DefaultHelp: "3; with --topology, one per region; with --cluster, one per node that is not needed as a spare",
		Field:  func(c *Config) any { return &c.Nodes },
		Derive: defaultNodes,
	},
	{
		Name: "groups", Group: "Cluster", Key: "cluster.groups",
		Help: "number of consensus groups, 1 to 65536. Each node runs one replica of every group, and the keys or the clients are divided among the groups",
		Min:  1, Max: command.MaxGroups, Example: "48", Default: "1",
		Field: func(c *Config) any { return positive{&c.Groups, 1, command.MaxGroups} },
	},
	{
		Name: "active-groups", Group: "Cluster", Key: "cluster.active-groups",
		Help: "maximum number of groups that get commands; the others are idle",
		Min:  1, Max: command.MaxGroups, Example: "16", DefaultHelp: "all",
		Field: func(c *Config) any { return positive{&c.ActiveGroups, 0, command.MaxGroups} },
	},
	{
		Name: "sleep", Group: "Cluster", Key: "cluster.sleep",
		Help:    "with --groups, let idle groups sleep: they send nothing, and one heartbeat per pair of nodes detects failures",
		Example: "true",
		Field:   func(c *Config) any { return &c.Sleep },
	},
	{
		Name: "loops", Group: "Cluster", Key: "cluster.loops",
		Help: "number of worker loops that run the groups of each node; there is at most one per group",
		Min:  1, Max: maxLoops, Example: "2", DefaultHelp: "one per CPU; 1 in simulation",
		Field: func(c *Config) any { return positive{&c.Loops, 0, maxLoops} },
	},
	{
		Name: "group-log", Group: "Cluster", Key: "storage.group-log",
		Help: "whether the groups of a worker loop share one log and its syncs, or each group has its own log",
		Kind: "shared|separate", Example: GroupLogSeparate, Default: GroupLogShared, Choices: []string{GroupLogShared, GroupLogSeparate},
		Field: func(c *Config) any { return &c.GroupLog },
	},
	{
		Name: "leader", Group: "Cluster", Key: "cluster.leader",
		Help: "initial leader, as a node number or a region. With --groups, that node or region leads all groups. If clients use the nearest replica, as in mencius and epaxos, it only selects the replica that the fault target 'leader' names",
		Kind: "node|region", Example: "2", DefaultHelp: "random; with --topology, node 1",
		Field:  func(c *Config) any { return &c.Leader },
		Derive: defaultLeader,
	},
	{
		Name: "q1", Group: "Cluster", Key: "cluster.q1",
		Help: "election (phase 1) quorum size, for protocols with flexible quorums",
		Kind: "number", Min: 1, Max: 128, Example: "4", DefaultHelp: "majority",
		Field: func(c *Config) any { return &c.Q1 },
	},
	{
		Name: "q2", Group: "Cluster", Key: "cluster.q2",
		Help: "replication (phase 2) quorum size; q1 + q2 must exceed --nodes",
		Kind: "number", Min: 1, Max: 128, Example: "2", DefaultHelp: "majority",
		Field: func(c *Config) any { return &c.Q2 },
	},
	{
		Name: "alpha", Group: "Cluster", Key: "cluster.alpha",
		Help: "number of log slots after which a membership change takes effect in Multi-Paxos. In a run with a membership change, it also limits the entries in flight",
		Min:  1, Max: maxAlpha, Example: "256", Default: strconv.Itoa(smr.DefaultAlpha),
		Field: func(c *Config) any { return positive{&c.Alpha, smr.DefaultAlpha, maxAlpha} },
	},
	{
		Name: "out-of-order", Group: "Cluster", Key: "cluster.out-of-order",
		Help:    "use out-of-order commit in Mencius: answer a chosen command while earlier slots are undecided, if their commands are known and do not write its key",
		Example: "true",
		Field:   func(c *Config) any { return &c.OutOfOrder },
	},
	{
		Name: "proposers", Group: "Cluster", Key: "cluster.proposers",
		Help: "whether one replica or all replicas propose commands in basic Paxos. In mencius and epaxos, each replica proposes for the clients that are nearest to it",
		Kind: "one|all", Example: "all", Default: "one", Choices: []string{"one", "all"},
		Field: func(c *Config) any { return &c.Proposers },
	},
	{
		Name: "batch", Group: "Cluster", Key: "cluster.batch",
		Help: "maximum number of commands per log entry; 1 disables batching. epaxos may use smaller entries to keep conflicting commands apart",
		Min:  1, Max: 65536, Example: "1", Default: "1024",
		Field: func(c *Config) any { return &c.Batch },
	},
	{
		Name: "window", Group: "Cluster", Key: "cluster.window",
		Help:    "upper bound on the bytes of entries that a leader has in flight. Flow control keeps fewer in flight if a link is congested. With --groups, it is the budget of a node, which the active groups share equally",
		Example: "1MiB", Default: "8MiB",
		Field: func(c *Config) any { return (*workload.Size)(&c.Window) },
	},
	{
		Name: "retain", Group: "Cluster", Key: "cluster.retain",
		Help:    "total size of the committed entries that a leader keeps for lagging followers. With --groups, it is the budget of a node, which the active groups share equally",
		Example: "16MiB", Default: "16MiB",
		Field: func(c *Config) any { return (*workload.Size)(&c.Retain) },
	},
	{
		Name: "storage", Group: "Cluster", Key: "storage.kind",
		Help: "where replicas store their logs; 'disk' uses real files, or a simulated device if the run is a simulation",
		Kind: "memory|disk", Example: "disk", Default: StorageMemory, Choices: []string{StorageMemory, StorageDisk},
		Field:  func(c *Config) any { return &c.Storage },
		Derive: defaultStorage,
	},
	{
		Name: "fsync", Group: "Cluster",
		Help: "when to sync the log to disk: 'always' syncs each record separately, and 'batch' syncs all pending records together. With 'off', the log is never synced and is not durable",
		Kind: "always|batch|off", Example: "always", DefaultHelp: "batch", Choices: []string{"always", "batch", "off"},
		Field: func(c *Config) any { return &c.Fsync },
	},
	{
		Name: "sync-latency", Group: "Cluster", Key: "storage.sync-latency",
		Help:    "simulated latency of a durable write",
		Example: "500us", Default: "0s",
		Field: func(c *Config) any { return &c.SyncLatency },
	},
	{
		Name: "dir", Group: "Cluster",
		Help: "parent directory for the log files",
		Kind: "directory", Example: "/var/tmp", DefaultHelp: "the system's temporary directory",
		Field: func(c *Config) any { return &c.Dir },
	},
	{
		Name: "keep", Group: "Cluster",
		Help:    "keep the log files after the run",
		Example: "true",
		Field:   func(c *Config) any { return &c.Keep },
	},
	{
		Name: "gogc", Group: "Cluster",
		Help: "heap growth that triggers Go's garbage collector, as in the GOGC environment variable",
		Kind: "percent", Example: "400", Default: "400",
		Field: func(c *Config) any { return &c.GOGC },
	},
	{
		Name: "network", Group: "Network", Key: "network.kind",
		Help: "how replicas communicate: 'sim' is a simulation, 'inproc' uses goroutines in one process, and 'tcp' uses sockets. Runs with 'inproc' or 'tcp' take place in real time and are called live runs",
		Kind: "sim|inproc|tcp", Example: "inproc", Default: NetworkSim, Choices: []string{NetworkSim, NetworkInproc, NetworkTCP},
		DefaultHelp: "sim, or tcp if --cluster or --system selects remote nodes or an external cluster",
		Field:       func(c *Config) any { return &c.Network },
		Derive:      defaultNetwork,
	},
	{
		Name: "processes", Group: "Network",
		Help:    "run each replica in its own process; a crash fault then kills that process. Needs --network tcp",
		Example: "true",
		Field:   func(c *Config) any { return &c.Processes },
		Derive:  defaultProcesses,
	},
	{
		Name: "delay", Group: "Network", Key: "network.delay",
		Help:    "one-way message delay",
		Example: "1ms", DefaultHelp: "1ms in simulation",
		Replaces: []string{"topology", "replica-regions", "client-regions"},
		Field:    func(c *Config) any { return &c.Delay },
		Derive:   defaultDelay,
	},
	{
		Name: "jitter", Group: "Network", Key: "network.jitter",
		Help:    "maximum random variation of the delay, in either direction",
		Example: "200us", DefaultHelp: "0.2ms in simulation without --delay",
		Field:  func(c *Config) any { return &c.Jitter },
		Derive: defaultJitter,
	},
	{
		Name: "loss", Group: "Network", Key: "network.loss",
		Help:    "probability that a message is lost, such as 1%",
		Example: "1%", Default: "0",
		Field: func(c *Config) any { return (*workload.Probability)(&c.Loss) },
	},
	{
		Name: "bandwidth", Group: "Network", Key: "network.bandwidth",
		Help:    "bandwidth of each link between replicas, per direction, such as 100Mbit/s or 12MB/s",
		Example: "100Mbit/s", Default: "0", DefaultHelp: "unlimited",
		Field: func(c *Config) any { return (*workload.Bandwidth)(&c.Bandwidth) },
	},
	{
		Name: "cost", Group: "Network", Key: "network.cost",
		Help: "cost model that gives simulated replicas limited CPU and network capacity; epyc is built in, and so is the older model example",
		Kind: "none|epyc|file", Example: "epyc", Default: "none",
		Field: func(c *Config) any { return costValue{c} },
	},
	{
		Name: "cores", Group: "Network", Key: "network.cores",
		Help: "simulate one machine with this many CPUs, which all replicas and clients share; needs --cost. If the number is 0, each replica has a CPU to itself, and the clients use no CPU time",
		Kind: "number", Min: 0, Max: 1024, Example: "2", Default: "0",
		Field: func(c *Config) any { return &c.Cores },
	},
	{
		Name: "client-regions", Group: "Network", Key: "network.client-regions",
		Help: "comma-separated regions to place the clients in, or 'all' for every region. Weights divide the load unevenly, as in us-east-1=3,eu-west-1=1",
		Kind: "names", Example: "us-east-1,eu-west-1", DefaultHelp: "every region with a replica",
		Field: func(c *Config) any { return &c.ClientRegions },
	},
	{
		Name: "listen", Group: "Network",
		Help: "TCP address of the first replica; the others use the next ports",
		Kind: "host:port", Example: "127.0.0.1:7000", DefaultHelp: "free ports",
		Field: func(c *Config) any { return &c.Listen },
	},
	{
		Name: "propose", Group: "Workload", Key: "workload.propose",
		Help: "propose one value at a given time, such as 'red at 5ms' or 'red to node 2 at 5ms'; may be repeated. Simulation only. No other commands are sent unless you also set --clients, --rate or --phase",
		Kind: "value", Example: "red at 5ms", DefaultHelp: "-",
		Field: func(c *Config) any { return (*proposalsValue)(&c.Propose) },
	},
	{
		Name: "rate", Group: "Workload", Key: "workload.rate",
		Help:    "open loop: send commands at this rate without waiting for responses, such as 10k/s",
		Example: "10k/s", DefaultHelp: "-",
		Replaces: []string{"clients", "phase"},
		Field:    func(c *Config) any { return (*workload.Rate)(&c.Rate) },
		Derive:   followPhases,
	},
	{
		Name: "clients", Group: "Workload", Key: "workload.clients",
		Help: "closed loop: number of clients, each of which waits for a response before it sends again",
		Min:  1, Max: 1048576, Example: "64", Default: "64",
		Replaces: []string{"rate", "phase", "arrival"},
		Field:    func(c *Config) any { return &c.Clients },
		Derive:   defaultClients,
	},
	{
		Name: "arrival", Group: "Workload", Key: "workload.arrival",
		Help: "how an open loop spaces its commands: randomly ('poisson') or evenly ('constant')",
		Kind: "poisson|constant", Example: "constant", Default: "poisson", Choices: []string{"poisson", "constant"},
		Field: func(c *Config) any { return &c.Arrival },
	},
	{
		Name: "inflight", Group: "Workload", Key: "workload.inflight",
		Help: "maximum number of commands in flight per client, from 1 to 64. In an open loop, new commands wait when all clients are at this limit",
		Min:  1, Max: 64, Example: "8", Default: "1", DefaultHelp: "1, or 64 if --rate is set",
		Field:  func(c *Config) any { return &c.Inflight },
		Derive: defaultInflight,
	},
	{
		Name: "payload", Group: "Workload", Key: "workload.payload",
		Help: "contents of each command: 'random' is random bytes, and 'name' is a short label, such as a1, that identifies the command in a transcript",
		Kind: "random|name", Example: PayloadName, Default: "random", Choices: []string{"random", PayloadName},
		Field: func(c *Config) any { return &c.Payload },
	},
	{
		Name: "size", Group: "Workload", Key: "workload.size",
		Help:    "payload size of each command",
		Example: "256B", Default: "256B", DefaultHelp: "256B; with --mix, 1000B; with --payload name, 16B",
		Field:  func(c *Config) any { return (*workload.Size)(&c.Size) },
		Derive: defaultSize,
	},
	{
		Name: "check", Group: "Workload",
		Help: "also check linearizability. Clients then send read, write and compare-and-swap operations on 100 keys, unless --keys sets another number",
		Kind: "linearizable", Example: "linearizable", DefaultHelp: "-", Choices: []string{CheckLinearizable},
		Field: func(c *Config) any { return &c.Check },
	},
	{
		Name: "verify-all", Group: "Workload",
		Help:    "verify the data of every applied entry, at some cost in throughput. By default, a live run may verify only a random sample. A simulation always verifies every entry",
		Example: "true",
		Field:   func(c *Config) any { return &c.VerifyAll },
	},
	{
		Name: "keys", Group: "Workload", Key: "workload.keys",
		Help: "number of keys in a key-value workload (see --mix). In other runs, it works like --check linearizable with this many keys, and 0 turns that off",
		Min:  0, Max: 16777216, Example: "1000", Default: "0", DefaultHelp: "0; 1000 with --mix, --read-ratio or --read-mode; with --conflicts, enough for all commands in flight",
		Field:  func(c *Config) any { return &c.Keys },
		Derive: defaultKeys,
	},
	{
		Name: "duration", Short: "d", Group: "Workload", Key: "workload.duration",
		Help:    "length of the measured period, excluding the warm-up",
		Example: "10s", Default: "5s", DefaultHelp: "5s; 1m for a simulated closed loop with --topology, a key-value workload of at most 95% reads, and no --cost",
		Field:  func(c *Config) any { return &c.Duration },
		Derive: defaultDuration,
	},
	{
		Name: "cold-start", Group: "Workload", Key: "workload.cold-start",
		Help:    "start measuring when the cluster starts, so that the first election is included",
		Example: "true",
		Field:   func(c *Config) any { return &c.Cold },
	},
	{
		Name: "warmup", Group: "Workload", Key: "workload.warmup",
		Help:    "time under load before the measured period starts",
		Example: "1s", Default: "1s", DefaultHelp: "1s; with --cold-start, no warm-up",
		Field:  func(c *Config) any { return &c.Warmup },
		Derive: defaultWarmup,
	},
	{
		Name: "timeout", Group: "Workload", Key: "workload.timeout",
		Help:    "longest acceptable response time. Slower commands count as late and are left out of the goodput metric",
		Example: "1s", Default: "1s",
		Field: func(c *Config) any { return &c.Timeout },
	},
	{
		Name: "election-timeout", Group: "Timers", Key: "timers.election-timeout",
		Help:    "range from which election timeouts are drawn at random",
		Example: "150ms-300ms", Default: "150ms-300ms", DefaultHelp: "150ms-300ms; with --topology, 4 to 8 times the default heartbeat",
		Field:  func(c *Config) any { return &workload.Range{Min: &c.ElectionMin, Max: &c.ElectionMax} },
		Derive: defaultElectionTimeout,
	},
	{
		Name: "heartbeat", Group: "Timers", Key: "timers.heartbeat",
		Help:    "interval between the leader's heartbeats",
		Example: "50ms", Default: "50ms", DefaultHelp: "50ms; with --topology, the longest round trip, rounded up to a multiple of 50ms",
		Field:  func(c *Config) any { return &c.Heartbeat },
		Derive: defaultHeartbeat,
	},
	{
		Name: "pre-vote", Group: "Timers", Key: "timers.pre-vote",
		Help:    "hold a pre-vote, so that a replica starts an election only if it can win",
		Example: "false", Default: "true",
		Field: func(c *Config) any { return &c.PreVote },
	},
	{
		Name: "check-quorum", Group: "Timers", Key: "timers.check-quorum",
		Help:    "make a leader step down when it no longer hears from a quorum",
		Example: "false", Default: "true",
		Field: func(c *Config) any { return &c.CheckQuorum },
	},
	{
		Name: "fault", Group: "Faults", Key: "faults",
		Help:    "inject a fault or schedule an operation in the measured period, such as 'crash leader at 2s for 1s' or 'add node 4 at 2s'; may be repeated",
		Example: "crash leader at 2s for 1s",
		Field:   func(c *Config) any { return (*fault.Flag)(&c.Faults) },
	},
	{
		Name: "repeat", Group: "Faults", Key: "repeat",
		Help: "number of runs per protocol, with consecutive seeds",
		Kind: "number", Min: 1, Max: 10000, Example: "10", DefaultHelp: "1",
		Field: func(c *Config) any { return &c.Repeat },
	},
	{
		Name: "seed", Group: "Faults", Key: "seed",
		Help:    "random seed; in simulation, the same seed gives the same result",
		Example: "7", Default: "42",
		Field: func(c *Config) any { return &c.Seed },
	},
})
