package swarm

import (
	"encoding/json"
	"testing"

	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/raft"
)

func TestTraceSetsTheLoad(t *testing.T) {
	c := PlainCase()
	c.Rate, c.Load, c.Span, c.Events = 1, 2000*ms, 2000*ms, 0
	c.RateTrace, _ = loadtrace.Parse("every 500ms: 0 0 200 0")
	out, err := Run(t.Context(), raft.Protocol, c)
	if err != nil || out.Violation != nil || out.Commands < 60 || out.Commands > 150 {
		t.Errorf("want about 100 commands, got %+v and the error %v", out, err)
	}
}

func TestDrawnTracesAreSaved(t *testing.T) {
	drawn := 0
	for seed := range uint64(100) {
		c := Draw(raft.Protocol, seed)
		if c.RateTrace == nil {
			continue
		}
		drawn++
		data, _ := json.Marshal(c)
		if saved, err := Parse(data); err != nil || saved.RateTrace.String() != c.RateTrace.String() {
			t.Errorf("seed %d: the saved case has lost its trace (error: %v)", seed, err)
		}
	}
	if drawn == 0 {
		t.Error("no case has a trace")
	}
}
