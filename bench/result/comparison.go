package result

import (
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
)

// ComparisonSchema names the format of [Comparison].
const ComparisonSchema = "consbench.comparison/v1"

// ComparisonRules is the current value of [Comparison.Rules]. It rises with each change to the verdicts or the figures
// that follow from the same samples. A report judges the samples of an older file again.
const ComparisonRules = 6

// Comparison is the result of consbench compare: the runs of each side and the statistical
// comparison of the sides.
type Comparison struct {
	Schema      string       `json:"schema"`
	Started     string       `json:"started"`
	Environment Environment  `json:"environment"`
	Exact       bool         `json:"exact"`                 // simulated, so free of measurement noise
	Interrupted bool         `json:"interrupted,omitempty"` // ended early by a signal
	Pairs       int          `json:"pairs"`                 // planned pairs of runs; in simulation, the number of seeds
	Confidence  float64      `json:"confidence"`            // confidence level of each interval, and of all verdicts in a table jointly
	Power       float64      `json:"power"`                 // statistical power used for Line.Visible and Line.Needed
	Tolerance   float64      `json:"tolerance"`             // relative changes up to this size count as the same
	Looks       int          `json:"looks,omitempty"`       // the planned checks of a sequential comparison, which share the significance level
	Rules       int          `json:"rules,omitempty"`       // version of the rules that gave the verdicts; see [ComparisonRules]
	Sides       []Side       `json:"sides"`
	Differences []Difference `json:"differences"`
	Against     []Against    `json:"against"` // each later side compared with the first
	Notes       []string     `json:"notes"`
	Rerun       []string     `json:"rerun,omitempty"` // command that repeats it, split into parts that must not be wrapped

	RunWarnings []CountedWarning `json:"run_warnings,omitempty"`

	// Metrics lists the metrics that the user asked for. They count as key metrics, and the report is about them.
	Metrics []string `json:"metrics,omitempty"`

	// Matched is the command that gives all sides the settings of the saved one. It is set if a side has dropped any.
	Matched []string `json:"matched,omitempty"`

	// Scenarios is set if the sides were compared in several scenarios. The samples and verdicts are then in its rows,
	// and Sides has only the names, the counts of runs and the configurations in the first scenario.
	Scenarios []ScenarioRow `json:"scenarios,omitempty"`
}

// SideName returns the name of side i, with its letter if another side has the same name. It leaves out
// [Comparison.SharedSource].
func (c *Comparison) SideName(i int) string {
	name := c.Sides[i].Name
	if lists.Count(c.Sides, func(s Side) bool { return s.Name == name }) > 1 {
		name += " (" + Letter(i) + ")"
	}
	if source := c.SharedSource(); source != "" {
		return strings.TrimPrefix(strings.TrimPrefix(name, source+":"), "protocol=")
	}
	return name
}

// HasRegionalOutage reports whether a region lost service alone in a run of c. The longest gaps of the whole cluster do not
// show that, so the downtime takes their place in the answer.
func (c *Comparison) HasRegionalOutage() bool {
	return slices.ContainsFunc(c.Sides, func(s Side) bool {
		return slices.ContainsFunc(s.Samples, func(s Sample) bool { return s.RegionalOutage })
	})
}

// WholePairs returns the number of pairs before the first one with [Sample.FailoverOnly], or 0 if there is none.
func (c *Comparison) WholePairs() int {
	for i := range c.Sides {
		if s := lists.Find(c.Sides[i].Samples, func(s Sample) bool { return s.FailoverOnly }); s != nil {
			return s.Pair
		}
	}
	return 0
}

// SharedSource returns the scenario or file that the names of all sides start with, as in leader-crash:raft and
// leader-crash:epaxos. It returns "" if there is none.
func (c *Comparison) SharedSource() string {
	sources := lists.Distinct(c.Sides, func(s Side) string {
		at := max(strings.Index(s.Name, ":"+s.Protocol), strings.Index(s.Name, ":protocol="+s.Protocol))
		if at < 0 || s.Protocol == "" || s.Name[:at] == s.Protocol { // exec:exec=./node has no source
			return ""
		}
		return s.Name[:at]
	})
	if len(sources) != 1 {
		return ""
	}
	return sources[0]
}

// Side is one side of a comparison: a protocol with its settings, or a result file.
type Side struct {
	Name     string       `json:"name"` // as typed
	File     string       `json:"file,omitempty"`
	Protocol string       `json:"protocol"`
	Network  string       `json:"network"`
	Config   config.Saved `json:"config"`
	Setup    []string     `json:"setup,omitempty"`   // as in [Run]
	Nearest  bool         `json:"nearest,omitempty"` // as in [Run]

	Forwards bool `json:"forwards,omitempty"` // commands were answered through a follower in one of its runs

	ClientRouting ClientRouting `json:"client_routing,omitempty"` // as in [Run]
	Capacity      *Capacity     `json:"capacity,omitempty"`       // as in [Run]

	Definitions int      `json:"definitions,omitempty"` // version of the metric definitions, as in [Environment]
	Good        int      `json:"good"`                  // this and the next four count runs (for elections, settings) by status
	Incorrect   int      `json:"incorrect"`
	Undecided   int      `json:"undecided,omitempty"`
	Failed      int      `json:"failed"`
	Interrupted int      `json:"interrupted"`
	Trials      int      `json:"trials,omitempty"` // election trials over all settings
	Samples     []Sample `json:"samples"`

	NoConflicts bool `json:"no_conflicts,omitempty"` // its runs had [WarnNoConflicts]

	// Dropped lists the flags of the first saved side that this side lacks, although the user did not change them.
	Dropped []string `json:"dropped,omitempty"`

	// Histograms holds the latencies of all good runs together, encoded like [Latency.HDR]. Its keys are
	// response, or read and write.
	Histograms map[string]string `json:"histograms,omitempty"`
}

// DropsFaults reports whether s ran without the faults of a saved side; see [Side.Dropped].
func (s *Side) DropsFaults() bool {
	return slices.ContainsFunc(s.Dropped, func(flag string) bool { return strings.HasPrefix(flag, "--fault ") })
}

// Failovers returns the number of elections that faults caused in the good runs of s.
func (s *Side) Failovers() int {
	return lists.SumOf(s.Samples, func(s Sample) int { return s.Caused })
}

// Overloaded returns the number of good runs of s that were not in a steady state.
func (s *Side) Overloaded() int {
	return lists.Count(s.Samples, func(s Sample) bool { return s.Status == Good && s.state().Unsteady() })
}

// SkippedFaults returns how many of the faults that were scheduled for the good runs of s were not injected.
func (s *Side) SkippedFaults() (skipped, scheduled int) {
	for i := range s.Samples {
		skipped += s.Samples[i].SkippedFaults
		scheduled += s.Samples[i].SkippedFaults + s.Samples[i].Faults
	}
	return skipped, scheduled
}

// StallEvidence starts the [Sample.Overload] of a run that ended in a long outage. Such a run is not in a steady
// state, but nothing shows that its load was the cause.
const StallEvidence = "no response in the last "

// Stalled is the word with which reports mark such runs.
const Stalled = "stalled"

// SetState stores the state of the run of s with its evidence, which is empty for [StateSteady].
func (s *Sample) SetState(state State, evidence string) {
	s.State, s.Overload, s.Stalled = state, evidence, state == StateStalled
}

func (s *Sample) state() State { return stateOf(s.State, s.Stalled, s.Overload) }

// HasStalled reports whether the run of s had [StateStalled].
func (s *Sample) HasStalled() bool { return s.state() == StateStalled }

// IsOverloaded reports whether the run of s had [StateOverloaded].
func (s *Sample) IsOverloaded() bool { return s.state() == StateOverloaded }

// MostlyStalled reports whether most of the runs that [Side.Overloaded] counts ended in a long outage.
func (s *Side) MostlyStalled() bool {
	stalled := lists.Count(s.Samples, func(s Sample) bool { return s.Status == Good && s.HasStalled() })
	return 2*stalled > s.Overloaded()
}

// LeaderHits returns the number of runs of s in which a fault hit the leader, and the number of runs for which
// that is known.
func (s *Side) LeaderHits() (hits, runs int) {
	known := lists.Filter(s.Samples, func(s Sample) bool { return s.HitLeader != nil })
	return lists.Count(known, func(s Sample) bool { return *s.HitLeader }), len(known)
}

// Clustered reports whether a fault hit the leader in some runs of s but not in others.
func (s *Side) Clustered() bool {
	hits, runs := s.LeaderHits()
	return hits > 0 && hits < runs
}

// Unsteady reports whether so many runs of s were overloaded that its latencies are not ranked. Live figures are
// medians, so that takes most runs. Simulated figures are means, so several seeds are enough if they are more
// than a tenth.
func (s *Side) Unsteady(simulated bool) bool {
	n := s.Overloaded()
	return 2*n > s.Good || simulated && n > 1 && 10*n > s.Good
}

// Hides reports whether a run of s has an aspect in [Run.Hidden].
func (s *Side) Hides(a Aspect) bool {
	return slices.ContainsFunc(s.Samples, func(s Sample) bool { return s.Hidden.Has(a) })
}

// GoodPairs returns the pairs in which both a and b have a good run.
func GoodPairs(a, b *Side) (pairs [][2]*Sample) {
	partner := map[int]*Sample{}
	for i := range b.Samples {
		if s := &b.Samples[i]; s.Status == Good {
			partner[s.Pair] = s
		}
	}
	for i := range a.Samples {
		if s := &a.Samples[i]; s.Status == Good && partner[s.Pair] != nil {
			pairs = append(pairs, [2]*Sample{s, partner[s.Pair]})
			delete(partner, s.Pair)
		}
	}
	return pairs
}

// Letter returns the label of side i, counted from 0, in notes and tables. The labels are A to Z,
// then 27, 28 and so on.
func Letter(i int) string {
	if i < 26 {
		return string(rune('A' + i))
	}
	return strconv.Itoa(i + 1)
}

// Values of [Sample.Status]. Only good samples are compared.
const (
	Good       = "good"
	Incorrect  = "incorrect"
	Undecided  = "undecided"
	Failed     = "failed"
	Unfinished = "interrupted"
)

// Disturbed returns how many runs shared the CPUs with other busy programs, and the total number of
// runs on all sides.
func (c *Comparison) Disturbed() (disturbed, runs int) {
	for i := range c.Sides {
		runs += len(c.Sides[i].Samples)
		disturbed += lists.Count(c.Sides[i].Samples, func(s Sample) bool { return s.Disturbed })
	}
	return disturbed, runs
}

// Sample is one run of a side.
type Sample struct {
	Pair      int                `json:"pair"` // -1 for a warm-up run, which is listed only if it was not good
	Seed      uint64             `json:"seed"`
	Status    string             `json:"status"`
	Detail    string             `json:"detail,omitempty"`    // what was wrong
	Aborted   bool               `json:"aborted,omitempty"`   // the load was stopped early to protect an external cluster
	Unhealthy string             `json:"unhealthy,omitempty"` // how the run left an external cluster unhealthy, and how to repair it
	Disturbed bool               `json:"disturbed,omitempty"` // other programs kept CPUs busy during the run
	Values    map[string]float64 `json:"values,omitempty"`    // by metric, in its unit; unknown ones are absent
	AtLeast   []string           `json:"at_least,omitempty"`  // the metrics whose value is only a lower bound
	Elections map[string][]int64 `json:"elections,omitempty"` // by metric, one value per election caused by a fault
	Never     map[string]int     `json:"never,omitempty"`     // by metric, the number of elections without a value
	Waited    map[string][]int64 `json:"waited,omitempty"`    // by metric, a lower bound for each election without a value, if one is known
	Faults    int                `json:"faults"`              // faults injected
	Caused    int                `json:"elections_caused"`    // elections caused by faults

	SkippedFaults int `json:"skipped_faults,omitempty"` // scheduled faults that were not injected; older files lack it

	State    State  `json:"state,omitempty"`    // as in [Run]; only a good run has one
	Overload string `json:"overload,omitempty"` // the evidence that the run was overloaded or stalled
	Stalled  bool   `json:"stalled,omitempty"`  // State is [StateStalled]; for programs that are older than State

	// These are as in [Run]. For an older file, [Upgrade] estimates OrdinaryGap, and LongestOutage is 0.
	OrdinaryGap   int64 `json:"ordinary_gap_ns,omitempty"`
	LongestOutage int64 `json:"longest_outage_ns,omitempty"`

	RegionalOutage bool `json:"regional_outage,omitempty"` // one region lost service while others did not

	// These say why the downtime understates the effect of the faults.
	LongestUncounted int64 `json:"longest_uncounted_ns,omitempty"` // as in [Downtime]
	LoadHidOutage    bool  `json:"load_hid_outage,omitempty"`      // the quorum was lost well before any client was waiting

	UntilHealed bool `json:"until_healed,omitempty"` // an outage ended only when its fault did

	// FailoverOnly marks a run of a table that could end soon after its failover. It has only the longest outage and the
	// times of its failovers.
	FailoverOnly bool `json:"failover_only,omitempty"`

	Warnings     []string      `json:"warnings,omitempty"`      // as in [Run]
	WarningCodes []WarningCode `json:"warning_codes,omitempty"` // the code of each warning
	Findings     []Finding     `json:"findings,omitempty"`      // as in [Run], except what Overload states

	// HitLeader says whether a fault targeted a leader or caused an election. It is nil if the run had no
	// fault or no known leader, and in older files.
	HitLeader *bool `json:"hit_leader,omitempty"`

	Parts      *Parts      `json:"parts_ns,omitempty"`   // as in [Run]
	Hidden     Aspects     `json:"hidden,omitempty"`     // as in [Run]
	Bottleneck *Bottleneck `json:"bottleneck,omitempty"` // only for a good run with a cost model
	Limit      *Bottleneck `json:"limit,omitempty"`      // as in [Run]; only for a good run

	// Only a run with a topology has these fields.
	Leaders []uint32       `json:"leaders,omitempty"` // the node that won each election, in order
	Regions []RegionSample `json:"regions,omitempty"`

	// EmptySnapshot is set if a replica caught up by a snapshot without state; see [LagRecovery.Stateless].
	EmptySnapshot bool `json:"empty_snapshot,omitempty"`
}

// RegionStatistics are the statistics of the response time that a [RegionSample] holds.
var RegionStatistics = []string{"p50", "p99", "mean"}

// RegionSample holds the response times of the clients in one region during one run.
type RegionSample struct {
	Name    string             `json:"name"`
	Values  map[string]float64 `json:"values"`             // by statistic, such as p99 or read.p99, in nanoseconds; unknown ones are absent
	AtLeast []string           `json:"at_least,omitempty"` // the statistics whose value is only a lower bound
}

// Winners returns the node that won each election of the run, in order.
func (r *Run) Winners() (nodes []uint32) {
	for i := range r.Elections {
		if e := &r.Elections[i]; e.Leader != 0 && e.Elected != nil {
			nodes = append(nodes, e.Leader)
		}
	}
	return nodes
}

// OutageTails are the metrics that a comparison shows and tests in addition to the key metrics, if
// it has enough failovers.
var OutageTails = []string{"election.unavailable.p90", "election.unavailable.p99"}

// Difference is a setting whose value differs between the sides.
type Difference struct {
	Option string   `json:"option"` // name of the flag
	Values []string `json:"values"` // by side
}

// Against is the comparison of two sides.
type Against struct {
	Base  int    `json:"base"`  // index of side A
	Side  int    `json:"side"`  // index of side B
	Pairs int    `json:"pairs"` // pairs with a good run on both sides; for elections, trials
	Lines []Line `json:"metrics"`

	Regions  []Line   `json:"regions,omitempty"`  // the latencies of each client region, if there are several
	Workload []string `json:"workload,omitempty"` // the settings that make the workloads of the two sides differ

	Setting string `json:"setting,omitempty"` // for elections: the range of election timeouts

	BaseName ConfigName `json:"base_name,omitempty"` // for elections: the setting of side A
	SideName ConfigName `json:"side_name,omitempty"` // for elections: the setting of side B
}

// Values of [Line.Verdict] in addition to the statistical verdicts "better", "worse", "same",
// "different" and "cannot tell".
const (
	OfferedRate   = "offered rate"   // throughput was determined by the offered rate, not by capacity
	Redefined     = "redefined"      // the sides use different definitions of the metric
	NotComparable = "not comparable" // the sides measure different parts of a command's path, or only one uses pipes and JSON
	OneSided      = "one side"       // only one side has the metric
	Reweighted    = "reweighted"     // the regions' shares of a closed loop differ, so only the regions' own latencies are ranked
	OtherWorkload = "other workload" // the sides were given different workloads
	Overloaded    = "overloaded"     // a side was not in a steady state, so the figure depends on the length of its runs
	Invalid       = "invalid"        // too few pairs are free of warnings with [SeverityInvalidates]
	NotRanked     = "not ranked"     // the load, and not the cluster, limited the lower throughput
)

// Values of [Line.Lacks] that do not vary.
const (
	LacksSamples    = "few samples"   // too few commands or failovers for the percentile
	LacksSeeds      = "few seeds"     // a random simulation ran with too few seeds for a confidence interval
	LacksPrecision  = "search margin" // the searches of --clients max can explain the difference
	LacksLowerBound = "lower bound"   // a value is only a lower bound
	LacksOneCluster = "two clusters"  // see [Middle.Clusters]
)

// Line compares one metric between two sides. Ratio is B divided by A, and Low and High are its
// confidence interval. Undefined values are null, such as a ratio to zero or the interval for too
// few pairs.
type Line struct {
	Metric   string   `json:"metric"`
	Region   string   `json:"region,omitempty"` // only in [Against.Regions]
	Method   string   `json:"method,omitempty"` // exact, signed-rank, paired-t, mann-whitney, bootstrap, regions or none
	A        Middle   `json:"a"`
	B        Middle   `json:"b"`
	Ratio    *float64 `json:"ratio"`
	Low      *float64 `json:"low"`
	High     *float64 `json:"high"`
	P        *float64 `json:"p,omitempty"`          // p-value
	Adjusted *float64 `json:"p_adjusted,omitempty"` // p-value adjusted for all metrics in the table; the verdict is based on it
	Visible  *float64 `json:"visible"`              // smallest relative change that would have been detected
	Verdict  string   `json:"verdict"`              // B relative to A
	Lacks    string   `json:"lacks,omitempty"`      // what is missing to reach a verdict
	Needed   int      `json:"needed,omitempty"`     // estimated number of pairs needed for a verdict

	// Within is the largest difference that a line without a verdict has not ruled out. With 0.08, neither side's figure
	// is more than 8% above the other's. In a table, it allows for the number of scenarios.
	Within *float64 `json:"within,omitempty"`

	// MeanA and MeanB are set if Ratio is the ratio of the sides' means. Older files lack Arithmetic. They have
	// geometric means, or arithmetic means if a value is 0.
	MeanA      *float64 `json:"mean_a,omitempty"`
	MeanB      *float64 `json:"mean_b,omitempty"`
	Arithmetic bool     `json:"arithmetic,omitempty"`

	// OrdinaryGap is the highest [Sample.OrdinaryGap] of the compared runs. Only the lines of gaps have it.
	OrdinaryGap int64 `json:"ordinary_gap_ns,omitempty"`

	// AllMessages is the ratio by which this difference alone changes the messages of all kinds. It is set for
	// heartbeats and catch-up messages, if their difference is significant and changes that total by 5% or more.
	AllMessages *float64 `json:"all_messages_ratio,omitempty"`
	// TotalMessages is the ratio of the sums of messages/commit, heartbeats/commit and catch_up/commit. It accompanies
	// AllMessages, except in older files.
	TotalMessages *float64 `json:"total_messages_ratio,omitempty"`
}

// Is reports whether l has the verdict v. A line that was not judged, such as one that is [OneSided], has none of them.
func (l *Line) Is(v stat.Verdict) bool { return l.Verdict == v.String() }

// Ranked reports whether the verdict of l is "better" or "worse".
func (l *Line) Ranked() bool { return l.Is(stat.Better) || l.Is(stat.Worse) }

// Middle holds the median and quartiles of one side's values over its runs or elections.
type Middle struct {
	Count  int     `json:"count"`
	Q1     float64 `json:"q1"`
	Median float64 `json:"median"`
	Q3     float64 `json:"q3"`

	AtLeast bool `json:"at_least,omitempty"` // Median, or the mean if the line has one, is only a lower bound

	// Clusters is set if a percentile takes one of two distant values in each run, because it lies between the fast and
	// the slow commands. It holds those values. Reports show them instead of a figure between them, which no command took.
	Clusters [2]float64 `json:"clusters,omitzero"`

	Overloaded bool `json:"overloaded,omitempty"` // this side is a reason for the verdict [Overloaded]
	Stalled    bool `json:"stalled,omitempty"`    // this side stalled, so the line has no ratio; see [Side.MostlyStalled]
}

// HasClusters reports whether m has [Middle.Clusters].
func (m Middle) HasClusters() bool { return m.Clusters[1] > 0 }
