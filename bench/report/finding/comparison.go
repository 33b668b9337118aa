package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Comparison is the answer of a comparison.
type Comparison struct {
	Sides []Side // in the order of the file; the first is the base
	// unpooled has the original sides if the headline of a sweep has merged them.
	unpooled []Side
	Rows     []Row // the table of the answer

	// GroupOf gives, in a sweep, the [Row.Setting] of every line that was judged.
	GroupOf map[*result.Line]string

	// The settings that differ between the sides.
	Workload []string            // names of those that give the sides different workloads
	Named    []result.Difference // the user chose them
	Derived  []result.Difference // they follow from other settings, as timers follow from the regions

	Simulated bool // no side ran in real time

	// GuaranteesDiffer says that sides which are compared with each other promise different things. In a sweep, those are
	// the points of one group.
	GuaranteesDiffer bool

	// DefaultLeader says that the leader's region was not chosen, and that the answer may change with it.
	DefaultLeader bool

	// MissesCapacity says that the clients limited all sides, although the cluster could have.
	MissesCapacity bool

	// RegionalOutage says that some clients had an outage while others were served, so that the downtime is only theirs.
	RegionalOutage bool

	FailedRuns []result.FailedRuns // the runs that the answer leaves out

	Caveats  []Caveat
	Warnings []result.CountedWarning // of the runs that the answer rests on

	atPeak bool // --clients max chose the loads and there are no faults, so the question is about throughput
}

// Side summarizes one side against the base.
type Side struct {
	Name   string
	Leader string // the region of the first leader; empty without regions or without a leader

	Incorrect bool // a run failed a correctness check, which outweighs any standing

	Guarantees         Guarantees
	Overloads          []string // the evidence of each run that was overloaded
	Stalls             []string // the evidence of each run that ended in a long outage
	StalledRuns        int      // the number of such runs; a sweep can have it without the evidence
	Runs               int      // the number of its valid runs
	LeaderHits         LeaderHits
	Skipped, Scheduled int // the faults of those runs that were not injected, and all of them
	OtherWinners       int // the pairs in which another region won than for the base, despite the same first leader

	// These are the highest values of the same fields of its samples; see [result.Sample].
	LongestUncounted int64
	LoadHidOutage    bool

	gaps []gapsOfRun

	Standing Standing // in everything that clients notice
	Costs    Standing // in messages, bytes, allocations and CPU time
	// OnlyRanked lists the outcomes in the table that were ranked, if no response time is among them.
	OnlyRanked []string

	// The largest significant changes in what clients notice, and in the costs. Each is nil if there is none.
	Gain, Loss   *Change
	Saving, Cost *Change
	// Doubt is the largest change without a verdict, if it is large.
	Doubt *Change
	// Widest is the line without a verdict that has ruled out the least. It is nil if such a line has no bound.
	Widest *result.Line

	Hidden []*result.Line // the significant losses that no row shows, in a region or metric that no row marks worse
	Open   []*result.Line // the rows without a verdict
}

// Standing summarizes the verdicts of several metrics.
type Standing uint8

// Standings.
const (
	Unranked  Standing = iota // no metric was judged
	Identical                 // every value is equal
	Same                      // every difference is within the tolerance
	Unclear                   // no difference is significant, but some metrics have no verdict
	Undecided                 // like Unclear, but a difference without a verdict may well be large
	Better                    // some metrics are better, and none is worse
	Worse                     // some metrics are worse, and none is better
	Mixed                     // some metrics are better and some are worse
)

// Row is one metric on all sides.
type Row struct {
	Setting string // the election timeouts, in a comparison of election trials
	Metric  measure.Metric
	Region  string // empty for a figure over all clients
	Cells   []Cell // by side

	IsDetail bool // the default report omits it
}

// Cell is the figure of one side.
type Cell struct {
	Value   float64
	Known   bool
	AtLeast bool         // Value is only a lower bound
	Line    *result.Line // the comparison with the base; nil for the base and for a side without one

	Clusters [2]float64 // if they are not 0, reports show them instead of Value; see [result.Middle.Clusters]

	Overloaded bool // Value is a latency of a side that was not in a steady state
	Stalled    bool // that side ended in an outage
	Pause      bool // Value and that of the base are ordinary pauses between responses, and not outages
}

// Time formats the value of c as a time that may be a lower bound.
func (c Cell) Time() string { return doc.Bound(doc.Duration(c.Value), c.AtLeast) }

// Compare returns the answer of c.
func Compare(c *result.Comparison) *Comparison {
	f := &Comparison{Sides: make([]Side, len(c.Sides)), Warnings: c.CountWarnings(), Simulated: c.Exact}
	f.FailedRuns = FailedRuns(c)
	configs := make([]config.Config, len(c.Sides))
	for i := range c.Sides {
		configs[i] = configOf(&c.Sides[i])
		f.Sides[i] = SideOf(c, i)
	}
	f.atPeak = !slices.ContainsFunc(configs, func(c config.Config) bool { return !c.Saturate || len(c.Faults) > 0 })
	judged := make([][]*result.Line, len(c.Sides))
	key, isFurther := keyLines(c)
	for _, a := range lists.Pointers(c.Against) {
		lines := append(key[a], lists.Pointers(a.Regions)...)
		f.addRows(c, a, lines, isFurther)
		judged[a.Side] = append(judged[a.Side], lines...)
		f.Workload = append(f.Workload, a.Workload...)
		if f.Sides[a.Base].Leader == f.Sides[a.Side].Leader {
			f.Sides[a.Side].OtherWinners = pairsWithOtherWinners(c, a)
		}
	}
	f.Workload = slices.Compact(slices.Sorted(slices.Values(f.Workload)))
	f.sortRows()
	if len(c.Metrics) > 0 && len(f.Rows) > 0 {
		f.Rows = askedRows(c, judged)
	}
	for i := range f.Rows {
		f.Rows[i].setValues()
	}
	if len(c.Metrics) == 0 {
		f.markDetails()
	}
	for i := range f.Sides {
		f.summarize(i, judged[i])
	}
	if len(c.Metrics) == 0 {
		f.addHeadlineRows(c)
	}
	chosen := chosenSettings(configs)
	for _, d := range c.Differences {
		switch {
		case chosen[d.Option] || len(chosen) == 0:
			f.Named = append(f.Named, d)
		case d.Option == "clients" && !slices.ContainsFunc(configs, isClosedLoop):
			// In an open loop, the clients only carry the load, and their number follows from it.
		default:
			f.Derived = append(f.Derived, d)
		}
	}
	f.GuaranteesDiffer = guaranteesDiffer(lists.Map(f.Sides, func(s Side) Guarantees { return s.Guarantees }))
	f.RegionalOutage = c.HasRegionalOutage()
	f.MissesCapacity = missesCapacity(configs, c.Sides)
	hasLeaderRegion := slices.ContainsFunc(f.Sides, func(s Side) bool { return s.Leader != "" })
	mayDiffer := slices.ContainsFunc(f.Sides, func(s Side) bool { return s.Standing > Same })
	f.DefaultLeader = !chosen["leader"] && hasLeaderRegion && mayDiffer
	f.Caveats = caveats(c, f, configs)
	return f
}

func isClosedLoop(c config.Config) bool { return c.Rate == 0 && len(c.Phases) == 0 }

// configOf returns the configuration of a side. It is empty for election trials and in a damaged file.
func configOf(s *result.Side) config.Config {
	cfg := s.Config.Value()
	if s.Trials > 0 || cfg.Nodes > smr.MaxNodes {
		return config.Config{}
	}
	return cfg
}

// SideOf returns what is known about side i without comparing it with the base.
func SideOf(c *result.Comparison, i int) Side {
	s := &c.Sides[i]
	cfg := configOf(s)
	side := Side{
		Name:       SideName(c, i),
		Incorrect:  s.Incorrect > 0,
		Guarantees: GuaranteesOf(&cfg).observed(s.Hides(result.AspectStorage), has(s, "stale_reads")),
		Runs:       s.Good,
		LeaderHits: leaderHitsOf(s),
		gaps:       gapsOfRuns(s),
	}
	side.Skipped, side.Scheduled = s.SkippedFaults()
	for _, sample := range s.Samples {
		side.LongestUncounted = max(side.LongestUncounted, sample.LongestUncounted)
		side.LoadHidOutage = side.LoadHidOutage || sample.LoadHidOutage
		switch sample.State {
		case result.StateStalled:
			side.Stalls = append(side.Stalls, sample.Overload)
			side.StalledRuns++
		case result.StateOverloaded:
			side.Overloads = append(side.Overloads, sample.Overload)
		}
	}
	side.Leader, _ = leaderRegion(&cfg, s.Nearest)
	return side
}

// SideName returns the name of a side, with its letter if another side has the same name.
func SideName(c *result.Comparison, i int) string {
	name := c.SideName(i)
	if settings, isProgram := strings.CutPrefix(name, smr.ExecName); isProgram && c.Sides[i].File == "" && !strings.Contains(name, smr.ExecName+"=") {
		cfg := c.Sides[i].Config.Value()
		return cfg.NameOf(smr.ExecName) + settings
	}
	return name
}

// chosenSettings returns the names of the settings that do not have their default in some configuration.
func chosenSettings(configs []config.Config) map[string]bool {
	chosen := map[string]bool{}
	for _, cfg := range configs {
		if cfg.Nodes > 0 {
			for _, flag := range config.RerunFlags(cfg) {
				chosen[flag.Setting.Name] = true
			}
		}
	}
	return chosen
}

// secondary are the key metrics that the answer shows only if they are worse.
var secondary = []string{
	"execution.p50", "fast_path", "staleness.max", "election.unavailable.p99",
	"wire_bytes/commit", "log_bytes/commit", "allocs/commit", "wire_bytes/op", "log_bytes/op", "allocs/op",
}

// addRows enters the judged lines of a into the table.
func (f *Comparison) addRows(c *result.Comparison, a *result.Against, judged []*result.Line, isFurther map[*result.Line]bool) {
	for _, l := range judged {
		m, err := measure.Find(l.Metric)
		repeatsOutage := l.Metric == "election.first_commit" && a.Setting == "" && slices.ContainsFunc(c.Against, hasOutages)
		regionalDetail := l.Region != "" && !strings.HasSuffix(l.Metric, ".p50")
		variant := isFurther[l] && !deservesRow(l)
		if err != nil || slices.Contains(secondary, l.Metric) || repeatsOutage || regionalDetail || variant {
			continue
		}
		at := slices.IndexFunc(f.Rows, func(r Row) bool { return r.Setting == a.Setting && r.Metric == m && r.Region == l.Region })
		if at < 0 {
			at = len(f.Rows)
			f.Rows = append(f.Rows, Row{Setting: a.Setting, Metric: m, Region: l.Region, Cells: make([]Cell, len(f.Sides))})
		}
		f.Rows[at].Cells[a.Side].Line = l
	}
}

// askedRows returns the rows of the metrics that the user asked for, and adds their lines to the judged ones of each side.
func askedRows(c *result.Comparison, judged [][]*result.Line) (rows []Row) {
	for _, group := range lists.GroupBy(c.Against, func(a result.Against) string { return a.Setting }) {
		for _, name := range c.Metrics {
			row := Row{Setting: group.Key, Metric: measure.Lookup(name), Cells: make([]Cell, len(c.Sides))}
			row.Metric.Name = name
			is := func(l result.Line) bool { return measure.InRegion(l.Metric, l.Region) == name }
			for _, a := range group.Values {
				l := cmp.Or(lists.Find(a.Lines, is), lists.Find(a.Regions, is))
				row.Cells[a.Side].Line = l
				if l != nil && !slices.Contains(judged[a.Side], l) {
					judged[a.Side] = append(judged[a.Side], l)
				}
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// mostRows is the number of rows above which a table has no room for all regions.
const mostRows = 10

// markDetails marks the percentiles without enough samples for a figure. In a long table, it also marks the regions
// whose verdicts are those of all clients.
func (f *Comparison) markDetails() {
	hasFigure := func(c Cell) bool { return c.Known }
	sameVerdict := func(a, b Cell) bool {
		return a.Line == b.Line || a.Line != nil && b.Line != nil && a.Line.Verdict == b.Line.Verdict
	}
	var total Row
	for _, r := range lists.Pointers(f.Rows) {
		if r.Region == "" {
			total = *r
		}
		repeatsTotal := r.Region != "" && slices.EqualFunc(r.Cells, total.Cells, sameVerdict)
		lacksSamples := slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Line != nil && c.Line.Lacks == result.LacksSamples })
		r.IsDetail = repeatsTotal && len(f.Rows) > mostRows || lacksSamples && !slices.ContainsFunc(r.Cells, hasFigure)
	}
}

// sortRows puts the rows of each setting into the order of the registry, with the regions below their metric.
func (f *Comparison) sortRows() {
	settings := lists.Distinct(f.Rows, func(r Row) string { return r.Setting })
	metrics := measure.Metrics()
	position := func(r Row) int { return slices.Index(metrics, measure.Lookup(r.Metric.Name)) }
	slices.SortStableFunc(f.Rows, func(a, b Row) int {
		return cmp.Or(
			cmp.Compare(slices.Index(settings, a.Setting), slices.Index(settings, b.Setting)),
			cmp.Compare(position(a), position(b)),
			cmp.Compare(a.Metric.Name, b.Metric.Name), // A period follows the whole run.
			totalFirst(a, b))
	})
}

// totalFirst orders the row for all clients before the rows of the regions, which keep their order.
func totalFirst(a, b Row) int {
	switch {
	case a.Region == "" && b.Region != "":
		return -1
	case a.Region != "" && b.Region == "":
		return 1
	}
	return 0
}

// baseCell returns the figure of the base. It comes from the first line with a ratio, or else from the first
// line that has the figure.
func (r *Row) baseCell() Cell {
	base := r.Cells[0]
	for _, cell := range r.Cells[1:] {
		l := cell.Line
		if l == nil {
			continue
		}
		figure := typical(l.A, l.MeanA)
		if figure.Known && l.Ratio != nil {
			return figure
		}
		if !base.Known {
			base = figure
		}
	}
	return base
}

// setValues takes the figures of a row from its lines, so that they cover the same runs as the ratios.
func (r *Row) setValues() {
	base := &r.Cells[0]
	if !base.Known {
		*base = r.baseCell()
	}
	for i := range r.Cells {
		if l := r.Cells[i].Line; l != nil {
			_, r.Cells[i] = Values(l)
		}
	}
}

// Values returns the observed figures of the two sides of a line. The ratio of a live comparison is estimated within the
// pairs, so it can differ from theirs.
func Values(l *result.Line) (base, side Cell) {
	base, side = typical(l.A, l.MeanA), typical(l.B, l.MeanB)
	side.Line = l
	return base, side
}

// typical returns the mean of a side's values if the ratio is one of means, and otherwise their median.
func typical(m result.Middle, mean *float64) Cell {
	c := Cell{Value: m.Median, Known: m.Count > 0, AtLeast: m.AtLeast, Overloaded: m.Overloaded, Stalled: m.Stalled}
	c.Clusters = m.Clusters
	if mean != nil {
		c.Value = *mean
	}
	return c
}

// summarize derives the standing and the largest changes of a side from its judged lines.
func (f *Comparison) summarize(side int, judged []*result.Line) {
	s := &f.Sides[side]
	judged = f.withoutPauses(side, judged)
	var outcomes, costs []*result.Line
	for _, l := range judged {
		shown := slices.ContainsFunc(f.Rows, func(r Row) bool { return r.Cells[side].Line == l })
		m, _ := measure.Find(l.Metric)
		mayHideOutage := m.Kind == measure.LongestGap && mayBeLarge(l)
		if isOpen(l) && !shown && !mayHideOutage {
			continue
		}
		if m.IsCost() {
			costs = append(costs, l)
		} else {
			outcomes = append(outcomes, l)
		}
		if l.Is(stat.Worse) && !shown && !f.marksRegion(side, l) {
			s.Hidden = append(s.Hidden, l)
		}
	}
	s.Open = lists.Filter(outcomes, isOpen)
	s.Standing = combineVerdicts(outcomes)
	s.OnlyRanked = f.onlyRanked(side, outcomes)
	s.Costs = combineVerdicts(costs)
	s.Gain = f.largest(outcomes, stat.Better)
	s.Loss = f.largest(outcomes, stat.Worse)
	s.Saving = f.largest(costs, stat.Better)
	s.Cost = f.largest(costs, stat.Worse)
	s.Doubt = f.largest(lists.Filter(outcomes, mayBeLarge), stat.CannotTell)
	s.Widest = widest(s.Open)
}

// widest returns [Side.Widest] among lines without a verdict. Percentiles with too few samples have no figure to bound.
func widest(open []*result.Line) *result.Line {
	open = lists.Filter(open, func(l *result.Line) bool { return l.Lacks != result.LacksSamples })
	if len(open) == 0 || slices.ContainsFunc(open, func(l *result.Line) bool { return l.Within == nil }) {
		return nil
	}
	return slices.MaxFunc(open, func(a, b *result.Line) int { return cmp.Compare(*a.Within, *b.Within) })
}

// onlyRanked returns [Side.OnlyRanked].
func (f *Comparison) onlyRanked(side int, outcomes []*result.Line) (metrics []string) {
	hasResponses := false // Election trials have none.
	for _, r := range f.Rows {
		l := r.Cells[side].Line
		ranked := slices.Contains(outcomes, l) && combineVerdicts([]*result.Line{l}) != Unranked
		isResponse := r.Metric.Kind == measure.ClientLatency
		hasResponses = hasResponses || isResponse
		if ranked && isResponse {
			return nil
		} else if ranked {
			metrics = append(metrics, r.Metric.Name)
		}
	}
	if !hasResponses {
		return nil
	}
	return metrics
}

// withoutPauses returns the judged lines of a side, except those that rank the ordinary pauses between responses.
// It marks the cells of those.
func (f *Comparison) withoutPauses(side int, judged []*result.Line) []*result.Line {
	isRankedPause := func(l *result.Line) bool { return l != nil && l.Ranked() && IsPause(l) }
	for _, r := range f.Rows {
		if cell := &r.Cells[side]; isRankedPause(cell.Line) {
			cell.Pause = true
		}
	}
	return lists.Filter(judged, func(l *result.Line) bool { return !isRankedPause(l) })
}

// isOpen reports whether the data of a line is inconclusive.
func isOpen(l *result.Line) bool { return l.Is(stat.CannotTell) }

// lacksSeeds reports whether a line has too few seeds to rule out even a large difference.
func lacksSeeds(l *result.Line) bool { return l.Lacks == result.LacksSeeds }

// marksRegion reports whether a row says that a side is worse in the region and the kind of operation of l.
func (f *Comparison) marksRegion(side int, l *result.Line) bool {
	kind, _, _ := strings.Cut(l.Metric, ".")
	return l.Region != "" && slices.ContainsFunc(f.Rows, func(r Row) bool {
		row := r.Cells[side].Line
		return r.Region == l.Region && r.Metric.Name == kind+".p50" && row != nil && row.Is(stat.Worse)
	})
}

// combineVerdicts summarizes the verdicts of lines.
func combineVerdicts(lines []*result.Line) Standing {
	has := func(v stat.Verdict) bool {
		return slices.ContainsFunc(lines, func(l *result.Line) bool { return l.Is(v) })
	}
	one := func(v *float64) bool { return v == nil || *v == 1 }
	differs := func(l *result.Line) bool {
		// Allocations are counted for the whole process, so they differ slightly even between identical simulations.
		isNoise := measure.Lookup(l.Metric).Kind == measure.Allocations && l.Is(stat.Same)
		return !isNoise && (l.Ratio == nil || !one(l.Ratio) || !one(l.Low) || !one(l.High))
	}
	switch {
	case has(stat.Better) && has(stat.Worse):
		return Mixed
	case has(stat.Better):
		return Better
	case has(stat.Worse):
		return Worse
	case slices.ContainsFunc(lines, mayBeLarge), slices.ContainsFunc(lines, lacksSeeds):
		return Undecided
	case has(stat.CannotTell):
		return Unclear
	case !has(stat.Same):
		return Unranked
	case slices.ContainsFunc(lines, differs):
		return Same
	}
	return Identical
}

// mayBeLarge reports whether a line has no verdict although its estimated change is more than 10%.
func mayBeLarge(l *result.Line) bool {
	if !isOpen(l) || l.Lacks == result.LacksSamples {
		return false
	}
	return l.Ratio == nil || *l.Ratio > largeChange || *l.Ratio < 1/largeChange
}
