package packets

import (
	"cmp"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// The limits above which the device has distorted a run.
const (
	// maxLateShare applies to the mean lateness, as a share of the mean delay. TCP's throughput under loss falls by the
	// same share.
	maxLateShare = 0.1
	// usualLateness is always allowed on average, because an idle machine may need that long to wake a thread.
	usualLateness = smr.Time(200 * time.Microsecond)
	// maxLateness applies to each packet. In both directions together, it would cause a retransmission timeout.
	maxLateness = smr.Time(100 * time.Millisecond)
)

// accuracy measures how far the device has deviated from its links.
type accuracy struct {
	timing
	measured *timing // the timing at the end of the measured period; nil before that
	warm     bool    // the warmup has ended
	missed   uint64  // packets that did not reach the device
	refused  uint64  // packets that the kernel did not take back
}

// timing describes the deliveries in a period.
type timing struct {
	from, to, busy smr.Time
	packets        uint64
	late, delay    smr.Time // sums over the packets
	latest         smr.Time // the greatest lateness
}

// follow limits the timing to the measured period. That has the times of another clock, so the device takes it to
// begin when it becomes known.
func (a *accuracy) follow(period *measure.Period, now smr.Time) {
	switch {
	case period == nil || period.From() == smr.Never || a.measured != nil:
	case !a.warm:
		a.warm = true
		a.timing = timing{from: now}
	case now-a.from >= period.To()-period.From():
		a.to = now
		a.measured = new(a.timing)
	}
}

// add records the delivery of a packet over a link with the given delay.
func (t *timing) add(late, delay smr.Time) {
	t.packets++
	t.late += late
	t.delay += delay
	t.latest = max(t.latest, late)
}

// worked records a turn of the event loop.
func (t *timing) worked(from, to smr.Time) {
	t.busy += to - from
	t.to = to
}

// Report adds to o how punctual the device was in the measured period. It warns if the device was late or too busy,
// or if it has dropped packets that their links would have carried.
func (d *Device) Report(o *cluster.Outcome) {
	d.mu.Lock()
	defer d.mu.Unlock()
	a := &d.accuracy
	if !d.closed {
		a.missed = d.wire.missed()
	}
	a.report(o, a.missed+a.refused+d.links.overflows)
}

func (a *accuracy) report(o *cluster.Outcome, dropped uint64) {
	const advice = "; lower the load, set --bandwidth, or use an idle machine"
	if dropped > 0 {
		o.Warn(result.WarnRouter, fmt.Sprintf("the packet device of consbench could not keep up, and dropped %s of the "+
			"packets in addition to the configured loss%s", workload.Count(dropped), advice))
	}
	t := cmp.Or(a.measured, &a.timing)
	if t.packets == 0 {
		return
	}
	meanLate := t.late / smr.Time(t.packets)
	o.DeviceBusy = float64(t.busy) / float64(t.to-t.from)
	load := fmt.Sprintf("was %.0f%% busy, and delivered packets %.2fms late on average (%.1fms at most)",
		100*o.DeviceBusy, float64(meanLate)/1e6, float64(t.latest)/1e6)
	o.Setup = append(o.Setup, fmt.Sprintf("the packet device carried %s packets, %s", workload.Count(t.packets), load))
	lateOnAverage := meanLate > usualLateness && float64(t.late) > maxLateShare*float64(t.delay)
	if lateOnAverage || t.latest > maxLateness || o.DeviceBusy > cluster.MaxDeviceBusy {
		o.Warn(result.WarnRouter, "the packet device of consbench slowed this run: it "+load+advice)
	}
}
