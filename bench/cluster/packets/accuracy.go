package packets

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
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
	// maxBusy is the share of the time from which packets mostly wait for each other, as for the router of --exec.
	maxBusy = 0.7
)

// accuracy measures how far the device has deviated from its links.
type accuracy struct {
	timing
	warm    bool   // the warmup has ended
	missed  uint64 // packets that did not reach the device
	refused uint64 // packets that the kernel did not take back
}

// timing describes the deliveries in a period.
type timing struct {
	from, to, busy smr.Time
	packets        uint64
	late, delay    smr.Time // sums over the packets
	latest         smr.Time // the greatest lateness
}

// endWarmup discards the timing so far, unless it has been called before.
func (a *accuracy) endWarmup(now smr.Time) {
	if !a.warm {
		a.warm = true
		a.timing = timing{from: now}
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

// Report adds to o how punctual the device was after the warmup. It warns if the device was late or too busy, or if
// it has dropped packets that their links would have carried.
func (d *Device) Report(o *cluster.Outcome) {
	d.mu.Lock()
	defer d.mu.Unlock()
	a := &d.accuracy
	if !d.closed {
		a.missed = d.wire.missed()
	}
	a.report(o, a.missed+a.refused+d.links.overflows)
}

func (t *timing) report(o *cluster.Outcome, dropped uint64) {
	const advice = "; lower the load, set --bandwidth, or use an idle machine"
	if dropped > 0 {
		o.Warn(result.WarnRouter, fmt.Sprintf("the packet device of consbench could not keep up, and dropped %s of the "+
			"packets in addition to the configured loss%s", workload.Count(dropped), advice))
	}
	if t.packets == 0 {
		return
	}
	meanLate := t.late / smr.Time(t.packets)
	busy := float64(t.busy) / float64(t.to-t.from)
	load := fmt.Sprintf("was %.0f%% busy, and delivered packets %.2fms late on average (%.1fms at most)",
		100*busy, float64(meanLate)/1e6, float64(t.latest)/1e6)
	o.Setup = append(o.Setup, fmt.Sprintf("the packet device carried %s packets, %s", workload.Count(t.packets), load))
	lateOnAverage := meanLate > usualLateness && float64(t.late) > maxLateShare*float64(t.delay)
	if lateOnAverage || t.latest > maxLateness || busy > maxBusy {
		o.Warn(result.WarnRouter, "the packet device of consbench slowed this run: it "+load+advice)
	}
}
