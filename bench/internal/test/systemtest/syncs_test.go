package systemtest

import (
	"math"
	"math/bits"
	"sort"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result/values"
)

// majorityQuantile returns quantile q, in nanoseconds, of the time until a majority of n independent syncs are
// done, if each is uniform from 1 to 5 ms.
func majorityQuantile(n int, q float64) float64 {
	const shortest, span = 1_000_000, 4_000_000
	return shortest + float64(sort.Search(span, func(elapsed int) bool {
		one, majority := float64(elapsed)/span, 0.0
		for finished := range uint(1) << n {
			if k := bits.OnesCount(finished); k > n/2 {
				majority += math.Pow(one, float64(k)) * math.Pow(1-one, float64(n-k))
			}
		}
		return majority >= q
	}))
}

func TestCommitWaitsForMajorityOfSyncs(t *testing.T) {
	const flags = "protocol raft sync-latency 1ms-5ms delay 0s rate 100/s arrival constant duration 40s size 16B"
	for _, storage := range []string{"memory", "disk"} {
		for _, n := range []int{1, 3, 5} {
			r := run(t, configFromFlags(t, append(strings.Fields(flags), "storage", storage, "nodes", strconv.Itoa(n))))
			for metric, q := range map[string]float64{"commit.p50": .5, "commit.p90": .9, "commit.p99": .99} {
				got, _ := values.OfRun(&r, metric)
				want := majorityQuantile(n, q)
				t.Logf("%s, %d replicas: %s is off by %+.1f%%", storage, n, metric, 100*(got/want-1))
				if math.Abs(got-want) > .05*want {
					t.Errorf("%s, %d replicas: %s is %.0f ns, want %.0f", storage, n, metric, got, want)
				}
			}
		}
	}
}

func TestUnevenSyncsWithCrash(t *testing.T) {
	for _, p := range protocols {
		flags := strings.Fields("storage disk rate 200/s duration 2s warmup 0s keys 10 protocol " + p.Name)
		flags = append(flags, "sync-latency", "p0=100us p90=1ms p100=60ms", "fault", "crash node 1 at 500ms for 500ms")
		r := run(t, configFromFlags(t, flags))
		if err := r.Err(); err != nil || r.Commands.Acknowledged != r.Commands.Offered {
			t.Errorf("%s: %v, %+v", p.Name, err, r.Commands)
		}
	}
}
