// Package result defines the JSON files that consbench writes, and reads and validates them. The
// files hold the raw data behind every report:
//
//	[File]         consbench run
//	[Comparison]   consbench compare
//	[Sweep]        consbench sweep
//	[Elections]    consbench elections
//	[Gate]         consbench gate
//	[Advice]       consbench advise
//
// Durations are in nanoseconds. The time of an event in a run is in nanoseconds since the start
// of the measured period, and is null if the event never happened.
package result

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/lists"
)

// Schema names the format of [File].
const Schema = "consbench.result/v1"

// File is the result of consbench run: one configuration and one or more runs.
type File struct {
	Schema      string       `json:"schema"`
	Started     string       `json:"started"` // RFC 3339
	Config      config.Saved `json:"config"`
	Environment Environment  `json:"environment"`
	Interrupted bool         `json:"interrupted,omitempty"` // ended early by a signal
	Runs        []Run        `json:"runs"`

	Scenario     string        `json:"scenario,omitempty"` // name of the scenario, if one was run
	Expectations []Expectation `json:"expectations,omitempty"`
	Rerun        []string      `json:"rerun,omitempty"` // command that repeats it, split into parts that must not be wrapped

	// Unjudged holds the expectations that were not checked, because their run failed, was interrupted or did not take
	// place. They have no value, and are not met. Older files lack it.
	Unjudged []Expectation `json:"unjudged_expectations,omitempty"`

	// Followed lists the defaults that were chosen because of other settings. Each has the value without those
	// settings, and then the one that ran.
	Followed []Difference `json:"followed,omitempty"`

	// Only the baselines that consbench gate writes have these fields.
	Seeds   []SeedFigures `json:"seeds,omitempty"`
	Unsaved []GateFeature `json:"unsaved,omitempty"` // the workloads of the suite that did not complete
	// Cases is the number of cases of consbench check that the gate runs for each protocol.
	Cases map[string]int `json:"cases,omitempty"`
	// Follows holds the parts of a scenario that the gate reads again each time. A file is relative to the directory
	// of the baseline unless it is on another drive, and has forward slashes.
	Follows []string `json:"follows_scenario,omitempty"`
}

// Expectation is the result of checking one run against a threshold from a scenario.
type Expectation struct {
	Protocol  string   `json:"protocol"`
	Seed      uint64   `json:"seed"`
	Metric    string   `json:"metric"`
	Threshold string   `json:"threshold"`
	Value     *float64 `json:"value"`              // in the metric's unit; null if the run has no value for the metric
	Met       bool     `json:"met"`                // false also if the run was not correct, or if there are Doubts
	AtLeast   bool     `json:"at_least,omitempty"` // Value is only a lower bound

	// Doubts are the reasons why the run does not show that the limit holds, although Value is within it.
	Doubts []string `json:"doubts,omitempty"`
}

// IsInconclusive reports whether the value is within the limit, but the run cannot support it.
func (x *Expectation) IsInconclusive() bool { return len(x.Doubts) > 0 }

// IsMissed reports whether the expectation is neither met nor inconclusive.
func (x *Expectation) IsMissed() bool { return !x.Met && !x.IsInconclusive() }

// RunOf returns the run that x refers to, or nil if f does not have it.
func (f *File) RunOf(x *Expectation) *Run {
	return lists.Find(f.Runs, func(r Run) bool { return r.Protocol == x.Protocol && r.Seed == x.Seed })
}

// Environment describes the build and the machine that produced a result.
type Environment struct {
	Version     string            `json:"version"`
	Definitions int               `json:"definitions,omitempty"` // version of the metric definitions in that build
	MetricSet   int               `json:"metric_set,omitempty"`  // the newest set of metrics that the build measured
	Revision    string            `json:"revision,omitempty"`
	Modified    bool              `json:"modified,omitempty"` // built with uncommitted changes
	Go          string            `json:"go"`
	OS          string            `json:"os"`
	Arch        string            `json:"arch"`
	CPU         string            `json:"cpu"`
	CPUs        int               `json:"cpus"`                  // CPUs available to the process
	Online      int               `json:"cpus_online,omitempty"` // CPUs in the machine, if more than CPUs
	Quota       float64           `json:"cpu_quota,omitempty"`   // cgroup CPU quota, in CPUs; 0 means unlimited
	GOMAXPROCS  int               `json:"gomaxprocs"`
	GOGC        int               `json:"gogc"`
	ReplicaGOGC int               `json:"replica_gogc,omitempty"` // in effect where replicas store values, if lower than GOGC
	ClientGOGC  int               `json:"client_gogc,omitempty"`  // the lowest value in effect for the client of an external cluster, if lower than GOGC
	Memory      int64             `json:"memory_bytes"`
	Modules     map[string]string `json:"modules,omitempty"`
	Floors      Floors            `json:"floors"`
}

// SyncCall returns the name of the system call that makes a log durable on an operating system,
// given as a GOOS value. [Floors.Fdatasync] is the time of this call.
func SyncCall(goos string) string {
	switch goos {
	case "linux", "android", "":
		return "fdatasync"
	case "darwin", "ios":
		return "F_FULLFSYNC"
	case "windows":
		return "FlushFileBuffers"
	}
	return "fsync"
}

// Floors holds the hardware lower bounds on latency for the machine. A value is null if it was not
// measured.
type Floors struct {
	Clock     *int64 `json:"clock_ns"`     // smallest observed clock step
	Wake      *int64 `json:"wake_ns"`      // median time to wake a parked goroutine and get its reply
	Loopback  *int64 `json:"loopback_ns"`  // median round trip of one byte over loopback TCP
	Fdatasync *int64 `json:"fdatasync_ns"` // median time to append 256 B and call fdatasync
}

// Run is the result of running one protocol with one seed.
type Run struct {
	Protocol   string `json:"protocol"`
	Network    string `json:"network"`
	Nodes      int    `json:"nodes"`
	Seed       uint64 `json:"seed"`
	Rep        int    `json:"rep"`
	Leaderless bool   `json:"leaderless,omitempty"` // any replica may propose, so there are no elections
	Nearest    bool   `json:"nearest,omitempty"`    // clients use the nearest live replica

	ClientRouting ClientRouting `json:"client_routing,omitempty"`

	// Forwarded counts the commands that were answered through a follower in the measured period, including retries.
	Forwarded uint64 `json:"forwarded,omitempty"`

	DataDir string `json:"data_dir,omitempty"` // where --keep or an INCORRECT run has left the nodes' data directories

	// PresumedLeader says that the servers do not name a leader and may have none. The node that counts as the leader
	// is then only the one that the clients used.
	PresumedLeader bool `json:"presumed_leader,omitempty"`

	Setup       []string `json:"setup,omitempty"`   // version and settings of a third-party implementation
	Router      *Router  `json:"router,omitempty"`  // of nodes that --exec started, in real time
	Opaque      bool     `json:"opaque,omitempty"`  // messages and log writes could not be counted
	Service     bool     `json:"service,omitempty"` // an external cluster, which hides every [Aspect]
	Hidden      Aspects  `json:"hidden,omitempty"`  // the aspects that any other system hides; see [Run.Covers]
	Fingerprint string   `json:"fingerprint"`       // hash that is equal for comparable runs
	Measured    int64    `json:"measured_ns"`       // length of the measured period; shorter than configured if it ended early
	Wall        int64    `json:"wall_ns"`           // wall-clock time from start to verdict
	Interrupted bool     `json:"interrupted,omitempty"`
	Error       string   `json:"error,omitempty"` // why the run failed before reaching a verdict
	// MeasuredFrom is the start of the measured period by the machine's clock; see [FormatTime]. Simulations and older
	// files lack it.
	MeasuredFrom string `json:"measured_from,omitempty"`
	// Stalled is the phase that the cluster did not complete in time, if that is why the run failed.
	Stalled Stall `json:"stalled,omitempty"`
	// Aborted says why the load was stopped early, usually to protect an external cluster. Interrupted is then
	// set too, because the result is partial.
	Aborted string `json:"aborted,omitempty"`
	// NonVoters lists the members of an external cluster that cannot vote. Nodes does not count them.
	NonVoters []uint32 `json:"non_voters,omitempty"`
	// Health is the state of an external cluster after the run.
	Health Health `json:"health,omitempty"`
	// Running is nil unless the run has used described servers that were already running.
	Running *Running `json:"running,omitempty"`
	// Witnesses lists the nodes without data of described servers. Nodes does not count them.
	Witnesses []Witness `json:"witnesses,omitempty"`
	// QuorumRule is what the description of the servers says about their quorum. Other runs and older files lack it.
	QuorumRule QuorumRule `json:"quorum_rule,omitempty"`
	// EndState is the state of described servers after a run with a schedule, or after a node has exited by itself.
	EndState *EndState `json:"end_state,omitempty"`
	// SecondLeader is the longest time with two leaders among described servers. It is nil if none lasted half a second.
	SecondLeader *SecondLeader `json:"second_leader,omitempty"`
	// LostWrites is nil without --allow-lost-writes.
	LostWrites *LostWrites `json:"lost_writes,omitempty"`

	// Capacity is the search that chose the clients of this run. It is nil without --clients max.
	Capacity *Capacity `json:"capacity,omitempty"`

	// Diagnosis holds the measured effects of changes to this run. It is nil without --diagnose.
	Diagnosis *Diagnosis `json:"diagnosis,omitempty"`

	// SkippedSettings names the settings of the file that are options of its other protocols. This run had their defaults.
	SkippedSettings []string `json:"skipped_settings,omitempty"`

	Commands     Commands    `json:"commands"`
	Throughput   float64     `json:"throughput_per_s"`
	Goodput      float64     `json:"goodput_per_s"`
	Copying      float64     `json:"floor_per_s,omitempty"`             // copy-only upper bound on throughput; 0 if not measured
	Instructions float64     `json:"instructions_per_commit,omitempty"` // CPU instructions of the whole process, if a gate counted them
	Limit        *Bottleneck `json:"limit,omitempty"`                   // what limited the throughput; nil in older files
	Latency      Latencies   `json:"latency_ns"`
	Parts        *Parts      `json:"parts_ns,omitempty"` // nil if the run cannot divide its mean response time
	Decisions    *Decisions  `json:"decisions,omitempty"`
	Reads        *Kind       `json:"reads,omitempty"`     // nil if the workload has no reads
	Writes       *Kind       `json:"writes,omitempty"`    // nil unless the workload has both reads and writes
	Staleness    *Staleness  `json:"staleness,omitempty"` // only in stale mode
	Series       []Interval  `json:"series"`
	Regions      []Region    `json:"regions,omitempty"`    // results by client region, in a run with a topology
	Sizes        []SizeClass `json:"sizes,omitempty"`      // results by payload size, in a run with weighted sizes
	Generators   []Generator `json:"load,omitempty"`       // results by remote load generator
	Endpoints    []Endpoint  `json:"endpoints,omitempty"`  // results by endpoint of an external cluster
	Sent         *Sent       `json:"sent,omitempty"`       // operations sent to an external cluster
	Probes       *Probes     `json:"probes,omitempty"`     // load that the probes added to an external cluster
	ClientCPU    *ClientCPU  `json:"client_cpu,omitempty"` // CPU use of the load generator of an external cluster
	NodeUsage    *NodeUsage  `json:"node_usage,omitempty"` // CPU time and memory of the nodes of --exec
	TCP          *TCP        `json:"tcp,omitempty"`        // the replicas' connections, with --packets or --cluster

	// Histograms and Counters hold, by name, the replicas' measurements that have no field of their own.
	Histograms map[string]*Latency `json:"histograms_ns,omitempty"`
	Counters   map[string]uint64   `json:"counters,omitempty"`

	// Groups is present if the run had several groups. Elections is then empty, the series names no leader,
	// and every unavailability is the longest of any one group.
	Groups *Groups `json:"groups,omitempty"`

	// Periods divide the measured period of a run with faults, operations or phases, in the order of their starts.
	// CombinedPeriods has the figures for each name that covers several of them. Older files have neither.
	Periods         []Period `json:"periods,omitempty"`
	CombinedPeriods []Period `json:"combined_periods,omitempty"`

	// SlowMoments holds the few slowest moments of a simulation, the slowest first. It is empty if none stands out.
	SlowMoments []SlowMoment `json:"slow_moments,omitempty"`

	// Lag is nil if the replicas did not report their progress, and in older files.
	Lag *Lag `json:"lag,omitempty"`

	// Overloads are the times in which the cluster was behind a varying load. Older files mark only their periods.
	Overloads []Overload `json:"overloads,omitempty"`

	Faults        []Fault        `json:"faults"`
	Operations    []Operation    `json:"operations,omitempty"`
	Preference    *Preference    `json:"preference,omitempty"` // nil unless the schedule has the operation prefer
	Elections     []Election     `json:"elections"`
	Distributions *Distributions `json:"distributions,omitempty"` // over the elections caused by faults
	Unavailable   int64          `json:"unavailable_ns"`          // the longest gap of any clients
	WriteOutage   *WriteOutage   `json:"write_outage,omitempty"`
	Livelocks     []Livelock     `json:"livelocks,omitempty"`
	Gaps          []Gap          `json:"gaps,omitempty"` // those that may be outages; absent in older files

	// UnavailableAtLeast marks Unavailable as a lower bound, because an outage had not ended.
	UnavailableAtLeast bool `json:"unavailable_at_least,omitempty"`

	// Older files lack these fields. Downtime is also nil if no command was offered, and Availability in a closed loop.
	State         State     `json:"state,omitempty"`
	StateEvidence string    `json:"state_evidence,omitempty"` // why State is not StateSteady
	Downtime      *Downtime `json:"downtime,omitempty"`
	Availability  *float64  `json:"availability,omitempty"` // the share of the offered commands that were answered in time

	// AvailabilityAtLeast marks Availability as a lower bound, because the run ended before the timeout of an unanswered command.
	AvailabilityAtLeast bool `json:"availability_at_least,omitempty"`

	// LongestOutage is the longest outage of any clients, or 0. OrdinaryGap is the length up to which the longest gaps of
	// this run, such as Unavailable, are no outages. It serves those who have only these lengths, such as comparisons.
	LongestOutage int64 `json:"longest_outage_ns,omitempty"`
	OrdinaryGap   int64 `json:"ordinary_gap_ns,omitempty"`

	PerCommit    PerCommit     `json:"per_commit"`
	CrossRegion  *CrossRegion  `json:"cross_region,omitempty"`  // only for protocol cores in a topology
	PerOperation *PerOperation `json:"per_operation,omitempty"` // only if the workload has reads and something was acknowledged
	Heap         *Heap         `json:"heap,omitempty"`          // retained memory; nil if it was not measured
	Machines     []Machine     `json:"machines,omitempty"`      // remote machines that ran the replicas; nil for a local run
	Storage      *Storage      `json:"storage,omitempty"`       // disk activity; nil for logs in memory
	Cost         *Cost         `json:"cost,omitempty"`          // CPU activity; nil if it was not counted
	Totals       Totals        `json:"totals"`
	Verdict      Verdict       `json:"verdict"`
	Warnings     []string      `json:"warnings"`
	WarningCodes []WarningCode `json:"warning_codes,omitempty"` // the code of each warning; see [Run.CodedWarnings]

	// ThroughputError is the largest share by which a warning says that the throughput may be off. MeanShortfall is the
	// share by which [WarnFirstRound] says that the mean response time is too low. Older files lack both.
	ThroughputError float64 `json:"throughput_error,omitempty"`
	MeanShortfall   float64 `json:"mean_shortfall,omitempty"`

	// Findings is set by the run command, for other programs. Reports ignore it and assess the run themselves.
	Findings []Finding `json:"findings,omitempty"`
}

// Stall names a phase before the measured period that a cluster did not complete. Such a run has an
// Error that describes what happened, and no measurements.
type Stall string

// Values of [Run.Stalled].
const (
	StalledInElection Stall = "election" // no first leader was elected
	StalledInWarmup   Stall = "warm-up"  // the commands of the warm-up did not complete on all replicas
)

// Machine is a remote machine that ran a replica.
type Machine struct {
	Node       uint32 `json:"node"`
	Address    string `json:"address"`
	Machine    string `json:"machine"`        // human-readable description
	ClockError int64  `json:"clock_error_ns"` // maximum error of its clock at the start of the run
	ClockDrift int64  `json:"clock_drift_ns"` // how far its clock drifted by the end of the run
}

// Commands counts the commands that were due in the measured period, by outcome. Offered is the sum
// of Acknowledged, Refused, TimedOut and Unknown.
type Commands struct {
	Offered      uint64 `json:"offered"`
	Acknowledged uint64 `json:"acknowledged"`
	Refused      uint64 `json:"refused"`
	TimedOut     uint64 `json:"timed_out"`  // never submitted to a replica by the end of the drain
	Unknown      uint64 `json:"unknown"`    // submitted, but no response arrived
	Late         uint64 `json:"late"`       // acknowledged after the deadline; excluded from goodput
	Retried      uint64 `json:"retried"`    // submissions after the first one of each command
	Duplicates   uint64 `json:"duplicates"` // appeared in the log again but were not applied again

	// Errors counts the commands that a program or a described server answered with an error, and never acknowledged.
	Errors uint64 `json:"errors,omitempty"`
}

// Latencies holds the latency distributions of a run.
type Latencies struct {
	Response Latency `json:"response"` // from the intended send time to the acknowledgement at the client
	Service  Latency `json:"service"`  // from the first actual send to the acknowledgement at the client
	Commit   Latency `json:"commit"`   // from a replica accepting the command to its learning that the command is chosen

	// Execution runs from the same start as Commit until that replica has applied the command. It is
	// present if [Run.Decisions] is. Otherwise Commit itself ends when the command is applied.
	Execution *Latency `json:"execution,omitempty"`

	// Read and Write divide Response by the kind of operation. Each is present if [Run.Reads] or
	// [Run.Writes] is.
	Read  *Latency `json:"read,omitempty"`
	Write *Latency `json:"write,omitempty"`
}

// Region holds the results for the clients in one region.
type Region struct {
	Name         string  `json:"name"`
	Clients      int     `json:"clients"`
	ToLeader     *int64  `json:"to_leader_ns"` // round trip to the leader at the start of the period, excluding jitter
	Offered      uint64  `json:"offered"`
	Acknowledged uint64  `json:"acknowledged"`
	Response     Latency `json:"response"`
	Service      Latency `json:"service"`

	// Medians has the median response time of the commands that were due in each interval of [Run.Series], or null if
	// none was. It is present in runs with several periods.
	Medians []*int64 `json:"medians_ns,omitempty"`

	// ToReplica is the round trip to the nearest replica, excluding jitter. It is present if [Run.Nearest] is set, and
	// ToLeader is then null.
	ToReplica *int64 `json:"to_replica_ns,omitempty"`

	// These fields are as in [Run], and absent if the clients offered nothing. Older files have only Unavailable, and
	// only with ToReplica.
	Unavailable         *int64    `json:"unavailable_ns,omitempty"`
	UnavailableAtLeast  bool      `json:"unavailable_at_least,omitempty"`
	Downtime            *Downtime `json:"downtime,omitempty"`
	Availability        *float64  `json:"availability,omitempty"`
	AvailabilityAtLeast bool      `json:"availability_at_least,omitempty"`

	// These fields are present if the fields of the same name in [Run] and [Latencies] are.
	Read   *Latency `json:"read,omitempty"`
	Write  *Latency `json:"write,omitempty"`
	Reads  *Kind    `json:"reads,omitempty"`
	Writes *Kind    `json:"writes,omitempty"`
}

// Generator describes a remote load generator and the results for its clients.
type Generator struct {
	Address      string  `json:"address"`
	Machine      string  `json:"machine"` // human-readable description
	Clients      int     `json:"clients"`
	Offered      uint64  `json:"offered"`
	Acknowledged uint64  `json:"acknowledged"`
	Response     Latency `json:"response"`
	Clock        int64   `json:"clock_error_ns"` // maximum offset between its clock and the clock of the run
	Busy         float64 `json:"busy"`           // utilisation during the measured period, from 0 to 1 (saturated)
}

// Interval is one step of the time series.
type Interval struct {
	T            int64  `json:"t_ns"` // start of the interval
	Acknowledged uint64 `json:"acknowledged"`
	P50          *int64 `json:"p50_ns"` // response latency; null if there are too few samples
	P99          *int64 `json:"p99_ns"`
	Longest      *int64 `json:"max_ns,omitempty"` // exact maximum
	Leader       uint32 `json:"leader"`           // leader at the end of the interval; 0 if there was none

	// Leaderless is the highest number of groups that had no leader at once, in a run with several groups.
	Leaderless int `json:"leaderless,omitempty"`

	// Failed counts the commands that were due in the interval and were never answered. It is estimated from a sample
	// if the run had very many commands. Older files lack it, and so do runs with remote load generators and no schedule.
	Failed uint64 `json:"failed,omitempty"`

	// Unanswered is set in the last interval only, and counts the commands that were never answered.
	// Longest then includes their wait until the end of the period, and is a lower bound.
	Unanswered uint64 `json:"unanswered,omitempty"`
}

// Fault records one occurrence of a fault as it was injected.
type Fault struct {
	At          int64    `json:"at_ns"`            // actual start
	Intended    int64    `json:"intended_ns"`      // scheduled start
	Until       *int64   `json:"until_ns"`         // null if it lasted to the end of the period; equal to At for a one-time event
	Action      string   `json:"action"`           // verb: crash, pause, partition ...
	Amount      string   `json:"amount,omitempty"` // such as 40ms or 10%
	Target      string   `json:"target"`           // as resolved: n2, {n1 n3} ...
	Role        string   `json:"role"`             // as written in the schedule: leader, follower, node 3 ...
	Nodes       []uint32 `json:"nodes"`
	Unavailable int64    `json:"unavailable_ns"`    // longest gap of any clients between this fault and the next
	Skipped     string   `json:"skipped,omitempty"` // why it could not be injected
	Stopped     []Stop   `json:"stopped,omitempty"` // replicas that stopped because the fault made their logs fail

	// CutOff lists the regions whose clients could reach no replica with a quorum because of this fault, although
	// there was one.
	CutOff []string `json:"cut_off_regions,omitempty"`

	// Resumed is the end of the longest outage under a fault that removed the leader. Only live runs whose elections
	// are hidden have it, and only if the outage ended.
	Resumed *int64 `json:"resumed_ns,omitempty"`

	// NewLeader is the successor of a leader that the fault hit. Only described servers have it.
	NewLeader *PolledLeader `json:"new_leader,omitempty"`

	// QuorumRecovery is the time from the end of this fault until the next acknowledgement, if that end restored a quorum
	// while a client was waiting. QuorumRecoveryAtLeast marks it as a lower bound.
	QuorumRecovery        *int64 `json:"quorum_recovery_ns,omitempty"`
	QuorumRecoveryAtLeast bool   `json:"quorum_recovery_at_least,omitempty"`

	// SyncsHeld is how long no sync of a target of a power loss had returned before it. The writes of that time were
	// lost. It is 0 if consbench writes the logs itself, and then discards exactly what was not synced.
	SyncsHeld int64 `json:"syncs_held_ns,omitempty"`

	// Discarded is the number of bytes in the files of the targets that were missing or different after a power loss.
	// Only programs and started servers have it, and older files lack it.
	Discarded *int64 `json:"discarded_bytes,omitempty"`

	// HitLeader says whether the leader was one of the targets, at either end of a link, or in the minority of a
	// partition. It is omitted if the fault was skipped, and in older files.
	HitLeader *bool `json:"hit_leader,omitempty"`

	// GroupRecovery has one case for each of several groups that lost its leader to this fault: the time until
	// it had a serving leader again.
	GroupRecovery Spread `json:"group_recovery,omitzero"`

	// UnavailableAtLeast marks Unavailable as a lower bound, because an outage had not ended.
	UnavailableAtLeast bool `json:"unavailable_at_least,omitempty"`
}

// PolledLeader is a new leader that a poll of its status has shown. It began to lead between Earliest and Seen, which
// are nanoseconds since the start of the measured period.
type PolledLeader struct {
	Node     uint32 `json:"node"`
	Earliest int64  `json:"earliest_ns"` // when the last poll that showed it as a follower was sent, but not before the fault
	Seen     int64  `json:"seen_ns"`     // when the first poll that showed it as the leader was answered
}

// Instant reports whether the fault was a one-time event without a duration.
func (f *Fault) Instant() bool { return f.Until != nil && *f.Until == f.At }

// Stop records a replica that stopped because its log failed, or that could not restart because its
// log was unreadable.
type Stop struct {
	Node uint32 `json:"node"`
	At   int64  `json:"at_ns"`
	Why  string `json:"why"`
	Gone bool   `json:"gone,omitempty"` // stayed down for the rest of the run
}

// Livelock is an outage of many election timeouts during which no stable leader emerged, although
// some replica could always reach a quorum.
type Livelock struct {
	From      int64  `json:"from_ns"`
	Until     int64  `json:"until_ns"`
	Hub       uint32 `json:"hub"` // a replica that could reach a quorum
	Timeouts  int    `json:"timeouts"`
	Campaigns int    `json:"campaigns"`         // terms or ballots with a campaign
	Elected   int    `json:"elected"`           // elections won
	Longest   int64  `json:"longest_leader_ns"` // longest time from winning an election to stepping down
}

// Verdict is the outcome of the correctness checks of a run.
type Verdict struct {
	Correct   bool       `json:"correct"`
	Checks    []Check    `json:"checks"`
	Omissions []Omission `json:"omissions,omitempty"` // what the checks skipped or sampled
	At        *int64     `json:"at_ns,omitempty"`     // simulation: when a check first failed; absent if none failed before the end
	Trace     string     `json:"trace,omitempty"`     // file with the last events of each replica, for a live run that is INCORRECT
	Stderr    []string   `json:"stderr,omitempty"`    // files with the stderr of the nodes of --exec, unless the run is CORRECT
	Evidence  string     `json:"evidence,omitempty"`  // folder with the explanation, the timeline, the history and the logs
}

// Check is the outcome of one correctness check.
type Check struct {
	Name      string `json:"name"`
	OK        bool   `json:"ok"`
	Undecided bool   `json:"undecided,omitempty"` // the check could not finish, but found no violation
	Detail    string `json:"detail"`
	Drawing   string `json:"drawing,omitempty"` // file that visualises a linearizability violation in a browser
}

// Word returns the verdict as one word. It is CORRECT if all checks passed, INCORRECT if a check
// failed, UNDECIDED if none failed but not all could finish, and UNCHECKED if the run ended before
// the checks.
func (v *Verdict) Word() string {
	switch {
	case v.Correct:
		return "CORRECT"
	case len(v.Checks) == 0:
		return "UNCHECKED"
	case v.Violated():
		return "INCORRECT"
	}
	return "UNDECIDED"
}

// Violated reports whether a check found a violation.
func (v *Verdict) Violated() bool { return slices.ContainsFunc(v.Checks, Check.Violated) }

// SkippedBy returns the [Run.SkippedSettings] of a protocol's runs.
func (f *File) SkippedBy(protocol string) []string {
	for i := range f.Runs {
		if f.Runs[i].Protocol == protocol {
			return f.Runs[i].SkippedSettings
		}
	}
	return nil
}
