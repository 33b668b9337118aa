package sweep

import (
	"encoding/json"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// swept is a sweep with one curve of a protocol, and a good run at each value.
func swept(over, protocol string, throughput float64, values ...string) *result.Sweep {
	c := result.SweepCurve{Protocol: protocol}
	for _, v := range values {
		c.Points = append(c.Points, result.SweepPoint{Value: v, Good: 1, Values: map[string]result.Middle{"throughput": {Count: 1, Median: throughput}}})
	}
	return &result.Sweep{Exact: true, Over: []result.SweepAxis{{Setting: over}}, Curves: []result.SweepCurve{c}}
}

// TestDiff: values that both sweeps have a good run of are compared, others are named.
func TestDiff(t *testing.T) {
	a, b := swept("rate", "raft", 1000, "1k/s", "5k/s", "9k/s"), swept("rate", "raft", 900, "2k/s", "5k/s", "9k/s")
	a.Curves = append(a.Curves, swept("rate", "paxos", 1, "1k/s").Curves...)
	a.Curves[0].Knee = &result.SweepKnee{Point: 1}
	b.Curves[0].Knee = &result.SweepKnee{Point: 2, Edge: "last"} // where there may be none
	a.Curves[0].Points[2].SetState(result.StateOverloaded, "it is")
	b.Curves[0].Points[2].Good = 0
	a.Curves[0].Found, b.Curves[0].Found = &result.SweepFound{Value: "9k/s"}, &result.SweepFound{}
	d, err := Diff(a, b, []result.Difference{{Option: "delay", Values: []string{"1ms", "2ms"}}})
	if err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(d)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"schema":"consbench.sweepdiff/v1","setting":"rate","exact":true,"options":[{"option":"delay","values":["1ms","2ms"]}],` +
		`"curves":[{"curve":"raft","points":[{"value":"5k/s","throughput_per_s":[1000,900],"response_p99_ns":[null,null],"response_mean_ns":[null,null],"runs":[1,1]}],` +
		`"only_values":[["1k/s","9k/s"],["2k/s"]],"knee":["5k/s",""],"overload":["from 9k/s on",""],"found":["9k/s",""]}],"only_curves":[["paxos"],null]}`
	if string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestDiffOfAnInterruptedSearch(t *testing.T) {
	a, b := swept("rate", "raft", 1000, "1k/s", "5k/s"), swept("rate", "raft", 1000, "1k/s", "5k/s")
	a.Curves[0].Found = &result.SweepFound{Value: "5k/s"}
	b.Curves[0].Found = &result.SweepFound{Value: "1k/s", Unfinished: "it was interrupted"}
	b.Curves[0].Points[1].Short = true
	d, err := Diff(a, b, nil)
	if err != nil {
		t.Fatal(err)
	}
	if c := d.Curves[0]; c.Found != nil || len(c.Points) != 1 || c.Only[1] != nil {
		t.Errorf("a bound or a short run was compared with an answer: %+v", c)
	}
}

// TestDiffOfOthers: sweeps with nothing in common are refused.
func TestDiffOfOthers(t *testing.T) {
	a := swept("rate", "raft", 1, "1k/s")
	const nothing = "the sweeps over rate have no point in common (same protocol and value)"
	for _, c := range []struct {
		b    *result.Sweep
		want string
	}{
		{swept("clients", "raft", 1, "1k/s"), "the sweeps vary different settings: rate in one, clients in the other"},
		{swept("rate", "raft", 1, "2k/s"), nothing},
		{swept("rate", "paxos", 1, "1k/s"), nothing},
	} {
		if _, err := Diff(a, c.b, nil); err == nil || err.Error() != c.want {
			t.Errorf("%v, want %s", err, c.want)
		}
	}
}
