package comparereport

import (
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

func TestTableWithoutFinishedRowShowsNoTie(t *testing.T) {
	c := &result.Comparison{
		Sides:     []result.Side{{Name: "raft"}, {Name: "paxos"}},
		Scenarios: []result.ScenarioRow{{Scenario: "steady", Outcome: "response.p50", Unable: []string{"interrupted", "interrupted"}}},
	}
	const want = doc.Finding("paxos and raft could not be compared in any scenario.")
	if got := Comparison(c, Answer, nil).Blocks()[0]; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
