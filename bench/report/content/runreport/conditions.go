package runreport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// conditionsOfFiles returns a line with the main conditions of each file, and all its conditions for --verbose.
func conditionsOfFiles(files []RunFile) (blocks []doc.Block) {
	for _, f := range lists.Pointers(files) {
		if len(f.Runs) == 0 {
			continue
		}
		all := conditions(f)
		main := wording.ShortTexts(all)
		if f.config.UntilRecovered {
			main = append(main, "at most "+doc.Short(f.config.Duration))
		} else if f.config.Count == 0 {
			main = append(main, doc.Short(f.config.Duration))
		}
		blocks = append(blocks, doc.Text(nameOfFile(f, files)+doc.List(main...)))
		blocks = append(blocks, doc.Verbose.Of(doc.Labeled("Conditions", doc.List(wording.Texts(all)...))))
	}
	return blocks
}

// conditions returns the settings that all runs of a file share. An option that only some protocols used names them.
func conditions(f *RunFile) []wording.Condition {
	if len(f.Runs) == 0 {
		return nil
	}
	without := func(skipped []string) []wording.Condition {
		first := f.Runs[0]
		first.SkippedSettings = skipped
		return wording.Headline(&f.config, &first)
	}
	protocols := lists.Distinct(f.Runs, func(r result.Run) string { return r.Protocol })
	all := without(lists.FlatMap(protocols, f.SkippedBy))
	var options lists.Groups[wording.Condition, string]
	for _, protocol := range protocols {
		for _, part := range without(f.SkippedBy(protocol)) {
			if !slices.Contains(all, part) {
				options.Add(part, protocol)
			}
		}
	}
	seeds := lists.Distinct(f.Runs, func(r result.Run) uint64 { return r.Seed })
	for _, part := range lists.Pointers(all) {
		switch {
		case part.Topic == wording.AboutProtocol:
			part.Text = doc.And(lists.Map(protocols, f.config.NameOf))
			part.Short = part.Text
		case part.Topic == wording.AboutSeed && len(seeds) > 1:
			part.Short = doc.Plural(len(seeds), "seed")
			part.Text = fmt.Sprintf("%s starting at %d", part.Short, seeds[0])
		}
	}
	for _, option := range options {
		text := option.Key.Text + " in " + doc.And(option.Values)
		all = append(all, wording.Condition{Text: text, Short: text})
	}
	return all
}
