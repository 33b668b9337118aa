package electionreport

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Elections returns the report of a "consbench elections" result. By default it has the answer, the conditions, one
// table and the thresholds.
func Elections(e *result.Elections, rerun []string) *doc.Document {
	all := e.Settings
	published := lists.Filter(all, isPublished)
	var top doc.Section
	var conditions doc.Facts
	top.Add(wording.SeriousWarnings(e.RunWarnings))
	if len(all) > 0 {
		conditions = append(electionConditions(all), seriesConditions(all)...)
		shown := slices.Concat(conditions, doc.Verbose.Facts(unlikeRun(all)))
		if published != nil { // The publication has fixed them.
			shown = doc.Verbose.Facts(shown)
		}
		top.Add(shown)
		top.Add(modelCaveats(all[0].Config.Place())...)
	}
	times := doc.Section{Name: "Times"}
	times.Add(publishedFigure(all), sizeFigure(all))
	switch {
	case published != nil:
		times.Add(publishedTable(published)...)
		times.Add(doc.Verbose.Of(trialsFigure(all)))
	case len(all) == 1:
		times.Add(phases(all, &all[0])...)
		times.Add(doc.Verbose.Of(histograms(all)...), trialsFigure(all))
	case len(all) > 1:
		times.Add(firstCommits(all)...)
		for _, s := range lists.Pointers(all) {
			times.Add(doc.Verbose.Of(phases(all, s)...))
		}
		times.Add(doc.Verbose.Of(medians(all)), liveAgainstSimulated(all), doc.Verbose.Of(histograms(all)...), trialsFigure(all))
	}
	times.Add(thresholds(e)...)
	times.Add(wording.Interrupted(e.Interrupted))
	origin := doc.Section{Name: "Measured on"}
	origin.Add(slices.Concat(doc.Verbose.Facts(wording.Machine(&e.Environment)), doc.Command("Rerun", rerun)))
	protocols := lists.Distinct(all, func(s result.ElectionSetting) string { return s.Name() })
	return &doc.Document{
		Kind: "Elections", Title: doc.And(protocols),
		Conditions: lists.Map(conditions, func(f doc.Fact) string { return f.Text() }),
		Sections:   []doc.Section{opening(e), top, times, origin},
	}
}

// modelCaveats returns the assumptions about the links and the disks that can change the figures.
func modelCaveats(cluster *config.Config) []doc.Block {
	caveats := []doc.Block{wording.LinkModel(*cluster)}
	if cluster.SyncDistribution != nil {
		caveats = append(caveats, doc.Note(wording.DrawnSyncs))
	}
	if finding.SpreadDecides(*cluster) {
		caveats = append(caveats, doc.Note(wording.SpreadSyncs))
	}
	return caveats
}

// opening returns the first section. Missing trials precede the figures, except that unfinished trials are an expected
// part of the published distributions.
func opening(e *result.Elections) doc.Section {
	finding := wording.Sentences(missedThresholds(e), electionsFinding(e.Settings))
	if slices.ContainsFunc(e.Settings, isPublished) && !e.Interrupted {
		return wording.Opening(finding, missingTrials(e))
	}
	return wording.Opening(wording.Sentences(missingTrials(e), finding), "")
}

// electionsFinding summarizes the trials: how many published distributions they match or, if there are
// none, the time until the first commit.
func electionsFinding(all []result.ElectionSetting) string {
	if len(all) == 0 {
		return "Nothing was measured."
	}
	if published := lists.Filter(all, isPublished); published != nil {
		held := lists.Count(published, func(s result.ElectionSetting) bool { return s.Published.OK })
		return fmt.Sprintf("The results match %d of %s.", held, doc.Plural(len(published), "published distribution"))
	}
	var found []string
	add := func(what, metric string) {
		var list []namedTime
		for i := range all {
			if f, known := values.OfSetting(&all[i], metric); known {
				list = append(list, namedTime{shortSettingName(all, &all[i]), f})
			}
		}
		if len(list) > 0 {
			found = append(found, what+": "+listTimes(list)+".")
		}
	}
	add("Median time until a new leader's first commit", "election.first_commit")
	add("At p99", "election.first_commit.p99")
	if len(found) == 0 {
		add("Longest time until a new leader's first commit", "election.first_commit.max")
	}
	return cmp.Or(wording.Sentences(found...), "No trial reached the first commit of a new leader.")
}

// namedTime is a time and the name of the setting that it was measured with.
type namedTime struct {
	name string
	values.Figure
}

// listTimes gives each time or, if there are many, the lowest and the highest.
func listTimes(list []namedTime) string {
	if len(list) > wording.MaxNamed+1 {
		byValue := func(a, b namedTime) int { return cmp.Compare(a.Value, b.Value) }
		least, most := slices.MinFunc(list, byValue), slices.MaxFunc(list, byValue)
		most.AtLeast = slices.ContainsFunc(list, func(t namedTime) bool { return t.AtLeast })
		return fmt.Sprintf("from %s (%s) to %s (%s)", wording.Time(least.Figure), least.name, wording.Time(most.Figure), most.name)
	}
	return doc.And(lists.Map(list, func(t namedTime) string { return wording.Time(t.Figure) + " for " + t.name }))
}

// shortSettingName is like settingName, but omits the timeout range if all settings share it.
func shortSettingName(all []result.ElectionSetting, s *result.ElectionSetting) string {
	if !shareTimeout(all) {
		return settingName(all, s)
	}
	return wording.Sentences(systemName(*s), sizeName(all, &s.Config))
}

// shareTimeout reports whether all settings have the same range of election timeouts.
func shareTimeout(all []result.ElectionSetting) bool {
	return !slices.ContainsFunc(all, func(s result.ElectionSetting) bool {
		hasOtherRange := s.Config.ElectionMin != all[0].Config.ElectionMin || s.Config.ElectionMax != all[0].Config.ElectionMax
		return hasOtherRange || s.OwnTimers() != all[0].OwnTimers()
	})
}

// onlySizesDiffer reports whether there are several cluster sizes with one timeout range. The conditions then name
// that range, which leaves room for the sizes in the names of the settings.
func onlySizesDiffer(all []result.ElectionSetting) bool {
	return len(sizes(all)) > 1 && shareTimeout(all)
}

// missingTrials returns the sentences about unfinished trials and an interruption.
func missingTrials(e *result.Elections) (text string) {
	var names []string
	unfinished, trials := 0, 0
	for _, s := range lists.Pointers(e.Settings) {
		if s.Unfinished > 0 {
			names = append(names, shortSettingName(e.Settings, s))
			unfinished += s.Unfinished
			trials += s.Trials
		}
	}
	if unfinished > 0 {
		text = fmt.Sprintf("%s of %s of %s did not finish within the time limit.",
			doc.Count(unfinished), doc.Plural(trials, "trial"), wording.FirstFew(names))
	}
	if e.Interrupted && len(e.Settings) > 0 {
		text = wording.Sentences(text, "The command was interrupted, so some trials are missing.")
	}
	return text
}

var phaseNames = [...]string{"detected", "elected", "announced", "first commit"}

// phaseMetric returns the metric of a phase, such as election.first_commit for "first commit".
func phaseMetric(phase string) string { return "election." + strings.ReplaceAll(phase, " ", "_") }

// trialsCell returns the cell for a statistic of a phase. The statistic is the suffix of a metric name,
// such as .p99, and is empty for the median.
func trialsCell(s *result.ElectionSetting, phase, statistic string) doc.Cell {
	return wording.FigureCell(values.OfSetting(s, phaseMetric(phase)+statistic))
}

// trialsCount returns the cell for the rounds or the split votes of a setting.
func trialsCount(s *result.ElectionSetting, name string, unit doc.Unit) doc.Cell {
	f, known := values.OfSetting(s, "election."+name)
	if !known {
		return doc.Cell{}
	}
	return doc.Cell{Value: f.Value, Unit: unit, AtLeast: f.AtLeast}
}

// The median of a live phase matches the simulation if it is within liveShare or liveTime (in
// nanoseconds) of it.
const (
	liveShare  = 0.15
	liveTime   = 5_000_000
	maxRegions = 12 // the conditions do not list more regions than this
	fewTrials  = 20 // fewer trials than this have no median
)

// phases returns the table of election phases for one setting.
func phases(all []result.ElectionSetting, s *result.ElectionSetting) []doc.Block {
	name := settingName(all, s)
	t := &doc.Table{Columns: []doc.Column{{Name: doc.Keep(name)}, {Name: "p50"}, {Name: "p90"}, {Name: "p99"}, {Name: "p99.9", Optional: 1}, {Name: "max"}, {Name: "mean"}}}
	for _, phase := range phaseNames {
		if s.OnlyFirstCommit() && phase != "first commit" {
			continue
		}
		row := []doc.Cell{doc.Words(phase)}
		for _, statistic := range []string{"", ".p90", ".p99", ".p99.9", ".max", ".mean"} {
			row = append(row, trialsCell(s, phase, statistic))
		}
		t.Rows = append(t.Rows, row)
	}
	rounds, _ := values.OfSetting(s, "election.rounds")
	split, _ := values.OfSetting(s, "election.split_votes")
	parts := []string{
		"rounds: mean " + doc.Bound(doc.Number(s.Rounds.Mean), rounds.AtLeast) + ", max " + doc.Bound(strconv.Itoa(s.Rounds.Max), rounds.AtLeast),
		"split votes: " + doc.Bound(doc.Share.Format(split.Value), split.AtLeast),
	}
	if s.OnlyFirstCommit() {
		parts = []string{"the other phases and the rounds could not be observed"}
	}
	if !measure.Enough(s.Trials, .99) {
		parts = append(parts, "blank percentiles need more trials")
	}
	if s.Trials < s.Config.Trials {
		parts = append(parts, "only "+doc.Plural(s.Trials, "trial"))
	}
	if s.Disturbed > 0 {
		parts = append(parts, doc.Plural(s.Disturbed, "attempt")+" restarted because the machine stalled before the crash")
	}
	if s.Unfinished > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s unfinished after %s", s.Unfinished, doc.Plural(s.Trials, "trial"), doc.Short(s.Config.GiveUp)))
	}
	if isLast := s == &all[len(all)-1]; isLast && !s.OnlyFirstCommit() {
		parts = append(parts, wording.Announced)
	}
	return []doc.Block{t, doc.Note(strings.Join(parts, "; "))}
}

// firstCommits returns the table that compares several settings.
func firstCommits(all []result.ElectionSetting) []doc.Block {
	t := &doc.Table{Title: "First commit", ByRow: true, Columns: []doc.Column{
		{}, {Name: "p50"}, {Name: "p90", Optional: 1}, {Name: "p99"}, {Name: "max"}, {Name: doc.Keep("split votes")}, {Name: "unfinished"},
	}}
	for _, s := range lists.Pointers(all) {
		row := []doc.Cell{doc.Words(settingName(all, s))}
		for _, statistic := range []string{"", ".p90", ".p99", ".max"} {
			row = append(row, trialsCell(s, "first commit", statistic))
		}
		t.Rows = append(t.Rows, append(row, trialsCount(s, "split_votes", doc.Share), unfinishedCell(s)))
	}
	t.Compact()
	if slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return !measure.Enough(s.Trials, .99) }) {
		return []doc.Block{t, doc.Note("missing percentiles need more trials")}
	}
	return []doc.Block{t}
}

// unfinishedCell returns the number of unfinished trials, or an empty cell if there are none.
func unfinishedCell(s *result.ElectionSetting) doc.Cell {
	if s.Unfinished == 0 {
		return doc.Cell{}
	}
	return doc.Whole.Cell(s.Unfinished)
}

// medians returns a table of the medians of all settings.
func medians(all []result.ElectionSetting) *doc.Table {
	t := &doc.Table{Title: "Medians", Columns: []doc.Column{
		{},
		{Name: "detected", Stage: true},
		{Name: "elected", Stage: true, Optional: 3},
		{Name: "announced", Stage: true, Optional: 1},
		{Name: "first commit", Stage: true},
		{Name: "rounds", Optional: 2},
	}, Chart: doc.Chart{
		Kind: doc.Stages, Title: "Medians by phase", Caption: "Each segment ends at the time by which half of the trials had completed that phase.",
	}}
	for _, s := range lists.Pointers(all) {
		row := []doc.Cell{doc.Words(settingName(all, s))}
		for _, phase := range phaseNames {
			row = append(row, trialsCell(s, phase, ""))
		}
		t.Rows = append(t.Rows, append(row, trialsCount(s, "rounds", doc.One)))
	}
	t.Compact()
	return t
}

// quorums describes the quorum sizes of the protocols that do not use majorities.
func quorums(all []result.ElectionSetting) []string {
	flexible := lists.Filter(all, func(s result.ElectionSetting) bool { return s.Config.Q1+s.Config.Q2 > 0 })
	return lists.Distinct(flexible, func(s result.ElectionSetting) string {
		q1, q2 := s.Config.Place().Quorums()
		return fmt.Sprintf("q1 %d and q2 %d for %s", q1, q2, s.Config.Protocol)
	})
}

// crashedServers says how many servers the leader's region has. It returns nil if that may differ between the trials.
func crashedServers(all []result.ElectionSetting) []string {
	place := all[0].Config.Place()
	regions, leader := wording.ReplicaRegions(place), int(place.FirstLeader())
	if leader < 1 || leader > len(regions) || !sameLeader(all) || len(sizes(all)) > 1 {
		return nil
	}
	crashed := lists.Count(regions, func(region string) bool { return region == regions[leader-1] })
	return []string{fmt.Sprintf("losing %d of the %d servers", crashed, len(regions))}
}

// electionConditions describes what the trials of all settings share. all must not be empty.
func electionConditions(all []result.ElectionSetting) doc.Facts {
	c := &all[0].Config
	parts := []string{trialsOf(all), doc.Plural(c.Nodes, "server")}
	if several := sizes(all); len(several) > 1 {
		parts[1] = doc.And(lists.Map(several, strconv.Itoa)) + " servers"
	}
	allOwnTimers := !slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return !s.OwnTimers() })
	if shareTimeout(all) && !allOwnTimers {
		parts = append(parts, "election timeout "+workload.FormatRange(c.ElectionMin, c.ElectionMax))
	}
	if c.Down > 0 {
		parts = append(parts, fmt.Sprintf("%d down from the start", c.Down))
	}
	crashed := "the leader"
	if c.Crash == result.CrashRegion {
		crashed = "the leader's whole region"
	}
	from := "measured from the start"
	allSeries := !slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Series == nil })
	if allSeries {
		from = "measured from the crash"
		parts = append(parts, crashed+" crashes at a random time")
	} else if c.Start == result.StartCrash {
		from = "measured from the crash"
		parts = append(parts, crashed+" crashes between two heartbeats")
	} else {
		parts = append(parts, "all timers start at 0 without a leader")
	}
	if c.Crash == result.CrashRegion {
		parts = append(parts, crashedServers(all)...)
	}
	if !allSeries {
		parts = append(parts, c.Logs+" logs")
	}
	if place := c.Place(); c.Topology != "" {
		regions := wording.ReplicaRegions(place)
		if parts = append(parts, "in "+c.Topology); len(regions) <= maxRegions && len(sizes(all)) == 1 {
			parts = append(parts, lists.Unique(regions)...)
		}
		if at := int(place.FirstLeader()); at > 0 && at <= len(regions) && sameLeader(all) {
			parts = append(parts, "leader in "+regions[at-1])
		}
	} else {
		parts = append(parts, workload.FormatRange(c.DelayMin, c.DelayMax)+" one-way delay")
	}
	if c.Jitter > 0 {
		parts = append(parts, doc.Short(c.Jitter)+" jitter")
	}
	if c.Loss > 0 {
		unit := "message"
		if c.Packets != "" {
			unit = "packet"
		}
		parts = append(parts, fmt.Sprintf("%.6g%% %s loss", 100*c.Loss, unit))
	}
	if c.Bandwidth > 0 {
		parts = append(parts, workload.Bandwidth(c.Bandwidth).String()+" links")
	}
	if c.Packets != "" {
		parts = append(parts, "TCP packets with "+c.Packets)
	}
	parts = append(parts, quorums(all)...)
	if slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Config.BlockingSync }) {
		parts = append(parts, "blocking syncs")
	}
	if slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Config.SingleVoteRequest }) {
		parts = append(parts, "single vote requests")
	}
	if slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Config.AdvanceFirstTimeout }) {
		parts = append(parts, "an advanced first timeout")
	}
	usual := c.EntryLatency()
	if usual.Longest() > 0 {
		parts = append(parts, "a sync takes "+wording.Syncs(usual))
	}
	if syncs := c.CandidateLatency(); syncs.String() != usual.String() {
		parts = append(parts, "a candidate's write takes "+wording.Syncs(syncs))
	}
	if syncs := c.VoterLatency(); syncs.String() != usual.String() {
		parts = append(parts, "a voter's write takes "+wording.Syncs(syncs))
	}
	switch {
	case allOwnTimers, allSeries && c.Network == config.NetworkTCP: // The setup describes these timers.
	case !slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Config.Heartbeat != c.Heartbeat }):
		parts = append(parts, "heartbeat "+doc.Short(c.Heartbeat))
	case c.Topology != "" && len(sizes(all)) > 1 && c.Heartbeat != c.ElectionMin/2:
		parts = append(parts, "heartbeat derived from the regions of each size")
	case c.Heartbeat == c.ElectionMin/2:
		parts = append(parts, "heartbeat at half the minimum timeout")
	default:
		parts = append(parts, "heartbeat at a tenth of the minimum timeout")
	}
	hasPreVote := func(s result.ElectionSetting) bool { // The setup of servers states it.
		isServers := s.Series != nil && s.Config.Network == config.NetworkTCP
		return s.Config.PreVote && !isServers
	}
	if slices.ContainsFunc(all, hasPreVote) {
		parts = append(parts, "pre-vote")
	} else if lackPreVote(all) {
		parts = append(parts, "no pre-vote")
	}
	if c.CheckQuorum {
		parts = append(parts, "check-quorum")
	}
	out := doc.Facts{{Label: "Elections", Items: []string{doc.List(parts...)}}}
	clock := []string{"simulated time " + from}
	switch simulated, live := mostTrials(all); {
	case simulated == 0:
		clock = []string{"real time " + from}
	case live > 0:
		clock = []string{"simulated time (real time if a network is named)", from}
	}
	details := append(clock, "seed "+strconv.FormatUint(c.Seed, 10), "trial time limit "+doc.Short(c.GiveUp))
	return append(out, doc.Fact{Items: []string{doc.List(details...)}})
}

// sameLeader reports whether all settings start with the same leader.
func sameLeader(all []result.ElectionSetting) bool {
	return len(lists.Distinct(all, func(s result.ElectionSetting) string { return s.Config.Leader })) == 1
}

// seriesConditions describes the settings whose trials were successive failovers of real processes.
func seriesConditions(all []result.ElectionSetting) (out doc.Facts) {
	for i := range all {
		if series := all[i].Series; series != nil {
			load := fmt.Sprintf("%s: successive failovers under %.0f writes/s", shortSettingName(all, &all[i]), series.Rate)
			out.Add("Setup", append([]string{load}, series.Setup...)...)
		}
	}
	return out
}

// trialsOf gives the number of trials per setting, which can differ between simulated and live
// settings.
func trialsOf(all []result.ElectionSetting) string {
	simulated, live := mostTrials(all)
	text := doc.Plural(cmp.Or(simulated, live), "trial")
	if len(all) > 1 {
		text += " per setting"
	}
	if simulated > 0 && live > 0 && simulated != live {
		text += " (" + doc.Count(live) + " if live)"
	}
	return text
}

// mostTrials returns the largest planned number of trials among the simulated and among the live
// settings, or 0 if there is no such setting.
func mostTrials(all []result.ElectionSetting) (simulated, live int) {
	for i := range all {
		if c := &all[i].Config; c.Live() {
			live = max(live, c.Trials)
		} else {
			simulated = max(simulated, c.Trials)
		}
	}
	return simulated, live
}

// settingName identifies a setting by its protocol, its network if it is live, its size if all has several,
// and its timeout range.
func settingName(all []result.ElectionSetting, s *result.ElectionSetting) string {
	if onlySizesDiffer(all) {
		return shortSettingName(all, s)
	}
	return wording.Sentences(systemName(*s), sizeName(all, &s.Config), s.TimeoutsAmong(all))
}

// sizeName returns the size of a cluster, such as n=5, or "" if all settings have that size.
func sizeName(all []result.ElectionSetting, c *result.ElectionConfig) string {
	if len(sizes(all)) < 2 {
		return ""
	}
	return "n=" + strconv.Itoa(c.Nodes)
}

// sizes returns the distinct cluster sizes.
func sizes(all []result.ElectionSetting) []int {
	return lists.Distinct(all, func(s result.ElectionSetting) int { return s.Config.Nodes })
}

func phasesOf(s *result.ElectionSetting) [4]*result.Phase {
	return [4]*result.Phase{&s.Phases.Detected, &s.Phases.Elected, &s.Phases.Announced, &s.Phases.FirstCommit}
}

// liveAgainstSimulated compares the medians of each live setting with those of the same setting in
// simulation.
func liveAgainstSimulated(all []result.ElectionSetting) (out doc.Facts) {
	held, few, apart := 0, false, []string{}
	for i := range all {
		if all[i].Config.Network == "" || all[i].Series != nil { // A series has load, unlike the simulation.
			continue
		}
		for j := range all {
			a, b := all[i].Config, all[j].Config
			a.Network, a.Trials, b.Trials = "", 0, 0
			if !reflect.DeepEqual(a, b) {
				continue
			}
			if min(all[i].Trials, all[j].Trials) < fewTrials {
				few = true
				continue
			}
			simulated := phasesOf(&all[j])
			for k, ph := range phasesOf(&all[i]) {
				if ph.P50 == nil || simulated[k].P50 == nil {
					apart = append(apart, settingName(all, &all[i])+" "+phaseNames[k]+" is unknown")
					continue
				}
				off := float64(*ph.P50 - *simulated[k].P50)
				if math.Abs(off) > max(liveShare*float64(*simulated[k].P50), liveTime) {
					apart = append(apart, fmt.Sprintf("%s %s %+.1f%%", settingName(all, &all[i]), phaseNames[k], 100*off/float64(*simulated[k].P50)))
					continue
				}
				held++
			}
		}
	}
	limit := fmt.Sprintf("within %.0f%% or %s of the simulation", 100*liveShare, doc.Short(liveTime))
	switch {
	case len(apart) > 0:
		out = append(out, doc.Bad.Fact("Live", fmt.Sprintf("%s not %s: %s", doc.Plural(len(apart), "median"), limit, strings.Join(apart, ", "))))
	case held > 0:
		out = append(out, doc.Good.Fact("Live", fmt.Sprintf("all %s are %s", doc.Plural(held, "phase median"), limit)))
	}
	if few {
		out = append(out, doc.Doubt.Fact("Live", fmt.Sprintf("at least %d trials are needed to compare medians with the simulation", fewTrials)))
	}
	return out
}
