package electionreport

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Found returns the figure that a threshold was checked against, and why it is inconclusive, or the reason why there is none.
func Found(s *result.ElectionSetting, x *result.ElectionExpectation) string {
	if x.Inconclusive {
		return foundFigure(s, x) + ", but the threshold is within its sampling error; raise --trials"
	}
	return foundFigure(s, x)
}

func foundFigure(s *result.ElectionSetting, x *result.ElectionExpectation) string {
	m := measure.Lookup(x.Metric)
	switch {
	case x.Value != nil:
	case s.OnlyFirstCommit() && !strings.HasPrefix(x.Metric, "election.first_commit"):
		return "no value; only the first commit was observed"
	case m.Statistic == measure.Percentile && !measure.Enough(s.Trials, m.Quantile):
		return "too few trials; raise --trials"
	default:
		return "no value"
	}
	return doc.Bound(wording.Judged(x.Metric, x.Threshold, *x.Value, x.Met || x.Inconclusive), x.AtLeast)
}

// missedThresholds returns a sentence about the thresholds that were missed, or else about the inconclusive ones, or "".
func missedThresholds(e *result.Elections) string {
	verb := "missed"
	missed := lists.Filter(e.Expectations, func(x result.ElectionExpectation) bool { return !x.Met && !x.Inconclusive })
	if len(missed) == 0 {
		verb = "could not decide"
		missed = lists.Filter(e.Expectations, func(x result.ElectionExpectation) bool { return x.Inconclusive })
	}
	if len(missed) == 0 {
		return ""
	}
	text := fmt.Sprintf("The trials %s %d of %s", verb, len(missed), doc.Plural(len(e.Expectations), "threshold"))
	x := &missed[0]
	if s := lists.Find(e.Settings, func(s result.ElectionSetting) bool { return s.Config.Name() == x.Setting }); s != nil {
		text += fmt.Sprintf(": %s %s, found %s", shortSettingName(e.Settings, s), x.Threshold, Found(s, x))
	}
	return text + "."
}

// thresholds returns the outcome of each threshold in each setting.
func thresholds(e *result.Elections) []doc.Block {
	if len(e.Unjudged) > 0 {
		return []doc.Block{doc.Doubt.Labeled("Expected", doc.And(e.Unjudged)+" could not be judged, because trials are missing")}
	}
	if len(e.Expectations) == 0 {
		return nil
	}
	t := &doc.Table{Title: "Expected", Columns: []doc.Column{
		{}, {Name: "setting", Words: true}, {Name: "expected", Words: true}, {Name: "found", Words: true},
	}}
	for _, s := range lists.Pointers(e.Settings) {
		name := doc.Words(shortSettingName(e.Settings, s))
		for _, x := range lists.Pointers(e.Expectations) {
			if x.Setting != s.Config.Name() {
				continue
			}
			verdict := doc.Cell{Text: "MISSED", Tone: doc.Bad}
			if x.Met {
				verdict = doc.Cell{Text: "met", Tone: doc.Good}
			} else if x.Inconclusive {
				verdict = doc.Cell{Text: "INCONCLUSIVE", Tone: doc.Doubt}
			}
			t.Rows = append(t.Rows, []doc.Cell{verdict, name, doc.Words(x.Threshold), doc.Words(foundFigure(s, x))})
		}
	}
	return []doc.Block{t}
}
