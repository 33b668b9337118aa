//go:build long

package claims

import (
	"cmp"
	"testing"
)

// kernelRun is a workload that was measured with the kernel's TCP, by adding --network tcp.
//
// Each value is the median of the seeds 1 to 3 at commit d332b27c, with Linux 6.18 at 250 ticks per second on two virtual
// AMD EPYC CPUs. Five runs ran at a time on a busy machine. Only those with a delay of 1, 35 or 200 ms had a raised
// priority, so the others are a few milliseconds too slow. The packet device and the replicas add about 0.4 ms.
type kernelRun struct {
	flags, fault string
	allowed      float64 // the largest relative error, if it is not the usual one

	throughput, median, p99, outage float64 // in commands per second and in milliseconds; 0 if not recorded
}

// The largest errors, which results/accuracy.md states.
const (
	usualError  = 0.2
	bufferError = 0.35 // The model keeps all 4 MiB of the socket buffer in flight, which Linux does not achieve.
	outageError = 0.4  // An outage depends on a random election timeout, and on whether a loss causes a later stall.
)

var kernelRuns = []kernelRun{
	{flags: "--delay 20ms --loss 0.1% --clients 256 --size 4KiB", throughput: 344, median: 703, p99: 1420},
	{flags: "--delay 20ms --loss 1% --rate 200/s", median: 43, p99: 79},
	{flags: "--delay 1ms --loss 5% --rate 100/s", median: 2.4, p99: 40},
	{flags: "-p epaxos --delay 20ms --loss 2% --clients 64 --size 2KiB", throughput: 242, median: 229, p99: 772},
	{flags: "--delay 1ms --rate 50/s", fault: "cut all <-> all at 2s for 15s", median: 2.4, p99: 12200, outage: 15200},
	{flags: "--topology wan5 --loss 0.5% --clients 128 --size 4KiB", throughput: 75, median: 1680, p99: 2770},
	{flags: "--delay 10ms --bandwidth 10Mbit/s --clients 64 --size 4KiB", throughput: 292, median: 219, p99: 261},
	{flags: "-p mencius --delay 20ms --loss 1% --rate 200/s", median: 67, p99: 129},
	{flags: "-p epaxos --topology wan5 --loss 5% --rate 100/s", median: 143, p99: 349},
	{flags: "--delay 200ms --size 16KiB --clients 400", allowed: bufferError, throughput: 519, median: 808, p99: 1180},

	// A few seeds have a second election later, which doubles their outage, so three are too few for a median.
	{flags: "--delay 20ms --loss 5% --rate 100/s --repeat 15", fault: "crash leader at 5s", median: 65, p99: 409, outage: 1500},

	// These guided the rules for the decay of a lightly used window and for CUBIC's rate of growth, which come from
	// Linux's source, so they are not independent tests.
	{flags: "--delay 35ms --rate 100/s --size 100B=98%,512KiB=2%", median: 70, p99: 78},
	{flags: "--delay 1ms --loss 2% --clients 64 --size 1KiB", throughput: 2670, median: 18, p99: 107},
}

func TestSimulatedTCPAgreesWithTheKernel(t *testing.T) {
	const common = "--heartbeat 100ms --election-timeout 1s-2s --warmup 5s -d 300s --seed 1 --packets cubic --repeat 3 "
	for _, k := range kernelRuns {
		s := simulate(t, common+k.flags, "--fault="+cmp.Or(k.fault, "none"))
		allowed := within(cmp.Or(k.allowed, usualError))
		s.expect("response.p50", k.median*millisecond, allowed)
		s.expect("response.p99", k.p99*millisecond, allowed)
		if k.throughput > 0 {
			s.expect("throughput", k.throughput, allowed)
		}
		if k.outage > 0 {
			s.expect("unavailable", k.outage*millisecond, within(outageError))
		}
	}
}
