package swarm_test

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/paxos/epaxos"
	"github.com/consbench/consbench/paxos/mencius"
	"github.com/consbench/consbench/raft"
)

// twin holds a working core and an empty one.
type twin struct {
	smr.Wrapper
	empty smr.Core
}

// forgetsPeers compares its beliefs with an empty peer.
type forgetsPeers twin

func (f forgetsPeers) AuditPeer(peer smr.Core) error {
	return f.Core.(invariant.PeerAuditor).AuditPeer(peer.(forgetsPeers).empty)
}

// forgetsLog compares an empty core with its previous incarnation.
type forgetsLog twin

func (f forgetsLog) AuditRestart(previous smr.Core) error {
	return f.empty.(interface{ AuditRestart(smr.Core) error }).AuditRestart(previous.(forgetsLog).Core)
}

// withEmpty returns p with cores that wrap makes from a working core and an empty one.
func withEmpty(p smr.Protocol, wrap func(twin) smr.Core) smr.Protocol {
	return altered(p, func(cfg smr.Config) (smr.Core, error) {
		core, err := p.New(cfg)
		if err != nil {
			return nil, err
		}
		empty, err := p.New(cfg)
		return wrap(twin{smr.Wrapper{Core: core}, empty}), err
	})
}

// wantFound expects the first violation in a short search to be one of what.
func wantFound(t *testing.T, p smr.Protocol, what invariant.Invariant) {
	t.Helper()
	tally, err := (&swarm.Search{Protocol: p, First: 1, Seeds: 100}).Run(t.Context())
	if v := tally.Violation; err != nil || v == nil || v.Invariant != what {
		t.Errorf("%s: got %v and the error %v, want a violation of %q", p.Name, v, err, what)
	}
}

func TestAuditOfPeers(t *testing.T) {
	for _, p := range builtin.Protocols() {
		wantFound(t, withEmpty(p, func(f twin) smr.Core { return forgetsPeers(f) }), invariant.Beliefs)
	}
}

func TestAuditOfRestarts(t *testing.T) {
	for _, p := range []smr.Protocol{paxos.Multi, mencius.Protocol, epaxos.Protocol} {
		wantFound(t, withEmpty(p, func(f twin) smr.Core { return forgetsLog(f) }), invariant.Regression)
	}
}

// impatient would stop withholding its vote 5 ms too early.
type impatient struct{ smr.Wrapper }

func (c impatient) WouldVote(now smr.Time, rival smr.NodeID) bool {
	return c.Core.(interface {
		WouldVote(smr.Time, smr.NodeID) bool
	}).WouldVote(now+smr.Time(5*ms), rival)
}

// TestTrialVotes has no faults, so no replica really asks for a vote during a lease.
func TestTrialVotes(t *testing.T) {
	for _, p := range builtin.WithLeader() {
		c := swarm.PlainCase()
		c.Keys, c.KeyValue = 1, swarm.KeyValue{ReadMode: smr.ReadLease}
		wantViolation(t, p, c, "", "")
		wantViolation(t, withEmpty(p, func(f twin) smr.Core { return impatient{f.Wrapper} }), c, invariant.Leases, "withhold their votes")
	}
}

func TestExtraSnapshots(t *testing.T) {
	for _, share := range []float64{0, .5} {
		c := swarm.PlainCase()
		c.ExtraSnapshots = share
		out, err := swarm.Run(t.Context(), raft.Protocol, c)
		if err != nil || out.Violation != nil {
			t.Fatal(out, err)
		}
		if sent := !slices.Contains(out.Probes.Missing("raft"), probe.ReplicaSnapshotSent); sent != (share > 0) {
			t.Errorf("with extra_snapshots %v, a snapshot was sent: %v", share, sent)
		}
	}
}
