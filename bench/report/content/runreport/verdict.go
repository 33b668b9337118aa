package runreport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func verdict(c *config.Config, r *result.Run) doc.Facts {
	v := &r.Verdict
	f := doc.Fact{Label: v.Word()}
	switch {
	case v.Correct:
		f.Tone = doc.Good
		if lost := finding.LostWrites(r); lost > 0 {
			f.Tone, f.Items = doc.Doubt, []string{butLost(lost)}
		}
		for _, k := range v.Checks {
			item := v.TitleOf(k)
			if k.Detail != "" {
				item += " (" + k.Detail + ")"
			}
			f.Items = append(f.Items, item)
		}
		if !c.Durable() {
			f.Items = append(f.Items, "but NOT DURABLE (--fsync off: commands are acknowledged before they reach stable storage)")
		}
		return append(doc.Facts{f}, wording.Omitted(v.Omissions)...)
	case len(v.Checks) == 0:
		f.Tone, f.Items = doc.Doubt, []string{"the run ended before any check ran, so its results are not valid"}
	case !v.Violated():
		f.Tone, f.Items = doc.Doubt, []string{"no check failed, but some could not be completed, so the results above are not valid"}
	default:
		f.Tone, f.Items = doc.Bad, []string{"a check failed, so the results above are not valid"}
	}
	out := doc.Facts{f}
	add := func(label string, tone doc.Tone, items ...string) {
		out = append(out, tone.Fact(label, items...))
	}
	for _, k := range v.Checks {
		text := strings.TrimSuffix(v.TitleOf(k)+": "+k.Detail, ": ")
		switch {
		case k.Undecided:
			add(" open", doc.Doubt, text)
		case !k.OK:
			add(" fail", doc.Bad, text)
		default:
			add(" ok", doc.Good, text)
		}
		if k.Drawing != "" {
			add(" drawn", doc.Plain, k.Drawing)
			out[len(out)-1].Path = true
		}
	}
	out = slices.Concat(out, wording.Omitted(v.Omissions), doc.Brief.Facts(keptLogs(r)))
	if v.Violated() && r.Network == config.NetworkSim {
		add(" replay", doc.Plain, fmt.Sprintf("add --transcript run.txt to the RERUN command to record every message; seed %d reproduces this run exactly", r.Seed))
	}
	label, paths := " stderr", v.Stderr
	if v.Evidence != "" { // The logs are in this folder.
		label, paths = " evidence", []string{v.Evidence}
	}
	for _, path := range paths {
		add(label, doc.Plain, path)
		out[len(out)-1].Path = true
	}
	if v.Trace != "" {
		add(" trace", doc.Plain, v.Trace, "this file has the last events of each replica, because a live run cannot be replayed")
		out[len(out)-1].Path = true
	}
	return out
}

// outcome returns the verdict of a run, the health of its cluster, and where its files were kept.
func outcome(named namedRun) (facts doc.Facts) {
	r := named.Run
	if r.Error != "" { // Its alarm has the error too, unless that gives the failed checks.
		facts = verboseUnless(r.Verdict.Violated()).Facts(doc.Bad.Labeled("Failed", wording.OneLine(r.Error)))
	}
	switch checks := verdict(&named.file.config, r); {
	case named.valid():
		facts = append(doc.Brief.Facts(correct([]namedRun{named})), doc.Verbose.Facts(checks)...)
	case r.Error == "" || r.FailedPartway() || r.Verdict.Violated():
		facts = append(facts, checks...)
	}
	return slices.Concat(facts, verboseUnless(named.unhealthy()).Facts(health(r)))
}

// usualChecks are the checks for which the verdict of valid runs has one phrase.
var usualChecks = []string{result.CheckLogs, result.CheckOnce, result.CheckReplicas}

// correct returns the verdict of some valid runs in one line, with the checks that they omitted and their kept files.
func correct(runs []namedRun) doc.Facts {
	passed := mergeTexts(runs, func(r namedRun) (titles []string) {
		checks := r.Verdict.Checks
		has := func(name string) bool {
			return slices.ContainsFunc(checks, func(c result.Check) bool { return c.Name == name })
		}
		omitsHistory := slices.ContainsFunc(r.Verdict.Omissions, func(o result.Omission) bool {
			return o.Check == result.CheckLinearizable || o.Check == result.CheckReads
		})
		switch {
		case has(result.CheckOnce):
			titles = append(titles, "no acknowledged command was lost or applied twice")
			checks = lists.Filter(checks, func(c result.Check) bool { return !slices.Contains(usualChecks, c.Name) })
		case has(result.CheckLinearizable) && has(result.CheckFinalProof) && !omitsHistory: // The history has the final reads.
			titles = append(titles, "the final reads found no acknowledged write lost")
		}
		return append(titles, lists.Map(checks, r.Verdict.TitleOf)...)
	})
	fact := doc.Good.Fact(runs[0].Verdict.Word(), strings.Join(passed, "; "))
	if slices.ContainsFunc(runs, func(r namedRun) bool { return !r.file.config.Durable() }) {
		fact.Items[0] += ", " + doc.Keep("but NOT DURABLE")
	}
	if lost := lists.SumOf(runs, func(r namedRun) uint64 { return finding.LostWrites(r.Run) }); lost > 0 {
		fact.Tone, fact.Items[0] = doc.Doubt, butLost(lost)+"; "+fact.Items[0]
	}
	kept := lists.FlatMap(runs, func(r namedRun) []doc.Fact { return keptLogs(r.Run) })
	return slices.Concat(doc.Facts{fact}, omissions(runs), kept)
}

// butLost qualifies the verdict CORRECT of runs with --allow-lost-writes.
func butLost(writes uint64) string { return "apart from " + doc.Plural(writes, "LOST write") }

// omissions names the checks that were skipped or sampled.
func omissions(runs []namedRun) (out doc.Facts) {
	for _, extent := range []string{result.OmissionSkipped, result.OmissionSampled} {
		checks := mergeTexts(runs, func(r namedRun) []string {
			omitted := lists.Filter(r.Verdict.Omissions, func(o result.Omission) bool { return o.Extent == extent })
			return lists.Map(omitted, result.Omission.Title)
		})
		if len(checks) > 0 {
			out.Add(" "+extent, omissionsInWords[extent]+strings.Join(checks, "; "))
		}
	}
	return out
}

// omissionsInWords introduces the checks that were omitted to some extent.
var omissionsInWords = map[string]string{
	result.OmissionSkipped: "not checked: ", result.OmissionSampled: "checked only in part: ",
}

// verdictWord returns the verdict of a run as one word, which only lost writes qualify.
func verdictWord(r *result.Run) doc.Cell {
	c := doc.Cell{Text: r.OutcomeWord(), Tone: doc.Bad}
	switch {
	case r.Outcome() == result.OutcomeCorrect && finding.LostWrites(r) > 0:
		c.Text, c.Tone = c.Text+" apart from LOST writes", doc.Doubt
	case r.Outcome() == result.OutcomeCorrect:
		c.Tone = doc.Good
	case r.Outcome() == result.OutcomeInterrupted && r.Verdict.Correct:
		c.Tone = doc.Doubt
	}
	return c
}

// alarm returns a fact that opens a report, because it invalidates results or needs the reader's action.
func alarm(label, text string) doc.Fact {
	return doc.Fact{Label: label, Tone: doc.Bad, Alarm: true, Items: []string{text}}
}

// invalidRuns returns an alarm for each run whose results are not valid, INCORRECT runs first. Runs that are not valid
// for the same reason share one.
func invalidRuns(runs []namedRun) (alarms doc.Facts) {
	type problem struct{ word, reason string }
	problemOf := func(r namedRun) problem {
		failed := lists.Filter(r.Verdict.Checks, func(c result.Check) bool { return !c.OK })
		reason := "the run ended before any check ran"
		if r.Error != "" && r.Outcome() != result.OutcomeIncorrect {
			reason = strings.TrimSuffix(wording.OneLine(r.Error), ".")
		} else if len(failed) > 0 {
			titles := lists.Map(failed, func(c result.Check) string { return strconv.Quote(c.Title()) })
			reason = "the run did not pass " + doc.Plural(len(failed), "check") + " (" + doc.And(titles) + ")"
		}
		return problem{r.OutcomeWord(), reason}
	}
	for _, g := range lists.GroupBy(voidRuns(runs), problemOf) {
		alarms = append(alarms, alarm(g.Key.word, "the results of "+someOf(g.Values, runs)+" are not valid: "+g.Key.reason))
	}
	return alarms
}

// voidRuns returns the runs whose results are not valid, INCORRECT runs first.
func voidRuns(runs []namedRun) []namedRun {
	incorrect := lists.Filter(runs, func(r namedRun) bool { return r.Outcome() == result.OutcomeIncorrect })
	others := lists.Filter(runs, func(r namedRun) bool { return r.Outcome() != result.OutcomeIncorrect && !r.valid() })
	return append(incorrect, others...)
}
