package swarm_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

// altered returns p with cores that create makes.
func altered(p smr.Protocol, create func(smr.Config) (smr.Core, error)) smr.Protocol {
	p.New = create
	return p
}

// wantViolation runs c, and expects a violation of what whose text contains words. An empty what expects none.
func wantViolation(t *testing.T, p smr.Protocol, c *swarm.Case, what invariant.Invariant, words string) {
	t.Helper()
	out, err := swarm.Run(t.Context(), p, c)
	if err != nil {
		t.Fatal(err)
	}
	if v := out.Violation; (v == nil) != (what == "") || v != nil && (v.Invariant != what || !strings.Contains(v.Error(), words)) {
		t.Errorf("%s: got %v, want a violation of %q with %q in\n%s", p.Name, v, what, words, c.JSON())
	}
}

// passive follows the others, but never campaigns or proposes.
type passive struct{ smr.Wrapper }

func (passive) Propose(smr.Time, smr.Tag, []byte) error { return smr.ErrNotLeader }

func (p passive) Ready(now smr.Time, rd *smr.Ready) { p.Core.Ready(now, rd); rd.Deadline = smr.Never }

func TestEveryVoterMustServe(t *testing.T) {
	for words, p := range map[string]smr.Protocol{"lead": raft.Protocol, "serve": paxos.Basic} {
		stuck := altered(p, func(cfg smr.Config) (smr.Core, error) {
			core, err := p.New(cfg)
			if cfg.ID == 3 {
				core = passive{smr.Wrapper{Core: core}}
			}
			return core, err
		})
		c := swarm.PlainCase()
		wantViolation(t, stuck, c, "", "")
		c.EveryVoter = true
		wantViolation(t, p, c, "", "")
		wantViolation(t, stuck, c, invariant.Progress, "n3 is a voter, but could not "+words)
	}
}

// TestLeaseIsCheckedWithoutReads pauses a leader whose lease is much longer than its voters assume.
func TestLeaseIsCheckedWithoutReads(t *testing.T) {
	c := swarm.PlainCase()
	c.Keys, c.Span, c.KeyValue = 1, 300*ms, swarm.KeyValue{ReadMode: smr.ReadLease}
	c.Faults = []swarm.Fault{{At: 90 * ms, Kind: swarm.Pause, For: c.Span}}
	wantViolation(t, raft.Protocol, c, "", "")
	wantViolation(t, wrappedRaft(func(core smr.Core) smr.Core { return endlessLease{smr.Wrapper{Core: core}} }), c, invariant.Leases, "holds the lease")
}

type endlessLease struct{ smr.Wrapper }

func (endlessLease) LeaseEnd() smr.Time { return smr.Never }

// TestUnconfirmedRead uses a lease in index mode. No client reads, and no read index is stale.
func TestUnconfirmedRead(t *testing.T) {
	c := swarm.PlainCase()
	c.Keys, c.ExtraReads, c.KeyValue = 1, 5*ms, swarm.KeyValue{ReadMode: smr.ReadIndex}
	wantViolation(t, raft.Protocol, c, "", "")
	wantViolation(t, altered(raft.Protocol, func(cfg smr.Config) (smr.Core, error) {
		cfg.ReadMode = smr.ReadLease
		return raft.Protocol.New(cfg)
	}), c, invariant.Contract, "can have confirmed")
}

func TestChainOfCrashesWithOldMessages(t *testing.T) {
	for _, p := range protocols {
		c := swarm.PlainCase()
		c.Faults = []swarm.Fault{
			{Kind: swarm.Replay, Node: 2, P: .5, For: c.Span},
			{At: 50 * ms, Kind: swarm.Crash, Node: 2, For: ms},
			{Kind: swarm.Crash, For: ms, Trigger: swarm.Trigger{On: swarm.Restarted, Again: 2}},
		}
		out, text := transcribe(t, p, c)
		if n := strings.Count(text, "FAULT: crash node 2"); out.Violation != nil || n != 4 || !strings.Contains(text, "n2 receives a copy of an old message") {
			t.Errorf("%s: violation %v, %d crashes; want 4 and an old message in: %s", p.Name, out.Violation, n, text)
		}
	}
}

func TestUnreachedPairs(t *testing.T) {
	tally, err := (&swarm.Search{Protocol: raft.Protocol, First: recoverySeed, Seeds: 1}).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for pair, want := range map[string]bool{
		"lease reads + disk lose":  true,
		"pre-vote + check-quorum":  false, // A recovery case has both.
		"lease reads + clock jump": false, // These two are impossible.
		"flexible quorums + crash": false,
	} {
		if got := slices.Contains(tally.Result().UnreachedPairs, pair); got != want {
			t.Errorf("%s is listed: %v, want %v", pair, got, want)
		}
	}
}
