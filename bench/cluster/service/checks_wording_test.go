package service

import "testing"

func TestCheckWritesUsesSingularAndPlural(t *testing.T) {
	for want, p := range map[string]proof{
		"1 acknowledged write was read back, at its acknowledged revision and written only once; the shared key exists; " +
			"as an exception, 1 was stored again, because a silent server held it for longer than this system detects duplicates; " +
			"1 of 1 read was stale": {Acknowledged: 1, Shared: 1, Repeated: 1, Reads: 1, Stale: 1},
		"2,000 acknowledged writes were read back, each at its acknowledged revision and written only once; all 2 shared keys exist; " +
			"0 of 2 reads were stale": {Acknowledged: 2000, Shared: 2, Reads: 2},
	} {
		if got := p.checkWrites().Detail; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
