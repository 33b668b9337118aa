package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
)

func warnings(r *result.Run) (out doc.Facts) {
	for i, w := range r.Warnings {
		out = append(out, doc.Fact{Label: "Warning " + strconv.Itoa(i+1), Tone: doc.Doubt, Items: []string{w}})
	}
	return out
}

// warningsOfRuns returns the warnings of all runs. A warning that several runs share appears once.
func warningsOfRuns(runs []namedRun) (out doc.Facts) {
	var warned lists.Groups[string, namedRun] // by the text of the warning
	for i := range runs {
		for _, warning := range runs[i].CodedWarnings() {
			w := warning.Text
			if len(runs) > 1 && warning.Code == result.WarnFewSamples { // the counts differ
				w = "there were too few responses for some quantiles, which are left blank"
			}
			warned.Add(w, runs[i])
		}
	}
	for _, g := range warned {
		text := g.Key
		switch {
		case len(runs) == 1:
		case len(g.Values) == len(runs):
			text = "all runs: " + text
		default:
			text = someOf(g.Values, runs) + ": " + text
		}
		out = append(out, wording.Warning("Warning", text))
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
