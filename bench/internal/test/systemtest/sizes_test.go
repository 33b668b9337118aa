package systemtest

import (
	"context"
	"math"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// sized returns c with a value for --size.
func sized(c bench.Config, sizes string) bench.Config {
	if err := config.RunSettings.Find("size").Value(&c).Set(sizes); err != nil {
		panic(err)
	}
	return c
}

// The link and the workload of the queueing tests.
const (
	linkBytesPerSecond   = 12.5e6
	smallSize, largeSize = 1e3, 20e3
	largeShare           = .1
	meanServiceTime      = ((1-largeShare)*smallSize + largeShare*largeSize) / linkBytesPerSecond
)

// oneLink returns a run in which every command crosses one limited link.
func oneLink(protocol string) bench.Config {
	c := sized(virtual(protocol), "1KB=90%,20KB=10%")
	c.Nodes, c.Bandwidth, c.Jitter = 2, linkBytesPerSecond, 0
	return c
}

// TestMixedSizesQueueAsMG1 compares the wait at a link with the Pollaczek-Khinchine formula. With Poisson arrivals at
// the rate r and service times S, commands of every size wait r E[S^2] / (2 (1 - r E[S])) on average.
func TestMixedSizesQueueAsMG1(t *testing.T) {
	const headers = 100 // bytes per command, roughly
	const small, large = (smallSize + headers) / linkBytesPerSecond, (largeSize + headers) / linkBytesPerSecond
	const mean, meanSquare = (1-largeShare)*small + largeShare*large, (1-largeShare)*small*small + largeShare*large*large
	for _, p := range withLeader {
		for _, utilization := range []float64{.3, .6} {
			c := oneLink(p)
			c.Rate, c.Inflight, c.Duration = utilization/mean, 64, 30*time.Second
			want := 1e9 * c.Rate * meanSquare / (2 * (1 - utilization))
			r := run(t, c)
			for i, service := range []float64{small, large} {
				got := *r.Sizes[i].Response.Mean - float64(2*c.Delay) - 1e9*service
				t.Logf("%s at %g: %d B waits %.0f ns, and the formula gives %.0f ns", p, utilization, r.Sizes[i].Max, got, want)
				if math.Abs(got/want-1) > .1 {
					t.Error("they differ by more than 10%")
				}
			}
		}
	}
}

func TestMixedSizesFillALinkByTheirMean(t *testing.T) {
	for _, p := range withLeader {
		c := oneLink(p)
		c.Duration = 8 * time.Second
		if share := run(t, c).Throughput * meanServiceTime; share < .94 || share > 1.02 {
			t.Errorf("%s: the throughput is %.3f of the bandwidth divided by the mean size", p, share)
		}
	}
}

// TestMixedSizesSurviveFaults also checks that all protocols get the same sizes.
func TestMixedSizesSurviveFaults(t *testing.T) {
	for _, keyValue := range []bool{false, true} {
		var first []uint64
		for _, p := range allNames {
			c := virtual(p)
			c.Rate, c.Inflight, c.Window, c.Loss = 300, 64, 4<<20, .02
			c.Faults = []string{"crash node 1 at 300ms for 1s"}
			if keyValue {
				c = reading(c, smr.ReadLog, .3)
				c.Keys = 100
			}
			r := run(t, sized(c, "16B=80%,17B-9KiB=18%,1MiB=2%"))
			counts := lists.Map(r.Sizes, func(s result.SizeClass) uint64 { return s.Response.Count })
			if first == nil {
				first = counts
			}
			if len(counts) != 3 || slices.Contains(counts, 0) || !slices.Equal(counts, first) {
				t.Errorf("%s: the sizes have %v writes, and %v with the first protocol", p, counts, first)
			}
			if r.Commands.Acknowledged != r.Commands.Offered || len(r.Totals.Recoveries) != 1 {
				t.Errorf("%s: %+v, with %d restarts", p, r.Commands, len(r.Totals.Recoveries))
			}
		}
	}
}

func TestMixedSizesAllocateNothing(t *testing.T) {
	c := sized(virtual("raft"), "0B-300B=95%,4KiB=5%")
	c.Warmup, c.Duration = 200*time.Millisecond, 175*time.Millisecond
	checkAllocations(t, c, 300)
	checkAllocations(t, sized(reading(c, smr.ReadLog, .5), c.Sizes), 300)
}

func TestMixedSizesInALibrary(t *testing.T) {
	c := sized(libraryRun(), "1B=90%,4KiB=10%")
	c.Keys = 0 // Every command is then a write.
	file, err := bench.Run(context.Background(), c, []smr.Protocol{library()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	r := file.Runs[0]
	if writes := r.Sizes[0].Response.Count + r.Sizes[1].Response.Count; !r.Verdict.Correct || writes != r.Commands.Offered {
		t.Errorf("%d writes by size, %+v, %+v", writes, r.Commands, r.Verdict)
	}
}

// TestMixedSizesOnAServer runs each kind of workload on a correct server, and on one that truncates large values.
func TestMixedSizesOnAServer(t *testing.T) {
	registers := memoryConfig()
	registers.Keys = 50
	for name, c := range map[string]bench.Config{"new keys": memoryConfig(), "registers": registers, "key-value": keyValueConfig("")} {
		for _, truncates := range []bool{false, true} {
			c := sized(c, "16B=20%,100B-200B=80%")
			c.Evidence = filepath.Join(t.TempDir(), "run")
			m := &memory{keys: map[string]*smr.Item{}}
			if truncates {
				m.spoil = func(item *smr.Item) (lost bool) {
					item.Value = item.Value[:min(len(item.Value), 100)]
					return false
				}
			}
			server := registerStore{&store{Service: m, m: m, first: map[string]smr.Item{}}, m}
			m.inSimulatedTime(t, func(t *testing.T) {
				file, err := bench.Run(context.Background(), c, keyValueProtocol(server), nil)
				if err != nil {
					t.Fatal(err)
				}
				if r := file.Runs[0]; r.Verdict.Correct == truncates || r.Sizes[0].Response.Count == 0 {
					t.Errorf("%s, with truncation %v: %+v", name, truncates, r.Verdict.Checks)
				}
			})
		}
	}
}
