//go:build long && unix

package program_test

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
)

func TestLongSizedValues(t *testing.T) {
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
