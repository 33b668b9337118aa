package result

import (
	"reflect"
	"testing"
)

func TestWarningCounter(t *testing.T) {
	var c WarningCounter
	c.Add("a", []Warning{{WarnSuspended, "n1 paused for 900µs"}, {WarnSuspended, "n2 paused for 1m2.5s"}})
	c.Add("a", []Warning{{WarnOther, "one problem"}})
	c.Add("b", []Warning{{WarnOther, "one problem"}, {WarnOther, "another"}, {WarnLinkOrder, "slow"}}, WarnLinkOrder)
	c.AddSide("b", Side{Samples: []Sample{{Status: Good}, {Status: Unfinished, Warnings: []string{"left out"}}}})
	a, b := []string{"a"}, []string{"b"}
	want := []CountedWarning{
		{Code: WarnSuspended, Severity: SeverityQualifies, Text: "n1 paused for 900µs", Varies: true, Sources: a, Runs: 1, Of: 2},
		{Code: WarnOther, Severity: SeverityQualifies, Text: "one problem", Runs: 2, Of: 4},
		{Code: WarnOther, Severity: SeverityQualifies, Text: "another", Sources: b, Runs: 1, Of: 2},
		{Code: WarnLinkOrder, Severity: SeverityMinor, Text: "slow", Sources: b, Runs: 1, Of: 2},
	}
	if got := c.Counts(); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}
