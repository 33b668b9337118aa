package runreport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// briefFaults is the largest number of faults that the brief report lists. More faults are summarized.
const briefFaults = 4

// Brief returns the default terminal report of "consbench run". It leaves out the details, but it includes
// every warning that is not redundant, and the full explanation of a run that is not valid.
func Brief(f *result.File, rerun []string) (*doc.Document, error) {
	d, runs, err := beginReport(f, false)
	if err != nil {
		return nil, err
	}
	if len(runs) > 1 {
		d.Sections = append(d.Sections, briefOverview(runs))
	}
	for _, r := range runs {
		if len(runs) == 1 || r.needsSection() {
			d.Sections = append(d.Sections, briefRun(r))
		}
	}
	end := doc.Section{Summary: true}
	end.Add(latencyFigure(runs))
	end.Add(briefExpectations(f)...)
	last := doc.Labeled("More", "--verbose adds the timeline, the costs and the machine")
	if seeWarnings(runs) != "" {
		last.Add("", "consbench help CODE explains a warning by its [code]")
	}
	if len(rerun) > 0 {
		last = append(last, doc.Fact{Label: "Rerun", Items: rerun, Command: true})
	}
	end.Add(last)
	d.Sections = append(d.Sections, end)
	return d, nil
}

// briefRun returns the section of one run.
func briefRun(named namedRun) doc.Section {
	if named.FailedPartway() {
		return partialSection(named, briefRun)
	}
	c, r := &named.file.config, named.Run
	if r.Error != "" || r.AbortedInWarmup() { // There are no figures to leave out.
		return run(named)
	}
	s := doc.Section{Title: doc.List(wording.Texts(wording.Headline(c, r))...)}
	outages := unavailable(c, r)
	var ordinaryWait doc.Facts
	if hadNoOutage(r) { // The figure then matters less than the latency.
		outages, ordinaryWait = nil, outages
	}
	s.Add(slices.Concat(throughput(c, r), outages, atRisk(r), slowSnapshots(r), fastPath(c, r), slowestGroup(r),
		doc.Labeled("Staleness", staleness(r)...), syncModel(c, r)))
	s.Add(briefLatency(named)...)
	s.Add(responseBySize(named)...)
	s.Add(briefChart(named)...)
	s.Add(ordinaryWait, briefRegions(r), generators(r))
	s.Add(periodBlocks(named, briefPeriods)...)
	s.Add(faultTable(r, briefFaults)...)
	s.Add(faultNotes(r, false)...)
	s.Add(outagesByTimeOfDay(r)...)
	s.Add(endState(r)...)
	s.Add(endpoints(r)...)
	if !r.Covers(result.AspectCommits) { // The setup names the assumptions made about an external cluster.
		s.Add(doc.Labeled("Setup", r.Setup...))
	}
	s.Add(timelineOnRequest(named), briefLagChart(named))
	s.Add(slices.Concat(livelocks(r), keptLogs(r), briefVerdict(named), health(r), warnings(named)))
	return s
}

// briefChart returns the main chart of a run. That of a replay shows the load and the response time, because a histogram
// would mix its quiet and its busy times.
func briefChart(r namedRun) []doc.Block {
	f, exists := overTime(r).(*doc.Figure)
	if !exists || r.file.config.RateTrace == nil {
		return briefHistograms(r)
	}
	f.Panels = f.Panels[1:] // The first is the throughput.
	f.Panels[0].Y.To = 0
	return []doc.Block{f}
}

// briefExpectations is like [expectations], but has only one line for each threshold that was met without a doubt.
func briefExpectations(f *result.File) []doc.Block {
	blocks := expectations(f)
	for _, t := range doc.Only[*doc.Table](blocks) {
		var met lists.Groups[string, *result.Expectation] // by threshold
		var others [][]doc.Cell
		for i, row := range t.Rows {
			if x := &f.Expectations[i]; row[0].Tone == doc.Good {
				met.Add(x.Threshold, x)
			} else {
				others = append(others, row)
			}
		}
		t.Rows = others
		for _, g := range met {
			blocks[0] = append(blocks[0].(doc.Facts), doc.Fact{Items: []string{"met " + g.Key + " with " + foundInAll(g.Values)}})
		}
	}
	return blocks
}

// foundInAll returns the range of the values of some expectations, which must all have one.
func foundInAll(all []*result.Expectation) string {
	slices.SortFunc(all, func(a, b *result.Expectation) int { return cmp.Compare(*a.Value, *b.Value) })
	return strings.Join(slices.Compact([]string{foundValue(nil, all[0]), foundValue(nil, all[len(all)-1])}), " to ")
}

// briefLatency is like [latency], but omits the quantiles for which there are too few samples.
func briefLatency(r namedRun) []doc.Block {
	blocks := latency(&r.file.config, r.Run)
	for _, t := range doc.Only[*doc.Table](blocks) {
		t.Compact()
	}
	return slices.DeleteFunc(blocks, func(b doc.Block) bool { return b == blankNote })
}

// briefRegions is like [regions], but a narrow terminal omits the less important columns without a note.
func briefRegions(r *result.Run) *doc.Table {
	t := regions(r)
	t.Compact()
	for i := range t.Columns {
		if c := &t.Columns[i]; c.Optional > 0 && !strings.HasSuffix(c.Name, "p99") {
			c.Optional += doc.WideOnly
		}
	}
	return t
}

// timelineOnRequest returns the timeline as a figure that is drawn only if all plots are requested.
func timelineOnRequest(r namedRun) doc.Block {
	f, exists := overTime(r).(*doc.Figure)
	if !exists {
		return nil
	}
	f.Extra = true
	f.Panels[0].Y.Title += " by " + r.name
	return f
}

// keptLogs says where the logs of a run were kept, if they were.
func keptLogs(r *result.Run) doc.Facts {
	if l := r.LostWrites; l != nil && l.File != "" {
		return doc.Labeled("Storage", "data directories kept in "+r.DataDir, "acknowledged keys in "+l.File)
	}
	if r.DataDir != "" {
		return doc.Labeled("Storage", "data directories kept in "+r.DataDir)
	}
	if r.Storage == nil || r.Storage.Files == "" {
		return nil
	}
	return doc.Labeled("Storage", "logs kept in "+r.Storage.Files)
}

// briefOverview shows several runs side by side. It also has the remarks and the verdicts of the runs
// that get no section of their own.
func briefOverview(runs []namedRun) doc.Section {
	s := overview(runs)
	ordinary := slices.DeleteFunc(slices.Clone(runs), namedRun.needsSection)
	var facts doc.Facts
	switch {
	case areDrills(runs):
		keepFiguresOfDrills(doc.Only[*doc.Table](s.Blocks)[1])
	case isRepeated(runs):
		s.Add(overviewHistogram(runs))
	default:
		for _, text := range mergeTexts(runs, notesOfRun) {
			s.Add(doc.Note(text))
		}
		s.Add(overviewHistogram(runs), mediansByRegion(runs))
		for _, r := range ordinary {
			s.Add(timelineOnRequest(r))
			for _, f := range slices.Concat(notDone(r.Run), livelocks(r.Run), keptLogs(r.Run)) {
				f.Items[0] = r.name + ": " + f.Items[0]
				facts = append(facts, f)
			}
		}
	}
	s.Add(responseBySize(runs...)...)
	s.Add(endStatesOfRuns(lists.Filter(ordinary, namedRun.endedBadly))...)
	s.Add(caveatsOfRuns(runs)...)
	for _, g := range groupByFamily(runs) {
		switch {
		case slices.ContainsFunc(g, namedRun.needsSection):
		case len(g) > 1:
			facts = append(facts, correct(g, runsName(g)+" passed its checks in all "+doc.Plural(len(g), "run"))...)
		default:
			facts = append(facts, correct(g, g[0].name+" passed "+doc.Plural(len(g[0].Verdict.Checks), "check"))...)
		}
	}
	s.Add(slices.Concat(facts, omissions(runs), warningsOfRuns(runs, anyWarning)))
	return s
}

// notesOfRun returns the remarks that limit the meaning of a run's figures.
func notesOfRun(r namedRun) []string {
	notes := doc.Only[doc.Note](append(briefLatency(r), faultNotes(r.Run, false)...))
	notes = slices.DeleteFunc(notes, func(n doc.Note) bool { return n == serviceNote }) // Its row is not shown here.
	return lists.Map(notes, func(n doc.Note) string { return string(n) })
}

// mediansByRegion returns the median response time of each region in each run.
func mediansByRegion(runs []namedRun) *doc.Table {
	t := &doc.Table{Title: "Regions (p50)", Columns: columnsOfGroups(groupByFamily(runs))}
	all := lists.FlatMap(runs, func(r namedRun) []result.Region { return r.Regions })
	for _, name := range lists.Distinct(all, func(g result.Region) string { return g.Name }) {
		t.AddKnown(doc.Words(name), lists.Map(runs, func(r namedRun) doc.Cell {
			g := lists.Find(r.Regions, func(g result.Region) bool { return g.Name == name })
			if g == nil {
				return doc.Cell{}
			}
			return latencyCell(&g.Response, "p50")
		}))
	}
	return t
}
