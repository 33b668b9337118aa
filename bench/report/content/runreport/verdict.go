package runreport

import (
	"cmp"
	"fmt"
	"slices"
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
			item := k.Title()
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
		out = append(out, doc.Fact{Label: label, Tone: tone, Items: items})
	}
	for _, k := range v.Checks {
		text := strings.TrimSuffix(k.Title()+": "+k.Detail, ": ")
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
	out = append(out, wording.Omitted(v.Omissions)...)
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

// briefVerdict omits the details of the checks of a correct run. Other verdicts are given in full.
func briefVerdict(r namedRun) doc.Facts {
	if !r.valid() {
		return verdict(&r.file.config, r.Run)
	}
	names := lists.Map(r.Verdict.Checks, result.Check.Title)
	return append(correct([]namedRun{r}, doc.List(names...)), omissions([]namedRun{r})...)
}

// correct returns the verdict of a family of valid runs, with a text about their checks.
func correct(runs []namedRun, text string) doc.Facts {
	if !runs[0].file.config.Durable() {
		text += ", " + doc.Keep("but NOT DURABLE")
	}
	if lost := lists.SumOf(runs, func(r namedRun) uint64 { return finding.LostWrites(r.Run) }); lost > 0 {
		return doc.Doubt.Labeled(runs[0].Verdict.Word(), butLost(lost), text)
	}
	return doc.Good.Labeled(runs[0].Verdict.Word(), text)
}

// butLost qualifies the verdict CORRECT of runs with --allow-lost-writes.
func butLost(writes uint64) string { return "apart from " + doc.Plural(int(writes), "LOST write") }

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

// invalidRuns returns an alarm for each run whose results are not valid, INCORRECT runs first.
func invalidRuns(runs []namedRun) (out doc.Facts) {
	const most = 3
	void := voidRuns(runs)
	for i := range void {
		r := &void[i]
		if i == most && len(void) > most+1 {
			return append(out, doc.Fact{Label: "Others", Tone: doc.Bad, Alarm: true, Items: []string{fmt.Sprintf("%d more runs have no valid results", len(void)-most)}})
		}
		text := r.name
		switch failed := failedChecks(r.Run); {
		case r.Error != "":
			text += ": " + wording.OneLine(r.Error)
		case len(failed) > 0:
			text += " (" + doc.And(failed) + ")"
		}
		out = append(out, doc.Fact{Label: verdictWord(r.Run).Text, Tone: doc.Bad, Alarm: true, Items: []string{text + ": the results are not valid"}})
	}
	return out
}

// voidRuns returns the runs whose results are not valid, INCORRECT runs first.
func voidRuns(runs []namedRun) []namedRun {
	incorrect := lists.Filter(runs, func(r namedRun) bool { return r.Outcome() == result.OutcomeIncorrect })
	others := lists.Filter(runs, func(r namedRun) bool { return r.Outcome() != result.OutcomeIncorrect && !r.valid() })
	return append(incorrect, others...)
}

// failedChecks names the checks of a run that did not pass.
func failedChecks(r *result.Run) (names []string) {
	for _, c := range r.Verdict.Checks {
		if !c.OK {
			names = append(names, c.Title())
		}
	}
	return names
}

// checks returns the table of correctness checks, with failed checks first.
func checks(runs []namedRun) []doc.Block {
	t := &doc.Table{Columns: []doc.Column{{Name: "run"}, {Name: "check", Words: true}, {Name: "verdict", Words: true}, {Name: "details", Words: true}}}
	for i := range runs {
		for _, k := range runs[i].Verdict.Checks {
			word := doc.Cell{Text: "ok", Tone: doc.Good}
			switch {
			case k.Undecided:
				word = doc.Cell{Text: "OPEN", Tone: doc.Doubt}
			case !k.OK:
				word = doc.Cell{Text: "FAIL", Tone: doc.Bad, Link: runs[i].failure()}
			}
			detail := k.Detail
			if k.Drawing != "" {
				detail += "; see the diagram in " + k.Drawing
			}
			t.Rows = append(t.Rows, []doc.Cell{doc.Words(runs[i].name), doc.Words(k.Title()), word, doc.Words(detail)})
		}
		for _, o := range runs[i].Verdict.Omissions {
			t.Rows = append(t.Rows, []doc.Cell{doc.Words(runs[i].name), doc.Words(o.Title()), doc.Words(o.Extent), doc.Words(o.Reason)})
		}
	}
	if len(t.Rows) == 0 {
		return []doc.Block{doc.Text("No checks were run.")}
	}
	slices.SortStableFunc(t.Rows, func(a, b []doc.Cell) int { return cmp.Compare(b[2].Tone, a[2].Tone) })
	return []doc.Block{t}
}
