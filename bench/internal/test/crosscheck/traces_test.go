package crosscheck

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	seeds "github.com/consbench/consbench/bench/support/sample"
)

// overloadPeriod is the situation that [TestOverloadedTraces] must reach.
const overloadPeriod = "an overload in a recorded load"

// trace replaces a constant rate with a recorded load of the same duration.
func (d *drawer) trace() {
	rate, _ := strconv.ParseFloat(strings.TrimSuffix(d.value("rate"), "/s"), 64)
	rows := 2 + d.IntN(20)
	text := fmt.Sprintf("every %v: %.3g", d.duration/time.Duration(rows), rate/2)
	for range rows { // The duration cuts off the last row.
		text += fmt.Sprintf(" %.3g", rate*pick(d, 0, .1, .5, 1, 3))
	}
	at := slices.Index(d.flags, "rate")
	d.flags[at], d.flags[at+1] = "rate-file", text
}

// checkArrivals checks that the commands that were due by the end of each row match the rates of the trace.
func (c *checker) checkArrivals() {
	var end int64
	expected := 0.0
	for i, row := range c.cfg.RateTrace.Phases() {
		length := min(int64(row.For), c.period-end)
		end += length
		expected += float64(row.From) * float64(length) / 1e9
		tolerance := 1.001
		if c.cfg.Arrival != "constant" {
			tolerance = 6 + 6*math.Sqrt(expected)
		}
		due := slices.DeleteFunc(c.offered(), func(k command) bool { return k.due >= end })
		if math.Abs(float64(len(due))-expected) > tolerance {
			c.errorf("%d commands were due by the end of row %d, but the trace has %.1f", len(due), i+1, expected)
			return
		}
	}
}

// TestOverloadedTraces checks runs whose spikes exceed the capacity of a link, which few random runs do for long enough.
func TestOverloadedTraces(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	overloaded, runs := 0, max(len(seeds.Seeds(usualConfigs))/5, 8)
	for seed := range uint64(runs) {
		d := &drawer{Rand: rand.New(rand.NewPCG(seed, 1)), nodes: 3, scale: 150 * time.Millisecond}
		spikes := 1 + d.IntN(7)
		d.duration = time.Duration(spikes) * 2 * time.Second
		d.flags = []string{"seed", fmt.Sprint(seed), "size", "1KiB", "bandwidth", "100KB/s", "retain", "1MiB", "inflight", "4"}
		d.set("rate-file", "every 500ms:"+strings.Repeat(" 20 160 10 0", spikes))
		for range d.IntN(3) {
			d.set("fault", d.fault())
		}
		c := check(t, d.flags, false)
		if len(c.problems) > 0 {
			t.Errorf("consbench run %s:\n  %s", commandLine(d.flags), strings.Join(c.problems, "\n  "))
		}
		if c.seen[overloadPeriod] {
			overloaded++
		}
	}
	if 2*overloaded < runs {
		t.Errorf("only %d of %d runs had an overload", overloaded, runs)
	}
}
