package finding

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

func TestFindingsOfLostWrites(t *testing.T) {
	const lost, untested, none = result.FindingLostWrites, result.FindingUntestedLoss, result.FindingNoLostWrites
	type codes = []result.WarningCode
	for name, test := range map[string]struct {
		takeovers, isolated int
		leaders             []result.LostAt
		want                codes
	}{
		"loss behind a cut":    {1, 1, []result.LostAt{{Lost: 5}}, codes{lost}},
		"loss in a crash":      {1, 0, []result.LostAt{{Lost: 5}}, codes{lost, untested}},
		"no loss behind a cut": {1, 1, []result.LostAt{{}}, codes{none}},
		"no loss in a crash":   {1, 0, []result.LostAt{{}}, codes{untested}},
		"no failover":          {0, 0, []result.LostAt{{}}, codes{untested}},
		"one of two leaders":   {1, 1, []result.LostAt{{}, {Lost: 5}}, codes{lost}},
		"unread keys":          {1, 1, []result.LostAt{{Unread: 1}}, nil},
		"no leader":            {1, 1, nil, nil},
	} {
		count := result.LostWrites{Acknowledged: 9, Takeovers: test.takeovers, Isolated: test.isolated, Leaders: test.leaders}
		r := &result.Run{Nodes: 2, LostWrites: &count}
		var got codes
		for _, k := range kinds {
			if slices.Contains(codes{lost, untested, none}, k.code) && k.detect(new(config.Config), r) != nil {
				got = append(got, k.code)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestOneAddressNamesNoNode(t *testing.T) {
	loss := result.LostAt{Lost: 1, AcknowledgedBy: []uint32{1}}
	for nodes, namesNode := range map[int]bool{1: false, 3: true} {
		if got := originOfLoss(&result.Run{Nodes: nodes, Running: new(result.Running)}, loss); strings.Contains(got, "n1") != namesNode {
			t.Errorf("with %d addresses: %q", nodes, got)
		}
	}
}
