package gate

import (
	"strings"
	"testing"
)

func TestReversedThresholds(t *testing.T) {
	const fails, useless = "fails a build that has not changed", "limits only improvements"
	for threshold, want := range map[string][]string{
		"throughput<=-10%":   {fails, "write 'throughput>=-10%'"},
		"throughput>=+10%":   {fails, "write 'throughput>=-10%'"},
		"throughput>=+150%":  {fails, "write 'throughput>=-60%'"},
		"throughput<=+10%":   {useless, "write 'throughput>=-10%'"},
		"p99<=-5%":           {fails, "write 'response.p99<=+5%'"},
		"p99>=+5%":           {fails, "write 'response.p99<=+5%'"},
		"p99>=2ms":           {useless, "write 'response.p99<=2ms'"},
		"commands/sync<=-5%": {fails, "write 'commands/sync<=+5%'"},
		"throughput>=-10%":   nil,
		"p99<=+0%":           nil,
		"p99<=2ms":           nil,
		"commands/sync>=-5%": nil,
	} {
		got := strings.Join(thresholdWarnings(mustParse(threshold)), "\n")
		if want == nil && got != "" {
			t.Errorf("%s: %s", threshold, got)
		}
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s: %q lacks %q", threshold, got, part)
			}
		}
	}
}
