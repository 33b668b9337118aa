package historyreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/trend"
	"github.com/consbench/consbench/bench/support/lists"
)

// latestChanges is the number of changes that are listed per metric. Earlier changes are only counted.
const latestChanges = 10

// Trends returns a report of metrics over time. Each group of comparable results has a section with a
// sparkline and the detected changes of each metric.
func Trends(all []trend.Series) *doc.Document {
	d := &doc.Document{Title: "Trends", Sections: []doc.Section{trendsOpening(all)}}
	single := 0
	for _, g := range lists.GroupBy(lists.Pointers(all), groupName) {
		followed := lists.Filter(g.Values, func(s *trend.Series) bool { return len(s.Points) > 1 })
		if len(followed) == 0 {
			single++
			continue
		}
		d.Sections = append(d.Sections, trends(g.Key, followed))
	}
	if single > 0 {
		s := doc.Section{}
		s.Add(doc.Note(doc.Plural(single, "run") + " not shown: a trend needs at least two results with the same configuration, seed, machine and metric definitions"))
		d.Sections = append(d.Sections, s)
	}
	return d
}

// trendsOpening returns the first section of a report of trends: the latest regression, or that none was
// detected.
func trendsOpening(all []trend.Series) doc.Section {
	var latest *trend.Series
	var at, worse, better, followed, unsure int
	for _, s := range lists.Pointers(all) {
		if len(s.Points) < 2 {
			continue
		}
		followed++
		if !s.Exact && len(s.Points) < trend.FewestValues || slices.ContainsFunc(s.Points, func(p trend.Point) bool { return p.AtLeast }) {
			unsure++
		}
		for k := range s.Changes {
			switch c := &s.Changes[k]; {
			case c.Better:
				better++
			case c.Worse:
				if worse++; latest == nil || compareChanges(s, k, latest, at) < 0 {
					latest, at = s, k
				}
			}
		}
	}
	caveat := ""
	if unsure > 0 {
		caveat = fmt.Sprintf("%d of %s could hide a change, because the results are too few or include lower bounds.", unsure, doc.Plural(followed, "trend"))
	}
	switch {
	case followed == 0:
		return wording.Opening("There are too few comparable results for a trend.", "")
	case unsure == followed && worse+better == 0:
		return wording.Opening("The results cannot show whether anything changed.", caveat)
	case latest == nil && better > 0:
		return wording.Opening("The history shows "+doc.Plural(better, "improvement")+" and no regression.", caveat)
	case latest == nil:
		return wording.Opening("The history shows no regression and no improvement.", caveat)
	}
	where, before, after := changeTexts(latest, at)
	return wording.Opening(fmt.Sprintf("The latest regression is at %s: %s of %s went from %s to %s. The history shows %s and %s.",
		where, latest.Metric.Name, latest.Run, before, after, doc.Plural(worse, "regression"), doc.Plural(better, "improvement")), caveat)
}

// compareChanges orders change i of a and change k of b: the later first, and then the more harmful.
func compareChanges(a *trend.Series, i int, b *trend.Series, k int) int {
	const ordinaryGap = int64(outage.LeastLimit) // A series has only the values of its runs.
	x, y := &a.Changes[i], &b.Changes[k]
	return cmp.Or(b.Points[y.At].Result.Started.Compare(a.Points[x.At].Result.Started),
		harm.Of(a.Metric, x.After, x.Ratio(), ordinaryGap).Compare(harm.Of(b.Metric, y.After, y.Ratio(), ordinaryGap)))
}

// changeTexts returns where change i of a series happened, and the values before and after it.
func changeTexts(s *trend.Series, i int) (where, before, after string) {
	c := &s.Changes[i]
	at := s.Points[c.At].Result
	before, after = doc.Unit(s.Metric.Unit).Alike(c.Before, c.After)
	return cmp.Or(revision(at.Revision, at.Modified), "result "+at.ID), doc.Bound(before, c.BeforeAtLeast), doc.Bound(after, c.AfterAtLeast)
}

// groupName describes what the results of a series share.
func groupName(s *trend.Series) string {
	machine := s.Machine
	if s.Exact {
		machine = "simulated on " + machine
	}
	parts := []string{s.Run, "seed " + strconv.FormatUint(s.Seed, 10), "configuration " + s.Fingerprint[:min(len(s.Fingerprint), 8)]}
	if s.Redefined {
		parts = append(parts, "older metric definitions (version "+strconv.Itoa(s.Definitions)+")")
	}
	return doc.List(append(parts, strings.Split(machine, ", ")...)...)
}

func trends(name string, group []*trend.Series) doc.Section {
	longest := slices.MaxFunc(group, func(a, b *trend.Series) int { return len(a.Points) - len(b.Points) })
	step := slices.Max(lists.Map(group, func(s *trend.Series) int { return s.Step }))
	s := doc.Section{Title: name}
	facts := doc.Labeled("Settings", longest.Settings)
	points := longest.Points
	results := doc.Count(len(points))
	revisions := lists.Distinct(points, func(p trend.Point) string { return p.Result.Revision })
	if n := lists.Count(revisions, func(r string) bool { return r != "" }); n > 0 {
		results += " from " + doc.Plural(n, "revision")
	}
	facts.Add("Results", results+", "+points[0].Result.Started.Format(minute)+" to "+points[len(points)-1].Result.Started.Format(minute)+" UTC")

	t := &doc.Table{Title: "Metric", Columns: []doc.Column{{}, {Name: "first"}, {Name: "latest"}, {Name: "changes"}, {Name: doc.Keep("over time")}}}
	for _, s := range group {
		values := s.Values()
		first, latest := doc.Unit(s.Metric.Unit).Alike(values[0], values[len(values)-1])
		first, latest = doc.Bound(first, s.Points[0].AtLeast), doc.Bound(latest, s.Points[len(values)-1].AtLeast)
		changes := doc.Whole.Cell(len(s.Changes))
		changes.AtLeast = slices.ContainsFunc(s.Points, func(p trend.Point) bool { return p.AtLeast }) // a lower bound can hide a change
		if changes.AtLeast && len(s.Changes) == 0 {
			changes = doc.Words("unknown")
		}
		if !s.Exact && len(values) < trend.FewestValues {
			changes = doc.Words("too few")
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(s.Metric.Name), doc.Words(first), doc.Words(latest), changes, {Series: values, Unit: doc.Sparkline}})
	}
	s.Add(facts, t)
	s.Add(changes(group)...)
	if step > 1 {
		s.Add(doc.Note(fmt.Sprintf("change detection used the means of groups of %d results, so a single outlier is not reported", step)))
	}
	return s
}

// changes lists the detected changes of each series, latest first.
func changes(group []*trend.Series) (out []doc.Block) {
	t := &doc.Table{Title: "Changes", Columns: []doc.Column{{}, {Name: "at", Words: true}, {Name: doc.Keep("started (UTC)"), Words: true, Optional: 1}, {Name: "before"}, {Name: "after"}, {Name: "change"}, {Words: true}, {Name: "p", Optional: 2}}}
	var notes []doc.Block
	for _, s := range group {
		earlier := max(0, len(s.Changes)-latestChanges)
		for i := len(s.Changes) - 1; i >= earlier; i-- {
			c := &s.Changes[i]
			at := s.Points[c.At].Result
			where, before, after := changeTexts(s, i)
			row := []doc.Cell{doc.Words(s.Metric.Name), doc.Words(where), doc.Words(at.Started.Format(minute)), doc.Words(before), doc.Words(after), {}, {}, {}}
			if change := c.Ratio() - 1; !math.IsInf(change, 0) && !math.IsNaN(change) && !c.BeforeAtLeast && !c.AfterAtLeast {
				row[5] = doc.Change.Cell(change)
			}
			switch {
			case c.Better:
				row[6] = doc.Cell{Text: "better", Tone: doc.Good}
			case c.Worse:
				row[6] = doc.Cell{Text: "worse", Tone: doc.Bad}
			}
			if !s.Exact {
				row[7] = doc.Words(strconv.FormatFloat(c.P, 'f', 3, 64))
			}
			t.Rows = append(t.Rows, row)
		}
		if earlier > 0 {
			notes = append(notes, doc.Note(s.Metric.Name+": "+doc.Plural(earlier, "earlier change")+" not shown"))
		}
	}
	t.Compact()
	return append([]doc.Block{t}, notes...)
}
