package values

import (
	"cmp"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ofRun reads a figure from a run.
type ofRun func(*result.Run) (f Figure, known bool)

// exactOfRun reads a value that is neither rounded nor a lower bound.
type exactOfRun func(*result.Run) (value float64, known bool)

// ofRuns says how a run has each metric.
var ofRuns = func() map[string]ofRun {
	exactly := map[string]exactOfRun{
		"throughput": func(r *result.Run) (float64, bool) { return r.Throughput, true },
		"goodput":    func(r *result.Run) (float64, bool) { return r.Goodput, true },
		"floor":      func(r *result.Run) (float64, bool) { return r.Copying, r.Copying > 0 },

		"offered":      count(func(c *result.Commands) uint64 { return c.Offered }),
		"acknowledged": count(func(c *result.Commands) uint64 { return c.Acknowledged }),
		"refused":      count(func(c *result.Commands) uint64 { return c.Refused }),
		"timed_out":    count(func(c *result.Commands) uint64 { return c.TimedOut }),
		"unknown":      count(func(c *result.Commands) uint64 { return c.Unknown }),
		"late":         count(func(c *result.Commands) uint64 { return c.Late }),
		"retried":      count(func(c *result.Commands) uint64 { return c.Retried }),
		"duplicates":   internal(count(func(c *result.Commands) uint64 { return c.Duplicates })),

		"messages/commit":   counted(func(p *result.PerCommit) float64 { return p.Messages }),
		"heartbeats/commit": counted(func(p *result.PerCommit) float64 { return p.Heartbeats }),
		"catch_up/commit":   counted(func(p *result.PerCommit) float64 { return p.CatchUp }),
		"wire_bytes/commit": wireBytes(perCommit(func(p *result.PerCommit) float64 { return p.WireBytes })),
		"log_bytes/commit":  internal(counted(func(p *result.PerCommit) float64 { return p.LogBytes })),
		"fsyncs/commit":     syncs(perCommit(func(p *result.PerCommit) float64 { return p.Fsyncs })),
		"allocs/commit":     internal(perCommit(func(p *result.PerCommit) float64 { return p.Allocs })),
		"cpu/commit":        cpuTime(perCommit(func(p *result.PerCommit) float64 { return p.CPU })),
		"commands/entry":    commandsPerEntry,
		"fast_path":         fastPath,
		"tcp.retransmitted": ofTCP((*result.TCP).RetransmittedShare),
		"tcp.limited":       ofTCP((*result.TCP).Limited),

		"messages/op":   observed(perOperation(func(p *result.PerOperation) float64 { return p.Messages })),
		"wire_bytes/op": wireBytes(perOperation(func(p *result.PerOperation) float64 { return p.WireBytes })),
		"log_bytes/op":  internal(observed(perOperation(func(p *result.PerOperation) float64 { return p.LogBytes }))),
		"fsyncs/op":     syncs(perOperation(func(p *result.PerOperation) float64 { return p.Fsyncs })),
		"allocs/op":     internal(perOperation(func(p *result.PerOperation) float64 { return p.Allocs })),
		"cpu/op":        cpuTime(perOperation(func(p *result.PerOperation) float64 { return p.CPU })),
		"stale_reads":   staleReads,

		"cross_region_bytes/op": crossRegionBytes,

		"heap.live":     heapLive,
		"heap.growth":   heapGrowth,
		"node_cpu/op":   nodeCPU,
		"node_peak_rss": nodePeakRSS,

		"instructions/commit": func(r *result.Run) (float64, bool) { return r.Instructions, r.Instructions > 0 },

		"throughput/floor": func(r *result.Run) (float64, bool) { return r.Throughput / r.Copying, r.Copying > 0 },

		"commands/sync": perSync(func(s *result.Storage) float64 { return s.Commands }),
		"records/sync":  perSync(func(s *result.Storage) float64 { return s.Records.Mean }),
		"bytes/sync":    perSync(func(s *result.Storage) float64 { return s.Bytes.Mean }),

		"recovery":       recovery(func(took stat.Summary, _ uint64) float64 { return took.Median }),
		"recovery.max":   recovery(func(took stat.Summary, _ uint64) float64 { return took.Max }),
		"recovery.bytes": recovery(func(took stat.Summary, bytes uint64) float64 { return float64(bytes) / float64(took.Count) }),

		"needless_elections": needless,
		"leader_changes":     leaderChanges,
		"leader.away":        leaderAway,
		"operation.not_done": operationsNotDone,
	}
	m := map[string]ofRun{
		"restart.catch_up": restartCatchUp, "quorum.recovery": quorumRecovery, "unavailable": unavailable, "downtime": downtime,
		"availability": availability, "end.leaders": leadersAtEnd, "end.missing": missingAtEnd,
		"lost.writes": lostWrites, "lost.window": lostWindow, "connect.unavailable": connectUnavailable,
	}
	for name, read := range exactly {
		m[name] = func(r *result.Run) (Figure, bool) { return exact(read(r)) }
	}
	latency(m, "response")
	latency(m, "service")
	for _, h := range measure.Histograms {
		if h.Doc != "" {
			latency(m, h.Name)
		}
	}
	for _, c := range measure.Counters {
		if c.Doc != "" {
			m[c.Name] = func(r *result.Run) (Figure, bool) {
				n, known := r.Counters[c.Name]
				return exact(float64(n), known)
			}
		}
	}
	operations(m, "read", func(r *result.Run) *result.Kind { return r.Reads })
	operations(m, "write", func(r *result.Run) *result.Kind { return r.Writes })
	ofWrites := m["write.unavailable"]
	m["write.unavailable"] = func(r *result.Run) (Figure, bool) {
		if o := r.WriteOutage; o != nil {
			return Figure{Value: float64(o.Unavailable), AtLeast: o.UnavailableAtLeast}, r.Commands.Offered > 0
		}
		return ofWrites(r)
	}
	for _, statistic := range statistics {
		m["staleness."+statistic] = staleness(statistic)
	}
	for _, phase := range []string{"detected", "elected", "announced", "first_commit", "unavailable"} {
		spread(m, "election."+phase)
	}
	for name, read := range ofOperations {
		m[name] = worstOperation(read)
	}
	m["election.rounds"] = summary("election.rounds", 0, Mean)
	addGroups(m)
	addLag(m)
	return m
}()

// ofElections maps each metric of single elections to its figure for each election that a fault
// caused. A figure is nil if the phase was not observed.
var ofElections = map[string]func(*result.Run) []*Figure{
	"election.detected":     sinceFault(0),
	"election.elected":      sinceFault(1),
	"election.announced":    sinceFault(2),
	"election.first_commit": sinceFault(3),
	"election.unavailable":  outages,
	"election.rounds": caused(func(_ *result.Run, e *result.Election) *Figure {
		return &Figure{Value: float64(e.Rounds), AtLeast: e.Until != nil && e.Elected == nil}
	}),
}

func downtime(r *result.Run) (Figure, bool) {
	if r.Downtime == nil {
		return Figure{}, false
	}
	return Figure{Value: float64(r.Downtime.Total), AtLeast: r.Downtime.AtLeast}, true
}

func availability(r *result.Run) (Figure, bool) {
	share, known := orUnknown(r.Availability)
	return Figure{Value: share, AtLeast: r.AvailabilityAtLeast}, known
}

// unavailable is the longest outage. It is unknown if no command was offered.
func unavailable(r *result.Run) (Figure, bool) {
	return Figure{Value: float64(r.Unavailable), AtLeast: r.UnavailableAtLeast}, r.Commands.Offered > 0
}

// needless returns the number of elections per hour that replaced a leader without a fault or an
// operation.
func needless(r *result.Run) (float64, bool) {
	n, known := NeedlessElections(r)
	return float64(n) / time.Duration(r.Measured).Hours(), known
}

func leaderChanges(r *result.Run) (float64, bool) {
	return float64(lists.Count(r.Elections, replacedLeader)), recordsElections(r) && r.Groups == nil
}

// replacedLeader reports whether an election ended within the measured period, and was not the cluster's first.
func replacedLeader(e result.Election) bool { return !e.Initial && e.Elected != nil && *e.Elected >= 0 }

func recordsElections(r *result.Run) bool {
	return r.Measured > 0 && r.Routing().HasLeader() && !r.Opaque && r.Covers(result.AspectElections)
}

// NeedlessElections counts the elections that replaced a leader without a fault or an operation.
func NeedlessElections(r *result.Run) (n int, known bool) {
	n = lists.Count(r.Elections, func(e result.Election) bool {
		return e.Crash == nil && e.Operation == nil && replacedLeader(e)
	})
	if r.Groups != nil {
		n = r.Groups.NeedlessElections
	}
	return n, recordsElections(r)
}

func count(read func(*result.Commands) uint64) exactOfRun {
	return func(r *result.Run) (float64, bool) { return float64(read(&r.Commands)), true }
}

func perCommit(read func(*result.PerCommit) float64) exactOfRun {
	return func(r *result.Run) (float64, bool) { return read(&r.PerCommit), r.Totals.Commits > 0 }
}

func perOperation(read func(*result.PerOperation) float64) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		if r.PerOperation == nil {
			return 0, false
		}
		return read(r.PerOperation), true
	}
}

func crossRegionBytes(r *result.Run) (float64, bool) {
	c := r.CrossRegion
	if c == nil || r.Commands.Acknowledged == 0 {
		return 0, false
	}
	return (float64(c.ReplicaBytes) + float64(c.ClientBytes)) / float64(r.Commands.Acknowledged), true
}

func heapLive(r *result.Run) (float64, bool) {
	if r.Heap == nil {
		return 0, false
	}
	return float64(r.Heap.Live), true
}

func heapGrowth(r *result.Run) (float64, bool) {
	if r.Heap == nil || r.Heap.Operations == 0 {
		return 0, false
	}
	return float64(r.Heap.Growth) / float64(r.Heap.Operations), true
}

func nodeCPU(r *result.Run) (float64, bool) {
	if r.NodeUsage == nil {
		return 0, false
	}
	return orUnknown(r.NodeUsage.CPUPerOperation)
}

func nodePeakRSS(r *result.Run) (float64, bool) {
	if r.NodeUsage == nil {
		return 0, false
	}
	return float64(r.NodeUsage.PeakRSS), true
}

func staleReads(r *result.Run) (float64, bool) {
	if r.Staleness == nil || r.Staleness.Age.Count == 0 {
		return 0, false
	}
	return float64(r.Staleness.Stale) / float64(r.Staleness.Age.Count), true
}

// staleness reads a statistic of the age of reads. If any age is a lower bound, so is every statistic
// that stale reads affect.
func staleness(statistic string) ofRun {
	return func(r *result.Run) (Figure, bool) {
		if r.Staleness == nil {
			return Figure{}, false
		}
		f, known := OfLatency(&r.Staleness.Age, statistic)
		f.AtLeast = r.Staleness.AtLeast > 0 && f.Value > 0
		return f, known
	}
}

func counted(read func(*result.PerCommit) float64) exactOfRun { return observed(perCommit(read)) }

// observed is a cost that a third-party library does not report.
func observed(cost exactOfRun) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		v, known := cost(r)
		return v, known && !r.Opaque
	}
}

// wireBytes is a number of bytes sent. The proxy of --exec counts them, although it cannot count messages.
func wireBytes(read exactOfRun) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		if r.Router != nil && r.Router.Proxied {
			return read(r)
		}
		return observed(read)(r)
	}
}

// internal is a value that only the inside of a replica shows.
func internal(read exactOfRun) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		v, known := read(r)
		return v, known && !r.Hidden.Has(result.AspectInternals) // External clusters have always reported their zeros.
	}
}

// cpuTime is a CPU time of this process, which is stored as 0 if it could not be measured.
func cpuTime(read exactOfRun) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		v, known := internal(read)(r)
		return v, known && v > 0
	}
}

// syncs is a number of syncs. A replica that hides its internals may sync without reporting it.
func syncs(read exactOfRun) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		if !r.Covers(result.AspectInternals) && r.Totals.Fsyncs > 0 {
			return read(r)
		}
		return internal(observed(read))(r)
	}
}

func ofTCP(read func(*result.TCP) float64) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		if r.TCP == nil {
			return 0, false
		}
		return read(r.TCP), true
	}
}

func fastPath(r *result.Run) (float64, bool) {
	d := r.Decisions
	if d == nil || d.Fast == 0 && d.Slow == 0 {
		return 0, false
	}
	return float64(d.Fast) / (float64(d.Fast) + float64(d.Slow)), true
}

func commandsPerEntry(r *result.Run) (float64, bool) {
	if d := r.Decisions; d != nil && d.Entries > 0 { // The log can consist mostly of skipped slots.
		return float64(d.Commands) / float64(d.Entries), true
	}
	if r.Totals.Entries == 0 {
		return 0, false
	}
	return float64(r.Totals.Commits) / float64(r.Totals.Entries), true
}

func perSync(read func(*result.Storage) float64) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		if r.Storage == nil || r.Storage.Sync.Count == 0 {
			return 0, false
		}
		return read(r.Storage), true
	}
}

func recovery(read func(took stat.Summary, bytes uint64) float64) exactOfRun {
	return func(r *result.Run) (float64, bool) {
		took, bytes := Recoveries(r)
		if r.Storage == nil || took.Count == 0 {
			return 0, false
		}
		return read(took, bytes), true
	}
}

// restartCatchUp is the longest time that a restarted replica took to catch up.
func restartCatchUp(r *result.Run) (longest Figure, known bool) {
	for _, c := range r.Totals.Recoveries {
		longest.Value = max(longest.Value, float64(c.CatchUp))
		longest.AtLeast = longest.AtLeast || c.CatchUpAtLeast
	}
	return longest, longest.Value > 0
}

// quorumRecovery is the longest time that clients still waited after a quorum had returned.
func quorumRecovery(r *result.Run) (longest Figure, known bool) {
	for _, f := range r.Faults {
		if f.QuorumRecovery != nil {
			known = true
			longest.Value = max(longest.Value, float64(*f.QuorumRecovery))
			longest.AtLeast = longest.AtLeast || f.QuorumRecoveryAtLeast
		}
	}
	return longest, known
}

// Recoveries returns how long restarted replicas read their logs, in nanoseconds, and how many
// bytes they read together.
func Recoveries(r *result.Run) (took stat.Summary, bytes uint64) {
	var all []float64
	for _, c := range r.Totals.Recoveries {
		all = append(all, float64(c.Took))
		bytes += c.Bytes
	}
	return stat.Summarize(all), bytes
}

// statistics are the statistics of a distribution of latencies.
var statistics = []string{"min", "mean", "p50", "p90", "p95", "p99", "p99.9", "p99.99", "max"}

// latency adds the metrics of a distribution of latencies.
func latency(m map[string]ofRun, name string) {
	for _, statistic := range statistics {
		m[name+"."+statistic] = latencyStatistic(name, statistic)
	}
}

func latencyStatistic(name, statistic string) ofRun {
	return func(r *result.Run) (Figure, bool) {
		return OfLatency(cmp.Or(r.NamedLatency(name), new(result.Latency)), statistic)
	}
}

// operations adds the metrics of reads or writes. of returns nil if a run does not have them.
func operations(m map[string]ofRun, name string, of func(*result.Run) *result.Kind) {
	latency(m, name)
	for suffix, read := range map[string]func(*result.Kind) (Figure, bool){
		"throughput":   func(o *result.Kind) (Figure, bool) { return exact(o.Throughput, true) },
		"goodput":      func(o *result.Kind) (Figure, bool) { return exact(o.Goodput, true) },
		"offered":      func(o *result.Kind) (Figure, bool) { return exact(float64(o.Offered), true) },
		"acknowledged": func(o *result.Kind) (Figure, bool) { return exact(float64(o.Acknowledged), true) },
		"unavailable": func(o *result.Kind) (Figure, bool) {
			return Figure{Value: float64(o.Unavailable), AtLeast: o.UnavailableAtLeast}, o.Offered > 0
		},
	} {
		m[name+"."+suffix] = func(r *result.Run) (Figure, bool) {
			if o := of(r); o != nil {
				return read(o)
			}
			return Figure{}, false
		}
	}
}

// OfLatency returns a statistic of a latency distribution. The statistic is named as in metrics:
// min, mean, max, or a quantile such as p99. It is unknown if it is too short for the clock.
func OfLatency(l *result.Latency, statistic string) (f Figure, known bool) {
	f.Precision = HistogramPrecision
	switch statistic {
	case "min":
		f, known = exact(orUnknown(l.Min))
	case "mean":
		f, known = exact(orUnknown(l.Mean))
	case "max":
		f, known = exact(orUnknown(l.Max))
	default:
		f.Value, known = percentile(l, statistic)
	}
	if !known || !l.Resolves(f.Value) || l.Sampled && statistic == "min" {
		return Figure{}, false
	}
	switch {
	case statistic == "max":
		f.AtLeast = l.Incomplete() || l.Sampled // A sample may lack the longest time.
	case statistic == "mean":
		f.AtLeast = l.Incomplete()
	case l.Incomplete():
		f.AtLeast = l.QuantileAtLeast(measure.Lookup("response."+statistic).Quantile, f.Value)
	}
	return f, true
}

// percentile reads a statistic such as p99 or p75.
func percentile(l *result.Latency, statistic string) (float64, bool) {
	fields := map[string]*int64{"p50": l.P50, "p90": l.P90, "p99": l.P99, "p99.9": l.P999, "p99.99": l.P9999}
	if field, stored := fields[statistic]; stored {
		return orUnknown(field)
	}
	m := measure.Lookup("response." + statistic)
	if m.Statistic != measure.Percentile {
		return 0, false
	}
	return quantile(l, m.Quantile)
}

// readerOf returns how a run has a metric, or nil if there is no such metric.
func readerOf(name string) ofRun {
	if read := ofRuns[name]; read != nil || measure.Lookup(name).Statistic != measure.Percentile {
		return read
	}
	family, statistic, _ := strings.Cut(name, ".")
	if family == "staleness" {
		return staleness(statistic)
	}
	return latencyStatistic(family, statistic)
}

// quantile reads a quantile that has no field in results from their histogram.
func quantile(l *result.Latency, q float64) (float64, bool) {
	if l.Min == nil || l.Max == nil || !measure.Enough(l.Count, q) {
		return 0, false
	}
	h, err := hdrhistogram.DecodePacked([]byte(l.HDR))
	if err != nil {
		return 0, false
	}
	return float64(min(max(measure.ValueAt(h, q), *l.Min), *l.Max)), true
}

// summary reads a statistic of a metric over the failovers of a run. The statistic is called only
// with at least one figure, and only if there are enough for the quantile needs, which may be 0.
func summary(metric string, needs float64, statistic func([]Figure) Figure) ofRun {
	return func(r *result.Run) (Figure, bool) {
		all := OfFailovers(r, metric)
		if len(all) == 0 || needs > 0 && !measure.Enough(len(all), needs) {
			return Figure{}, false
		}
		return statistic(all), true
	}
}

// spread adds the metrics of a time that each election has.
func spread(m map[string]ofRun, name string) {
	m[name] = summary(name, 0, nearestRank(500))
	m[name+".min"] = summary(name, 0, nearestRank(0))
	m[name+".mean"] = summary(name, 0, Mean)
	m[name+".max"] = summary(name, 0, nearestRank(1000))
	for suffix, thousandths := range map[string]int{".p90": 900, ".p99": 990, ".p99.9": 999} {
		m[name+suffix] = summary(name, float64(thousandths)/1000, nearestRank(thousandths))
	}
}

// nearestRank returns the statistic of rank ceil(q n), with q in thousandths. For 0 it is the
// minimum.
func nearestRank(thousandths int) func([]Figure) Figure {
	return func(all []Figure) Figure { return rank(all, max(1, (thousandths*len(all)+999)/1000)) }
}
