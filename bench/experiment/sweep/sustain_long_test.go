//go:build long

package sweep_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
)

// peakSettings lists the settings that drawPeak draws, each with its probability and its values. The resources are
// slow and the states small, so that a case takes seconds.
var peakSettings = []struct {
	name   string
	chance float64
	values string
}{
	{"protocol", 1, "raft|multipaxos|paxos|mencius|epaxos"},
	{"nodes", 0.25, "5"},
	{"groups", 0.1, "2|8"},
	{"batch", 0.5, "1|16|64"},
	{"window", 0.7, "256KiB|1MiB"},

	{"size", 1, "200B|1KiB|4KiB|100B-4KiB|200B=90%,8KiB=10%|200B=99%,32KiB=1%|500B=99.9%,128KiB=0.1%"},
	{"inflight", 0.15, "2|8"},
	{"think-time", 0.25, "0s-10us|1ms|0s-20ms|100ms"},
	{"mix", 0.3, "ycsb-a|ycsb-b|ycsb-d|ycsb-f"},
	{"read-ratio", 0.15, "0%|30%|80%"},
	{"read-mode", 0.15, "log|index|lease|follower|stale"},
	{"keys", 0.35, "100|1000|3000"},
	{"key-distribution", 0.1, "uniform|zipfian|latest"},
	{"conflicts", 0.1, "2%|50%"},
	{"apply-latency", 0.2, "100us|1ms"},
	{"cost", 0.15, "epyc"},

	{"disk-bandwidth", 0.45, "1MB/s|2MB/s|5MB/s"},
	{"retain", 0.8, "256KiB|1MiB"},
	{"sync-latency", 0.6, "200us|2ms|10ms|1ms-8ms|p0=1ms p99=4ms p100=80ms"},
	{"storage", 0.3, "disk"},
	{"fsync", 0.15, "always|off"},
	{"blocking-sync", 0.15, "true"},
	{"db-sync-interval", 0.15, "100ms|1s"},

	{"bandwidth", 0.5, "5Mbit/s|20Mbit/s|50Mbit/s"},
	{"delay", 0.5, "100us|500us|5ms"},
	{"jitter", 0.3, "0s|100us|2ms"},
	{"loss", 0.25, "0.1%|1%|5%"},
	{"packets", 0.15, "cubic"},
	{"client-delay", 0.15, "100us|2ms"},
	{"topology", 0.15, "wan5"},
}

// drawPeak returns a valid simulation with --clients max, in which a slow resource limits the writes.
func drawPeak(seed uint64) bench.Config {
	rng := rand.New(rand.NewPCG(seed, 0))
	for {
		in := config.NewInput(config.RunSettings).With("clients", "max", "seed", fmt.Sprint(seed))
		for _, s := range peakSettings {
			if values := strings.Split(s.values, "|"); rng.Float64() < s.chance {
				in.AssignFlag(s.name, values[rng.IntN(len(values))])
			}
		}
		in.PinAll() // Otherwise no case would lose whole messages.
		cfg, err := in.Config(protocols)
		isSlow := cfg.Bandwidth > 0 || cfg.DiskBandwidth > 0 && cfg.Durable() || cfg.ApplyLatency > 0
		if err == nil && isSlow && cfg.ReadRatio < 1 {
			return cfg
		}
	}
}

// peak is the outcome of run --clients max.
type peak struct {
	config      bench.Config // of the final run
	throughput  float64
	isUncertain bool
}

// mostSearchWork limits the commands, events and kilobytes of one search to what takes about ten seconds.
const mostSearchWork = 5e6

// findPeak searches with a sixteenth of the usual budget, so more of its peaks are uncertain than those of users.
// It skips the case if the search exceeds mostSearchWork.
func findPeak(t *testing.T, cfg bench.Config) peak {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	work := 0.0
	o := sweep.Options{Budget: 1e6}
	o.Run = func(ctx context.Context, cfg bench.Config, p bench.Progress) (*result.File, error) {
		if work > mostSearchWork {
			cancel()
			return nil, ctx.Err()
		}
		file, err := carryOut(ctx, cfg, p)
		if err == nil {
			run := &file.Runs[0]
			work += float64(run.Commands.Offered + run.Totals.Events + run.Totals.LogBytes/1000)
		}
		return file, err
	}
	found, err := sweep.FindCapacities(ctx, o, cfg.Protocols, []bench.Config{cfg})
	if err != nil && !errors.Is(err, bench.ErrInterrupted) {
		t.Fatal(err)
	}
	if work > mostSearchWork {
		t.Skip("the search takes too much work")
	}
	cfg.Clients = found[0].Clients
	sweep.SuitPeak(&cfg, found, true, true)
	p := peak{cfg, throughputOf(t, cfg), found[0].Need.IsUnmet(cfg.Duration)}
	t.Logf("seed %d: %.0f/s with %d clients in %v; it needs %v; uncertain: %v %s",
		cfg.Seed, p.throughput, cfg.Clients, cfg.Duration, found[0].Need, p.isUncertain, found[0].AtLeast)
	return p
}

// TestLongPeaksHold checks that a peak is within 10% of that of another seed and of a run that is ten times as long,
// unless it is marked as uncertain. Replay a seed with -sample.first SEED -sample.seeds 1.
func TestLongPeaksHold(t *testing.T) {
	nightly.Only(t)
	holds := sample.Share{Name: "a peak without a mark holds within 10%", Limit: 0.05}
	certain := sample.Share{Name: "a peak is not marked as uncertain", Limit: 0.4}
	affordable := sample.Share{Name: "a case stays within the limit on work", Limit: 0.2}
	for _, seed := range sample.Seeds(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			affordable.Cases++
			defer func() {
				if t.Skipped() {
					affordable.Misses++
				}
			}()
			cfg := drawPeak(seed)
			t.Log(strings.Join(config.Command("run", config.RerunFlags(cfg)), " "))
			first := findPeak(t, cfg)
			certain.Cases++
			if first.isUncertain {
				certain.Misses++
				return
			}
			cfg.Seed += 1000 // The search itself has tried the next seed.
			ofSeed := first.throughput/findPeak(t, cfg).throughput - 1
			first.config.Duration *= 10
			ofLength := first.throughput/throughputOf(t, first.config) - 1
			t.Logf("the peak differs by %+.1f%% from another seed, and by %+.1f%% from a longer run", 100*ofSeed, 100*ofLength)
			worst := max(math.Abs(ofSeed), math.Abs(ofLength))
			holds.Cases++
			if worst > 0.1 {
				holds.Misses++
			}
			if worst > 0.3 {
				t.Error("the peak is off by more than 30%, and has no mark")
			}
		})
	}
	sample.Judge(t, holds)
	sample.Judge(t, certain)
	sample.Judge(t, affordable)
}

// TestLongRateWithSnapshots has a disk that spends half of its time on snapshots, but none in the first seconds.
func TestLongRateWithSnapshots(t *testing.T) {
	nightly.Only(t)
	const sustainable = 1e6 / 2 / 1024
	o := rateSearch(t, "300..1200", "p50<=1h", func(c *bench.Config) {
		c.Storage, c.DiskBandwidth, c.Retain, c.Window = config.StorageDisk, 1e6, 256<<10, 128<<10
		c.KeyDistribution, c.Keys, c.Size = "uniform", 8000, 1000
		c.Arrival, c.Clients = "constant", 16
		c.ElectionMin, c.ElectionMax = 5*time.Second, 10*time.Second
	})
	o.Precision = 0.05
	if found := run(t, o).Curves[0].Found; found.Uncertain == nil || found.Uncertain.Cause != result.NeedSnapshots {
		t.Errorf("with a fixed duration, the search found %+v", found)
	}
	o.ChooseDuration = true
	curve := &run(t, o).Curves[0]
	if got := number(t, curve, curve.Found.Value); math.Abs(got/sustainable-1) > 0.1 || curve.Found.Uncertain != nil {
		t.Errorf("found %+v, want %.0f/s within 10%%", curve.Found, sustainable)
	}
}
