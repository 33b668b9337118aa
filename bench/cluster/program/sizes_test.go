//go:build unix

package program_test

import (
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/cluster/program"
)

const mixedSizes = "size=100B=50%,4000B=50%"

func TestDamagedValues(t *testing.T) {
	for _, trait := range []string{"flips", "truncates", "invents"} {
		r := simulateStore(t, "+sized_values "+trait, "INCORRECT", mixedSizes, "nodes=1")
		wantText(t, r.Verdict.Checks, "values intact false", "bytes that no client wrote; first, n1 returned")
	}
}

func TestRefusedSizes(t *testing.T) {
	if _, err := run(storeNode(""), "network=sim", "rate=10/s", "size=1KiB"); !errors.Is(err, program.ErrNoSizedValues) {
		t.Errorf("a node without the extension gave the error %v", err)
	}
	badNodes{
		{"n1+sized_values", live + ";size=1KiB", "use --size 8B"},
		{"+sized_values", "size=4B-1KiB", "use 8B to 1MiB"},
		{"+sized_values", "size=2MiB", "use 8B to 1MiB"},
		{"+sized_values", "size=1KiB;maelstrom=true", "remove --maelstrom"},
	}.test(t)
}
