//go:build mutants

package mutant

import (
	"fmt"
	"os"
	"sync/atomic"
)

// The overlay that inserts the mutants also changes this constant.
const overlaid = false

// BuildFlags are the flags of the go command, in shell syntax, that build all mutants.
const BuildFlags = `-tags mutants -overlay "$(go run ./bench/support/mutant/overlay)"`

var (
	chosen atomic.Uint32
	calls  atomic.Int64
)

func init() {
	if !overlaid { // Every mutant would appear to survive.
		fmt.Fprintln(os.Stderr, "this build contains no mutants; build with", BuildFlags)
		os.Exit(2)
	}
	name := os.Getenv("CONSBENCH_MUTANT")
	if name == "" {
		return
	}
	id, ok := Named(name)
	if !ok {
		fmt.Fprintf(os.Stderr, "CONSBENCH_MUTANT: unknown mutant %q; bench/support/mutant/mutants.go lists the names\n", name)
		os.Exit(2)
	}
	Choose(id, 500)
}

// Choose switches one mutant on for the whole process; None switches all off. A one-shot
// mutant skips its first after opportunities, so that it can act in the measured period.
func Choose(id ID, after int64) {
	calls.Store(-after)
	chosen.Store(uint32(id))
}

// On reports whether a mutant is switched on.
func On(id ID) bool { return uint32(id) == chosen.Load() }

// Strike reports whether a one-shot mutant should act now. It returns true at most once
// after each call of Choose.
func Strike(id ID) bool { return On(id) && calls.Add(1) == 1 }
