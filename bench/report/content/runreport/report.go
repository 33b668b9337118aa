package runreport

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
)

// RunFile is a "consbench run" result together with information that the caller adds to it.
type RunFile struct {
	Name string
	*result.File
	Rerun    []string // the command that repeats it
	Settings []content.Setting
	// Play returns the URL that replays a run. Reports append a time since the start of the measured
	// period, such as 2.1s. If Play is nil, the report has no links.
	Play func(*result.Run) string
	// Earlier are stored results, oldest first. The report gives the spread of those that repeat a live run.
	Earlier []store.Entry

	config config.Config // decoded from File.Config
}

// Run is [Runs] for one file. rerun is the command that repeats its runs.
func Run(f *result.File, rerun []string) *doc.Document {
	return Runs([]RunFile{{File: f, Rerun: rerun}})
}

// Runs returns the report of all runs of files.
func Runs(files []RunFile) *doc.Document {
	for i := range files {
		files[i].config = files[i].Config.Value()
	}
	runs := nameRuns(files)
	d := describe(files, runs)
	d.Sections = append([]doc.Section{opening(files, runs)}, charts(runs)...)
	if len(runs) > 1 {
		d.Sections = append(d.Sections, overview(runs))
	}
	for _, r := range runs {
		d.Sections = append(d.Sections, runSection(r, runs))
	}
	d.Sections = append(d.Sections, caveats(files, runs))
	d.Sections = append(d.Sections, closing(files, runs)...)
	return d
}

// describe returns a document without sections. It has what a page and its charts say about the runs.
func describe(files []RunFile, runs []namedRun) *doc.Document {
	d := &doc.Document{Kind: "Run", Title: protocolsOf(runs), Keys: keysOfRuns(runs)}
	if len(runs) > 1 {
		d.Kind = "Runs"
	}
	if s := files[0].Scenario; s != "" && len(files) == 1 {
		d.Kind = "Scenario " + s
	}
	if len(files) > 1 && len(files) <= wording.MaxNamed {
		d.Title += ": " + doc.And(lists.Map(files, func(f RunFile) string { return f.Name }))
	}
	d.Problems = sentences(runs, isProblem)
	for _, f := range lists.Pointers(files) {
		d.Conditions = append(d.Conditions, nameOfFile(f, files)+doc.List(wording.Texts(conditions(f), wording.AboutProtocol)...))
		d.Conditions = append(d.Conditions, wording.Schedule(&f.config)...)
	}
	return d
}

// nameOfFile returns the prefix of a text about one of several files.
func nameOfFile(f *RunFile, files []RunFile) string {
	if len(files) == 1 {
		return ""
	}
	return f.Name + ": "
}

// verboseUnless returns the level of something that the default report shows only if it matters.
func verboseUnless(matters bool) doc.Level {
	if matters {
		return doc.Always
	}
	return doc.Verbose
}

// section returns a section that has a heading on a page, but none on a terminal.
func section(name string, blocks ...doc.Block) doc.Section {
	s := doc.Section{Name: name}
	s.Add(blocks...)
	return s
}

// charts returns the sections of a page that show all runs together. The course of the runs comes first if something
// happened in them.
func charts(runs []namedRun) []doc.Section {
	searched := peaks(runs)
	course := []doc.Section{section("Over time", timeFigures(runs)...), section("Lag", lagOfRuns(runs)...)}
	distributions := []doc.Section{section("Histogram", histogramFigure(runs)), section("Latency", latencyFigures(runs)...)}
	all := slices.Concat(distributions, course)
	if slices.ContainsFunc(runs, namedRun.isEventful) {
		all = slices.Concat(course, distributions)
	}
	all = append(all, section("Regions", regionFigures(runs)...))
	if len(runs) > 1 { // The section of a single run has these tables.
		all = append(all, section("Failures", failures(runs)...))
	}
	all = slices.Insert(all, 0, section("Capacity", searched.Figure()))
	all = lists.Filter(all, func(s doc.Section) bool { return len(s.Blocks) > 0 })
	for i := range all {
		all[i].Level = doc.Page
	}
	return all
}

func (r namedRun) isEventful() bool {
	hasSchedule := applied(r.Run)+len(r.Operations) > 0
	return hasSchedule || r.isDrill() || r.file.config.RateTrace != nil || lagIsNotable(r.Run)
}

// overview returns the section that compares several runs.
func overview(runs []namedRun) doc.Section {
	drills := slices.ContainsFunc(runs, namedRun.isDrill)
	table := sideBySide(runs)
	rates := throughputs(lists.Filter(runs, namedRun.valid), true)
	s := section("Results", drillTable(runs), slices.Concat(doc.Brief.Facts(rates), bottlenecks(runs)))
	s.Add(verboseUnless(!drills).Of(table), doc.Page.Of(definitions(table)))
	if !drills {
		s.Add(doc.Brief.Of(shortHistogram(runs)))
	}
	var details doc.Section
	details.Add(wording.LabeledLines("Schedule", doc.Plain, wording.Schedule(&runs[0].file.config)))
	if isRepeated(runs) { // A terminal has no section for each of these runs.
		details.Add(doc.Note("ranges show the minimum and maximum over the runs; use --output to save every run"))
		details.Add(histograms(runs...)...)
	}
	details.Add(responseBySize(runs...)...)
	details.Add(partsOfRuns(runs)...)
	details.Add(roundTripsOfRuns(runs)...)
	s.Add(doc.Verbose.Of(details.Blocks...))
	for _, r := range runs {
		if !r.needsSection() && (isRepeated(runs) || r.endedBadly()) {
			s.Add(verboseUnless(r.endedBadly()).Of(endState(r.Run, "End state of "+r.name)...))
		}
	}
	return s
}

// needsSection reports whether something happened to the run that a table of several runs cannot explain.
func (r namedRun) needsSection() bool { return !r.valid() || r.Interrupted || r.unhealthy() }

// runSection returns the section of one run. Among several runs, it has a title, and its own verdict and warnings.
func runSection(r namedRun, runs []namedRun) doc.Section {
	s := section("Results", figuresOfRun(r)...)
	if len(runs) == 1 {
		return s
	}
	s.Name, s.Folded = "Run details", !r.needsSection()
	s.Title = doc.List(wording.Texts(wording.Headline(&r.file.config, r.Run))...)
	s.Add(slices.Concat(outcome(r), doc.Verbose.Facts(warnings([]namedRun{r}, anyWarning))))
	switch {
	case r.needsSection():
	case isRepeated(runs):
		s.Level = doc.Page
	default:
		s.Level = doc.Verbose
	}
	return s
}

// figuresOfRun returns everything that was measured in one run.
func figuresOfRun(named namedRun) []doc.Block {
	var s doc.Section
	if named.FailedPartway() {
		measured := time.Duration(named.Measured).Round(time.Millisecond)
		s.Add(doc.Doubt.Labeled("Partial", fmt.Sprintf("the results below cover the %v of %v that were measured before the "+
			"failure, and were not checked", measured, named.file.config.Duration)))
		untilFailure := *named.Run
		untilFailure.Error = "" // Package values gives no figure of a run with an error.
		named.Run = &untilFailure
	}
	c, r := &named.file.config, named.Run
	timeline := doc.Verbose.Of(doc.Terminal.Of(overTime(named)))
	switch {
	case r.Error != "":
		return []doc.Block{timeline}
	case r.AbortedInWarmup():
		return nil
	}
	verbose := func(blocks ...doc.Block) { s.Add(doc.Verbose.Of(blocks...)) }
	alone := []namedRun{named}

	s.Add(load(named))
	verbose(readsAndWrites(r))
	s.Add(latency(named)...)
	s.Add(doc.Labeled("Staleness", staleness(r)...), doc.Brief.Of(shortHistogram(alone)))
	verbose(responseBySize(named)...)
	verbose(wording.PartsTable([]wording.NamedParts{{Name: named.protocol(), Parts: r.Parts}})...)
	verbose(histograms(named)...)
	s.Add(regions(r))
	verbose(generators(r))
	verbose(groupTables(r)...)
	verbose(periodBlocks(named)...)
	s.Add(operationBlocks(r)...)
	verbose(faults(named)...)
	s.Add(availability(named))
	s.Add(outagesByTimeOfDay(r)...)
	s.Add(verboseUnless(named.endedBadly()).Of(endState(r, "End state")...))
	verbose(slowMoments(named)...)
	s.Add(endpoints(r)...)
	verbose(doc.Labeled("Leader", leaderMoves(c, r)...))
	s.Add(timeline, doc.Brief.Of(timelineOnRequest(named)))
	verbose(lagTables(r)...)
	verbose(doc.Terminal.Of(lagChart(named)), costs(&named.file.Environment, r), machines(r))
	return s.Blocks
}

// closing returns the last sections of a report: the limits, and then the failovers, the verdict and the command.
func closing(files []RunFile, runs []namedRun) []doc.Section {
	limits := section("Thresholds", doc.Terminal.Of(latencyFigure(runs)))
	facts := failovers(runs)
	switch ordinary := lists.Filter(runs, func(r namedRun) bool { return !r.needsSection() }); {
	case len(runs) == 1:
		facts = append(facts, outcome(runs[0])...)
	case len(ordinary) > 0:
		verdict := correct(ordinary)
		verdict[0].Items[0] = someOf(ordinary, runs) + ": " + verdict[0].Items[0]
		facts = append(facts, verdict...)
	}
	facts = append(facts, doc.Verbose.Facts(warnings(runs, isDetail))...)
	var origins []doc.Section
	for _, f := range lists.Pointers(files) {
		limits.Add(expectations(f)...)
		facts = slices.Concat(facts, spread(f), doc.Verbose.Facts(wording.Machine(&f.Environment)))
		facts = append(facts, doc.Brief.Facts(doc.Labeled("More", "--verbose adds all other metrics, and --html FILE draws charts"))...)
		facts = append(facts, doc.Command("Rerun", f.Rerun)...)
		origin := content.Origin(f.Name, f.Started, &f.Environment, f.Settings)
		origin.Level = doc.Page
		origins = append(origins, origin)
	}
	return append([]doc.Section{limits, section("Verdict", facts)}, origins...)
}
