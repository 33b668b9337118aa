//go:build unix

package program_test

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
)

const mixedSizes = "size=100B=50%,4000B=50%"

func TestSizedValues(t *testing.T) {
	for _, c := range []struct {
		settings []string
		sizes    []int
	}{
		{[]string{"size=9B"}, []int{9}},
		{[]string{"size=1MiB", "rate=5/s", "arrival=constant", "nodes=1"}, []int{1 << 20}},
		{[]string{mixedSizes}, []int{100, 4000}},
		{[]string{mixedSizes, "read-mode=stale"}, []int{100, 4000}},
	} {
		path := filepath.Join(t.TempDir(), "log")
		traits := "+sized_values " + config.Quote("log="+path)
		if len(c.sizes) > 1 {
			traits += " weighs" // A write takes a microsecond for each byte, including the quotes.
		}
		r := simulateStore(t, traits, "CORRECT", c.settings...)
		wantText(t, r.Verdict.Checks, "values intact true")
		sizes := logged(t, path, "size")
		slices.Sort(sizes)
		if sizes = slices.Compact(sizes); !slices.Equal(sizes, c.sizes) {
			t.Errorf("%q: the node got values of %v bytes", c.settings, sizes)
		}
		for i, class := range r.Sizes {
			want := int64(time.Duration(c.sizes[i]+2) * time.Microsecond)
			if *class.Response.Min != want || *class.Response.Max != want {
				t.Errorf("%q: class %d took %d to %d ns, want %d", c.settings, i, *class.Response.Min, *class.Response.Max, want)
			}
		}
	}
}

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
