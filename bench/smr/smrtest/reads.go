package smrtest

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// RequestRead asks replica i for a read index and runs its event loop. It does nothing if the
// replica is down or paused. The configuration's read mode must need an [smr.ReadIndexer].
func (w *World) RequestRead(i int) {
	r := w.replicas[i]
	if !r.up || r.paused {
		return
	}
	indexer, ok := smr.As[smr.ReadIndexer](r.core)
	if !ok {
		r.fail("the core is not an smr.ReadIndexer, which read mode %q needs", r.config.ReadMode)
		return
	}
	r.readTag++
	indexer.RequestRead(r.readTag)
	r.input()
}

// takeReads records the read results of a Ready. The invariant checker verifies them.
func (r *replica) takeReads(results []smr.ReadResult) {
	for _, result := range results {
		r.w.note(mix(uint64(result.Tag), result.Index))
		r.readResolved = result.Tag
		if !result.Refused {
			r.readsGranted++
		}
	}
}

// Reads runs n random schedules like [Random] in each read mode of p that needs an
// [smr.ReadIndexer]. All replicas get read requests, whether or not they lead. A read index must
// cover every entry that was committed before its request, and every request must be resolved.
// After the faults are healed, the leader must grant reads, and in follower mode so must all voters.
func Reads(t *testing.T, p smr.Protocol, first uint64, n int, opts ...Option) {
	t.Helper()
	modes := lists.Filter(p.ReadModes, smr.ReadMode.NeedsIndex)
	if len(modes) == 0 {
		t.Skip("the protocol has no read mode that needs a read index")
	}
	cfg := DefaultConfig()
	cfg.ID, cfg.Peers = 1, []smr.NodeID{1, 2, 3}
	if invariant.HidesReadIndexer(p, cfg) {
		t.Skip(invariant.SkipReads.Reason)
	}
	for _, mode := range modes {
		withMode := append(slices.Clone(opts), func(s *settings) { s.readMode = mode })
		t.Run(string(mode), func(t *testing.T) { Random(t, p, first, n, withMode...) })
	}
}

// read requests a read index from a random replica and schedules the next request.
func (s *schedule) read() {
	if s.rate != smr.Never {
		s.After(s.gap(s.opts.Config.ElectionMin/16), s.read)
		s.RequestRead(s.rng.IntN(s.Nodes()))
	}
}

// grantReads requires a healed cluster to grant reads wherever the read mode serves them.
func (s *schedule) grantReads(patience smr.Time) error {
	for _, r := range s.replicas {
		r.readsGranted = 0
	}
	granted := func(r *replica) bool { return r.readsGranted > 0 }
	done := func() bool {
		if !s.readMode.AnyReplica() {
			return slices.ContainsFunc(s.replicas, granted)
		}
		return !slices.ContainsFunc(s.replicas, func(r *replica) bool { return !granted(r) && !r.config.NonVoter && s.members.Votes(r.config.ID) })
	}
	return s.await(patience, done, "reads were not granted after all faults were healed")
}
