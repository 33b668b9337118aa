package values

import (
	"reflect"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestRegionalMetrics(t *testing.T) {
	median := func(v int64) *result.Latency { return &result.Latency{Count: 100, P50: &v} }
	r := &result.Run{
		Commands: result.Commands{Offered: 1000}, Unavailable: 999, Latency: result.Latencies{Response: *median(999)},
		Regions: []result.Region{
			{Name: "near", Offered: 10, Response: *median(11)},
			{
				Name: "São.p99", Offered: 20, Acknowledged: 21, Unavailable: new(int64(22)), UnavailableAtLeast: true,
				Response: *median(23), Service: *median(24), Read: median(25), Write: median(26),
				Reads: &result.Kind{Throughput: 27}, Writes: &result.Kind{Offered: 1, Unavailable: 28},
			},
		},
	}
	for name, want := range map[string]float64{ // 0 means that there is no value
		"p50": 999, "p50@near": 11, "offered@near": 10,
		"p99@near": 0, "read.p50@near": 0, "unavailable@near": 0, "offered@elsewhere": 0,
		"offered@São.p99": 20, "acknowledged@São.p99": 21, "unavailable@São.p99": 22, "response.p50@São.p99": 23, "service.p50@São.p99": 24,
		"read.p50@São.p99": 25, "write.p50@São.p99": 26, "read.throughput@São.p99": 27, "write.unavailable@São.p99": 28,
	} {
		m, err := measure.Find(name)
		if err != nil {
			t.Fatal(err)
		}
		if f, known := Of(r, m.Name); known != (want != 0) || f.Value != want || f.AtLeast != (want == 22) {
			t.Errorf("%s is %+v (known: %v), want %v", name, f, known, want)
		}
	}
	for _, m := range Scoped(r) {
		if found, err := measure.Find(m.Name); err != nil || found != m {
			t.Errorf("Find(%q) = %v, %v", m.Name, found, err)
		}
	}
	for name, want := range map[string]string{"commit.p50@near": "not measured per region", "p99@": "is missing", "q99@near": `unknown metric "q99"`} {
		if _, err := measure.Find(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Find(%q): %v, want %q", name, err, want)
		}
	}
	if _, known := Of(r, "throughput@near"); known {
		t.Error("a metric that has no regional form has a value")
	}
	if !Redefined(r, 2, "unavailable@near") || Redefined(r, measure.Definitions, "unavailable@near") {
		t.Error("a regional metric does not follow the definition of its metric")
	}
	r.Error = "failed"
	if _, known := Of(r, "response.p50@near"); known {
		t.Error("a failed run has a regional value")
	}
}

// fillNumbers sets every number in v to 1, and allocates its pointers. depth ends the recursion in types that contain
// themselves.
func fillNumbers(v reflect.Value, depth int) {
	switch {
	case !v.CanSet() || depth == 0:
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.CanFloat():
		v.SetFloat(1)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillNumbers(v.Elem(), depth-1)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fillNumbers(v.Field(i), depth)
		}
	}
}

// A metric that reads a field which Scope does not copy would be 0 in every region and period, and so meet any threshold.
func TestScopeHasTheFieldsOfItsMetrics(t *testing.T) {
	r := &result.Run{Regions: []result.Region{{Name: "near"}}, Periods: []result.Period{{Names: []string{measure.After}}}}
	fillNumbers(reflect.ValueOf(&r.Regions[0]).Elem(), 4)
	fillNumbers(reflect.ValueOf(&r.Periods[0]).Elem(), 4)
	for _, m := range Scoped(r) {
		if f, known := Of(r, m.Name); known && f.Value == 0 {
			t.Errorf("%s is 0; copy its fields in Scope, or remove its trait", m.Name)
		}
	}
	for _, name := range []string{"acknowledged@near", "acknowledged@after"} {
		if f, _ := Of(r, name); f.Value != 1 {
			t.Errorf("%s is %v, so the test does not reach that scope", name, f.Value)
		}
	}
}
