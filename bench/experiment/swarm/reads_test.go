package swarm_test

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

// TestKeyValueCases checks that every supported read mode is drawn, and that such cases are valid
// and can be saved.
func TestKeyValueCases(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	for _, p := range protocols {
		drawn := map[smr.ReadMode]bool{}
		for seed := range uint64(100) {
			c := swarm.Draw(p, seed)
			drawn[c.KeyValue.ReadMode] = true
			if saved, err := swarm.Parse(c.JSON()); err != nil || saved.KeyValue != c.KeyValue {
				t.Fatalf("%s seed %d: %v", p.Name, seed, err)
			}
		}
		for _, mode := range smr.ReadModes() {
			if drawn[mode] != p.ServesReads(mode) {
				t.Errorf("%s: mode %s was drawn: %v", p.Name, mode, drawn[mode])
			}
		}
		if saved := string(swarm.PlainCase().JSON()); strings.Contains(saved, "key_value") {
			t.Errorf("%s: a case without a key-value workload is saved with one", p.Name)
		}
	}
}

func TestLeaseCasesStayWithinTheBound(t *testing.T) {
	drift := func(node int, p float64) swarm.Fault { return swarm.Fault{Kind: swarm.Drift, Node: node, P: p} }
	for name, test := range map[string]struct {
		faults []swarm.Fault
		valid  bool
	}{
		"at the bound":      {[]swarm.Fault{drift(1, .1), drift(1, -.1), drift(2, .1)}, true},
		"beyond the bound":  {[]swarm.Fault{drift(1, -.11)}, false},
		"drifts multiply":   {[]swarm.Fault{drift(1, .05), drift(1, .05)}, false},
		"the leader drifts": {[]swarm.Fault{drift(0, .01)}, false},
		"a jump":            {[]swarm.Fault{{Kind: swarm.Jump, Node: 1, Extra: 1}}, false},
	} {
		c := swarm.PlainCase()
		c.Keys, c.Faults, c.Lasting = 1, test.faults, nil
		c.KeyValue = swarm.KeyValue{ReadMode: smr.ReadLease, ReadRatio: .5, MaxClockDrift: .1}
		if err := c.Validate(); (err == nil) != test.valid {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// tamperedReads changes the read results of a core.
type tamperedReads struct {
	smr.Wrapper
	change func([]smr.ReadResult) []smr.ReadResult
}

func (c tamperedReads) Ready(now smr.Time, rd *smr.Ready) {
	if c.Core.Ready(now, rd); len(rd.Reads) > 0 {
		rd.Reads = c.change(rd.Reads)
	}
}

func wrappedRaft(wrap func(smr.Core) smr.Core) smr.Protocol {
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(cfg)
		return wrap(core), err
	}
	return p
}

func TestReadContract(t *testing.T) {
	for want, change := range map[invariant.Invariant]func([]smr.ReadResult) []smr.ReadResult{
		invariant.FreshReads:    func(r []smr.ReadResult) []smr.ReadResult { r[0].Index /= 2; return r },
		invariant.ResolvedReads: func([]smr.ReadResult) []smr.ReadResult { return nil },
		invariant.Contract:      func(r []smr.ReadResult) []smr.ReadResult { return append(r, r[0]) },
	} {
		p := wrappedRaft(func(core smr.Core) smr.Core { return tamperedReads{smr.Wrapper{Core: core}, change} })
		c := swarm.PlainCase()
		c.Keys, c.Faults, c.Lasting = 1, nil, nil
		c.KeyValue = swarm.KeyValue{ReadMode: smr.ReadIndex, ReadRatio: .5}
		out, err := swarm.Run(context.Background(), p, c)
		if err != nil {
			t.Fatal(err)
		}
		if out.Violation == nil || out.Violation.Invariant != want {
			t.Errorf("got %v, want a violation of %q", out.Violation, want)
		}
	}
}

// TestHiddenReadIndexer checks that a protocol that wraps the built-in cores without forwarding
// their optional interfaces still passes, and that the report says what was skipped.
func TestHiddenReadIndexer(t *testing.T) {
	p := wrappedRaft(func(core smr.Core) smr.Core { return struct{ smr.Core }{core} })
	out, err := (&swarm.Search{Protocol: p, First: 1, Seeds: 5}).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation != nil || !slices.Contains(out.Skipped, invariant.SkipReads) {
		t.Errorf("violation %v, skipped %v", out.Violation, out.Skipped)
	}
}

// TestReadsDoNotBlockEachOther replays a case in which groups of clients run out of replicas in turn.
// If one group's reads hold up those of the others, none of them ever reaches the leader.
func TestReadsDoNotBlockEachOther(t *testing.T) {
	data, err := os.ReadFile("testdata/blocked-reads.json")
	if err != nil {
		t.Fatal(err)
	}
	c, err := swarm.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	out, err := swarm.Run(context.Background(), paxos.Multi, c)
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation != nil {
		t.Errorf("%v\nreplay: consbench check --replay testdata/blocked-reads.json", out.Violation)
	}
}
