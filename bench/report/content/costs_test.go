package content

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestCatchUpShare(t *testing.T) {
	for resent, want := range map[uint64]string{0: "", 1: "less than 0.1% of", 10_000: "20.0% of"} {
		r := &result.Run{Totals: result.Totals{FrameBytes: map[string]uint64{"replication": 39_000, "heartbeat": 1000, "catch-up": resent}}}
		got := catchUp(r)
		if (len(got) == 0) != (want == "") || len(got) > 0 && !strings.HasPrefix(got[0].Items[0], want) {
			t.Errorf("%d bytes: got %v, want %q", resent, got, want)
		}
	}
}
