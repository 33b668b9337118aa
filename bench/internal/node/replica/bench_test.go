package replica

import (
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// BenchmarkApply applies entries of 128 commands, over memory of so many MiB.
func BenchmarkApply(b *testing.B) {
	for _, mib := range []int{0, 1, 4, 64} {
		b.Run(fmt.Sprintf("%dMiB", mib), func(b *testing.B) {
			const clients, batch, size = 1024, 128, 256
			s := NewState(clients, 0)
			entry := batch * command.Size(size)
			data := make([]byte, max(mib<<20, entry)/entry*entry)
			var seq [clients]uint64
			var answers []byte
			at, client := 0, 0
			b.ResetTimer()
			for i := 0; i < b.N; i += batch {
				e := data[at : at+entry]
				for j := range batch {
					command.Put(e[j*command.Size(size):][:command.Size(size)], command.Command{Session: uint32(client), Seq: seq[client]}, size)
					seq[client]++
					client = (client + 1) % clients
				}
				at = (at + entry) % len(data)
				var err error
				if answers, err = s.Apply(&smr.Entry{Index: s.Index + 1, Data: e}, i/batch%3 == 0, answers[:0]); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkApplyKeys applies entries of 128 writes to 100,000 keys.
func BenchmarkApplyKeys(b *testing.B) {
	for name, order := range map[string]*smr.PartialOrder{"total": nil, "partial": {}} {
		b.Run(name, func(b *testing.B) {
			const clients, batch, keys = 1024, 128, 100_000
			o := Options{Protocol: smr.Protocol{PartialOrder: order}, Sessions: clients, Keys: keys}
			size := command.Size(command.ExpectSize) // Shorter commands do not take the fast path.
			s, data := o.NewState(), make([]byte, batch*size)
			s.attach(1, 0, consistency.NewDigests())
			for i := 0; i < b.N; i += batch {
				for j := range batch {
					n := uint64(i + j)
					command.PutHead(data[j*size:][:size], uint32(n%clients), n/clients, uint32(1+n*7919%keys), command.Write, command.ExpectSize)
				}
				if _, err := s.Apply(&smr.Entry{Index: s.Index + 1, Instance: smr.Instance(s.Index + 1), Data: data}, false, nil); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
