package finding

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// judged returns the expectation of a limit in a run with 1,000 commands per second and a longest gap of 10 ms.
func judged(t *testing.T, c config.Config, code result.WarningCode, limit string) result.Expectation {
	t.Helper()
	threshold, err := stat.ParseLimit(limit)
	if err != nil {
		t.Fatal(err)
	}
	r := &result.Run{
		Network: config.NetworkSim, Nodes: 3, Measured: int64(time.Second), Throughput: 1000, Unavailable: int64(10 * time.Millisecond),
		Commands: result.Commands{Offered: 1000, Acknowledged: 1000}, Verdict: result.Verdict{Correct: true},
	}
	if code != "" {
		r.Warn(code, "a warning")
	}
	x := Judge(&c, r, threshold)
	if x.IsMissed() {
		t.Fatalf("%s was missed", limit)
	}
	return x
}

func TestWarningsDoubtLimitsUnlessTheirRowsSpareThem(t *testing.T) {
	for _, test := range []struct {
		code  result.WarningCode
		limit string
		met   bool
	}{
		{"", "unavailable<=1s", true},
		{"from_a_newer_release", "offered>=1", false},
		{"from_a_newer_release", "unavailable>=1ms", false},
		{result.WarnSocketBuffer, "throughput>=1/s", false},
		{result.WarnSocketBuffer, "offered>=1", true},
		{result.WarnSocketBuffer, "unavailable>=1ms", true},
		{result.WarnDisturbed, "unavailable<=1s", true},
		{result.WarnDisturbed, "throughput>=1/s", true},
		{result.WarnDisturbed, "unavailable>=1ms", false},
		{result.WarnHeldReads, "throughput>=1/s", true},
	} {
		if x := judged(t, config.Defaults(), test.code, test.limit); x.Met != test.met {
			t.Errorf("%s with the warning %q: met is %v, with the doubts %q", test.limit, test.code, x.Met, x.Doubts)
		}
	}
}

func TestRandomLossNeedsRoomForUnseenElections(t *testing.T) {
	c := config.Defaults()
	c.Loss = 0.05
	for limit, met := range map[string]bool{"unavailable<=100ms": false, "unavailable<=2s": true, "throughput>=900/s": true} {
		if x := judged(t, c, "", limit); x.Met != met {
			t.Errorf("%s: met is %v, with the doubts %q", limit, x.Met, x.Doubts)
		}
	}
}
