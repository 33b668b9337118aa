package advise

import (
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	steadySeeds = 3    // runs of a failure that causes no election and takes no part in a verdict
	mostCases   = 1000 // the highest rate in runs with a failure, in commands per second

	crashSeeds    = result.MinElections // runs of each candidate with a crash
	latestFailure = 5 * time.Second     // the latest time at which a replica crashes or is cut off
)

// outageMetric decides how long a failure stops a candidate. It is that of the worst-served clients, because a cluster
// without a leader goes on serving the others.
const outageMetric = "downtime"

// caseMetrics measure how a failure affects clients.
var caseMetrics = []string{outageMetric, "unavailable", "read.unavailable", "write.unavailable", "response.p50", "response.p99"}

// targets says which replicas the failures of a protocol hit, and what the report calls them.
type targets struct {
	selector     string // selects the first replica in a fault
	first, other string // the names of the first replica and of the one closest to it
}

var (
	withLeader    = targets{selector: "leader", first: "leader", other: "closest follower"}
	withoutLeader = targets{selector: "node 1", first: "first replica", other: "its neighbor"}
)

// mainTargets returns the targets of the main protocol.
func (a *advisor) mainTargets() targets {
	if a.Main.Routing().HasLeader() {
		return withLeader
	}
	return withoutLeader
}

// failureTime returns when a replica crashes or is cut off. An election timeout spans several commits, so the cluster
// is in its steady state by then.
func (a *advisor) failureTime() time.Duration {
	return min(time.Duration(a.advice.Timers[a.advice.Timer].ElectionMin), latestFailure)
}

// fault returns the fault that applies a verb such as "crash" to the first replica.
func (a *advisor) fault(verb string, t targets) string {
	return verb + " " + t.selector + " at " + duration(a.failureTime())
}

// crashes starts to simulate a crash in the candidates whose outage matters to the answer. Those are the alternatives,
// whose verdicts depend on it, and the other options in the table. [advisor.cases] simulates the chosen place.
func (a *advisor) crashes() {
	shown := finding.ShownOptions(a.advice)
	isShown := func(usual *result.AdvisedRun) bool {
		return slices.ContainsFunc(shown, func(o finding.Option) bool { return o.Usual == usual })
	}
	crash := func(into *result.AdvisedRun, name string, layout []string, heartbeat int64, t targets) {
		settings := withTimers(layout, time.Duration(heartbeat), a.factor)
		a.failure(into, "simulating a crash with "+name, settings, a.fault("crash", t), seeds)
	}
	for i, p := range lists.Pointers(a.advice.Places) {
		if i == a.advice.Place {
			p.Crash = new(result.AdvisedRun)
		} else if isShown(&p.AdvisedRun) {
			p.Crash = new(result.AdvisedRun)
			crash(p.Crash, a.Main.Name, a.layouts[i], p.Heartbeat, a.mainTargets())
		}
	}
	for i, alt := range lists.Pointers(a.advice.Alternatives) {
		crash(&alt.Crash, alt.Protocol, a.alternativeLayouts[i], alt.Heartbeat, withoutLeader)
	}
	if r := a.advice.Rival; r != nil && isShown(&r.Response[1]) {
		r.Crash = new(result.AdvisedRun)
		crash(r.Crash, a.Rival.Name, a.rivalLayout(), a.recommended().Heartbeat, withLeader)
	}
}

// cases starts to measure what one failure of each kind costs.
func (a *advisor) cases() error {
	cfg, err := a.Config(a.chosen...)
	if err != nil {
		return err
	}
	follower := "node " + strconv.Itoa(closest(&cfg))
	extra := max(10*a.base.SyncLatency, 10*time.Millisecond)
	extra = min(extra, cfg.ElectionMin/4) // An election must remain possible.
	if a.base.SyncDistribution != nil {
		extra = extra.Round(time.Millisecond)
	}
	slower := duration(extra)
	t := a.mainTargets()
	a.advice.Failures = []result.AdvisedCase{
		{Name: "nothing fails"},
		{Name: t.first + " crashes", Fault: a.fault("crash", t), Leader: true},
		{Name: t.first + " is cut off", Fault: a.fault("isolate", t), Leader: true},
		{Name: t.first + "'s disk " + slower + " slower", Fault: "disk slow " + slower + " " + t.selector + " at 0s"},
		{Name: t.other + " crashes", Fault: "crash " + follower + " at 0s", Follower: true},
		{Name: t.other + " 100ms slower", Fault: "delay 50ms " + follower + " at 0s", Follower: true},
	}
	for _, c := range lists.Pointers(a.advice.Failures) {
		runs := steadySeeds
		if c.Leader {
			runs = seeds
		}
		a.failure(&c.AdvisedRun, "simulating: "+c.Name, a.chosen, c.Fault, runs)
	}
	if a.base.SyncLatency > 0 {
		a.advice.NoDisk = new(result.AdvisedRun)
		a.respond(a.advice.NoDisk, "measuring the effect of the disk", append(slices.Clone(a.chosen), "sync-latency", "0s")...)
	}
	return nil
}

// failure starts to run a cluster with the given settings and one fault, which may be empty. All candidates
// get the same duration. It is long enough that an outage rarely decides the median, even with the longest timeout.
func (a *advisor) failure(into *result.AdvisedRun, now string, settings []string, fault string, runs int) {
	var heartbeat int64
	for i := range a.advice.Places {
		heartbeat = max(heartbeat, a.advice.Places[i].Heartbeat)
	}
	for i := range a.advice.Alternatives {
		heartbeat = max(heartbeat, a.advice.Alternatives[i].Heartbeat)
	}
	longest := 2 * int64(factors[a.factor]) * heartbeat
	length := a.failureTime() + time.Duration(max(5*a.advice.Timers[a.advice.Timer].ElectionMax, 3*longest))
	if runs == steadySeeds { // In the other runs, the outage determines the p99.
		length = max(length, a.steady)
	}
	own := append(slices.Clone(settings), "duration", a.atLeast(tailSamples, length), "repeat", strconv.Itoa(runs))
	if a.base.Rate > mostCases {
		own = append(own, "rate", sweep.Rate.Round(mostCases).Text)
	}
	if fault != "" {
		own = append(own, "fault", fault)
	}
	a.run(into, now, caseMetrics, own...)
}

// closest is the follower closest to node 1, which leads.
func closest(cfg *bench.Config) int {
	m := cfg.World()
	if m == nil {
		return 2
	}
	trip := func(node int) smr.Time {
		leader, home := m.Of(1), m.Of(smr.NodeID(node))
		return m.OneWay(leader, home) + m.OneWay(home, leader)
	}
	best := 2
	for node := 3; node <= cfg.Nodes; node++ {
		if trip(node) < trip(best) {
			best = node
		}
	}
	return best
}

// names returns the main protocol and its rival, if there is one.
func (a *advisor) names() []string {
	if a.Rival == nil {
		return []string{a.Main.Name}
	}
	return []string{a.Main.Name, a.Rival.Name}
}

// rival starts to simulate the second protocol with a leader in the place that was chosen, without faults.
func (a *advisor) rival() {
	if a.Rival == nil {
		return
	}
	a.advice.Rival = new(result.AdvisedRival)
	heartbeat := time.Duration(a.recommended().Heartbeat)
	a.respond(&a.advice.Rival.Response[1], "simulating "+a.Rival.Name, withTimers(a.rivalLayout(), heartbeat, defaultFactor)...)
}

// rivalLayout returns the settings of the rival, without timers.
func (a *advisor) rivalLayout() []string { return slices.Concat(a.place, a.settingsOf(a.Rival)) }

// rangeSeeds give a range of outages that a further run misses with a probability of 2/(rangeSeeds+1), which is 5%.
const rangeSeeds = 39

// etcd starts to simulate the recommendation as etcd would run it, unless the other runs already do.
func (a *advisor) etcd() {
	settings := etcdSettings(&a.base)
	if a.Main.Name != "raft" || settings == nil {
		return
	}
	own := slices.Concat(a.chosen, settings)
	a.advice.Etcd = new(result.AdvisedEtcd)
	a.respond(&a.advice.Etcd.Usual, "predicting etcd", own...)
	a.failure(&a.advice.Etcd.Crash, "predicting a crash of etcd", own, a.fault("crash", withLeader), rangeSeeds)
}

// etcdSettings returns the settings that make a run of c behave as etcd would, or nil if it already does.
func etcdSettings(c *bench.Config) []string {
	var replaced []string
	if c.Operations().HasReads() && (c.ReadMode == smr.ReadLease || !c.ReadMode.OutsideLog()) {
		replaced = append(replaced, "read-mode", string(smr.ReadIndex), "max-clock-drift", "0%")
	}
	if c.BatchWait > 0 {
		replaced = append(replaced, "batch-wait", "0s")
	}
	if c.Pipeline > 0 {
		replaced = append(replaced, "pipeline", "0")
	}
	syncsDiffer := c.Like == "" && c.SyncsTakeTime()
	if replaced == nil && !syncsDiffer {
		return nil
	}
	return append([]string{"like", config.LikeEtcd}, replaced...)
}
