//go:build long

package swarm_test

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
)

// TestLongTranscriptDisturbsNothing checks that writing a transcript does not change the run, and that
// no line is too wide.
func TestLongTranscriptDisturbsNothing(t *testing.T) {
	for _, p := range protocols {
		for seed := range uint64(3) {
			c := swarm.Draw(p, seed+1)
			c.Span /= 4
			out, err := swarm.Run(context.Background(), p, c)
			if err != nil {
				t.Fatal(err)
			}
			var told bytes.Buffer
			with, err := new(swarm.Runner).Transcribe(context.Background(), &told, p, c)
			if err != nil {
				t.Fatal(err)
			}
			if with.Trace != out.Trace || with.Events != out.Events {
				t.Errorf("%s seed %d: trace %016x after %d events, with a transcript %016x after %d", p.Name, c.Seed, out.Trace, out.Events, with.Trace, with.Events)
			}
			for line := range strings.Lines(told.String()) {
				if len(line) > 81 {
					t.Errorf("%s seed %d: a line of %d bytes: %q", p.Name, c.Seed, len(line)-1, line)
					break
				}
			}
		}
	}
}
