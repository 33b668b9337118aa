package electionreport

import (
	"fmt"
	"strconv"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// publishedTable returns a table with the published distribution below each measured one, followed by
// the verdict.
func publishedTable(all []result.ElectionSetting) (out []doc.Block) {
	t := &doc.Table{Title: "Published", ByRow: true, Columns: []doc.Column{{}, {Name: "p50"}, {Name: "mean", Optional: 2}, {Name: "p90", Optional: 1}, {Name: "p99"}, {Name: "gap"}, {Name: "p50 error"}}}
	var slow doc.Facts
	var missed []string
	source := ""
	for _, s := range lists.Pointers(all) {
		p := s.Published
		source = p.Source
		name := settingName(all, s)
		tone := doc.Plain
		if !p.OK {
			tone, missed = doc.Bad, append(missed, name)
		}
		ph := &s.Phases.Announced
		row := []doc.Cell{{Text: name, Tone: tone}}
		for _, v := range []*int64{ph.Quantiles[50], wording.Rounded(ph.Mean), ph.Quantiles[90], ph.Quantiles[99]} {
			if v == nil {
				row = append(row, doc.Words(">"+doc.Short(s.Config.GiveUp)))
			} else {
				row = append(row, doc.Time(v))
			}
		}
		gap, off := doc.Cell{}, doc.Cell{}
		if p.Gap != nil {
			gap.Text = strconv.FormatFloat(*p.Gap, 'f', 3, 64)
		}
		if p.Median != nil {
			off.Text = fmt.Sprintf("%+.1f%%", 100**p.Median)
		}
		t.Rows = append(t.Rows, append(row, gap, off), []doc.Cell{{Text: "  as published", Level: doc.Verbose}, doc.Time(&p.Quantiles[50]), doc.Time(wording.Rounded(&p.Mean)), doc.Time(&p.Quantiles[90]), doc.Time(&p.Quantiles[99]), {}, {}})
		if p.Slow != nil {
			text := fmt.Sprintf("%s: %s of %s took more than %s (at least %.0f%% are required)", name, doc.Share.Format(*p.Slow), doc.Plural(s.Trials, "trial"), doc.Short(p.Slower), 100**p.SlowLeast)
			if s.Unfinished == s.Trials {
				text += ". Identical timeouts never elect a leader; in the paper, the machines' timers eventually drifted apart"
			}
			slow.Add("Slow", text)
		}
	}
	verdict := doc.Good.Fact("Held", doc.Plural(len(all), "timeout range")+" within the limits")
	if len(missed) > 0 {
		verdict = doc.Bad.Fact("Not held", missed...)
	}
	return []doc.Block{t, doc.Note("Time without a leader, compared with " + source + ". The gap is the largest difference between the two cumulative distributions."),
		doc.Verbose.Of(doc.Note("The p50 error is the relative difference of the medians. Published means are computed from 101 quantiles.")),
		append(slow, doc.Plain.Fact("Limits", limits(all)), verdict)}
}

// publishedFigure plots the published and measured distributions together. It returns nil if there are
// no published ones.
func publishedFigure(all []result.ElectionSetting) doc.Block {
	p := doc.Panel{Y: doc.Axis{Title: "fraction of trials", Unit: doc.Share, To: 1}}
	for i := range all {
		s := &all[i]
		if s.Published == nil {
			continue
		}
		c := distribution(settingName(all, s), s.Trials, &s.Phases.Announced)
		c.Style = doc.Style(i + 1)
		other := doc.Curve{Name: c.Name + ", as published", Family: c.Name, Style: c.Style, Faint: true}
		for k, t := range s.Published.Quantiles {
			other.X, other.Y = append(other.X, float64(t)), append(other.Y, float64(k)/100)
		}
		p.Curves = append(p.Curves, c, other)
	}
	if len(p.Curves) == 0 {
		return nil
	}
	return &doc.Figure{
		Title: "Published and measured", Extra: true, Caption: "The fraction of trials that finished within each time. Dotted lines show the published results.",
		X: doc.Axis{Title: "time without a leader", Unit: doc.Nanoseconds, Scale: doc.Log}, Panels: []doc.Panel{p},
	}
}

// limits describes how far the measured distributions may differ from the published ones.
func limits(all []result.ElectionSetting) string {
	text := ""
	var first *result.Published
	for i := range all {
		pub := all[i].Published
		if pub.GapLimit == nil {
			continue
		}
		one := fmt.Sprintf("gap at most %.2f, p50 error at most %.0f%%", *pub.GapLimit, 100**pub.MedLimit)
		name := workload.FormatRange(all[i].Config.ElectionMin, all[i].Config.ElectionMax)
		switch {
		case first == nil:
			first, text = pub, name+": "+one
		case *pub.GapLimit != *first.GapLimit || *pub.MedLimit != *first.MedLimit:
			return text + "; others: " + one
		}
	}
	return text
}

// isPublished reports whether the setting has a published distribution, which publishedTable requires.
func isPublished(s result.ElectionSetting) bool { return s.Published != nil }
