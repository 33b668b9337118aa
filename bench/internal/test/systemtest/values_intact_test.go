package systemtest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// garbler is a core that flips one bit in the value of each committed write. It also updates the
// entry's checksum, so the replica does not notice the damage.
type garbler struct{ smr.Core }

func (g garbler) Ready(now smr.Time, ready *smr.Ready) {
	g.Core.Ready(now, ready)
	for i := range ready.Committed {
		e := &ready.Committed[i]
		e.Data = slices.Clone(e.Data)
		for rest := e.Data; len(rest) > 0; {
			c, size, err := command.Next(rest)
			if err != nil {
				panic(err)
			}
			if c.Op == command.Write {
				rest[command.HeaderSize] ^= 1
			}
			rest = rest[size:]
		}
		e.Sum = crc32c.Update(0, e.Data)
	}
}

// TestWrongValueBytesAreIncorrect runs replicas that return the right versions with wrong bytes.
// All replicas store the same wrong bytes, so only the clients can notice.
func TestWrongValueBytesAreIncorrect(t *testing.T) {
	for _, mode := range []smr.ReadMode{smr.ReadLog, smr.ReadStale} {
		p := *config.Find(protocols, "raft")
		newCore := p.New
		p.New = func(c smr.Config) (smr.Core, error) {
			core, err := newCore(c)
			return garbler{core}, err
		}
		c := reading(virtual("raft"), mode, .5)
		c.Nodes, c.Clients, c.Duration, c.Warmup = 3, 4, 100*time.Millisecond, 0
		file, err := bench.Run(context.Background(), c, []smr.Protocol{p}, nil)
		if err != nil {
			t.Fatalf("%s: %v", mode, err)
		}
		v := file.Runs[0].Verdict
		failed := slices.DeleteFunc(slices.Clone(v.Checks), func(c result.Check) bool { return c.OK })
		if file.Runs[0].Outcome() != result.OutcomeIncorrect || len(failed) != 1 || failed[0].Name != "values intact" || !strings.Contains(failed[0].Detail, "wrong bytes") {
			t.Errorf("%s: the outcome is %v, and the failed checks are %+v", mode, file.Runs[0].Outcome(), failed)
		}
	}
}
