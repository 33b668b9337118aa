package client

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim/mailbox"
)

// TestARunFillsASmallQueue checks that a queue without room for a whole run gets the commands that fit, and that
// each of the others follows once.
func TestARunFillsASmallQueue(t *testing.T) {
	const sessions, inflight, room = 10, 2, 7
	for name, mix := range map[string]workload.Mix{
		"writes":          {},
		"writes and Gets": {Reads: 0.5, Writes: workload.Update, Keys: workload.Uniform},
	} {
		t.Run(name, func(t *testing.T) {
			o := Options{Sessions: sessions, Inflight: inflight, Keys: 5, Mix: mix, ReadMode: smr.ReadIndex}
			b := newBed(t, o)
			b.boxes[0] = mailbox.New(0, room*command.Size(0))
			b.Replicas[0].Box = b.boxes[0]
			b.serving(1, 1)
			b.Control.Start(0, 10_000)
			var all []command.Command
			for left := sessions * inflight; left > 0; left -= room {
				b.turn(b.now + 1)
				for _, c := range b.expect(1, min(left, room)) {
					if slices.Contains(all, c) {
						t.Fatalf("%+v was sent twice", c)
					}
					all = append(all, c)
				}
			}
			b.turn(b.now + 1)
			b.expect(1, 0)
			if l := b.Ledger(10_000); l.Issued != sessions*inflight || l.Retried != 0 {
				t.Errorf("%d commands were issued and %d retried, want %d and 0", l.Issued, l.Retried, sessions*inflight)
			}
		})
	}
}
