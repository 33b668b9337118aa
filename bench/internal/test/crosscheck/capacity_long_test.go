//go:build long

package crosscheck

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// TestLongSaturatedResources applies all checks to runs that saturate each kind of resource.
func TestLongSaturatedResources(t *testing.T) {
	const common = "cost|epyc|delay|50us|jitter|20us|clients|256|warmup|0s|duration|20ms|"
	for _, test := range []struct {
		name, flags string
		want        result.Resource // empty if only a follower outside the quorum is saturated
	}{
		{"read values", "protocol|raft|mix|ycsb-c|read-mode|lease|clients|1024|inflight|8|warmup|10ms", result.ResourceInterface},
		{"requests", "protocol|raft|nodes|1|size|4KiB", result.ResourceInterface},
		{"messages to followers", "protocol|multipaxos|size|4KiB", result.ResourceInterface},
		{"messages from all peers", "protocol|mencius|nodes|5|size|16KiB", result.ResourceInterface},
		{"a CPU", "protocol|raft|nodes|15|size|0|clients|32|batch|1|cost|example|fault|cpu slow 20x leader at 0s", result.ResourceCPU},
		{"a follower that the quorum needs", "protocol|raft|nodes|2|batch|1|fault|cpu slow 300x follower at 0s", result.ResourceCPU},
		{"a follower that the quorum does not need", "protocol|raft|clients|8|fault|cpu slow 100x follower at 0s", ""},
		{"shared CPUs", "protocol|raft|nodes|9|cores|1|clients|32|delay|0s|jitter|0s", result.ResourceSharedCPUs},
	} {
		t.Run(test.name, func(t *testing.T) {
			flags := strings.Split(common+test.flags, "|")
			c := check(t, flags, false)
			if len(c.problems) > 0 {
				t.Fatalf("consbench run %s\n  %s", commandLine(flags), strings.Join(c.problems, "\n  "))
			}
			if b := c.run.Bottleneck(); b.Saturated != (test.want != "") || b.Saturated && b.Resource != test.want || !b.Saturated && b.Bypassed != 1 {
				t.Errorf("consbench run %s\n  the bottleneck is %+v, want %q", commandLine(flags), *b, test.want)
			}
		})
	}
}
