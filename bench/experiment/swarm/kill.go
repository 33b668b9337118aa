//go:build mutants

package swarm

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/mutant"
)

// Hunt searches for seeds whose generated cases detect one mutant.
type Hunt struct {
	Mutant   mutant.ID
	Protocol smr.Protocol
	First    uint64 // seed at which the first search starts
	Kills    int    // number of searches; each starts where the previous one ended
	Limit    uint64 // seeds per search, after which the mutant counts as surviving
	Jobs     int    // seeds to run in parallel
	Keyless  bool   // remove the keys from cases without a key-value workload, which skips their linearizability check; ignored if the protocol orders by key

	Shrink time.Duration // time to spend shrinking the first failing case; 0 disables shrinking
}

// Kill is the result of a Hunt.
type Kill struct {
	Seeds      []uint64                    // number of seeds that each search took, in order
	Seed       uint64                      // first seed that detected the mutant
	Violation  *invariant.Violation        // violation at that seed
	Invariants map[invariant.Invariant]int // number of detections per invariant
	Survived   bool                        // the last search did not detect the mutant
	Ran        uint64                      // total number of seeds run
	Shrunk     *Shrunk                     // nil if shrinking was disabled
}

// Median returns the median number of seeds per search. A search that found nothing counts
// as Limit seeds.
func (k *Kill) Median() float64 { return stat.Summarize(k.Seeds).Median }

// Worst returns the number of seeds of the longest search.
func (k *Kill) Worst() uint64 { return slices.Max(append(k.Seeds, 0)) }

// Invariant returns the invariant that detected the mutant most often.
func (k *Kill) Invariant() (most invariant.Invariant) {
	for i, n := range k.Invariants {
		if best := k.Invariants[most]; n > best || n == best && i < most {
			most = i
		}
	}
	return most
}

// Run performs the searches. While it runs, the mutant is switched on for the whole
// process.
func (h *Hunt) Run(ctx context.Context) (*Kill, error) {
	mutant.Choose(h.Mutant, 0)
	defer mutant.Choose(mutant.None, 0)
	k := &Kill{Invariants: make(map[invariant.Invariant]int)}
	for len(k.Seeds) < h.Kills {
		search := Search{Protocol: h.Protocol, First: h.First + k.Ran, Seeds: h.Limit, Jobs: h.Jobs, draw: h.draw}
		t, err := search.Run(ctx)
		if err != nil {
			return k, err
		}
		if t.Failed == nil {
			k.Seeds, k.Ran, k.Survived = append(k.Seeds, h.Limit), k.Ran+h.Limit, true
			break
		}
		k.Seeds, k.Ran = append(k.Seeds, t.Failed.Seed-search.First+1), t.Failed.Seed-h.First+1
		k.Invariants[t.Violation.Invariant]++
		if err = h.checkWithoutMutant(ctx, t.Failed); err == nil && k.Violation == nil {
			if k.Seed, k.Violation = t.Failed.Seed, t.Violation; h.Shrink > 0 {
				k.Shrunk, err = new(Runner).Shrink(ctx, h.Protocol, t.Failed, h.Shrink)
			}
		}
		if err != nil {
			return k, err
		}
	}
	return k, nil
}

// checkWithoutMutant returns an error if the case also violates an invariant without the mutant.
func (h *Hunt) checkWithoutMutant(ctx context.Context, c *Case) error {
	mutant.Choose(mutant.None, 0)
	defer mutant.Choose(h.Mutant, 0)
	out, err := Run(ctx, h.Protocol, c)
	if err == nil && out.Violation != nil {
		err = fmt.Errorf("%s seed %d violates an invariant even without a mutant: %w", h.Protocol.Name, c.Seed, out.Violation)
	}
	return err
}

func (h *Hunt) draw(p smr.Protocol, seed uint64) *Case {
	c := Draw(p, seed)
	if h.Keyless && c.KeyValue == (KeyValue{}) && !needsKeys(p) {
		c.Keys = 0
	}
	return c
}
