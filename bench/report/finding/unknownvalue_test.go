package finding

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

func TestWhyUnknown(t *testing.T) {
	const second = int64(1e9)
	r := &result.Run{
		Measured: 5 * second, Commands: result.Commands{Offered: 1}, Unavailable: 2 * second, UnavailableAtLeast: true,
		EndState: &result.EndState{Nodes: []result.NodeState{
			{Node: 1, State: result.NodeLeads}, {Node: 2, State: result.NodeSilent},
			{Node: 3, State: result.NodeUnknown, Witness: "arbiter"},
		}},
		Operations: []result.Operation{{
			Action: "run", Command: "promote", Node: 2, Status: result.OperationFailed, At: new(second), Until: new(second + second/2),
		}},
	}
	for threshold, want := range map[string]string{
		"end.missing<=1":         "joined for n3 (arbiter)",
		"end.missing<=0":         "", // n2 is known to be missing.
		"end.leaders<=1":         "n2 did not answer",
		"operation.duration<=5s": "failed after 500ms",
		"operation.duration<=1s": "failed after 500ms",
		"unavailable<=3s":        "outage",
		"unavailable>=3s":        "outage",
		"unavailable<=1s":        "",
		"unavailable>=1s":        "",
	} {
		limit, err := stat.ParseLimit(threshold)
		if err != nil {
			t.Fatal(err)
		}
		f, _ := values.Of(r, limit.Metric.Name)
		x := &result.Expectation{Metric: limit.Metric.Name, Threshold: threshold, Value: &f.Value, AtLeast: f.AtLeast, Met: f.Meets(limit)}
		if got := WhyUnknown(r, x); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", threshold, got, want)
		}
	}
}
