package cmd

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
)

func TestLengthOfTraceIsAnnounced(t *testing.T) {
	for _, c := range []struct{ network, trace, want string }{
		{"sim", "every 5m: 100 200", ""},
		{"tcp", "every 5s: 100 200", ""},
		{"tcp", "every 5m: 100 200", "90,000 commands over 10m, and each run takes that long"},
		{"sim", "every 12h: 1000 2000", "may take minutes"},
		{"sim", "every 12h: 50000 90000", "may take hours"},
	} {
		cfg, _ := config.NewInput(config.RunSettings).Variant("network", c.network, "rate-file", c.trace).Resolve()
		got := strings.Join(longTraceWarnings(&cfg), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%v: got %q", c, got)
		}
	}
}
