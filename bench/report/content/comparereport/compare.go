package comparereport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Comparison returns the report of a comparison. rerun is the command that repeats it, or nil. With allMetrics, the
// verbose tables have all metrics instead of the key ones.
func Comparison(c *result.Comparison, allMetrics bool, rerun []string) *doc.Document {
	d := &doc.Document{Kind: "Comparison", Title: comparisonTitle(c)}
	if len(c.Scenarios) > 0 {
		addScenarios(d, c, allMetrics, rerun)
	} else {
		d.Sections, d.Conditions = comparison(c, allMetrics, rerun), conditionsOfCharts(c)
	}
	d.Sections = append(d.Sections, content.MeasuredOn(&c.Environment, rerun).At(doc.Verbose))
	return d
}

// Comparisons is like [Comparison] for several comparisons that ran on the same machine.
func Comparisons(list []*result.Comparison, allMetrics bool) *doc.Document {
	d := &doc.Document{Title: "Comparisons"}
	d.Sections = lists.FlatMap(list, func(c *result.Comparison) []doc.Section { return comparison(c, allMetrics, nil) })
	if n := len(list); n > 0 {
		d.Sections = append(d.Sections, content.MeasuredOn(&list[n-1].Environment, nil).At(doc.Verbose))
	}
	return d
}

// comparisonTitle returns a title such as "paxos against raft".
func comparisonTitle(c *result.Comparison) string {
	var sides []string
	for i := range c.Sides {
		sides = append(sides, finding.SideName(c, i))
	}
	if len(sides) < 2 {
		return doc.And(sides)
	}
	return doc.And(sides[1:]) + " against " + sides[0]
}

// comparison returns the answer, and then the sections with the charts and the details.
func comparison(c *result.Comparison, allMetrics bool, rerun []string) []doc.Section {
	if len(c.Sides) == 0 {
		return []doc.Section{wording.Opening("Nothing was compared.", "")}
	}
	f := finding.Compare(c)
	top, charts := answer(c, f, rerun), chartsOfSides(c, f)
	if len(charts) > 0 { // The main chart belongs to the answer.
		top.Add(doc.Page.Of(charts[0]))
		charts = charts[1:]
	}
	sections := []doc.Section{top}
	add := func(s doc.Section, blocks ...doc.Block) {
		if s.Add(blocks...); len(s.Blocks) > 0 {
			sections = append(sections, s)
		}
	}
	var parts []wording.NamedParts
	for i := range c.Sides {
		parts = append(parts, wording.NamedParts{Name: f.Sides[i].Name, Parts: c.Sides[i].Parts()})
	}
	method := append(wording.LabeledLines("Method", doc.Plain, notesOnMethod(c, f)), wording.MinorWarnings(f.Warnings)...)
	add(doc.Section{Name: "Latency", Level: doc.Page}, append(charts, regionCharts(f)...)...)
	add(doc.Section{Name: "Verdicts", Level: doc.Verbose}, append([]doc.Block{sides(c)}, ratioTables(c, allMetrics)...)...)
	add(doc.Section{Name: "Time spent", Level: doc.Verbose}, wording.PartsTable(parts)...)
	add(doc.Section{Name: "Regions", Level: doc.Verbose}, regionsOfComparison(c)...)
	add(doc.Section{Name: "Method", Level: doc.Verbose}, method)
	add(doc.Section{Name: "All metrics", Level: doc.Page, Folded: true}, ratioTables(c, true)...)
	return sections
}

// answer returns the section that ranks the sides.
func answer(c *result.Comparison, f *finding.Comparison, rerun []string) doc.Section {
	name := func(i int) string { return f.Sides[i].Name }
	peaks := wording.PeaksOf(c.Sides, name)
	dropped, toMatch := droppedSettings(c)
	r := wording.Ranking{
		Comparison: f, Live: !c.Exact, Asked: finding.MetricsNamed(c.Metrics...), Rerun: rerun,
		Before: wording.Sentences(interruption(c), dropped),
		After:  wording.Sentences(wording.LostWrites(c.Sides, name), classicPaxos(c)),
		Limits: append(toMatch, peaks.Caveats()...),
		Table:  []doc.Block{wording.Plotted(peaks.Figure())},
		Facts:  slices.Concat(bottlenecks(c), excluded(c, f), conditionsOfSides(c, f)),
		Notes:  wording.CaveatNotes(f, storedNotes(c, f)...),
	}
	if len(f.Rows) > 0 {
		layout := wording.Layout{Live: !c.Exact, Name: rowName}
		r.Table = append(r.Table, layout.Table(f.Sides, f.Rows), doc.Note(answerLegend(c, f)))
	}
	r.Table = append(r.Table, peaks.Table())
	return r.Section()
}

// interruption returns a sentence if c was interrupted, and otherwise "".
func interruption(c *result.Comparison) string {
	if !c.Interrupted {
		return ""
	}
	return "The comparison was interrupted."
}

func classicPaxos(c *result.Comparison) string {
	return wording.ClassicPaxos(lists.Map(c.Sides, func(s result.Side) string { return s.Protocol }))
}

// sharedConditions returns the cluster and the faults, as far as all sides have the same ones.
func sharedConditions(c *result.Comparison) doc.Facts {
	var headlines [][]wording.Condition
	var first config.Config
	for i := range c.Sides {
		s := &c.Sides[i]
		cfg := s.Config.Value()
		if cfg.Nodes <= 0 || s.Trials > 0 {
			return nil
		}
		if s.Hides(result.AspectStorage) {
			cfg.Storage = ""
		}
		if i == 0 {
			first = cfg
		}
		if cfg.Network != first.Network {
			first.Network = ""
		}
		if !slices.Equal(cfg.Faults, first.Faults) || !slices.Equal(cfg.Phases, first.Phases) {
			first.Faults, first.Phases = nil, nil // They are among the differences.
		}
		headlines = append(headlines, wording.Headline(&cfg, &result.Run{Protocol: s.Protocol, Nodes: cfg.Nodes, Network: cfg.Network}))
	}
	shared := wording.SharedConditions(headlines)
	texts := wording.Texts(shared, wording.AboutProtocol, wording.AboutLoad, wording.AboutTrace, wording.AboutSeed)
	return wording.Conditions(doc.List(texts...), &first)
}

// bottlenecks names what limited the throughput of each side.
func bottlenecks(c *result.Comparison) doc.Facts {
	all := make([]wording.Limited, len(c.Sides))
	for i := range c.Sides {
		cfg := c.Sides[i].Config.Value()
		all[i] = wording.Limited{Name: finding.SideName(c, i), Config: &cfg, Limit: c.Sides[i].Limit()}
	}
	return wording.RankingBottlenecks(all, nil)
}

// rowName returns the heading and the name of a row of the main table.
func rowName(r finding.Row) (heading, name string) {
	switch {
	case r.Setting != "":
		return "timeout " + r.Setting, r.Metric.Name
	case r.Metric.Name == result.OutageTails[0]: // its full name is too wide
		return "election.unavailable", "p90"
	}
	return "", r.Metric.Name
}

// answerLegend says what the figures of the table are.
func answerLegend(c *result.Comparison, f *finding.Comparison) string {
	pairs := lists.MaxOf(c.Against, func(a result.Against) int { return a.Pairs })
	if f.Rows[0].Setting != "" {
		return "up to " + doc.Plural(pairs, "trial") + " per side"
	}
	fewest := pairs
	for _, a := range c.Against {
		if a.Pairs > 0 {
			fewest = min(fewest, a.Pairs)
		}
	}
	text := wording.Legend(f.Rows, wording.Runs{Fewest: fewest, Most: pairs, Live: !c.Exact})
	if whole := c.WholePairs(); whole > 0 {
		text += fmt.Sprintf("; only the outages and failovers have more than %d seeds", whole)
	}
	if slices.ContainsFunc(f.Rows, func(r finding.Row) bool { return r.Metric.Name == "needless_elections" }) {
		text += "; needless_elections are per hour"
	}
	return text
}

// excluded reports the runs that were left out, and an external cluster that was left unhealthy.
func excluded(c *result.Comparison, f *finding.Comparison) (out doc.Facts) {
	if c.Interrupted {
		out = append(out, wording.Warning("Interrupted", "only the pairs that finished before the interruption are compared"))
	}
	for i := range c.Sides {
		if text := leftOut(&c.Sides[i]); text != "" {
			out = append(out, doc.Fact{Label: "Left out", Tone: doc.Bad, Alarm: true, Items: []string{f.Sides[i].Name + ": " + text}})
		}
	}
	for _, s := range c.Sides {
		if i := slices.IndexFunc(s.Samples, func(s result.Sample) bool { return s.Unhealthy != "" }); i >= 0 {
			return append(out, wording.UnhealthySample(&s.Samples[i])...)
		}
	}
	return out
}

// leftOut explains how many runs of a side were excluded and why. It returns "" if none were.
func leftOut(s *result.Side) string {
	var parts []string
	aborted := lists.Count(s.Samples, func(s result.Sample) bool { return s.Aborted }) // they are among the failed runs
	for _, k := range []struct {
		n    int
		word string
	}{{s.Incorrect, "INCORRECT"}, {s.Undecided, "UNDECIDED"}, {aborted, "ABORTED"}, {s.Failed - aborted, "failed"}, {s.Interrupted, "interrupted"}} {
		if k.n == 0 {
			continue
		}
		part := fmt.Sprintf("%d %s", k.n, k.word)
		for _, sample := range s.Samples {
			if word, reason := wording.SampleProblem(&sample); word == k.word && reason != "" {
				part += fmt.Sprintf(" (seed %d: %s)", sample.Seed, reason)
				break
			}
		}
		parts = append(parts, part)
	}
	if len(parts) == 0 {
		return ""
	}
	return "out of " + doc.Plural(len(s.Samples), "run") + ", " + doc.And(parts)
}

// conditionsOfSides states the load, the leaders, and the differences that the names of the sides do not show.
func conditionsOfSides(c *result.Comparison, f *finding.Comparison) (out doc.Facts) {
	if c.Sides[0].File == "" {
		out.Add("Scenario", c.SharedSource())
	} else {
		out.Add("File", c.SharedSource())
	}
	out = append(out, sharedConditions(c)...)
	if cfg := c.Sides[0].Config.Value(); cfg.Nodes > 0 && c.Sides[0].Trials == 0 {
		out.Add("Load", loadOfSides(&cfg, f))
	}
	out.Add("Leader", leaders(f))
	named := slices.DeleteFunc(slices.Clone(f.Named), func(d result.Difference) bool {
		return slices.ContainsFunc(f.Sides, func(s finding.Side) bool { return strings.Contains(s.Name, d.Option+"=") })
	})
	describe := func(d result.Difference) string {
		values := strings.Join(d.Values, " vs ")
		if _, hasFlag := config.DescriptionOf(values); hasFlag && d.Option == "exec" {
			return values
		}
		return "--" + d.Option + " " + values
	}
	out.Add("Different", lists.Map(named, describe)...)
	out = append(out, wording.DerivedSettings(lists.Map(f.Derived, describe))...)
	if reached := upperBoundShares(c, f); len(reached) > 0 {
		out = append(out, doc.Fact{Label: "Floor", Level: doc.Verbose, Items: append(reached, "(throughput as a fraction of the copy-only upper bound; medians)")})
	}
	return out
}

// loadOfSides describes the workload of the first side, which is that of all sides unless the user said otherwise.
func loadOfSides(cfg *config.Config, f *finding.Comparison) string {
	isLoad := func(c wording.Condition) bool { return c.Topic == wording.AboutLoad || c.Topic == wording.AboutTrace }
	parts := wording.Texts(lists.Filter(wording.Headline(cfg, &result.Run{}), isLoad))
	length := doc.Short(cfg.Duration)
	if cfg.EndsWithLastResponse() {
		length = doc.Plural(cfg.Count, "command")
	}
	parts = append(parts, length+" per run")
	if cfg.KeyValue() {
		parts = append(parts, config.RunSettings.Find("read-ratio").Value(cfg).String()+" reads")
	}
	if n := len(cfg.ClientPlaces()); n > 0 {
		parts = append(parts, doc.Plural(n, "region"))
	}
	if len(f.Workload) > 0 {
		return f.Sides[0].Name + ": " + doc.List(parts...)
	}
	return doc.List(parts...)
}

// leaders names the region of each side's first leader. It returns "" if no side has one.
func leaders(f *finding.Comparison) string {
	var regions lists.Groups[string, string] // the names of the sides, by the region of their leader
	for _, s := range f.Sides {
		if s.Leader != "" {
			regions.Add(s.Leader, s.Name)
		}
	}
	parts := lists.Map(regions, func(g lists.Group[string, string]) string { return g.Key + " for " + doc.And(g.Values) })
	text := strings.Join(parts, "; ")
	if len(regions) == 1 {
		text = regions[0].Key
	}
	otherLeader := func(w result.CountedWarning) bool {
		return w.Code == result.WarnWrongLeader || w.Code == result.WarnLeadersMoved
	}
	if text != "" && slices.ContainsFunc(f.Warnings, otherLeader) {
		text += ", but not in every run"
	}
	if f.DefaultLeader {
		text += " (the default; another --leader can change the answer)"
	}
	if pairs := lists.MaxOf(f.Sides, func(s finding.Side) int { return s.OtherWinners }); pairs > 0 {
		text += "; the sides elected different regions in " + doc.Plural(pairs, "pair")
	}
	return text
}

// upperBoundShares gives each side's throughput as a fraction of the copy-only upper bound, if that was
// measured.
func upperBoundShares(c *result.Comparison, f *finding.Comparison) (out []string) {
	for i := range c.Sides {
		var floors, shares []float64
		for _, s := range c.Sides[i].Samples {
			if share, known := s.Values["throughput/floor"]; known {
				floors, shares = append(floors, s.Values["floor"]), append(shares, share)
			}
		}
		if len(shares) == 0 {
			continue
		}
		share, bound := stat.Summarize(shares).Median, doc.Number(doc.FourDigits(stat.Summarize(floors).Median))
		if share > 1 {
			out = append(out, fmt.Sprintf("%s exceeded %s/s, so %s", f.Sides[i].Name, bound, wording.WrongBound))
		} else {
			out = append(out, fmt.Sprintf("%s %s of %s/s", f.Sides[i].Name, wording.Ratio(share), bound))
		}
	}
	return out
}
