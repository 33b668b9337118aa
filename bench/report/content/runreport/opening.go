package runreport

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// opening returns the first section of a report. Its start is a fixed list: the alarms, the serious findings, one
// sentence with the figures, and the other findings.
func opening(files []RunFile, runs []namedRun) doc.Section {
	problems := wording.Sentences(sentences(runs, isProblem)...)
	remarks := sentences(runs, func(f finding.Finding) bool { return !f.Stored && !f.Serious() })
	answer := wording.Sentences(figureSentence(runs), allMet(files, runs), wording.Sentences(remarks...))

	s := section("", slices.Concat(invalidRuns(runs), safetyFacts(runs), unmet(files)))
	s.Add(doc.Finding(problems), doc.Finding(answer), interruption(files, runs), notRun(files))
	searched := peaks(runs)
	s.Add(searched.Caveats(), searched.Table(), doc.Terminal.Of(searched.Figure()))
	s.Add(diagnoses(runs)...)
	s.Add(conditionsOfFiles(files)...)
	return s
}

// figureSentence says what was measured. It returns "" unless all runs are valid.
func figureSentence(runs []namedRun) string {
	switch {
	case slices.ContainsFunc(runs, func(r namedRun) bool { return !r.valid() }):
		return ""
	case len(runs) == 0 || runs[0].AbortedInWarmup():
		return "Nothing was measured."
	case !slices.ContainsFunc(runs, func(r namedRun) bool { return !r.isPeak() }):
		return peakSentence(runs)
	case len(runs) == 1:
		return whatWasAnswered(runs[0])
	}
	return rangesOfRuns(runs)
}

// isProblem selects the findings that come first. The warnings of a run have their own lines.
func isProblem(f finding.Finding) bool { return f.Serious() && !f.Stored }

// followed names the defaults that were chosen because of other settings. Those of --like have their own line.
func followed(files []RunFile) doc.Facts {
	if len(files) != 1 {
		return nil
	}
	var flags []string
	like := files[0].config.LikeFlags()
	for _, d := range files[0].Followed {
		isInternal := d.Option == "network" && files[0].config.IsDescribed() // The servers use TCP in any case.
		isOfLike := slices.ContainsFunc(like, func(f config.Flag) bool { return f.Setting.Name == d.Option })
		isUnused := files[0].config.IsRunning() && (d.Option == "nodes" || d.Option == "keys" && files[0].config.AllowLostWrites)
		if s := config.RunSettings.Find(d.Option); s != nil && len(d.Values) == 2 && !isInternal && !isOfLike && !isUnused {
			flags = append(flags, doc.Keep(config.Flag{Setting: s, Value: d.Values[1]}.String()))
		}
	}
	if flags == nil {
		return nil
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
		return []string{fmt.Sprintf("the results cover only %v of %v", measured, r.file.config.Duration)}
	})
	if len(texts) == 0 { // The signal may have come between two runs.
		return wording.Interrupted(slices.ContainsFunc(files, func(f RunFile) bool { return f.Interrupted }))
	}
	return doc.Doubt.Labeled("Interrupted", texts...)
}

// wasSignalled reports whether a signal cut the figures of a run short.
func wasSignalled(r *result.Run) bool { return r.Interrupted && r.Aborted == "" && r.Error == "" }
