package topology

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// TestRegionsNamedLikePlaceholders checks that x and na can name the regions of pairs.
func TestRegionsNamedLikePlaceholders(t *testing.T) {
	for _, text := range []string{"x y 1ms\nx w 90ms\ny w 90ms\n", "eu,na,1\neu,x,90\nna,x,90\n"} {
		m, err := Parse(strings.NewReader(text))
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if len(m.Regions) != 3 || !slices.ContainsFunc(m.RTT, func(row []time.Duration) bool { return slices.Contains(row, 90*time.Millisecond) }) {
			t.Errorf("%q gives %+v", text, m)
		}
	}
}
