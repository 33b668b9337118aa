package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// opening returns the start of every report of runs. The alarms, the answer of a drill and the serious findings come
// before any figure, and the other findings follow the figures. ending is a last sentence about the figures, or "".
func opening(runs []namedRun, alarms []string, ending string) doc.Section {
	otherProblems := sentences(runs, func(f finding.Finding) bool { return isProblem(f) && !f.AnswersDrill })
	problems := wording.Sentences(slices.Concat(alarms, drillAnswer(runs), otherProblems)...)
	// The figures of several runs, and those of reads and writes, include their outages.
	outagesStated := len(runs) != 1 || runs[0].isDrill() || allHaveReads(runs) && !hadRegionalOutage(runs[0])
	remarks := sentences(runs, func(f finding.Finding) bool {
		return !f.Stored && !f.Serious() && !f.AnswersDrill && !(outagesStated && f.Code == result.FindingOutage)
	})
	var figures string
	switch {
	case len(runs) == 0:
		figures = "Nothing was measured."
	case len(runs) > 1:
		figures = rangesOfRuns(runs)
		if figures != "" {
			figures = wording.Sentences(figures, electionSentence(runs), understatedDowntime(runs))
		}
		figures = wording.Sentences(figures, wording.Sentences(remarks...))
	case runs[0].FailedPartway():
		figures = "Its figures are partial, and were not checked. They " + coveredUntilFailure(runs[0]) + "."
	case runs[0].valid():
		r := runs[0]
		afterOutage := 0
		if r.hadOutage() && !outagesStated { // It is the first remark.
			afterOutage = 1
		}
		remarks = slices.Insert(remarks, afterOutage, electionSentence(runs), changeByHand(r.Run))
		remarks = append(remarks, downtimeSentence(r), understatedDowntime(runs))
		remarks = append(remarks, findingOfPreference(r.Run))
		figures = wording.Sentences(figuresOfRun(r), wording.Sentences(remarks...), findingOfOperations(r.Run), ending)
	}
	if problems == "" {
		return wording.Opening(figures, "")
	}
	return wording.Opening(problems, figures)
}

// downtimeSentence gives the downtime of a run. It returns "" if there was none, or if a finding names its only outage.
func downtimeSentence(r namedRun) string {
	total, known := values.Of(r.Run, "downtime")
	if !known || r.Downtime.Outages == 0 {
		return ""
	}
	isNamed := r.hadOutage() || r.has(result.FindingUnscheduledOutage) || r.has(result.FindingUnrecovered)
	if isNamed && r.Downtime.Outages == 1 {
		return ""
	}
	whose := ""
	if c := r.Downtime.Clients; c != nil && *c != (result.Clients{}) {
		whose = " of " + c.String()
	}
	return "The downtime" + whose + " was " + wording.Time(total) + " in " + doc.Plural(r.Downtime.Outages, "outage") + "."
}

// understatedDowntime says so if the outage limit or the load hid a part of an outage in some run. Otherwise it returns "".
func understatedDowntime(runs []namedRun) string {
	var longest int64
	for _, r := range runs {
		if r.Downtime != nil {
			longest = max(longest, r.Downtime.LongestUncounted)
		}
	}
	loadHidOutage := slices.ContainsFunc(runs, func(r namedRun) bool { return finding.LoadHidOutage(r.Run) })
	return wording.Understated("The downtime", longest, loadHidOutage)
}

// isProblem selects the findings that come first. The warnings of a run have their own lines.
func isProblem(f finding.Finding) bool { return f.Serious() && !f.Stored }

// runsOpening returns the first section of a text report, which states in sentences what a page shows as alarms.
func runsOpening(files []RunFile, runs []namedRun) doc.Section {
	var alarms []string
	void := voidRuns(runs)
	if len(void) > 0 {
		alarms = append(alarms, whyInvalid(&void[0]))
	}
	if len(void) > 1 {
		alarms = append(alarms, "The results of "+someOf(void[1:], runs)+" are not valid either.")
	}
	alarms = append(alarms, safetyAlarms(runs)...)
	subject := "The scenario"
	if files[0].Scenario == "" {
		subject = "The benchmark"
	}
	for _, f := range missed(files) {
		alarms = append(alarms, subject+" missed "+f.Items[0]+".")
	}
	for _, f := range inconclusive(files) {
		alarms = append(alarms, subject+" could not decide "+f.Items[0]+".")
	}
	s := opening(runs, alarms, seeWarnings(runs))
	s.Add(interruption(files, runs), notRun(files), followed(files))
	s.Add(wording.LinkModel(lists.Map(files, func(f RunFile) config.Config { return f.config })...), emptySnapshots(runs))
	searched := peaks(runs)
	s.Add(searched.Caveats(), searched.Table(), searched.Figure())
	s.Add(diagnoses(runs)...)
	return s
}

// followed names the defaults that were chosen because of other settings.
func followed(files []RunFile) doc.Facts {
	if len(files) != 1 || len(files[0].Followed) == 0 {
		return nil
	}
	var flags []string
	for _, d := range files[0].Followed {
		if s := config.RunSettings.Find(d.Option); s != nil && len(d.Values) == 2 {
			flags = append(flags, doc.Keep(config.Flag{Setting: s, Value: d.Values[1]}.String()))
		}
	}
	return doc.Labeled("Defaults", "chosen for your settings: "+strings.Join(flags, " "))
}

// interruption returns the only statement of a report about an interruption, or nil if there was none.
func interruption(files []RunFile, runs []namedRun) doc.Block {
	texts := mergeTexts(runs, func(r namedRun) []string {
		if !wasSignalled(r.Run) {
			return nil
		}
		measured := time.Duration(r.Measured).Round(time.Millisecond)
		if measured >= r.file.config.Duration {
			return []string{"the measured period was complete, but the cool-down or the checks were cut short"}
		}
		return []string{fmt.Sprintf("the figures cover only %v of %v", measured, r.file.config.Duration)}
	})
	if len(texts) == 0 { // The signal may have come between two runs.
		return wording.Interrupted(slices.ContainsFunc(files, func(f RunFile) bool { return f.Interrupted }))
	}
	return doc.Doubt.Labeled("Interrupted", texts...)
}

// wasSignalled reports whether a signal cut the figures of a run short.
func wasSignalled(r *result.Run) bool { return r.Interrupted && r.Aborted == "" && r.Error == "" }

// figuresOfRun gives the throughput and the response time of a valid run, and says if its faults caused no outage.
func figuresOfRun(named namedRun) string {
	r := named.Run
	if r.AbortedInWarmup() {
		return "Nothing was measured."
	}
	if named.has(result.FindingNoCommands) { // The opening has already said so.
		return ""
	}
	if r.Commands.Acknowledged == 0 {
		return "No command was acknowledged."
	}
	latencies := responseTimes(r)
	if finding.KindsDiffer(r) {
		latencies = findingOfKinds(r)
	}
	var outages string
	switch n := applied(r); {
	case named.hadOutage() && hadRegionalOutage(named): // The gaps of all clients would understate it.
	case named.hadOutage():
		outages = outagesOfKinds(r)
	case named.has(result.FindingDegraded): // The opening has already said what the faults did.
	case named.has(result.FindingUntestedFault): // Nobody observed whether the cluster responded.
	case n > 0 && endsInOpenGap(r):
		outages = "Some clients were still waiting when the run ended, so an outage cannot be ruled out."
	case n == 1:
		outages = "The cluster kept responding after the fault (" + finding.FaultAt(lists.Find(r.Faults, wasApplied)) + ")" + butAtRisk(r) + "."
	case n > 1:
		outages = fmt.Sprintf("The cluster kept responding after each of the %d faults%s.", n, butAtRisk(r))
	}
	throughput := cmp.Or(peakSentence([]namedRun{named}), whatWasAnswered(named))
	return wording.Sentences(throughput, latencies, outages, riskOfRestarts(r))
}

func (r namedRun) hadOutage() bool { return r.has(result.FindingOutage) }

// medianAndTail completes a sentence with the median and the p99 of a latency. It returns "" if the median is unknown.
func medianAndTail(r *result.Run, latency, start string) string {
	p50, known := values.Of(r, latency+".p50")
	if !known {
		return ""
	}
	text := start + " " + wording.Time(p50) + " at the median"
	if p99, known := values.Of(r, latency+".p99"); known {
		text += " and " + wording.Time(p99) + " at p99"
	}
	return text + "."
}

// seeWarnings refers the reader to the warnings that affect the figures. It returns "" if there are none.
func seeWarnings(runs []namedRun) string {
	switch len(warningsOfRuns(runs, affectsFigures)) {
	case 0:
		return ""
	case 1:
		return "See the warning below."
	}
	return "See the warnings below."
}

// whyInvalid explains why the results of a run are not valid.
func whyInvalid(r *namedRun) string {
	if r.Outcome() != result.OutcomeIncorrect && r.Error != "" {
		return "The run of " + r.name + " failed: " + strings.TrimSuffix(wording.OneLine(r.Error), ".") + "."
	}
	text := "The run of " + r.name + " is " + r.Verdict.Word() + ", so its results are not valid."
	if failed := failedChecks(r.Run); len(failed) > 0 {
		text += " It did not pass " + doc.Plural(len(failed), "check") + ": " + doc.And(failed) + "."
	}
	foundLoss := func(c result.Check) bool { return strings.Contains(c.Detail, result.AdviceToCountLosses) }
	if slices.ContainsFunc(r.Verdict.Checks, foundLoss) {
		text += " An acknowledged write was lost; " + result.AdviceToCountLosses + "."
	}
	return text
}
