package advise

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestChoiceOfALayout(t *testing.T) {
	place := func(regions string, milliseconds float64) result.AdvisedPlace {
		p := result.AdvisedPlace{Nodes: len(regions), Regions: strings.Split(regions, "")}
		p.Values = map[string]result.Seeds{"response.p50": {Count: 1, Median: milliseconds * 1e6}}
		return p
	}
	for want, places := range map[string][]result.AdvisedPlace{
		"abcab":   {place("abc", 20), place("abcde", 70), place("abcab", 20)},
		"abcde":   {place("abc", 20), place("abcde", 20.5), place("abcab", 20)},
		"abc":     {place("abc", 20), place("abcde", 70), place("abcab", 25)},
		"bcabc":   {place("bcade", 70), place("bcabc", 20), place("bcadefg", 70)},
		"abcabca": {place("abcde", 70), place("abcab", 20), place("abcdefg", 70), place("abcabca", 20)},
	} {
		a := advisor{advice: &result.Advice{Places: places}}
		a.choosePlace()
		if got := strings.Join(places[a.advice.Place].Regions, ""); got != want {
			t.Errorf("got the regions %s, want %s", got, want)
		}
	}
}
