package swarm

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/paxos/epaxos"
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

// In this open loop, arrivals wait for the only client long after the load has stopped.
func TestWaitingArrivalsPass(t *testing.T) {
	for name, test := range map[string]struct {
		protocol smr.Protocol
		lasting  []Fault
	}{
		"at the end":            {protocol: raft.Protocol},
		"under a lasting fault": {epaxos.Protocol, []Fault{{Kind: Crash, Node: 3, For: maxSpan}}},
	} {
		c := patientCase(test.lasting...)
		c.Sessions, c.Open, c.Keys, c.Sync = 1, 1, 1, 100*ms
		c.Rate, c.Load, c.Span = 10_000, 100*ms, 100*ms
		out, err := Run(t.Context(), test.protocol, c)
		if err != nil || out.Violation != nil {
			t.Errorf("%s: got error %v and %+v", name, err, out)
		} else if out.Time < smr.Time(3*time.Minute) {
			t.Errorf("%s: the case took only %v, so it did not need the limit to restart", name, out.Time)
		}
	}
}

// wantExplanation requires the explanation of a failing case to contain each of the phrases.
func wantExplanation(t *testing.T, p smr.Protocol, c *Case, phrases ...string) {
	t.Helper()
	var text strings.Builder
	if err := new(Runner).TranscribeEnd(t.Context(), &text, p, c, 12); err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + text.String())
	words := strings.Join(strings.Fields(text.String()), " ")
	for _, want := range phrases {
		if !strings.Contains(words, want) {
			t.Errorf("the explanation lacks %q", want)
		}
	}
}

func TestStallIsExplained(t *testing.T) {
	c := patientCase()
	c.Span = 1000 * ms
	c.Faults = []Fault{{Kind: Isolate, Node: 3, For: c.Span}}
	wantExplanation(t, stallingFrom(raft.Protocol, 3), c,
		"Last messages of n3, which is furthest behind", "x <- n", "x -> n", "-> n3 (the link is cut): append", "DROPPED n3 ->")
}

// TestStallOfOneGroupIsExplained stalls one replica of the last group.
func TestStallOfOneGroupIsExplained(t *testing.T) {
	c := patientCase()
	c.Groups, c.Sessions, c.Size, c.Load, c.Span = 3, 3, maxPayload, 500*ms, 500*ms
	c.Retain = 64 << 10 // Otherwise snapshots would keep the stalled replica up to date.
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		if cfg.Share != nil && cfg.Share.Group == 2 {
			return stallingFrom(raft.Protocol, 3).New(cfg)
		}
		return raft.Protocol.New(cfg)
	}
	wantExplanation(t, p, c, "The case has 3 groups", "only the events of group 3", "Last messages of n3")
}

// insistent asks in every output of a leader for a snapshot to be sent to n1.
type insistent struct {
	smr.Core
	applied uint64
}

func (c *insistent) Applied(index uint64) {
	c.Core.Applied(index)
	c.applied = index
}

func (c *insistent) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	var status smr.Status
	c.Status(&status)
	if c.applied > 0 && status.Role == smr.Leader {
		rd.SnapshotTo = append(rd.SnapshotTo, 1)
	}
}

func (*insistent) Propose(smr.Time, smr.Tag, []byte) error { return smr.ErrFull }

func TestStallShowsDropsOfTheHost(t *testing.T) {
	c := patientCase()
	c.Patience = 2000 * ms
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(cfg)
		return &insistent{Core: core}, err
	}
	wantExplanation(t, p, c, "which was elected last", "-> n1 (its snapshot is unknown to the recipient or outdated)")
}
