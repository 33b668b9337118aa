package systemtest

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result/values"
)

func TestQuorumRecoveryStartsWhenAQuorumReturns(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		faults   []string
		from, to time.Duration // both are 0 if the metric is unknown
		atLeast  bool
	}{
		"a quorum remains":         {faults: []string{"crash leader at 200ms for 100ms"}},
		"the quorum never returns": {faults: []string{"crash majority at 200ms"}},
		// The restarted replicas need an election timeout of 150 to 300 ms.
		"all restart": {faults: []string{"crash all at 200ms for 500ms"}, from: 150 * ms, to: 320 * ms},
		"the first healing is not enough": {
			faults: []string{"crash node 1 at 200ms for 200ms", "crash {2,3} at 200ms for 1s"}, from: ms, to: 320 * ms,
		},
		"the quorum is lost again": {
			faults: []string{"crash all at 200ms for 500ms", "pause all at 800ms"}, from: 100 * ms, to: 100 * ms, atLeast: true,
		},
		"the run ends first": {
			faults: []string{"crash node 3 at 100ms", "crash {1,2} at 200ms for 1750ms"}, from: 50 * ms, to: 55 * ms, atLeast: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := runDefaults(t, func(c *bench.Config) { c.Duration, c.Clients, c.Faults = 2*time.Second, 2, test.faults })
			f, known := values.Of(&r, "quorum.recovery")
			got := time.Duration(f.Value)
			if known != (test.to > 0) || got < test.from || got > test.to || f.AtLeast != test.atLeast {
				t.Errorf("got %v (known: %v, lower bound: %v), want %v to %v (%v)", got, known, f.AtLeast, test.from, test.to, test.atLeast)
			}
		})
	}
}

// The clients are refused until they reach the crashed node, which stays silent. Their probes must not back off so far
// that they extend the outage.
func TestClientsNoticeAQuorumThatReturns(t *testing.T) {
	for _, p := range protocols {
		r := runDefaults(t, func(c *bench.Config) {
			c.Protocols = []string{p.Name}
			c.Duration, c.Rate = 20*time.Second, 1
			c.Faults = []string{"crash node 3 at 0s", "isolate node 2 at 0s for 12s"}
		})
		f, known := values.Of(&r, "quorum.recovery")
		if got := time.Duration(f.Value); !known || f.AtLeast || got > 2*bench.Defaults().ElectionMax {
			t.Errorf("%s: clients waited for %v after the healing (known: %v, lower bound: %v)", p.Name, got, known, f.AtLeast)
		}
	}
}
