//go:build long

package smrtest

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongNeedsAll: a protocol that waits for every replica stands still while a minority
// is down, and is held to progress only with all up.
func TestLongNeedsAll(t *testing.T) {
	nightly.Only(t)
	all := Toy
	all.Name, all.New = "all", func(cfg smr.Config) (smr.Core, error) {
		cfg.Q1, cfg.Q2 = 1, len(cfg.Peers)
		return newToy(cfg)
	}
	for seed := uint64(1); seed <= 500; seed++ {
		_, err := Schedule(all, seed)
		if err == nil {
			continue
		}
		if !strings.Contains(err.Error(), "no progress") {
			t.Errorf("seed %d: %v", seed, err)
		}
		if _, err := Schedule(all, seed, NeedsAll()); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		return
	}
	t.Error("no seed leaves a replica down")
}

func TestLongToy(t *testing.T) {
	nightly.Only(t)
	Run(t, Toy)
}
