// Package config defines the configuration of a run and builds it from flags, environment
// variables, scenario files and defaults.
//
//	run_settings.go   lists every setting with its flag, scenario key, help text, default and field
//	input.go          collects the values that the user gave, each with its origin
//	uses.go           lets a setting declare the commands that cannot use it
//	resolve.go        turns those values and the defaults into a [Config] or a list of errors
//	validate.go       checks a configuration, wherever it came from
//	stored.go         applies those checks to a configuration in a file
//	needs.go          checks what its settings and faults need against the table in package capability
//	needs_input.go    adapts the variants of a command to their protocols, and finds settings without an effect
//	members.go        derives the replicas of a run from the membership changes in its schedule
//	groups.go         holds the limits of runs with several consensus groups
//	workload.go       gives the variants of an experiment the same workload
//	migrations.go     lists the defaults that have changed, so that stored results keep their meaning
//	region_cuts.go    checks the faults that cut off regions, and keeps the meaning that they have in older files
//	forward.go        holds the setting that lets followers forward commands
//	server.go         holds the settings that model a real server, and the defaults of --like
//	exec.go           holds the settings of runs whose nodes are other programs
//	json.go           encodes the configuration for result files
//	rerun.go          builds the command line that reproduces a configuration
//	saved.go          takes the settings of a run from a saved result
//	spelling.go       accepts other spellings of the choices of a setting
//	secrets.go        knows which settings hold secrets, and how to show their values
package config

import (
	"io"
	"time"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// Networks that a run can use.
const (
	NetworkSim    = "sim"    // deterministic simulation
	NetworkInproc = "inproc" // goroutines in one process, in real time
	NetworkTCP    = "tcp"    // TCP sockets, in real time
)

// PayloadName is the [Config.Payload] value that makes each command carry its own name.
const PayloadName = "name"

// CheckLinearizable is the [Config.Check] value that selects a key-value workload and checks its
// linearizability.
const CheckLinearizable = "linearizable"

// Config holds everything that determines what a run does. Times are in nanoseconds and sizes in
// bytes. Its JSON form is stored in the result file and is enough to repeat the run.
type Config struct {
	Protocols []string `json:"protocols"`
	Network   string   `json:"network"`
	Processes bool     `json:"processes,omitempty"` // run each replica in its own process; tcp only
	Nodes     int      `json:"nodes"`               // initial voters; see also [Config.Replicas]
	Seed      uint64   `json:"seed"`
	Repeat    int      `json:"repeat,omitempty"` // runs per protocol, with consecutive seeds; 0 means 1
	Leader    string   `json:"leader,omitempty"` // first leader: a node number or a region; empty means any node

	Groups       int    `json:"groups,omitempty"`        // consensus groups on each node; 0 means 1
	ActiveGroups int    `json:"active_groups,omitempty"` // those that get commands; 0 means all
	Loops        int    `json:"loops,omitempty"`         // worker loops per node; 0 selects the default, see [Config.Grouping]
	GroupLog     string `json:"group_log,omitempty"`     // shared or separate; empty means shared
	Sleep        bool   `json:"sleep,omitempty"`         // idle groups stop their heartbeats and timers

	Generators []string `json:"load,omitempty"` // addresses of remote load generators; if empty, the clients run in this process

	Clients   int      `json:"clients"`          // closed loop: number of clients; open loop: number of sessions that share the arrivals
	Rate      float64  `json:"rate"`             // open loop: arrivals per second (the mean over Phases, if any); 0 means a closed loop
	Phases    []string `json:"phases,omitempty"` // open-loop phases in canonical form; their lengths add up to Duration
	Arrival   string   `json:"arrival"`          // poisson, constant or recorded
	Inflight  int      `json:"inflight"`
	Check     string   `json:"check,omitempty"`      // linearizable or empty; a run with Keys is checked in either case
	VerifyAll bool     `json:"verify_all,omitempty"` // verify every applied entry in a live run, as a simulation always does
	Keys      int      `json:"keys"`
	Size      int      `json:"size"`              // of each payload; with Sizes, the largest one
	Sizes     string   `json:"sizes,omitempty"`   // a range or weighted sizes in canonical form; empty means a single size
	Payload   string   `json:"payload,omitempty"` // payload of each command: random or name
	Propose   []string `json:"propose,omitempty"` // manual proposals in canonical form

	// In a closed loop, a client pauses after each response for a time that is drawn uniformly from this range.
	ThinkMin time.Duration `json:"think_min_ns,omitempty"`
	ThinkMax time.Duration `json:"think_max_ns,omitempty"`

	// The replayed part of a recorded load, after scaling; see [Config.SetRateTrace]. Rate is then its mean over Duration.
	RateTrace *loadtrace.Trace `json:"rate_trace,omitempty"`
	// These only say where RateTrace came from, so they are not part of the fingerprint.
	RateFile    string             `json:"rate_file,omitempty"` // a file, or a typed trace from which RateTrace differs
	RateColumn  string             `json:"rate_column,omitempty"`
	RateTime    string             `json:"rate_time,omitempty"`
	RateMatch   string             `json:"rate_match,omitempty"`
	RateFrom    string             `json:"rate_from,omitempty"`
	RateScale   string             `json:"rate_scale,omitempty"` // a factor or a fraction; empty means 1
	RateReading *loadtrace.Reading `json:"rate_reading,omitempty"`

	// Saturate stands for --clients max: the command searches for Clients before it starts the run.
	Saturate bool `json:"saturate,omitempty"`
	// ClientsByProtocol gives each protocol its own clients; see [Config.WithClientsOf]. Clients is then the highest number.
	ClientsByProtocol map[string]int `json:"clients_by_protocol,omitempty"`

	// Conflicts is the share of commands, from 0 to 1, that go to one hot key. All other commands use
	// keys that belong to their client. If it is nil, all clients draw from all keys.
	Conflicts *float64 `json:"conflicts,omitempty"`

	// A key-value workload; see [Config.KeyValue].
	Mix             string                   `json:"mix,omitempty"`              // a YCSB workload; it sets the defaults of the next two fields
	ReadRatio       float64                  `json:"read_ratio,omitempty"`       // share of the operations that only read, from 0 to 1
	KeyDistribution workload.KeyDistribution `json:"key_distribution,omitempty"` // empty means that of Mix, or uniform
	ZipfSkew        *float64                 `json:"zipf_skew,omitempty"`        // see [workload.Mix.Skew]; nil selects the generators of YCSB
	ReadMode        smr.ReadMode             `json:"read_mode,omitempty"`        // empty means log, or an external cluster's linearizable read
	MaxClockDrift   float64                  `json:"max_clock_drift,omitempty"`  // the clock rate error that leases allow for, from 0 to 1
	ApplyLatency    time.Duration            `json:"apply_latency_ns,omitempty"` // time to apply each write

	// AllowLostWrites gives each write a new key, and counts those that are absent at the end.
	AllowLostWrites bool `json:"allow_lost_writes,omitempty"`

	// Count ends the measured period after that many commands, unless Duration ends it first. 0 means no count.
	Count int `json:"count,omitempty"`

	Duration time.Duration `json:"duration_ns"`
	Warmup   time.Duration `json:"warmup_ns"`
	Cold     bool          `json:"cold_start,omitempty"` // start measuring when the cluster starts
	Drain    time.Duration `json:"drain_ns"`
	Timeout  time.Duration `json:"timeout_ns"` // deadline by which a response counts towards goodput

	OutageLimit time.Duration `json:"outage_limit_ns,omitempty"` // a longer gap is an outage; 0 means that the limit is measured

	Batch      int `json:"batch"`       // maximum commands per log entry
	BatchBytes int `json:"batch_bytes"` // maximum bytes per log entry
	Window     int `json:"window"`      // maximum bytes of entries in flight at a leader
	Retain     int `json:"retain"`      // bytes of committed entries kept for lagging followers

	BatchWait time.Duration `json:"batch_wait_ns,omitempty"` // longest time for which a leader holds a batch that is not full
	Pipeline  int           `json:"pipeline,omitempty"`      // maximum append requests in flight to each follower; 0 means no limit

	Delay  time.Duration `json:"delay_ns"` // one way
	Jitter time.Duration `json:"jitter_ns"`
	Loss   float64       `json:"loss"`

	Bandwidth int64 `json:"bandwidth_bytes_per_s,omitempty"` // per link and direction; 0 means unlimited

	// Packets names a TCP congestion control, such as cubic. If it is set, the link settings and link faults apply
	// to the IP packets between the replicas instead of to whole messages.
	Packets string `json:"packets,omitempty"`

	// With a topology, delays come from a matrix of regions instead of from Delay.
	Topology       string           `json:"topology,omitempty"`        // wan5, wan9, a file name or a list of round-trip times
	Matrix         *topology.Matrix `json:"matrix,omitempty"`          // the parsed matrix, unless Topology is built in
	ReplicaRegions []string         `json:"replica_regions,omitempty"` // replicas are assigned to these round-robin; empty means all regions
	ClientRegions  []string         `json:"client_regions,omitempty"`  // each may end in =weight; empty means every region with a replica

	ElectionMin time.Duration `json:"election_min_ns"`
	ElectionMax time.Duration `json:"election_max_ns"`
	Heartbeat   time.Duration `json:"heartbeat_ns"`
	PreVote     bool          `json:"pre_vote"`
	CheckQuorum bool          `json:"check_quorum"`
	Q1          int           `json:"q1"` // 0 means a majority
	Q2          int           `json:"q2"`
	Alpha       int           `json:"alpha,omitempty"` // Multi-Paxos: slots until a membership change takes effect; 0 means smr.DefaultAlpha
	Proposers   string        `json:"proposers"`       // one or all

	Forward string `json:"forward,omitempty"` // when followers forward commands: auto or always; empty means never

	OutOfOrder bool `json:"out_of_order,omitempty"` // Mencius: answer a command before earlier ones that cannot affect it are chosen

	Storage     string        `json:"storage"`         // memory or disk
	Fsync       string        `json:"fsync,omitempty"` // for disk storage: always, batch or off; empty means batch
	SyncLatency time.Duration `json:"sync_latency_ns"` // with a SyncDistribution, its mean

	// A sync latency that varies; see [Config.SetSyncs].
	SyncDistribution *synctime.Distribution `json:"sync_distribution,omitempty"`
	SyncFile         string                 `json:"sync_file,omitempty"` // where it was read from; not part of the fingerprint

	// The model of a real server in simulation.
	Like          string         `json:"like,omitempty"`                       // the server that has supplied the defaults; it has no other effect
	BlockingSync  bool           `json:"blocking_sync,omitempty"`              // a replica handles no input and no timer while its log syncs
	DatabaseSync  time.Duration  `json:"db_sync_interval_ns,omitempty"`        // between the commits of the state machine's database; 0 means no database
	DiskBandwidth int64          `json:"disk_bandwidth_bytes_per_s,omitempty"` // of each node; 0 means unlimited
	ClientDelay   *time.Duration `json:"client_delay_ns,omitempty"`            // one way, to a replica in the same region; nil leaves it to the topology

	SingleVoteRequest   bool `json:"single_vote_request,omitempty"`   // see [smr.Config]
	AdvanceFirstTimeout bool `json:"advance_first_timeout,omitempty"` // likewise
	HoldDuringCuts      bool `json:"hold_during_cuts,omitempty"`      // a cut link delivers its messages when it heals

	// The cost model, which makes work take time in simulation.
	Cost      string      `json:"cost,omitempty"`       // a built-in model or a file name; if empty, work takes no time
	CostModel *cost.Model `json:"cost_model,omitempty"` // the parsed model, if Cost names a file
	Cores     int         `json:"cores,omitempty"`      // CPUs shared by replicas and clients; with 0, each replica has its own and clients cost nothing

	// Interface is the rate of each replica's network interface in simulation, per direction. 0 means unlimited, and
	// nil leaves it to the cost model.
	Interface *int64 `json:"interface_bytes_per_s,omitempty"`

	Faults []string `json:"faults"` // canonical form

	// CutsClients is set only in the JSON form, and only if [Config.CutsRegions]. Files without it were written when such
	// a fault left the clients connected. They are read with node numbers in Faults, and their own text in FormerFaults.
	CutsClients  bool     `json:"cuts_clients,omitempty"`
	FormerFaults []string `json:"-"`

	// NoFailover is set by --fault none for a running cluster, whose user would otherwise be expected to cause one.
	NoFailover bool `json:"no_failover,omitempty"`
	// StatesUsualTimeout is set if the user of a running cluster has given --timeout with its default value; see
	// [Config.ApplicationTimeout].
	StatesUsualTimeout bool `json:"states_usual_timeout,omitempty"`
	// UntilRecovered ends a run on a running cluster [RecoveryTime] after its failover. Duration is then the maximum.
	UntilRecovered bool `json:"until_recovered,omitempty"`
	// NoConnectProbe leaves out the new connections that measure connect.unavailable in a running cluster.
	NoConnectProbe bool `json:"no_connect_probe,omitempty"`

	// Exec is the shell command that starts one node of the protocol "exec"; see [Config.Protocol].
	// It may also be a value of [Described]. It is not part of the fingerprint.
	Exec string `json:"exec,omitempty"`
	// UpgradeTo is the command, or the path of the description, that a node uses from its first orderly restart.
	UpgradeTo string `json:"upgrade_to,omitempty"`
	// Witnesses is the number of nodes without data in the description of --server. Each run takes it from that file.
	Witnesses int `json:"-"`
	// Maelstrom gives those nodes exactly the names, the envelopes and the init of Maelstrom.
	Maelstrom bool `json:"maelstrom,omitempty"`

	// An external cluster, such as etcd.
	System    string   `json:"system,omitempty"`    // name of the system; its protocol is called NAME-server
	Endpoints []string `json:"endpoints,omitempty"` // addresses of its servers
	Start     string   `json:"start,omitempty"`     // NAME:NUMBER, to start that many servers for the run
	Read      string   `json:"read,omitempty"`      // read consistency; if empty, clients write

	ProbeInterval time.Duration `json:"probe_interval_ns,omitempty"` // shortest time between two probes; 0 selects the default
	Service       Service       `json:"-"`

	// These fields control where and how the run executes. They are not part of the fingerprint.
	Dir    string `json:"dir,omitempty"`
	Keep   bool   `json:"keep,omitempty"`   // keep the log files after the run
	Listen string `json:"listen,omitempty"` // TCP address of the first replica; empty means free ports
	GOGC   int    `json:"gogc"`
	Meter  bool   `json:"-"` // count work for cost calibration in a live run on one CPU

	// Replicas on remote nodes.
	Cluster  []string `json:"cluster,omitempty"`  // HOST:PORT of each node; if empty, all replicas run on this machine
	Certs    string   `json:"certs,omitempty"`    // directory with the TLS certificates
	Insecure bool     `json:"insecure,omitempty"` // connect without encryption or authentication

	// Evidence is the path prefix of the files that explain a failed verdict. If it is empty, they
	// are written as temporary files in Dir.
	Evidence string `json:"-"`

	// Transcript receives a readable record of every input and output of the replicas in a
	// simulated run.
	Transcript io.Writer `json:"-"`

	// Watch is called with each transcript event as it happens.
	Watch func(*watch.Event) `json:"-"`
}
