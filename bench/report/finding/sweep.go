package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Sweep is the answer of a sweep, or of the difference of two sweeps. It is a comparison whose rows are repeated
// for each group of points that are compared with each other. [Row.Setting] names the group.
type Sweep struct {
	Comparison

	// Points holds the points by group and side. An entry is nil if a search found no value.
	Points map[string][]*result.SweepPoint
	Groups []string

	// Along says that the sides are the values of the only curve. There is then one group, without a name.
	Along bool

	Judged     int      // the number of groups with verdicts
	FewRuns    []string // the groups whose runs are too few for verdicts
	NotStored  bool     // the file is from a version without verdicts
	FewSamples bool     // the runs are too short for a percentile at some point
	Unsampled  []string // the percentiles that have no rows, because no point has enough samples
	Omitted    []string // the usual metrics that have no rows, to keep the table short

	// Headline is the comparison that the report opens with. Its sides have no guarantees, because those can
	// change along a curve. Guaranteed has them instead, under the names of the values that determine them.
	Headline   *Comparison
	Guaranteed []Side

	Runs      [2]int           // the lowest and highest number of runs of a point
	Means     bool             // the figures without a verdict are means, not medians
	Durations [2]time.Duration // the shortest and longest run; 0 if unknown

	Leaders []string // the regions of the first leaders of all points

	protocols bool // the sides are different protocols
}

// maxSweepRows is the number of rows above which reads and writes show one percentile each.
const maxSweepRows = 20

// OfSweep returns the answer of s. metrics selects its rows; nil selects the usual ones.
func OfSweep(s *result.Sweep, metrics []measure.Metric) *Sweep {
	f := &Sweep{Points: map[string][]*result.SweepPoint{}, Along: len(s.Curves) == 1 && len(s.Objective) == 0, Means: s.HasMeans()}
	f.protocols = s.HasProtocols()
	f.Warnings = s.CountWarnings(true)
	f.FailedRuns = FailedRunsOfSweep(s)
	f.Guaranteed = guaranteesOfPoints(namedPoints(s))
	for _, group := range s.Groups() {
		var names []string
		var points []*result.SweepPoint
		name := ""
		for _, at := range group {
			c, p := &s.Curves[at.Curve], s.Point(at)
			side := CurveName(s, c)
			switch name = s.Over[0].Setting + "=" + p.Value; {
			case f.Along:
				name, side = "", name
			case c.At != "" && len(s.Over) > 1 && s.HasProtocols():
				name, side = name+" "+s.Over[1].Setting+"="+c.At, c.Protocol
			}
			names = append(names, side)
			points = append(points, p)
		}
		f.addGroup(name, names, points)
	}
	if len(s.Objective) > 0 {
		f.addFound(s)
	}
	configs := f.describe(s)
	sides := lists.Map(namedPoints(s), namedPoint.Side)
	if s.Exact {
		f.Caveats = modelLimits(configs, sides)
	} else {
		f.Caveats = append(f.Caveats, liveLimits(configs)...)
	}
	f.MissesCapacity = missesCapacity(configs, sides)
	if haveOwnLoads(configs) {
		f.Caveats = append(f.Caveats, Caveat{Kind: OwnLoads})
	}
	if timersUntested(configs, sides) {
		f.Caveats = append(f.Caveats, Caveat{Kind: NoFailover})
	}
	if slices.ContainsFunc(configs, func(c config.Config) bool { return ThriftyMatters(&c, c.Protocols...) }) {
		f.Caveats = append(f.Caveats, Caveat{Kind: NotThrifty})
	}
	isDefaultTable := len(metrics) == 0
	if isDefaultTable {
		// Without a limit, the throughput of an open loop is its rate. That of a closed loop follows from the latency,
		// so its row gives way to the details of regions and faults.
		limited := len(s.Objective) > 0 || slices.ContainsFunc(configs, func(c config.Config) bool {
			plainClosedLoop := c.Rate == 0 && c.Topology == "" && len(c.Faults) == 0
			return c.RanksThroughput() || c.Saturate || plainClosedLoop
		})
		metrics = f.usualMetrics(s, limited || configs == nil)
		if len(s.Objective) == 0 {
			metrics = append(metrics, measuredIn(s, BatchingCosts(sides)...)...)
		}
		if slices.ContainsFunc(configs, func(c config.Config) bool { return len(c.Faults) > 0 }) && len(s.Objective) == 0 {
			metrics = append(metrics, MetricsNamed("response.max", "unavailable")...) // an outage may affect too few commands for the p99
			if (&result.Comparison{Sides: sides}).HasRegionalOutage() {
				metrics = append(metrics, measuredIn(s, "downtime")...)
			}
			if slices.ContainsFunc(configs, func(c config.Config) bool { return c.Groups > 1 }) {
				metrics = append(metrics, measuredIn(s, "groups.recovery.last", "operation.duration")...)
			}
		}
	}
	f.fill(s.Exact, metrics)
	f.dropUnsampled(metrics)
	if isDefaultTable && len(s.Objective) == 0 {
		f.addHeadlineMetrics()
	}
	return f
}

// measuredIn returns those of the named metrics that some point of s has.
func measuredIn(s *result.Sweep, names ...string) []measure.Metric {
	return lists.Filter(MetricsNamed(names...), func(m measure.Metric) bool {
		return slices.ContainsFunc(namedPoints(s), func(p namedPoint) bool {
			_, known := p.Average(m.Name)
			return known
		})
	})
}

// dropUnsampled removes the rows of the percentiles that no point has enough samples for, unless no rows would remain.
func (f *Sweep) dropUnsampled(metrics []measure.Metric) {
	points := lists.FlatMap(f.Groups, func(group string) []*result.SweepPoint { return f.Points[group] })
	for _, m := range metrics {
		lacking := lists.Count(points, func(p *result.SweepPoint) bool { return p != nil && LacksSamples(p, m.Name) })
		others := lists.Filter(f.Rows, func(r Row) bool { return r.Metric != m })
		if lacking == len(points) && len(others) > 0 {
			f.Rows = others
			f.Unsampled = append(f.Unsampled, m.Name)
		}
	}
}

// OfSweepDiff returns the answer of the difference of two sweeps.
func OfSweepDiff(d *result.SweepDiff) *Sweep {
	f := &Sweep{Points: map[string][]*result.SweepPoint{}, Means: d.Means}
	names := d.Names
	if names[0] == names[1] {
		names = [2]string{result.Letter(0), result.Letter(1)}
	}
	var named []namedPoint
	metrics := []string{"throughput", "response.p99"}
	for _, c := range d.Curves {
		for _, p := range c.Points {
			points := []*result.SweepPoint{{}, {Against: p.Against}}
			for k, point := range points {
				point.Good, point.Values = p.Runs[k], map[string]result.Middle{}
				if source := p.Sources[k]; source != nil {
					point.Config, point.Samples, point.Nearest = source.Config, source.Samples, source.Nearest
					if downtime, known := source.Average("downtime"); known && wasDisturbed(source.Side()) {
						point.Values["downtime"] = result.Middle{Count: 1, Median: downtime.Value, AtLeast: downtime.AtLeast}
						metrics = append(metrics, "downtime")
					}
				}
				named = append(named, namedPoint{point, []string{names[k], c.Curve, d.Setting + "=" + p.Value}})
				if v := p.Throughput[k]; v != nil {
					point.Values["throughput"] = result.Middle{Count: 1, Median: *v}
				}
				if v := p.P99[k]; v != nil {
					point.Values["response.p99"] = result.Middle{Count: 1, Median: *v, AtLeast: p.P99AtLeast[k]}
				}
			}
			f.addGroup(c.Curve+" "+p.Value, names[:], points)
			if p.Against != nil {
				f.Workload = append(f.Workload, p.Against.Workload...)
			}
		}
	}
	f.Workload = slices.Compact(slices.Sorted(slices.Values(f.Workload)))
	if f.GuaranteesDiffer { // The question is what differs between the sweeps, and not along them.
		f.Guaranteed = guaranteesOfPoints(named)
	}
	f.Warnings = d.RunWarnings
	f.FailedRuns = d.FailedRuns
	f.fill(d.Exact, MetricsNamed(metrics...))
	return f
}

// addGroup adds points that are compared with each other. The first group names the sides.
func (f *Sweep) addGroup(name string, sides []string, points []*result.SweepPoint) {
	if f.Sides == nil {
		f.Sides = lists.Map(sides, func(name string) Side { return Side{Name: name} })
	}
	if len(points) == len(f.Sides) && f.Points[name] == nil { // otherwise the file is damaged
		f.Groups = append(f.Groups, name)
		f.Points[name] = points
		measured := lists.Filter(points, func(p *result.SweepPoint) bool { return p != nil && p.Good > 0 })
		f.GuaranteesDiffer = f.GuaranteesDiffer || guaranteesDiffer(lists.Map(measured, guaranteesOfPoint))
	}
}

// addFound adds the points that the searches found, as one group without a name.
func (f *Sweep) addFound(s *result.Sweep) {
	names, points := make([]string, len(s.Curves)), make([]*result.SweepPoint, len(s.Curves))
	for i := range s.Curves {
		c := &s.Curves[i]
		names[i] = CurveName(s, c)
		if c.Found != nil && c.Found.Unfinished == "" {
			points[i] = c.PointAt(c.Found.Value)
		}
	}
	f.addGroup("", names, points)
}

// describe finds the leaders, the durations and what differs between the points although it is not swept. It
// returns the configurations of the points.
func (f *Sweep) describe(s *result.Sweep) (configs []config.Config) {
	swept := func(name string) bool {
		return slices.ContainsFunc(s.Over, func(a result.SweepAxis) bool { return a.Setting == name })
	}
	var durations []time.Duration
	for _, curve := range s.Curves {
		for _, p := range curve.Points {
			c := p.Config.Value()
			if c.Nodes <= 0 || c.Nodes > smr.MaxNodes { // it did not run, or the file is damaged
				continue
			}
			if p.Short && !s.Interrupted { // The answer does not rest on it.
				continue
			}
			configs = append(configs, c)
			durations = append(durations, c.Duration)
			f.Workload = append(f.Workload, config.WorkloadDifferences(&configs[0], &c)...)
			if region, ok := leaderRegion(&c, p.Nearest); ok && !slices.Contains(f.Leaders, region) {
				f.Leaders = append(f.Leaders, region)
			}
		}
	}
	if configs == nil {
		return nil
	}
	f.Durations = [2]time.Duration{slices.Min(durations), slices.Max(durations)}
	f.Workload = slices.Compact(slices.Sorted(slices.Values(f.Workload)))
	if slices.ContainsFunc(f.Workload, swept) {
		f.Workload = nil // the workload is what the user asked to vary
	}
	f.DefaultLeader = f.Leaders != nil && !swept("leader") && !chosenSettings(configs[:1])["leader"]
	for _, setting := range lists.Pointers(config.RunSettings) {
		d := result.Difference{Option: setting.Name, Values: lists.Distinct(lists.Pointers(configs), setting.InWords)}
		implied := lists.Count(lists.Pointers(configs), setting.Implied) == len(configs)
		implied = implied || (configs[0].Saturate || len(s.Objective) > 0) && d.Option == "warmup" // It follows the duration of each point.
		implied = implied || configs[0].RateTrace != nil && d.Option == "rate"                     // It is only the mean of the trace.
		if len(d.Values) > 1 && !implied && !swept(d.Option) && !slices.Contains([]string{"protocol", "dir", "listen", "repeat", "duration"}, d.Option) {
			f.Derived = append(f.Derived, d)
		}
	}
	return configs
}

// usualMetrics returns the metrics of the default table. Throughput is one of them if throughput is set or a
// point is overloaded.
func (f *Sweep) usualMetrics(s *result.Sweep, throughput bool) []measure.Metric {
	all := lists.FlatMap(f.Groups, func(group string) []*result.SweepPoint { return f.Points[group] })
	all = lists.Filter(all, func(p *result.SweepPoint) bool { return p != nil })
	var names []string
	if throughput || slices.ContainsFunc(all, func(p *result.SweepPoint) bool { return p.State.Unsteady() }) {
		names = append(names, "throughput")
	} else {
		f.Omitted = append(f.Omitted, "throughput")
	}
	kinds := []string{"response"}
	if slices.ContainsFunc(all, (*result.SweepPoint).HasReads) {
		kinds = slices.DeleteFunc([]string{"read", "write"}, func(kind string) bool {
			return !slices.ContainsFunc(all, func(p *result.SweepPoint) bool { _, known := p.Figure(kind + ".max"); return known })
		})
	}
	values := len(f.Groups)
	if f.Along {
		values = len(all)
	}
	short := len(kinds) > 1 && (len(names)+2*len(kinds))*values > maxSweepRows
	for _, kind := range kinds {
		median, tail := kind+".p50", kind+".p99"
		switch {
		case !short:
			names = append(names, median, tail)
		case slices.ContainsFunc(all, func(p *result.SweepPoint) bool { return LacksSamples(p, tail) }):
			names = append(names, median)
			f.Omitted = append(f.Omitted, tail)
		default:
			names = append(names, tail)
			f.Omitted = append(f.Omitted, median)
		}
	}
	return MetricsNamed(append(names, s.ObjectiveMetrics()...)...)
}

// MetricsNamed returns the distinct metrics with the given names, without those that this version does not know.
func MetricsNamed(names ...string) (metrics []measure.Metric) {
	for _, name := range names {
		if m, err := measure.Find(name); err == nil && !slices.Contains(metrics, m) {
			metrics = append(metrics, m)
		}
	}
	return metrics
}

// CellOf returns the cell for an average that was not compared with another one.
func CellOf(v result.Average, known bool) Cell {
	return Cell{Value: v.Value, Known: known, AtLeast: v.AtLeast}
}

// LacksSamples reports whether metric is a percentile of a latency that p has, but with too few samples.
func LacksSamples(p *result.SweepPoint, metric string) bool {
	family, _, _ := strings.Cut(metric, ".p")
	_, known := p.Figure(metric)
	_, measured := p.Figure(family + ".max")
	if _, region := measure.SplitRegion(metric); region != "" {
		measured = p.Values[measure.InRegion("acknowledged", region)].Count > 0
	}
	return measure.Lookup(metric).Statistic == measure.Percentile && measured && !known
}

// fill adds a row for each metric and group, and summarizes the verdicts of each side over all groups.
func (f *Sweep) fill(exact bool, metrics []measure.Metric) {
	f.GroupOf = map[*result.Line]string{}
	judged := make([][]*result.Line, len(f.Sides))
	count := func(side int, group string, l *result.Line) {
		if _, counted := f.GroupOf[l]; !counted {
			f.GroupOf[l] = group
			judged[side] = append(judged[side], l)
		}
	}
	for _, group := range f.Groups {
		for side, lines := range f.keyLines(exact, group) {
			for _, l := range lines {
				count(side, group, l)
			}
		}
	}
	for _, m := range metrics {
		for _, group := range f.Groups {
			row := f.row(m, group)
			for side, p := range f.Points[group] {
				cell := row.Cells[side]
				if cell.Line != nil {
					count(side, group, cell.Line)
				}
				if p != nil && !cell.Known && LacksSamples(p, m.Name) {
					f.FewSamples = true
				}
			}
			f.Rows = append(f.Rows, row)
		}
	}
	for side := range f.Sides {
		f.Sides[side] = pooledSide(f.Sides[side].Name, f.pointsOf(side))
		f.summarize(side, judged[side])
	}
	f.Headline = f.headline(judged)
	f.DefaultLeader = f.DefaultLeader && slices.ContainsFunc(f.Sides, func(s Side) bool { return s.Standing > Same })
}

// row returns the figures of a metric in a group. Those with a verdict come from the paired runs.
func (f *Sweep) row(m measure.Metric, group string) Row {
	row := Row{Setting: group, Metric: m, Cells: make([]Cell, len(f.Sides))}
	is := func(l result.Line) bool { return measure.InRegion(l.Metric, l.Region) == m.Name }
	for side, p := range f.Points[group] {
		if side > 0 && p != nil && p.Against != nil {
			row.Cells[side].Line = cmp.Or(lists.Find(p.Against.Lines, is), lists.Find(p.Against.Regions, is))
		}
	}
	row.setValues()
	for side, p := range f.Points[group] {
		if c := &row.Cells[side]; p != nil && !c.Known {
			v, known := p.Average(m.Name)
			c.Value, c.Known, c.AtLeast = v.Value, known, v.AtLeast
		}
	}
	return row
}

// Figure returns the figure that the table has for a metric at p, or would have if it showed the metric.
func (f *Sweep) Figure(p *result.SweepPoint, metric string) Cell {
	for _, group := range f.Groups {
		if side := slices.Index(f.Points[group], p); side >= 0 {
			return f.row(measure.Metric{Name: metric}, group).Cells[side]
		}
	}
	return CellOf(p.Average(metric))
}

// keyLines returns the lines of a group that count towards the standing of each side. It also records whether
// the group has verdicts, and its caveats.
func (f *Sweep) keyLines(exact bool, group string) [][]*result.Line {
	points := f.Points[group]
	lines := make([][]*result.Line, len(points))
	c := &result.Comparison{Exact: exact, Rules: result.ComparisonRules, Sides: make([]result.Side, len(points))}
	judged, few := false, false
	for side, p := range points {
		if p == nil {
			continue
		}
		c.Sides[side] = p.Side()
		if p.Good > 0 {
			if f.Runs[0] == 0 || p.Good < f.Runs[0] {
				f.Runs[0] = p.Good
			}
			f.Runs[1] = max(f.Runs[1], p.Good)
		}
		switch a := p.Against; {
		case side == 0 || p.Met != nil:
		case a == nil:
			f.NotStored = f.NotStored || p.Good > 0 && points[0].Good > 0
		case len(a.Lines) == 0:
			few = few || a.Workload == nil && a.Pairs < stat.MinPairs
		default:
			judged = true
			own := *a // it shares the lines; the indexes of a file are not trusted
			own.Base, own.Side = 0, side
			c.Against = append(c.Against, own)
		}
	}
	for a, key := range KeyLines(c) {
		lines[a.Side] = append(key, lists.Pointers(a.Regions)...)
	}
	if few {
		f.FewRuns = append(f.FewRuns, group)
	}
	if judged {
		f.Judged++
	}
	if !slices.Contains(points, nil) { // a side without a configuration would differ in every setting
		f.addCaveats(c, judged)
	}
	return lines
}

// addCaveats adds the caveats of the comparison of one group. Without verdicts, only the model and routing matter.
func (f *Sweep) addCaveats(c *result.Comparison, judged bool) {
	for _, caveat := range Compare(c).Caveats {
		limitsVerdicts := slices.Contains([]CaveatKind{
			Disturbed, StaleReads, Pipes, OwnTimers, UnlabelledHeartbeats, ClosedLoop, LowerBounds,
		}, caveat.Kind)
		relevant := caveat.Kind.LimitsModel() || caveat.Kind.AboutRouting() || judged && limitsVerdicts
		at := slices.IndexFunc(f.Caveats, func(c Caveat) bool { return c.Kind == caveat.Kind })
		switch {
		case !relevant:
		case at < 0:
			f.Caveats = append(f.Caveats, caveat)
		default:
			sum := &f.Caveats[at]
			sum.N, sum.Of = sum.N+caveat.N, sum.Of+caveat.Of
			sum.Sides = slices.Compact(slices.Sorted(slices.Values(append(sum.Sides, caveat.Sides...))))
		}
	}
}

// CurveName is like [result.Sweep.CurveName], but calls a program by the name of its file.
func CurveName(s *result.Sweep, c *result.SweepCurve) string {
	if c.Protocol != smr.ExecName {
		return s.CurveName(c)
	}
	base := s.Config.Value()
	return base.NameOf(c.Protocol) + strings.TrimPrefix(s.CurveName(c), c.Protocol)
}
