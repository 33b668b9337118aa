package crosscheck

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	seeds "github.com/consbench/consbench/bench/support/sample"
)

// drawGroups returns the flags of a run with several groups, and with clients in several regions. An open loop
// always has a free client, because the trace names the group of a command only when a session takes it.
func drawGroups(seed uint64) []string {
	d := &drawer{Rand: rand.New(rand.NewPCG(seed, 0x67726f7570)), nodes: 5, scale: time.Second}
	d.protocol = pick(d, builtin.WithLeader()...)
	d.set("seed", seed)
	d.set("protocol", d.protocol.Name)
	d.set("groups", pick(d, 2, 3, 8, 20))
	d.set("sleep", d.chance(.3))
	d.set("retain", "1MiB")
	if d.chance(.5) {
		d.set("topology", "wan5")
	} else {
		d.nodes, d.scale = 3, 300*time.Millisecond
		d.set("topology", "east west 60ms; east north 20ms; west north 70ms")
		d.set("client-regions", pick(d, "east,west,north", "west=2,north=1", "east"))
	}
	d.duration = d.time(2*d.scale, 8*d.scale)
	d.set("duration", d.duration)
	d.set("warmup", pick(d, 0, d.scale))
	if d.chance(.3) {
		d.set("clients", 5+d.IntN(40))
	} else {
		d.set("rate", perSecond(d.between(50, 600)/d.duration.Seconds()))
	}
	if d.chance(.4) {
		d.set("mix", "ycsb-a")
		d.set("keys", 200)
		d.set("read-mode", pick(d, "log", "index", "follower"))
	}
	for range d.IntN(3) {
		d.set("fault", d.fault())
	}
	if seed%4 == 1 {
		d.mixedSizes(256)
	}
	return d.flags
}

// TestGroupMeasurements checks the clients' figures of random runs with groups and regions against the reference.
func TestGroupMeasurements(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	const earlyOutage = 1102        // A group of a closed loop loses its leader before its first response.
	const nestedGaps = 44519700035  // Gaps that lie within others decided where an outage ended.
	const closeEnds = 35123400295   // The outages of two groups end within a millisecond, and the shorter one ends last.
	const neverServed = 97251600212 // Some clients of a group that lost its leader get no response in the period.
	const onlyReads = 98584400442   // The run ends while the reads of one region wait, and its writes do not.
	const slowWrites = 11926500049  // Likewise, but the region's writes have a long gap in a group that kept its leader.
	rare := []uint64{earlyOutage, nestedGaps, closeEnds, neverServed, onlyReads, slowWrites}
	for _, seed := range append(seeds.Seeds(seeds.Size(4, 60)), rare...) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			flags := drawGroups(seed)
			cfg, err := configure(flags)
			if err != nil {
				t.Fatal(err)
			}
			r, err := record(cfg)
			if err != nil {
				t.Fatalf("consbench run %s: %v", commandLine(flags), err)
			}
			c := &checker{recording: r, seen: map[string]bool{}}
			c.compare(c.counts())
			c.compare(c.latencies(c.offered(), c.endsInOutage(true, false)))
			c.compare(figures{"unavailable": c.unavailable(everybody)})
			kinds := c.kindFigures()
			for name, f := range kinds {
				// The reference does not give each node's responses their own shift.
				if _, statistic, _ := strings.Cut(name, "."); !slices.Contains([]string{"throughput", "goodput"}, statistic) {
					c.compare(figures{name: f})
				}
			}
			c.checkDowntime()
			c.checkRegionOutages()
			c.checkSizes()
			c.checkFaults()
			c.checkPeriods()
			if len(c.problems) > 0 {
				t.Errorf("%s\nThe run:\n  consbench run %s", strings.Join(c.problems, "\n"), commandLine(flags))
			}
		})
	}
}
