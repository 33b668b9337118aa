package swarm

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

// stalling ignores all messages for the first minute.
type stalling struct{ smr.Core }

func (s stalling) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	if now < smr.Time(time.Minute) {
		return nil
	}
	return s.Core.Step(now, from, frame)
}

// stallingFrom returns p with stalling cores on the nodes from first on.
func stallingFrom(p smr.Protocol, first smr.NodeID) smr.Protocol {
	create := p.New
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := create(cfg)
		if cfg.ID >= first {
			core = stalling{core}
		}
		return core, err
	}
	return p
}

// patientCase is a lastingCase with the default timers of a benchmark run.
func patientCase(lasting ...Fault) *Case {
	c := lastingCase(lasting...)
	c.ElectionMin, c.ElectionMax, c.Heartbeat, c.Retry = 150*ms, 300*ms, 50*ms, 300*ms
	return c
}

// backlogCase queues many commands at proposers of which one has a slow disk.
func backlogCase() *Case {
	c := patientCase(Fault{Kind: DiskSlow, Node: 1, For: maxSpan, Extra: 100 * ms})
	c.Sessions, c.Open = 10, 64
	return c
}

func TestLongStallFails(t *testing.T) {
	for words, test := range map[string]struct {
		protocol smr.Protocol
		c        *Case
	}{
		"while a quorum was healthy": {stallingFrom(paxos.Basic, 1), backlogCase()},
		"no command sent after":      {stallingFrom(raft.Protocol, 1), patientCase()},
		"did not settle":             {stallingFrom(raft.Protocol, 3), patientCase()},
	} {
		out, err := Run(t.Context(), test.protocol, test.c)
		if err != nil {
			t.Fatal(err)
		}
		if v := out.Violation; v == nil || v.Invariant != invariant.Progress || !strings.Contains(v.Text, words) {
			t.Errorf("got %v, want a failure of progress with %q", v, words)
		}
	}
}

func TestShrinkingBacklogPasses(t *testing.T) {
	c := patientCase()
	c.Sessions, c.Open, c.Size, c.Sync, c.Patience = 10, 64, maxPayload, 20*ms, 1000*ms
	c.DelayMin, c.DelayMax = 10*ms, 10*ms
	out, err := Run(t.Context(), raft.Protocol, c)
	if err != nil || out.Violation != nil {
		t.Fatal(err, out)
	}
	if out.Time < 3*smr.Time(c.Patience) {
		t.Errorf("the case took only %v, so it did not need the limit to restart", out.Time)
	}
}

func TestStallIsExplained(t *testing.T) {
	c := patientCase()
	c.Span = 1000 * ms
	c.Faults = []Fault{{Kind: Isolate, Node: 3, For: c.Span}}
	var text strings.Builder
	if err := TranscribeEnd(t.Context(), &text, stallingFrom(raft.Protocol, 3), c, 12); err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + text.String())
	words := strings.Join(strings.Fields(text.String()), " ")
	for _, want := range []string{"Last messages of n3, which is furthest behind", "x <- n", "x -> n", "-> n3 (the link is cut)", "DROPPED n3 ->"} {
		if !strings.Contains(words, want) {
			t.Errorf("the explanation lacks %q", want)
		}
	}
}
