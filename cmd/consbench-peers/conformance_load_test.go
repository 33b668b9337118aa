package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/measure"
)

var (
	largeValues      = load{rate: 10, size: 100 << 10}
	saturatingReads  = load{keys: 100, size: 256}
	saturatingWrites = load{size: 1024}
)

func init() {
	conformanceCases = append(conformanceCases,
		conformanceCase{name: "plain client with large values", short: allSystems, run: largeValues.compareBytes},
	)
}

// loadClients is the number of concurrent clients of a load.
const loadClients = 64

// A load is a workload that both consbench and the plain client can generate.
type load struct {
	rate int // operations per second; 0 is a closed loop
	keys int // if set, the clients make stale reads of this many keys; otherwise they create keys
	size int // of a value
}

// figures describe one run of a load.
type figures struct {
	operations float64 // including those of the warm-up
	throughput float64 // per second
	latency    float64 // the median if the load has a rate, and otherwise the mean; in nanoseconds
	cpu        float64 // of the client, in nanoseconds per operation
	received   float64 // bytes that the servers received, including those of the set-up and the clean-up
}

// BenchmarkPlainClient reports the ratios of consbench's figures to those of a plain client. Each
// iteration is a pair of runs, so -benchtime 7x gives the medians of seven pairs.
func BenchmarkPlainClient(b *testing.B) {
	withServers(b)
	for _, s := range testedSystems {
		b.Run(s.name, func(b *testing.B) {
			needProgram(b, s.program)
			d := deploy(b, s, settings{})
			defer func() { must(b, d.destroy()) }()
			b.Run("large values", func(b *testing.B) { largeValues.reportRatios(b, d) })
			b.Run("saturating reads", func(b *testing.B) { saturatingReads.reportRatios(b, d) })
			b.Run("saturating writes", func(b *testing.B) { saturatingWrites.reportRatios(b, d) })
		})
	}
}

// reportRatios runs pairs in alternating order, and reports the medians of their ratios.
func (l load) reportRatios(b *testing.B, d *deployment) {
	const length = 2 * time.Second
	t := newTrial(b, d)
	l.runPlain(t, length) // warms up the servers
	var throughput, latency, cpu []float64
	for pair := 0; b.Loop(); pair++ {
		ours, plain := l.runPair(t, length, pair%2)
		throughput = append(throughput, ours.throughput/plain.throughput)
		latency = append(latency, ours.latency/plain.latency)
		cpu = append(cpu, ours.cpu/plain.cpu)
	}
	b.ReportMetric(0, "ns/op") // omits the duration of a pair
	b.ReportMetric(median(throughput), "throughput-ratio")
	b.ReportMetric(slices.Min(throughput), "throughput-ratio-min")
	b.ReportMetric(slices.Max(throughput), "throughput-ratio-max")
	b.ReportMetric(median(latency), "latency-ratio")
	b.ReportMetric(median(cpu), "cpu-ratio")
}

// runPair runs the load with consbench (side 0) and the plain client (side 1), beginning with first.
func (l load) runPair(t *trial, length time.Duration, first int) (ours, plain figures) {
	sides := [2]func(*trial, time.Duration) figures{l.runConsbench, l.runPlain}
	var f [2]figures
	for _, side := range [2]int{first, 1 - first} {
		before, err := t.observer.received(t.nodes)
		must(t.TB, err)
		f[side] = sides[side](t, length)
		after, err := t.observer.received(t.nodes)
		must(t.TB, err)
		f[side].received = after - before
	}
	t.Logf("consbench: %v; plain: %v", f[0], f[1])
	return f[0], f[1]
}

// compareBytes requires that the servers receive as many bytes per operation from consbench as from
// the plain client. The tolerance covers the preflight, the probes, the read-back, and the parents
// that the preload creates in ZooKeeper.
func (l load) compareBytes(t *trial) {
	length := 500 * time.Millisecond
	if *full {
		length = 2 * time.Second
	}
	ours, plain := l.runPair(t, length, 0)
	preload := float64(l.keys * l.size)
	want := preload + (plain.received-preload)/plain.operations*ours.operations
	least, most := 0.8*want, 1.1*want+float64(2*l.size+(64+2*l.keys)<<10)
	if l.keys == 0 {
		least = ours.operations * float64(l.size)
	}
	if ours.received < least || ours.received > most {
		t.Errorf("the servers received %.0f bytes for %.0f operations, want %.0f to %.0f", ours.received, ours.operations, least, most)
	}
}

func (f figures) String() string {
	return fmt.Sprintf("%.0f/s, latency %v, %.1fµs of CPU time and %.0f bytes each",
		f.throughput, time.Duration(f.latency).Round(time.Microsecond), f.cpu/1e3, f.received/f.operations)
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// warmup returns how long a client runs before it is measured. A closed loop needs that time to grow
// its heap and its goroutines' stacks.
func (l load) warmup(length time.Duration) time.Duration {
	if l.rate > 0 {
		return 0
	}
	return length / 2
}

func (l load) runConsbench(t *trial, length time.Duration) figures {
	args := []string{"--warmup", l.warmup(length).String(), "-d", length.String(), "--size", fmt.Sprint(l.size, "B")}
	if l.rate > 0 {
		args = append(args, "--rate", fmt.Sprint(l.rate, "/s"), "--arrival", "constant")
	} else {
		args = append(args, "--clients", fmt.Sprint(loadClients))
	}
	if l.keys > 0 {
		args = append(args, "--mix", "ycsb-c", "--key-distribution", "uniform", "--read-mode", "stale", "--keys", fmt.Sprint(l.keys))
	}
	r := t.benchmark(args...)
	t.wantCorrect(r)
	f := figures{
		operations: float64(r.Sent.Load.Reads + r.Sent.Load.Writes), throughput: r.Throughput,
		latency: *r.Latency.Response.Mean, cpu: r.ClientCPU.PerOperation,
	}
	if p50 := r.Latency.Response.P50; l.rate > 0 && p50 != nil {
		f.latency = float64(*p50)
	}
	return f
}

func (l load) runPlain(t *trial, length time.Duration) figures {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the default of consbench
	ctx, client, nodes := t.Context(), t.observer, len(t.nodes)
	value := make([]byte, l.size)
	must(t.TB, eventually(ctx, client.prepare))
	keys := make([]string, l.keys)
	for i := range keys {
		keys[i] = fmt.Sprintf("key%08x", i)
		must(t.TB, client.create(ctx, 0, keys[i], value))
	}
	for node := 0; node < nodes && l.keys > 0; node++ { // a server may lag behind
		must(t.TB, eventually(ctx, func(ctx context.Context) error { return client.readStale(ctx, node, keys[l.keys-1]) }))
	}

	var clients sync.WaitGroup
	var next, inTime atomic.Int64
	var latencies [loadClients][]float64
	var errs [loadClients]error
	start := time.Now().Add(l.warmup(length))
	for i := range loadClients {
		clients.Go(func() {
			for errs[i] == nil {
				n, due := next.Add(1)-1, time.Since(start)
				if l.rate > 0 {
					due = time.Duration(n) * time.Second / time.Duration(l.rate)
				}
				if due >= length {
					return
				}
				if l.rate > 0 {
					time.Sleep(due - time.Since(start))
				}
				if l.keys > 0 {
					errs[i] = client.readStale(ctx, i%nodes, keys[rand.IntN(l.keys)])
				} else {
					errs[i] = client.create(ctx, i%nodes, fmt.Sprintf("%016x", n), value)
				}
				ended := time.Since(start)
				if due >= 0 {
					latencies[i] = append(latencies[i], float64(ended-due))
				}
				if 0 <= ended && ended < length {
					inTime.Add(1)
				}
			}
		})
	}
	time.Sleep(time.Until(start))
	usage := measure.ReadUsage()
	clients.Wait()
	usage = measure.ReadUsage().Sub(usage)
	must(t.TB, errors.Join(errors.Join(errs[:]...), client.clean(ctx)))

	all := slices.Concat(latencies[:]...)
	f := figures{operations: float64(next.Load() - loadClients), throughput: float64(inTime.Load()) / length.Seconds(), cpu: float64(usage.CPU) / float64(len(all))}
	for _, latency := range all {
		f.latency += latency / float64(len(all))
	}
	if l.rate > 0 {
		f.latency = median(all)
	}
	return f
}
