package export

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// benchmarks are lines in Go's benchmark format, and what their units depend on.
type benchmarks struct {
	lines []benchLine
	names map[string]bool    // of benchmarks
	bound map[[2]string]bool // by benchmark and metric: a run has only a lower bound
	exact bool               // each benchmark is one simulated run, or all trials of a setting: there is no noise
}

// benchLine is a comment, a configuration line or one run of a benchmark.
type benchLine struct {
	text   string
	name   string             // of the benchmark
	values map[string]float64 // by metric
}

// writeGobench writes Go's benchmark format (go.dev/design/14313-benchmark-format): a line per run
// or, of elections, per setting, with metrics as units. benchstat compares benchmarks of the same
// name and configuration, so the configuration lines hold only what makes two machines differ;
// revision and date stand in comments, which begin with #.
func writeGobench(o *output, docs []Document, _ Options) error {
	b := &benchmarks{names: map[string]bool{}, bound: map[[2]string]bool{}, exact: true}
	configured := map[string]string{}
	for _, d := range lists.Pointers(docs) {
		started, e := d.Origin()
		b.line("# %s: %s", doc.Clean(d.Name), doc.Clean(strings.Join(about(e, started), ", ")))
		for _, c := range []struct{ key, value string }{
			{"pkg", "github.com/consbench/consbench"}, {"goos", e.OS}, {"goarch", e.Arch}, {"cpu", e.CPU},
		} {
			if value := strings.TrimSpace(doc.Clean(c.value)); value != configured[c.key] {
				configured[c.key] = value
				b.line("%s: %s", c.key, value) // without a value it is unset
			}
		}
		switch d.Kind() {
		case Comparison:
			for _, c := range d.Comparison.PerScenario() {
				b.comparison(o, &Document{Name: d.Name, Comparison: c}, e.GOMAXPROCS)
			}
		case Elections:
			b.elections(d)
		default:
			b.runs(o, d, e.GOMAXPROCS)
		}
	}
	b.write(o)
	return nil
}

// benchmarkPrefix starts the name of every benchmark.
const benchmarkPrefix = "BenchmarkConsbench/"

// inRegion returns the name of the benchmark for the clients in one region. The region comes first,
// because benchstat would read the end of eu-west-1 as GOMAXPROCS.
func inRegion(benchmark, region string) string {
	return benchmarkPrefix + "region=" + result.NameWord(region) + "/" + strings.TrimPrefix(benchmark, benchmarkPrefix)
}

// inPeriod returns the name of the benchmark for one period.
func inPeriod(benchmark, period string) string {
	return benchmarkPrefix + "period=" + result.NameWord(period) + "/" + strings.TrimPrefix(benchmark, benchmarkPrefix)
}

// atLeast begins the unit of a lower bound, such as at-least-p99-ns.
const atLeast = "at-least-"

// write prints the units and the lines. A lower bound has a unit of its own, so that benchstat does not
// compare it with a measured value. All runs of a benchmark then use that unit, because a summary of
// only the others would be too low.
func (b *benchmarks) write(o *output) {
	used := map[string]bool{}
	var lines []string
	for _, l := range b.lines {
		_, reads := l.values["read.offered"]
		for _, m := range measure.Metrics() {
			v, known := l.values[m.Name]
			if !known {
				continue
			}
			unit := benchUnit(m)
			if reads {
				unit = withReads(unit)
			}
			if b.bound[[2]string{l.name, m.Name}] {
				unit = atLeast + unit
			}
			used[unit] = true
			l.text += "\t" + number(v) + " " + unit
		}
		lines = append(lines, l.text)
	}
	for _, m := range measure.Metrics() {
		for _, unit := range slices.Compact([]string{benchUnit(m), withReads(benchUnit(m))}) {
			if meta := unitMeta(m, b.exact); meta != "" && used[unit] {
				o.print("Unit %s%s\n", unit, meta)
			}
		}
	}
	o.print("%s\n", strings.Join(lines, "\n"))
}

func (b *benchmarks) line(format string, args ...any) {
	b.lines = append(b.lines, benchLine{text: fmt.Sprintf(format, args...)})
}

// add adds a benchmark of n iterations. exact says that the seed decides its values.
func (b *benchmarks) add(name string, n uint64, exact bool, figure func(metric string) (f values.Figure, known bool)) {
	b.exact = b.exact && exact && !b.names[name]
	b.names[name] = true
	l := benchLine{fmt.Sprintf("%s\t%d", name, max(n, 1)), name, map[string]float64{}}
	for _, m := range measure.Metrics() {
		f, known := figure(m.Name)
		if known {
			l.values[m.Name] = f.Value
		}
		if f.AtLeast {
			b.bound[[2]string{name, m.Name}] = true
		}
	}
	b.lines = append(b.lines, l)
}

// runs adds the runs of a result that count.
func (b *benchmarks) runs(o *output, d *Document, gomaxprocs int) {
	for _, r := range lists.Pointers(d.Result.Runs) {
		if !o.comparable(d.Name, r) {
			b.line("# omitted (%s): %s", status(r), doc.Clean(identity(r)))
			continue
		}
		name := benchmarkPrefix + string(d.Result.ConfigName(r)) + processors(gomaxprocs)
		b.add(name, r.Commands.Acknowledged, r.Network == "sim", func(metric string) (values.Figure, bool) { return values.Of(r, metric) })
		for k := range r.Regions {
			if g := &r.Regions[k]; g.Name != "" {
				b.add(inRegion(name, g.Name), g.Acknowledged, r.Network == "sim", func(metric string) (values.Figure, bool) {
					return values.Of(r, measure.InRegion(metric, g.Name))
				})
			}
		}
		for _, period := range r.PeriodNames() {
			figure := func(metric string) (values.Figure, bool) { return values.Of(r, measure.InRegion(metric, period)) }
			b.add(inPeriod(name, period), r.NamedPeriod(period).Acknowledged, r.Network == "sim", figure)
		}
	}
}

// comparison adds the good runs of a comparison, with their sides as parts of their names:
// benchstat -col /side sets them side by side.
func (b *benchmarks) comparison(o *output, d *Document, gomaxprocs int) {
	for i := range d.Comparison.Sides {
		s := &d.Comparison.Sides[i]
		name := benchmarkPrefix + "network=" + result.NameWord(s.Network)
		if cfg := s.Config.Value(); cfg.Nodes > 0 {
			name += fmt.Sprintf("/nodes=%d", cfg.Nodes)
		}
		shared, label := sideSettings(d.Comparison, i)
		name += "/" + strings.Join(append(shared, "side="+label), "/") + processors(gomaxprocs)
		for _, r := range s.Samples {
			if r.Status != result.Good {
				o.note("%s: omitted %s seed %d because its status is %s", d.Name, s.Name, r.Seed, r.Status)
				continue
			}
			figure := func(metric string) (values.Figure, bool) {
				v, known := r.Values[metric]
				return values.Figure{Value: v, AtLeast: slices.Contains(r.AtLeast, metric)}, known
			}
			b.add(name, uint64(r.Values["acknowledged"]), d.Comparison.Exact, figure)
			hasAfter := func(metric string) bool { _, known := r.Values[metric]; return known }
			if slices.ContainsFunc(measure.AfterKeys(false), hasAfter) {
				b.add(inPeriod(name, measure.After), 1, d.Comparison.Exact, func(metric string) (values.Figure, bool) {
					return figure(measure.InRegion(metric, measure.After))
				})
			}
			for _, g := range r.Regions {
				b.add(inRegion(name, g.Name), 1, d.Comparison.Exact, func(metric string) (values.Figure, bool) {
					statistic := strings.TrimPrefix(metric, "response.")
					v, known := g.Values[statistic]
					return values.Figure{Value: v, AtLeast: slices.Contains(g.AtLeast, statistic)}, known
				})
			}
		}
	}
}

// elections adds the settings of elections.
func (b *benchmarks) elections(d *Document) {
	for _, s := range lists.Pointers(d.Elections.Settings) {
		b.add(benchmarkPrefix+string(s.Config.ConfigName()), uint64(s.Trials), !s.Config.Live(), func(metric string) (values.Figure, bool) { return values.OfSetting(s, metric) })
	}
}

// processors ends the name of a benchmark: Go appends GOMAXPROCS, unless it is 1.
func processors(gomaxprocs int) string {
	if gomaxprocs <= 1 {
		return ""
	}
	return fmt.Sprintf("-%d", gomaxprocs)
}

// about says what made a file, and when.
func about(e *result.Environment, started string) []string {
	parts := []string{"consbench " + e.Version}
	if e.Revision != "" {
		parts = append(parts, "revision "+e.Revision)
	}
	return append(parts, e.Go, "started "+started)
}

// benchUnit is a metric as a unit of a benchmark. The parts ns and B are what
// benchstat scales by: p99-ns, cpu-ns/commit, wire-B/commit. A bare quantile is one
// of response latency.
func benchUnit(m measure.Metric) string {
	name, per, _ := strings.Cut(strings.TrimPrefix(m.Name, "response."), "/")
	if per != "" {
		per = "/" + per
	}
	switch {
	case m.Name == "throughput":
		return "commits/s"
	case m.Kind == measure.CommandRate:
		return name + "-commits/s"
	case m.Unit == measure.PerSecond:
		return name + "/s"
	case m.Unit == measure.Nanoseconds:
		return name + "-ns" + per
	case m.Unit == measure.Bytes:
		return strings.TrimSuffix(name, "_bytes") + "-B" + per
	}
	return name + per
}

// withReads converts a unit for a run with reads, whose rates count operations instead of commits.
func withReads(unit string) string { return strings.Replace(unit, "commits/s", "ops/s", 1) }

// unitMeta tells benchstat which direction is better and, where exact is set, that there is no noise.
func unitMeta(m measure.Metric, exact bool) (meta string) {
	if m.Better != measure.Neither {
		meta += " better=" + m.Better.String()
	}
	if m.Exact && exact {
		meta += " assume=exact"
	}
	return meta
}
