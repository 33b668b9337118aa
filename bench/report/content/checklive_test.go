package content

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

func TestLiveCheckQualifiesItsVerdict(t *testing.T) {
	const seldom = ", but the leader seldom changed"
	for _, tc := range []struct {
		search         result.LiveSearch
		caveat, advice string
	}{
		{result.LiveSearch{Election: time.Second, Cases: 30, LeaderChanges: 120}, "", ""},
		{result.LiveSearch{Election: time.Second, Cases: 30, LeaderChanges: 40}, seldom, "--election-timeout"},
		{result.LiveSearch{Election: time.Second, Cases: 2, LeaderChanges: 8}, seldom, "search for longer"},
		{result.LiveSearch{Election: time.Second, Cases: 1, Failure: &result.LiveFailure{}}, "", ""},
		{result.LiveSearch{Cases: 5}, "", ""}, // a replay
		{result.LiveSearch{Cases: 5, Overloaded: true}, ", but heavy load stalled the nodes", ""},
	} {
		section := LiveCheck(&tc.search).Sections[0]
		_, caveat, _ := strings.Cut(section.Title, "in real time")
		if caveat != tc.caveat || !strings.Contains(fmt.Sprint(section.Blocks), tc.advice) {
			t.Errorf("%+v is reported as %+v, want %q and %q", tc.search, section, tc.caveat, tc.advice)
		}
	}
}
