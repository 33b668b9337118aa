package systemtest

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// alteredRaft returns Raft with every core replaced by alter's result.
func alteredRaft(alter func(smr.NodeID, smr.Core) smr.Core) smr.Protocol {
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.New(cfg)
		return alter(cfg.ID, core), err
	}
	return p
}

func verdictOf(t *testing.T, c bench.Config, p smr.Protocol) result.Verdict {
	t.Helper()
	skipIfShort(t, c)
	file, err := bench.Run(t.Context(), c, []smr.Protocol{p}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return file.Runs[0].Verdict
}

func omittedChecks(list []result.Omission) (checks []string) {
	for _, o := range list {
		checks = append(checks, o.Check)
	}
	return checks
}

func shortSimulation() bench.Config {
	c := virtual("raft")
	c.Duration, c.Warmup = 200*time.Millisecond, 0
	return c
}

func flipped(data []byte) []byte {
	data = bytes.Clone(data)
	if len(data) > 0 {
		data[len(data)-1] ^= 1
	}
	return data
}

// corruptsOne changes a byte of entry 10 when it is committed, and not in the log.
type corruptsOne struct{ smr.Wrapper }

func (c corruptsOne) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	for i := range rd.Committed {
		if e := &rd.Committed[i]; e.Index == 10 {
			e.Data = flipped(e.Data)
		}
	}
}

func TestOneCorruptedEntryIsFound(t *testing.T) { checkCorruptedEntryIsFound(t, shortSimulation()) }

func checkCorruptedEntryIsFound(t *testing.T, c bench.Config) {
	v := verdictOf(t, c, alteredRaft(func(id smr.NodeID, core smr.Core) smr.Core {
		if id == 2 {
			return corruptsOne{smr.Wrapper{Core: core}}
		}
		return core
	}))
	if v.Word() != "INCORRECT" || !strings.Contains(v.Checks[2].Detail, "n2: applied entry 10 ") || len(v.Omissions) > 0 {
		t.Errorf("%s: %+v", c.Network, v)
	}
}

// corruptsStored has entries that changed after they were applied.
type corruptsStored struct{ smr.Wrapper }

func (c corruptsStored) Data(index uint64) []byte {
	reader, _ := smr.As[smr.Reader](c.Core)
	return flipped(reader.Data(index))
}

// TestStoredEntriesAreReadThroughWrappers uses the settings that wrap the core of replica 1.
func TestStoredEntriesAreReadThroughWrappers(t *testing.T) {
	p := alteredRaft(func(id smr.NodeID, core smr.Core) smr.Core {
		if id == 1 {
			return corruptsStored{smr.Wrapper{Core: core}}
		}
		return core
	})
	leader, clock := shortSimulation(), shortSimulation()
	leader.Leader, clock.Faults = "1", []string{"clock drift 1% all at 10ms for 10ms"}
	for _, c := range []bench.Config{leader, clock} {
		if v := verdictOf(t, c, p); v.Word() != "INCORRECT" {
			t.Errorf("leader %q, faults %q: %+v", c.Leader, c.Faults, v)
		}
	}
	tally, err := (&swarm.Search{Protocol: p, First: 1, Seeds: 5}).Run(t.Context())
	if err != nil || tally.Violation == nil || !strings.Contains(tally.Violation.Text, "checksum") {
		t.Errorf("check found %v, %v", tally.Violation, err)
	}
}

// opaqueCore has no optional interfaces, and writes its records in an unknown encoding.
type opaqueCore struct{ smr.Core }

func (c opaqueCore) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	for i, r := range rd.Records {
		rd.Records[i] = smr.Record{Head: slices.Concat(r.Head, r.Body)}
	}
}

// corruptingMachine changes every entry on its way to the state machine.
type corruptingMachine struct{ smr.StateMachine }

func (m corruptingMachine) Apply(data []byte, proposed bool) []byte {
	return m.StateMachine.Apply(flipped(data), proposed)
}

func TestVerifyAllIsOmittedAtItsDefault(t *testing.T) {
	for _, network := range []string{bench.NetworkSim, bench.NetworkInproc} {
		c := bench.Defaults()
		c.Network = network
		all := c
		all.VerifyAll = true
		if bytes.Contains(c.JSON(), []byte("verify")) || !bytes.Contains(all.JSON(), []byte(`"verify_all":true`)) {
			t.Errorf("stored as %s and %s", c.JSON(), all.JSON())
		}
		if same := c.Fingerprint("raft") == all.Fingerprint("raft"); same != (network == bench.NetworkSim) {
			t.Errorf("%s: equal fingerprints: %v", network, same)
		}
	}
}
