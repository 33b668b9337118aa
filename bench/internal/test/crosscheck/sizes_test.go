package crosscheck

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/result/values"
)

// mixedSizes replaces the size of the run with several that have about the same mean.
func (d *drawer) mixedSizes(mean int) {
	sizes := pick(d,
		fmt.Sprintf("0B-%dB", 2*mean),
		fmt.Sprintf("%dB=90%%,%dB=10%%", mean/2, 11*mean/2),
		fmt.Sprintf("1B=1,2B-%dB=2,%dB=1", mean, 3*mean))
	if i := slices.Index(d.flags, "size"); i >= 0 {
		d.flags = slices.Delete(d.flags, i, i+2)
	}
	d.set("size", sizes)
}

// checkSizes checks the payloads that reached the cores, and the response times of each weighted size.
func (c *checker) checkSizes() {
	var writes []command
	exact := true
	for _, k := range c.only(false).offered() {
		seen, proposed := c.log.payloads[k.id]
		if proposed && seen.size != k.size {
			c.errorf("command %#x was proposed with %d bytes instead of %d", k.id, seen.size, k.size)
		}
		if !proposed && c.cfg.Keys > 0 && !c.cfg.KeyValue() {
			return // No event says whether it reads or writes.
		}
		if !seen.reads {
			writes = append(writes, k)
		}
		exact = exact && k.assigned != never // Otherwise no event gives its size.
	}
	classes := c.cfg.SizeMix()
	if len(classes) < 2 || !c.hasWrites {
		classes, writes = nil, nil
	}
	uncounted := len(writes)
	for i, class := range classes {
		got := &c.run.Sizes[i].Response
		uncounted -= int(got.Count)
		if !exact {
			continue
		}
		c.saw(weightedSizes, true)
		isOther := func(k command) bool { return k.size < class.Min || k.size > class.Max }
		reference := c.latencies(slices.DeleteFunc(slices.Clone(writes), isOther), c.endsInOutage(false))
		for _, statistic := range []string{"min", "p50", "p99", "max", "mean"} {
			f, known := values.OfLatency(got, statistic)
			want := reference["response."+statistic]
			wrongValue := math.Abs(f.Value-want.value) > want.tolerance*want.value
			wrongBound := (want.mustBeBound && !f.AtLeast) || (f.AtLeast && !want.mayBeBound)
			if known != want.known || (known && (wrongValue || wrongBound)) {
				c.errorf("the %s of %s is %+v, but the reference has %+v", statistic, class.Name(), f, want)
			}
		}
	}
	if uncounted != 0 || len(c.run.Sizes) != len(classes) {
		c.errorf("the result has %d of %d sizes, which leave out %d writes", len(c.run.Sizes), len(classes), uncounted)
	}
}

// countedSize returns the mean payload size of the commands that the throughput counts, or 0 if there are none.
func (r *recording) countedSize() float64 {
	shifts := r.shifts()
	bytes, commands := 0, 0
	for _, k := range r.offered() {
		if shift := shifts[k.worker]; shift <= k.answered && k.answered < r.period+shift {
			bytes += k.size
			commands++
		}
	}
	return float64(bytes) / float64(max(commands, 1))
}
