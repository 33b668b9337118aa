package values

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

func TestUnmeasuredCPUTimeIsUnknown(t *testing.T) {
	r := &result.Run{Totals: result.Totals{Commits: 10}, PerOperation: new(result.PerOperation)}
	for _, metric := range []string{"cpu/commit", "cpu/op"} {
		if f, known := Of(r, metric); known {
			t.Errorf("%s is %v", metric, f.Value)
		}
	}
}

func TestLatencyBelowTheResolutionIsUnknown(t *testing.T) {
	for _, c := range []struct {
		network       string
		step, latency time.Duration
		known         bool
	}{
		{"tcp", time.Millisecond, 0, false},
		{"tcp", time.Millisecond, 9 * time.Millisecond, false},
		{"tcp", time.Millisecond, 10 * time.Millisecond, true},
		{"inproc", 100, 300, true},
		{"sim", time.Millisecond, 0, true},
	} {
		l := result.Latency{Count: 100, P50: new(int64(c.latency))}
		r := &result.Run{
			Network: c.network,
			Latency: result.Latencies{Response: l, Commit: l},
			Regions: []result.Region{{Name: "eu", Response: l}},
		}
		r.SetClockStep(new(int64(c.step)))
		for _, metric := range []string{"response.p50", "commit.p50", "response.p50@eu"} {
			if _, known := Of(r, metric); known != c.known {
				t.Errorf("%+v: %s: known is %v", c, metric, known)
			}
		}
	}
}

func TestStoredLatencyOfACoarseClockIsUnknown(t *testing.T) {
	file, err := result.Load("../../../results/baseline/steady.json")
	if err != nil {
		t.Fatal(err)
	}
	file.Runs[0].Network = "tcp"
	for step, want := range map[time.Duration]bool{100: true, time.Second / 64: false} {
		file.Environment.Floors.Clock = new(int64(step))
		data, err := json.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := result.Parse(data)
		if err != nil {
			t.Fatal(err)
		}
		if _, known := Of(&stored.Runs[0], "response.p50"); known != want {
			t.Errorf("with a step of %v, known is %v", step, known)
		}
	}
}
