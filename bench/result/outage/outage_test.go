package outage

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestIsBetweenReads(t *testing.T) {
	all := result.Gap{From: 200, Until: 260, Kind: result.GapOutage}
	writes := result.Gap{From: 100, Until: 4000, Kind: result.GapOutage, Of: "writes"}
	reads, shortWrites := all, all
	reads.Of, shortWrites.Of = "reads", "writes"
	for name, test := range map[string]struct {
		gaps []result.Gap
		want bool
	}{
		"only the writers waited": {[]result.Gap{all, writes}, true},
		"the readers waited too":  {[]result.Gap{all, writes, reads}, false},
		"no read arrived":         {[]result.Gap{all, shortWrites}, false},
	} {
		if got := IsBetweenReads(&result.Run{Gaps: test.gaps, OrdinaryGap: 30}, all); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
