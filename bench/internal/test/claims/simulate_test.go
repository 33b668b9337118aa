//go:build long

package claims

import (
	"bytes"
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/cmd"
)

var enabled = flag.Bool("claims", false, "run the simulations that check the claims in results/")

// millisecond converts milliseconds to the unit of the metrics.
const millisecond = 1e6

// sample holds the runs of one command, one for each seed.
type sample struct {
	t       *testing.T
	command string
	runs    []result.Run
}

// simulate executes consbench run, and requires each run to be CORRECT. Spaces separate the flags, whereas each of
// more is one argument.
func simulate(t *testing.T, flags string, more ...string) sample {
	t.Helper()
	if !*enabled {
		t.Skip("needs -claims")
	}
	command := "consbench run " + flags
	for _, argument := range more {
		command += " '" + argument + "'"
	}
	args := slices.Concat(strings.Fields("run --quiet --format json "+flags), more)
	var out, errs bytes.Buffer
	if status := cmd.Main(builtin.Protocols(), args, &out, &errs); status != 0 {
		t.Fatalf("%s: status %d\n%s", command, status, &errs)
	}
	file, err := result.Parse(out.Bytes())
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	t.Log(command)
	return sample{t, command, file.Runs}
}

// summary summarizes a metric over the seeds. Each run must have measured it.
func (s sample) summary(metric string) stat.Summary {
	s.t.Helper()
	var all []float64
	for i := range s.runs {
		f, known := values.Of(&s.runs[i], metric)
		if !known || f.AtLeast {
			s.t.Fatalf("%s: %s is missing or only a lower bound", s.command, metric)
		}
		all = append(all, f.Value)
	}
	return stat.Summarize(all)
}

// median returns the median of a metric over the seeds.
func (s sample) median(metric string) float64 {
	s.t.Helper()
	return s.summary(metric).Median
}

// tolerance is a range of relative differences.
type tolerance struct{ low, high float64 }

func within(share float64) tolerance { return tolerance{-share, share} }

// expect checks the median of a metric against a reference value.
func (s sample) expect(metric string, reference float64, allowed tolerance) {
	s.t.Helper()
	got := s.median(metric)
	difference := got/reference - 1
	s.t.Logf("  %s is %.4g, which differs from %.4g by %+.0f%%", metric, got, reference, 100*difference)
	if isAllowed := allowed.low <= difference && difference <= allowed.high; !isAllowed {
		s.t.Errorf("%s: %s must differ by %+.0f%% to %+.0f%%", s.command, metric, 100*allowed.low, 100*allowed.high)
	}
}
