package result

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// ElectionsSchema names the format of [Elections].
const ElectionsSchema = "consbench.elections/v1"

// Elections is the result of consbench elections: many independent election trials for each
// setting.
type Elections struct {
	Schema      string            `json:"schema"`
	Started     string            `json:"started"` // RFC 3339
	Environment Environment       `json:"environment"`
	Interrupted bool              `json:"interrupted,omitempty"` // ended early by a signal: settings or trials are missing
	Settings    []ElectionSetting `json:"settings"`
	Exit        int               `json:"exit"`            // exit status
	Rerun       []string          `json:"rerun,omitempty"` // command that repeats it, split into parts that must not be wrapped

	Expectations []ElectionExpectation `json:"expectations,omitempty"`        // one for each --threshold and setting
	Unjudged     []string              `json:"unjudged_thresholds,omitempty"` // those that an interruption left unchecked

	RunWarnings []CountedWarning `json:"run_warnings,omitempty"` // the trials of one setting count as one run
}

// ElectionExpectation is the result of checking the trials of one setting against a threshold.
type ElectionExpectation struct {
	Setting   string   `json:"setting"` // see [ElectionConfig.Name]
	Metric    string   `json:"metric"`
	Threshold string   `json:"threshold"`
	Value     *float64 `json:"value"` // in the metric's unit; null if the trials have no value for the metric
	Met       bool     `json:"met"`
	AtLeast   bool     `json:"at_least,omitempty"` // Value is only a lower bound

	Inconclusive bool `json:"inconclusive,omitempty"` // Value is within the limit, but by less than its sampling error
}

// Values of [ElectionConfig.Start] and [ElectionConfig.Logs].
const (
	StartCrash   = "crash"    // the leader crashes within one heartbeat interval after a heartbeat
	StartFresh   = "fresh"    // there is no leader, and every live server starts its timer at time 0
	LogsEqual    = "equal"    // all logs are identical
	LogsDistinct = "distinct" // log lengths are a random permutation over all servers
)

// ElectionConfig holds everything that determines the trials of one setting.
type ElectionConfig struct {
	Protocol string `json:"protocol"`
	Network  string `json:"network,omitempty"` // inproc or tcp for live trials; empty for simulation
	Nodes    int    `json:"nodes"`
	Down     int    `json:"down"`  // servers that are down from the start
	Start    string `json:"start"` // crash or fresh
	Logs     string `json:"logs"`  // equal or distinct
	Trials   int    `json:"trials"`
	Seed     uint64 `json:"seed"`

	ElectionMin time.Duration `json:"election_min_ns"`
	ElectionMax time.Duration `json:"election_max_ns"`
	Heartbeat   time.Duration `json:"heartbeat_ns"`
	DelayMin    time.Duration `json:"delay_min_ns"` // one way, uniform, drawn for each message
	DelayMax    time.Duration `json:"delay_max_ns"`

	Jitter    time.Duration `json:"jitter_ns,omitempty"`             // widens the range of each link's delay in both directions
	Loss      float64       `json:"loss,omitempty"`                  // probability that a message of the election is lost
	Bandwidth int64         `json:"bandwidth_bytes_per_s,omitempty"` // per link and direction; 0 means unlimited

	CandidatePersistMin time.Duration `json:"candidate_persist_min_ns"` // time to persist before RequestVote or Prepare is sent, drawn uniformly
	CandidatePersistMax time.Duration `json:"candidate_persist_max_ns"`
	VoterPersist        time.Duration `json:"voter_persist_ns"` // time to persist before a vote or promise is granted

	// Each of these distributions, if it is not nil, replaces the corresponding times above.
	CandidateSyncs *synctime.Distribution `json:"candidate_syncs,omitempty"`
	VoterSyncs     *synctime.Distribution `json:"voter_syncs,omitempty"`
	SyncFile       string                 `json:"sync_file,omitempty"` // where they were read from

	// EntrySyncs is the latency of all other syncs, such as those of the first commit. With it, a log syncs once at a
	// time, as in a run. If it is nil, those syncs take no time and the others overlap, as in the Raft paper.
	EntrySyncs *synctime.Distribution `json:"entry_syncs,omitempty"`

	// These are as in a run.
	Packets      string `json:"packets,omitempty"`
	BlockingSync bool   `json:"blocking_sync,omitempty"`
	Q1           int    `json:"q1,omitempty"`
	Q2           int    `json:"q2,omitempty"`

	SingleVoteRequest   bool `json:"single_vote_request,omitempty"`
	AdvanceFirstTimeout bool `json:"advance_first_timeout,omitempty"`

	Rate float64 `json:"rate,omitempty"` // writes per second in an [ElectionSeries]; 0 selects the default

	PreVote     bool          `json:"pre_vote"`
	CheckQuorum bool          `json:"check_quorum"`
	GiveUp      time.Duration `json:"give_up_ns"` // a trial that takes longer is unfinished

	// With a topology, delays come from a matrix of regions instead of from DelayMin and DelayMax,
	// as in a run.
	Topology       string           `json:"topology,omitempty"`
	Matrix         *topology.Matrix `json:"matrix,omitempty"`
	ReplicaRegions string           `json:"replica_regions,omitempty"` // comma-separated
	Leader         string           `json:"leader,omitempty"`          // the leader that crashes; empty means any node
}

// SetCluster gives the trials the seed and the cluster of a run, except for its protocol, its kind of network and
// its sync latency; see [ElectionConfig.SetSyncs].
func (c *ElectionConfig) SetCluster(run *config.Config) {
	c.Nodes, c.Seed, c.Q1, c.Q2 = run.Nodes, run.Seed, run.Q1, run.Q2
	c.ElectionMin, c.ElectionMax, c.Heartbeat = run.ElectionMin, run.ElectionMax, run.Heartbeat
	c.PreVote, c.CheckQuorum, c.BlockingSync = run.PreVote, run.CheckQuorum, run.BlockingSync
	c.SingleVoteRequest, c.AdvanceFirstTimeout = run.SingleVoteRequest, run.AdvanceFirstTimeout
	c.DelayMin, c.DelayMax, c.Jitter = run.Delay, run.Delay, run.Jitter
	c.Loss, c.Bandwidth, c.Packets = run.Loss, run.Bandwidth, run.Packets
	c.Topology, c.Matrix, c.Leader = run.Topology, run.Matrix, run.Leader
	c.ReplicaRegions = strings.Join(run.ReplicaRegions, ",")
}

// ApplyTo is the reverse of [ElectionConfig.SetCluster]. A range of delays becomes its middle and a jitter.
func (c *ElectionConfig) ApplyTo(run *config.Config) {
	run.Nodes, run.Seed, run.Q1, run.Q2 = c.Nodes, c.Seed, c.Q1, c.Q2
	run.ElectionMin, run.ElectionMax, run.Heartbeat = c.ElectionMin, c.ElectionMax, c.Heartbeat
	run.PreVote, run.CheckQuorum, run.BlockingSync = c.PreVote, c.CheckQuorum, c.BlockingSync
	run.SingleVoteRequest, run.AdvanceFirstTimeout = c.SingleVoteRequest, c.AdvanceFirstTimeout
	run.Delay, run.Jitter = (c.DelayMin+c.DelayMax)/2, (c.DelayMax-c.DelayMin)/2+c.Jitter
	run.Loss, run.Bandwidth, run.Packets = c.Loss, c.Bandwidth, c.Packets
	run.Topology, run.Matrix, run.Leader = c.Topology, c.Matrix, c.Leader
	run.ReplicaRegions = strings.FieldsFunc(c.ReplicaRegions, func(r rune) bool { return r == ',' })
}

// Place returns a run configuration that holds only the cluster of the trials, with their longest delay.
func (c *ElectionConfig) Place() *config.Config {
	place := &config.Config{
		Protocols: []string{c.Protocol}, Network: cmp.Or(c.Network, config.NetworkSim),
		SyncDistribution: cmp.Or(c.CandidateSyncs, c.VoterSyncs), SyncFile: c.SyncFile,
	}
	c.ApplyTo(place)
	place.Delay, place.Jitter = c.DelayMax, c.Jitter
	if c.EntrySyncs != nil {
		place.SetSyncs(c.EntrySyncs, c.SyncFile)
	}
	return place
}

// SetSyncs gives the sync latency of a run to the entries, and optionally to the candidates and the voters.
func (c *ElectionConfig) SetSyncs(run *config.Config, candidates, voters bool) {
	fixed := run.SyncLatency
	if run.SyncDistribution != nil {
		fixed = 0
	}
	if candidates {
		c.CandidatePersistMin, c.CandidatePersistMax, c.CandidateSyncs = fixed, fixed, run.SyncDistribution
	}
	if voters {
		c.VoterPersist, c.VoterSyncs = fixed, run.SyncDistribution
	}
	if syncs := run.Syncs(); syncs.Longest() > 0 {
		c.EntrySyncs = syncs
	}
	c.SyncFile = run.SyncFile
}

// CandidateLatency returns the distribution of a candidate's syncs, whichever fields set it.
func (c *ElectionConfig) CandidateLatency() *synctime.Distribution {
	return cmp.Or(c.CandidateSyncs, synctime.Uniform(c.CandidatePersistMin, c.CandidatePersistMax))
}

// VoterLatency returns the distribution of a voter's syncs, whichever field sets it.
func (c *ElectionConfig) VoterLatency() *synctime.Distribution {
	return cmp.Or(c.VoterSyncs, synctime.Uniform(c.VoterPersist, c.VoterPersist))
}

// EntryLatency returns the distribution of all other syncs.
func (c *ElectionConfig) EntryLatency() *synctime.Distribution {
	return cmp.Or(c.EntrySyncs, synctime.Uniform(0, 0))
}

// Live reports whether the trials run in real time, and so are not deterministic.
func (c *ElectionConfig) Live() bool { return c.Network != "" }

// Name returns the name of the setting in comparisons and gates, such as "raft/5/elections
// 150ms-300ms", or "raft/5/tcp/elections 150ms-300ms" for live trials.
func (c *ElectionConfig) Name() string {
	network := ""
	if c.Live() {
		network = c.Network + "/"
	}
	return fmt.Sprintf("%s/%d/%selections %s", c.Protocol, c.Nodes, network, workload.FormatRange(c.ElectionMin, c.ElectionMax))
}

// ElectionOption is a flag of consbench elections and a function that returns its value in a
// setting.
type ElectionOption struct {
	Name string
	Of   func(*ElectionConfig) string
}

// ElectionOptions lists the options in which settings of the same protocol can differ.
var ElectionOptions = []ElectionOption{
	{"network", func(c *ElectionConfig) string { return cmp.Or(c.Network, "sim") }},
	{"nodes", func(c *ElectionConfig) string { return strconv.Itoa(c.Nodes) }},
	{"down", func(c *ElectionConfig) string { return strconv.Itoa(c.Down) }},
	{"start", func(c *ElectionConfig) string { return c.Start }},
	{"logs", func(c *ElectionConfig) string { return c.Logs }},
	{"trials", func(c *ElectionConfig) string { return strconv.Itoa(c.Trials) }},
	{"seed", func(c *ElectionConfig) string { return strconv.FormatUint(c.Seed, 10) }},
	{"give-up", func(c *ElectionConfig) string { return workload.FormatDuration(c.GiveUp) }},
	{"election-timeout", func(c *ElectionConfig) string { return workload.FormatRange(c.ElectionMin, c.ElectionMax) }},
	{"heartbeat", func(c *ElectionConfig) string { return workload.FormatDuration(c.Heartbeat) }},
	{"delay", func(c *ElectionConfig) string { return workload.FormatRange(c.DelayMin, c.DelayMax) }},
	{"jitter", func(c *ElectionConfig) string { return workload.FormatDuration(c.Jitter) }},
	{"loss", func(c *ElectionConfig) string { return workload.Probability(c.Loss).String() }},
	{"bandwidth", func(c *ElectionConfig) string { return workload.Bandwidth(c.Bandwidth).String() }},
	{"topology", func(c *ElectionConfig) string { return cmp.Or(c.Topology, "none") }},
	{"replica-regions", func(c *ElectionConfig) string { return cmp.Or(c.ReplicaRegions, "all") }},
	{"leader", func(c *ElectionConfig) string { return cmp.Or(c.Leader, "any") }},
	{"sync-latency", func(c *ElectionConfig) string { return c.EntryLatency().String() }},
	{"candidate-persist", func(c *ElectionConfig) string { return c.CandidateLatency().String() }},
	{"voter-persist", func(c *ElectionConfig) string { return c.VoterLatency().String() }},
	{"pre-vote", func(c *ElectionConfig) string { return strconv.FormatBool(c.PreVote) }},
	{"check-quorum", func(c *ElectionConfig) string { return strconv.FormatBool(c.CheckQuorum) }},
	optionOfRun("packets"),
	optionOfRun("blocking-sync"),
	optionOfRun("single-vote-request"),
	optionOfRun("advance-first-timeout"),
	optionOfRun("q1"),
	optionOfRun("q2"),
	{"rate", func(c *ElectionConfig) string { return workload.Rate(c.SeriesRate()).String() }},
}

// optionOfRun returns an option that has the same values as the run setting with its name.
func optionOfRun(name string) ElectionOption {
	return ElectionOption{name, func(c *ElectionConfig) string { return config.RunSettings.Find(name).InWords(c.Place()) }}
}

// SeriesRate returns the writes per second that an [ElectionSeries] with this configuration has.
func (c *ElectionConfig) SeriesRate() float64 {
	const usual = 100 // It times the first commit to 10 ms, and is a light load for most nodes.
	return cmp.Or(c.Rate, usual)
}

// ElectionSetting holds the results of the trials of one setting. Times are in nanoseconds since
// the crash (StartCrash) or since time 0 (StartFresh).
type ElectionSetting struct {
	Config     ElectionConfig `json:"config"`
	Program    string         `json:"program,omitempty"` // the name of the file of --exec or --server; absent in older results
	Trials     int            `json:"trials"`
	Unfinished int            `json:"unfinished"`          // trials that were abandoned before all phases were reached
	Disturbed  int            `json:"disturbed,omitempty"` // live trials that were restarted because the machine stalled before the crash
	Phases     ElectionPhases `json:"phases"`
	// SplitVoteRate is the fraction of trials in which the first round (the first term or ballot
	// with a campaign) did not elect the final leader. A trial that was abandoned during its first
	// round does not count as a split vote.
	SplitVoteRate float64 `json:"split_vote_rate"`
	// SplitUnknown counts those trials, which make the rate a lower bound. It is nil if all trials
	// finished, and in older files.
	SplitUnknown *int              `json:"split_unknown,omitempty"`
	Rounds       ElectionRounds    `json:"rounds"`
	Published    *Published        `json:"published,omitempty"`
	Samples      *ElectionsSamples `json:"samples,omitempty"`

	// Series is present if the trials were successive failovers of real processes.
	Series *ElectionSeries `json:"series,omitempty"`
}

// ElectionSeries describes the trials of servers from --start, or of nodes from --exec in real time.
type ElectionSeries struct {
	Rate  float64  `json:"rate_per_s"`      // of the clients' writes
	Setup []string `json:"setup,omitempty"` // as in [Run]

	// OnlyFirstCommit means that the other phases, the rounds and the split votes could not be observed.
	OnlyFirstCommit bool `json:"only_first_commit,omitempty"`
	// OwnTimers means that the nodes did not promise to use the timeouts and the heartbeat of the configuration.
	OwnTimers bool `json:"own_timers,omitempty"`
}

// Name returns what reports call the protocol or the program.
func (s *ElectionSetting) Name() string { return cmp.Or(s.Program, s.Config.Protocol) }

// OwnTimers reports whether the nodes chose their timeouts and their heartbeat themselves.
func (s *ElectionSetting) OwnTimers() bool { return s.Series != nil && s.Series.OwnTimers }

// Timeouts names the election timeouts that applied: a range such as "150ms-300ms", or "own timers".
func (s *ElectionSetting) Timeouts() string {
	if s.OwnTimers() {
		return "own timers"
	}
	return workload.FormatRange(s.Config.ElectionMin, s.Config.ElectionMax)
}

// TimeoutsAmong is like Timeouts, but adds the range that nodes with their own timers were offered if it
// distinguishes s from another setting. Such nodes may derive their timers from it.
func (s *ElectionSetting) TimeoutsAmong(all []ElectionSetting) string {
	offered := workload.FormatRange(s.Config.ElectionMin, s.Config.ElectionMax)
	for _, other := range all {
		differs := offered != workload.FormatRange(other.Config.ElectionMin, other.Config.ElectionMax)
		if differs && s.OwnTimers() && other.OwnTimers() {
			return s.Timeouts() + " (offered " + offered + ")"
		}
	}
	return s.Timeouts()
}

// OnlyFirstCommit reports whether the first commit is all that is known about the trials.
func (s *ElectionSetting) OnlyFirstCommit() bool {
	return s.Series != nil && s.Series.OnlyFirstCommit
}

// ElectionPhases are the distributions of the phases of an election.
type ElectionPhases struct {
	Detected    Phase `json:"detected"`     // the first live server timed out
	Elected     Phase `json:"elected"`      // the final leader won a majority
	Announced   Phase `json:"announced"`    // every live server had heard from that leader
	FirstCommit Phase `json:"first_commit"` // the first command after the election was acknowledged
}

// Phase is the distribution over all trials of the time to reach one phase. A statistic that depends
// on an abandoned trial is null, and AtLeast has its lower bound. A quantile is also null if fewer
// than ten trials lie above it.
type Phase struct {
	Mean      *float64 `json:"mean_ns"`
	P50       *int64   `json:"p50_ns"`
	P90       *int64   `json:"p90_ns"`
	P99       *int64   `json:"p99_ns"`
	P999      *int64   `json:"p99.9_ns"`
	Max       *int64   `json:"max_ns"`
	Quantiles []*int64 `json:"quantiles_ns"` // 101 values for q = 0, 0.01 ... 1: the value of rank ceil(q*n), or the minimum for q = 0

	// AtLeast is present if a trial was abandoned before the phase. Older files omit it.
	AtLeast *PhaseBounds `json:"at_least,omitempty"`
}

// PhaseBounds holds a lower bound for each statistic of a [Phase] that depends on an abandoned trial.
// Such a trial counts with the time it had waited. A field is nil if the Phase has the exact value or
// if there are too few trials.
type PhaseBounds struct {
	Min  *int64   `json:"min_ns,omitempty"`
	Mean *float64 `json:"mean_ns,omitempty"`
	P50  *int64   `json:"p50_ns,omitempty"`
	P90  *int64   `json:"p90_ns,omitempty"`
	P99  *int64   `json:"p99_ns,omitempty"`
	P999 *int64   `json:"p99.9_ns,omitempty"`
	Max  *int64   `json:"max_ns,omitempty"`
}

// ElectionRounds counts the terms or ballots with a campaign, until the final leader was elected or
// the trial ended.
type ElectionRounds struct {
	Mean float64 `json:"mean"`
	Max  int     `json:"max"`
}

// ElectionsSamples holds the raw value of each trial. A value is null if the trial was abandoned
// before that phase.
type ElectionsSamples struct {
	Detected    []*int64 `json:"detected_ns"`
	Elected     []*int64 `json:"elected_ns"`
	Announced   []*int64 `json:"announced_ns"`
	FirstCommit []*int64 `json:"first_commit_ns"`
	Rounds      []int    `json:"rounds"`
}

// Of returns the samples of the named phase: detected, elected, announced or first_commit.
func (s *ElectionsSamples) Of(phase string) []*int64 {
	switch phase {
	case "detected":
		return s.Detected
	case "elected":
		return s.Elected
	case "announced":
		return s.Announced
	case "first_commit":
		return s.FirstCommit
	}
	return nil
}

// Published is a published distribution of the time without a leader (the announced phase), and its
// comparison with the measured one.
type Published struct {
	Source    string   `json:"source"`
	Trials    int      `json:"trials"`
	Mean      float64  `json:"mean_ns"` // computed from Quantiles with the trapezoidal rule
	Quantiles []int64  `json:"quantiles_ns"`
	Gap       *float64 `json:"cdf_gap"`    // largest difference between the two CDFs; null if not compared
	GapLimit  *float64 `json:"gap_limit"`  // inclusive
	Median    *float64 `json:"median_off"` // relative difference: 0.06 means that the measured median is 6% higher
	MedLimit  *float64 `json:"median_limit"`
	Slow      *float64 `json:"slow_share"` // fraction of trials that took longer than Slower; null if not compared
	SlowLeast *float64 `json:"slow_least"`
	Slower    int64    `json:"slower_than_ns,omitempty"`
	OK        bool     `json:"ok"`
}
