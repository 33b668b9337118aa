package client

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// TestConflictsKeepClientsApart runs workers with unequal weights, and checks the share of the hot key,
// that every other key has one client, and that a client's requests in flight have different keys. The
// first request of every second client is never answered.
func TestConflictsKeepClientsApart(t *testing.T) {
	for name, mix := range map[string]workload.Mix{
		"no mix":            {},
		"reads and writes":  {Reads: .5, Keys: workload.Uniform},
		"read-modify-write": {Reads: .5, Writes: workload.ReadModifyWrite, Keys: workload.Uniform},
	} {
		owners, hot, all := map[uint32]uint32{}, 0, 0
		for worker := range 3 {
			b := newBed(t, Options{Routing: smr.ToAny, RetryAfter: 1 << 40})
			o := b.Options
			o.Worker, o.Workers, o.Weights, o.Sessions, o.Inflight = worker, 3, []int{1, 3, 2}, 120, 4
			o.Keys, o.Conflicts, o.Mix = 1+120*4, new(.1), mix
			b.Worker = NewWorker(o, b.Parts)
			b.Control.Start(0, 10_000)
			stuck := map[uint32]uint32{} // by session
			for range 100 {
				b.turn(b.now + 1)
				busy := map[uint32]bool{}
				for _, key := range stuck {
					busy[key] = true
				}
				for _, c := range b.received(1) {
					if all++; c.Key == workload.HotKey+1 {
						hot++
					} else if owner, used := owners[c.Key]; used && owner != c.Session || busy[c.Key] || c.Key == 0 || int(c.Key) > o.Keys {
						t.Fatalf("%s: session %d uses key %d of session %d (in flight: %v)", name, c.Session, c.Key, owner, busy[c.Key])
					}
					owners[c.Key], busy[c.Key] = c.Session, true
					switch {
					case stuck[c.Session] == 0 && c.Session%2 == 0:
						stuck[c.Session] = c.Key
					case c.Op == command.Get:
						b.Answers.Append(command.AppendValue(nil, 1, c.Session, c.Seq, 0, nil), nil)
					default:
						b.done(c)
					}
				}
			}
		}
		if share := float64(hot) / float64(all); math.Abs(share-.1) > .01 || len(owners) < 450 {
			t.Errorf("%s: %d of %d requests use the hot key, and %d keys are used", name, hot, all, len(owners))
		}
	}
}
