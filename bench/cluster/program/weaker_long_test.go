//go:build long && unix

package program_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestLongStaleReads(t *testing.T) {
	const stale, advice = "read-mode=stale ", "add --read-mode stale"
	for _, c := range []struct{ traits, settings, verdict, text string }{
		{"local", "read-ratio=0%", "INCORRECT", advice},
		{"local", stale + "read-ratio=0%", "CORRECT", "keys read back at n1, n2, n3: 3"},
		{"local", stale, "CORRECT", "only the final reads must be current"},
		{"local +status", stale, "CORRECT", "apart from stale reads"},
		{"local caches", stale, "CORRECT", "keys read back at n1, n2, n3: 3"},
		{"+status", stale, "CORRECT", "n2, n3 did not serve reads"},
		{"local invents", stale, "INCORRECT", "no client had tried to write that value"},
		{"local loses", stale, "INCORRECT", "a final read must be current"},
		{"local loses", stale + "read-ratio=0%", "INCORRECT", "a final read must be current"},
		{"local stuck", stale, "UNDECIDED", "an old value at n2"},
	} {
		t.Run(c.traits+" "+c.settings, func(t *testing.T) {
			r := simulateStore(t, c.traits, c.verdict, strings.Fields("delay=40ms "+c.settings)...)
			wantText(t, r.Verdict, c.text)
			if c.text != advice && strings.Contains(fmt.Sprint(r.Verdict), advice) {
				t.Errorf("the verdict suggests a flag that is set: %v", r.Verdict)
			}
			if r.Commands.Acknowledged != r.Commands.Offered || *r.Latency.Response.Max != 0 {
				t.Errorf("%+v and up to %d ns, want every command answered at once", r.Commands, *r.Latency.Response.Max)
			}
		})
	}
}
