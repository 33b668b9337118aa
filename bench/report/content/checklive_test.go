package content

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

func TestLiveCheckQualifiesItsVerdict(t *testing.T) {
	const all = " with crashes, pauses, link faults and power losses"
	const seldom = all + ", but the leader seldom changed"
	every, some := result.FaultKinds, []result.FaultKind{result.Crashes, result.Pauses}
	twoLeaders := []result.LiveWarning{{Kind: string(result.WarnTwoLeaders)}}
	for _, tc := range []struct {
		search         result.LiveSearch
		caveat, advice string
	}{
		{result.LiveSearch{Election: time.Second, Cases: 30, LeaderChanges: 120, Covered: every}, all, ""},
		{result.LiveSearch{Election: time.Second, Cases: 30, LeaderChanges: 120, Covered: some},
			" with crashes and pauses, but link faults and power losses were not tested", ""},
		{result.LiveSearch{Election: time.Second, Cases: 30, LeaderChanges: 40, Covered: every}, seldom, "--election-timeout"},
		{result.LiveSearch{Election: time.Second, Cases: 2, LeaderChanges: 8, Covered: every}, seldom, "search for longer"},
		{result.LiveSearch{Election: time.Second, Cases: 1, Covered: some, Failure: &result.LiveFailure{}}, "", ""},
		{result.LiveSearch{Cases: 5}, "", ""}, // a replay
		{result.LiveSearch{Cases: 5, Overloaded: true}, ", but heavy load stalled the nodes", ""},
		{result.LiveSearch{Cases: 5, Warnings: twoLeaders}, ", but faults left the cluster with TWO LEADERS", ""},
		{result.LiveSearch{Cases: 1, Warnings: twoLeaders, Failure: &result.LiveFailure{}}, ", and faults left the cluster with two leaders", ""},
	} {
		section := LiveCheck(&tc.search).Sections[0]
		_, caveat, _ := strings.Cut(section.Title, "in real time")
		if caveat != tc.caveat || !strings.Contains(fmt.Sprint(section.Blocks), tc.advice) {
			t.Errorf("%+v is reported as %+v, want %q and %q", tc.search, section, tc.caveat, tc.advice)
		}
	}
}
