package cmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// curvesOver returns the curves of a sweep that can use Raft and two external systems.
func curvesOver(t *testing.T, axis string, flags ...string) ([]sweep.Curve, []sweep.Value) {
	t.Helper()
	over, err := parseAxis(axis)
	if err != nil {
		t.Fatal(err)
	}
	in := config.NewInput(config.RunSettings).With(flags...)
	service := &smr.ServiceType{Reads: []smr.Consistency{{Name: "any"}}}
	protocols := []smr.Protocol{{Name: "leaky-server", Service: service}, {Name: "broken-server", Service: service}, raft.Protocol}
	k := &sweeping{invocation: &invocation{program: program{protocols: protocols}, Input: in}}
	return k.curves([]sweep.Axis{over}), over.Values
}

func TestCurvesRunTheProtocolOfTheirLabel(t *testing.T) {
	for _, c := range []struct {
		axis   string
		flags  []string
		labels []string
	}{
		{"system=leaky", []string{"endpoints", "a:1", "rate", "10/s"}, []string{"leaky-server"}},
		{"clients=1,2", []string{"protocol", "raft", "system", "leaky", "endpoints", "a:1"}, []string{"raft", "leaky-server"}},
	} {
		curves, values := curvesOver(t, c.axis, c.flags...)
		var labels []string
		for _, curve := range curves {
			labels = append(labels, curve.Protocol)
			cfg, err := curve.Config(values[0])
			if err != nil || !slices.Equal(cfg.Protocols, []string{curve.Protocol}) {
				t.Errorf("%s: the curve %s runs %q, with the error %v", c.axis, curve.Protocol, cfg.Protocols, err)
			}
		}
		if !slices.Equal(labels, c.labels) {
			t.Errorf("%s: the curves are %q, want %q", c.axis, labels, c.labels)
		}
	}
}

func TestCurveOfSeveralProtocolsIsRefused(t *testing.T) {
	curves, values := curvesOver(t, "system=leaky,broken", "endpoints", "a:1", "rate", "10/s")
	if _, err := curves[0].Config(values[1]); err == nil || !strings.Contains(err.Error(), "selects broken-server") {
		t.Errorf("got the error %v", err)
	}
}
