//go:build long

package diagram_test

import (
	"cmp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/play/diagram"
)

// TestLongDiagramsOfLongRuns: a run with thousands of messages and a crash fits into so many rows, and
// lines into the terminal, and the crash is there.
func TestLongDiagramsOfLongRuns(t *testing.T) {
	protocols := builtin.Protocols()
	traces, _, err := play.Run(t.Context(), []string{"-p=" + strings.Join(builtin.Names(protocols), ","), "--nodes=5", "--clients=2", "--warmup=0s", "--duration=700ms", "--fault=crash leader at 100ms for 400ms"}, protocols)
	if err != nil {
		t.Fatal(err)
	}
	for _, trace := range traces {
		if len(trace.Messages) < 1000 {
			t.Errorf("%s: %d messages", trace.Protocol, len(trace.Messages))
		}
		d := diagram.New(trace, diagram.Options{Most: 60})
		for _, look := range []diagram.Terminal{{}, {Width: 120, Unicode: true}, {Width: 40}} {
			text := d.Text(look)
			for line := range strings.Lines(text) {
				if n := utf8.RuneCountInString(line) - 1; n > cmp.Or(look.Width, 80) || !look.Unicode && len(line) != n+1 {
					t.Errorf("%s, %+v: %q", trace.Protocol, look, line)
				}
			}
			if !strings.Contains(text, "crash") || strings.Count(text, "\n") > 300 || !strings.Contains(text, "committed") && look.Width != 40 {
				t.Errorf("%s, %+v:\n%s", trace.Protocol, look, text)
			}
		}
		for _, narrow := range []bool{false, true} {
			if steps := points(t, d.SVG(narrow), trace); len(steps) < 60 || len(steps) > 600 {
				t.Errorf("%s: %d steps and messages are drawn", trace.Protocol, len(steps))
			}
		}
	}
}
