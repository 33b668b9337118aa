package etcd

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
)

// TestSnapshotOnlyBeyondRetain lets a follower miss about 2 MB for each second of its crash. The other replicas take
// a snapshot after about 4 s.
func TestSnapshotOnlyBeyondRetain(t *testing.T) {
	for _, test := range []struct {
		faults   string
		snapshot bool
	}{
		{"crash node 3 at 3s for 1500ms", false},
		{"crash node 3 at 3s for 1500ms; crash node 1 at 4500ms", false},
		{"crash node 3 at 3s for 2500ms", true},
	} {
		cfg := bench.Defaults()
		cfg.Protocols = []string{Protocol.Name}
		cfg.Leader = "1"
		cfg.Size = 4 << 10
		cfg.Rate = 500
		cfg.Retain = 4 << 20
		cfg.Warmup = 0
		cfg.Duration = 6 * time.Second
		cfg.Faults = []string{test.faults}
		file, err := bench.Run(t.Context(), cfg, []smr.Protocol{Protocol}, nil)
		if err != nil {
			t.Fatal(err)
		}
		r := &file.Runs[0]
		if !r.Verdict.Correct || (r.Totals.Installs > 0) != test.snapshot {
			t.Errorf("%+v: the verdict is %s, and %d snapshots were sent", test, r.Verdict.Word(), r.Totals.Installs)
		}
	}
}
