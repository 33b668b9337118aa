package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
)

func warnings(r namedRun) (out doc.Facts) {
	for i, w := range listedWarnings(r) {
		out = append(out, doc.Fact{Label: "Warning " + strconv.Itoa(i+1), Tone: doc.Doubt, Items: []string{w.WithCode()}})
	}
	return out
}

// listedWarnings returns the warnings of a run, except the one that [interruption] states. Only a verbose report has the
// redundant ones. The tables show which percentiles lack samples, so that is a warning only if the user has asked for one
// of them.
func listedWarnings(r namedRun) (listed []result.Warning) {
	isMissing := func(x result.Expectation) bool {
		ofThisRun := x.Protocol == r.Protocol && x.Seed == r.Seed
		m := measure.Lookup(x.Metric)
		return ofThisRun && x.Value == nil && m.IsLatency() && m.Statistic == measure.Percentile
	}
	asked := slices.ContainsFunc(r.file.Expectations, isMissing)
	for _, f := range r.findings {
		w := result.Warning{Code: f.Code, Text: f.Detail}
		isShownElsewhere := w.Code == result.WarnPartial && wasSignalled(r.Run) || lacksSamples(w) && !asked
		if f.Stored && !isShownElsewhere && (r.file.verbose || !f.Redundant) {
			listed = append(listed, w)
		}
	}
	return listed
}

// Filters for [warningsOfRuns]. Too few samples only leave a quantile blank, and do not affect the
// figures that are shown.
func anyWarning(result.Warning) bool       { return true }
func lacksSamples(w result.Warning) bool   { return w.Code == result.WarnFewSamples }
func affectsFigures(w result.Warning) bool { return !lacksSamples(w) }

// warningsOfRuns returns the selected warnings of all runs. A warning that several runs share appears once.
func warningsOfRuns(runs []namedRun, selected func(result.Warning) bool) doc.Facts {
	var counter result.WarningCounter
	for _, r := range runs {
		counter.Add(cmp.Or(r.family, r.name), lists.Filter(listedWarnings(r), selected))
	}
	return lists.Map(counter.Counts(), func(w result.CountedWarning) doc.Fact {
		return wording.Warning("Warning", wording.CountedText(w))
	})
}

// mergeTexts returns each distinct text of the runs once. A text that applies only to some runs starts with their names.
func mergeTexts(runs []namedRun, textsOf func(namedRun) []string) (out []string) {
	var byText lists.Groups[string, namedRun]
	for _, r := range runs {
		for _, text := range lists.Unique(textsOf(r)) {
			byText.Add(text, r)
		}
	}
	for _, g := range byText {
		text := g.Key
		if len(g.Values) < len(runs) {
			text = someOf(g.Values, runs) + ": " + text
		}
		out = append(out, text)
	}
	return out
}

// differences returns a warning that lists the settings in which the files differ.
func differences(files []RunFile) doc.Facts {
	var parts []string
	for i, one := range files[0].Settings {
		values, differ, implied := []string{}, false, true
		for _, f := range files {
			if i >= len(f.Settings) || one.Name == "--protocol" {
				break
			}
			values = append(values, cmp.Or(f.Settings[i].Value, "none"))
			differ = differ || values[len(values)-1] != values[0]
			implied = implied && f.Settings[i].Implied
		}
		if implied {
			continue
		}
		if differ && len(values) <= wording.MaxNamed {
			parts = append(parts, one.Name+" ("+strings.Join(values, "; ")+")")
		} else if differ {
			parts = append(parts, one.Name)
		}
	}
	if len(parts) == 0 {
		return nil
	}
	return doc.Facts{wording.Warning("Different", "the runs used different settings: "+doc.And(parts))}
}

// machineDifferences returns warnings if live runs were measured on different machines.
func machineDifferences(files []RunFile) (out doc.Facts) {
	live := slices.ContainsFunc(files, func(f RunFile) bool {
		return slices.ContainsFunc(f.Runs, func(r result.Run) bool { return r.Network != config.NetworkSim })
	})
	for i := range files[1:] {
		f := &files[i+1]
		if d := store.Unlike(&files[0].Environment, &f.Environment); live && len(d) > 0 {
			out = append(out, wording.Warning("Machines", fmt.Sprintf("%s and %s were measured on different machines (%s), which may explain differences in the results", files[0].Name, f.Name, strings.Join(d, ", "))))
		}
	}
	return out
}
