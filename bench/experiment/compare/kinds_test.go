package compare_test

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestKindsOfTheDefaultLoadAreCompared(t *testing.T) {
	program := func(read float64) result.Sample {
		return result.Sample{
			Hidden: result.Aspects{result.AspectInternals},
			Values: map[string]float64{"response.p50": 50, "read.p50": read, "write.p50": 51, "write.unavailable": 900},
		}
	}
	if l := judged(t, "read.p50", measure.Definitions, program(1), program(27)); l.Verdict != "worse" || !measure.IsKeyFor(l.Metric, false) {
		t.Errorf("slower reads must be a key loss: %+v", l)
	}
	core := result.Sample{Values: map[string]float64{"response.p50": 40, "unavailable": 300}}
	for metric, want := range map[string]float64{"read.p50": 40, "write.p50": 40, "write.unavailable": 300} {
		if l := judged(t, metric, measure.Definitions, core, program(1)); l.A.Median != want {
			t.Errorf("a built-in protocol has a %s of %+v, want that of all its commands", metric, l.A)
		}
	}
	olderProgram := result.Sample{Hidden: result.Aspects{result.AspectInternals}, Values: map[string]float64{"response.p50": 40}}
	if l := judged(t, "read.p50", 6, olderProgram, program(1)); l.Verdict != result.OneSided {
		t.Errorf("the reads of an older result are unknown: %+v", l)
	}
}
