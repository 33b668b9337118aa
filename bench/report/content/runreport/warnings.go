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
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
)

// Filters for [warnings]. The default report has only the important ones.
func isImportant(f finding.Finding) bool { return f.Serious() && !f.Redundant }
func isDetail(f finding.Finding) bool    { return !isImportant(f) }
func anyWarning(finding.Finding) bool    { return true }

// warnings returns the selected warnings of the runs, except those that [interruption] and [latency] state. A warning
// that several runs share appears once.
func warnings(runs []namedRun, selected func(finding.Finding) bool) doc.Facts {
	var counter result.WarningCounter
	for _, r := range runs {
		var own []result.Warning
		for _, f := range r.findings {
			hasOwnLine := f.Code == result.WarnFewSamples || f.Code == result.WarnPartial && wasSignalled(r.Run)
			if f.Stored && selected(f) && !hasOwnLine {
				own = append(own, result.Warning{Code: f.Code, Text: f.Detail})
			}
		}
		counter.Add(cmp.Or(r.family, r.name), own)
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
	return doc.Doubt.Labeled("Different", "the runs used different settings: "+doc.And(parts))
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

// definitionDifferences warns if the files define metrics differently.
func definitionDifferences(files []RunFile) doc.Facts {
	for i := range files {
		if a, b := files[0].Environment.Definitions, files[i].Environment.Definitions; a != b {
			return doc.Facts{wording.OtherDefinitions(files[0].Name, files[i].Name, a, b)}
		}
	}
	return nil
}
