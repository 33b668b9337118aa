//go:build long

package cmd

import (
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/support/sample"
)

// TestLongRerun tries more command lines than TestRerun. To replay a seed, add -sample.first SEED -sample.seeds 1.
func TestLongRerun(t *testing.T) {
	for _, seed := range sample.Seeds(1) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { checkReruns(t, seed, 3500) })
	}
}
