package packets

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

const ms = smr.Time(time.Millisecond)

var fullPacket = packet{frame: make([]byte, ethernetHeader+netsim.MTU)}

// arrivals returns the number of packets that arrive until a time.
func arrivals(l *links, until smr.Time) (n int) {
	for {
		if _, ok := l.next(until); !ok {
			return n
		}
		n++
	}
}

func TestQueueHoldsOneRoundTrip(t *testing.T) {
	const packetPerMillisecond = 1000 * netsim.MTU
	delay := netsim.Dist{Base: 50 * ms}
	l := newLinks(2, 1, netsim.Link{Delay: delay, Bandwidth: packetPerMillisecond})
	for range 300 {
		l.send(1, 2, fullPacket)
	}
	if dropped := l.sent[1].Dropped[netsim.DropFull]; dropped != 200 {
		t.Errorf("the queue dropped %d packets, want 200", dropped)
	}
	if n := arrivals(l, 60*ms); n != 10 {
		t.Errorf("%d packets arrived within 10ms after the delay, want 10", n)
	}
	l.set(60*ms, 1, 2, netsim.Link{Delay: delay})
	if n := arrivals(l, 110*ms); n != 90 {
		t.Errorf("%d packets arrived within one delay after the limit had ended, want the other 90", n)
	}
}

func TestCutDropsPacketsInFlightInOneDirection(t *testing.T) {
	l := newLinks(2, 1, netsim.Link{Delay: netsim.Dist{Base: 10 * ms}, Duplicate: 1})
	l.send(1, 2, fullPacket)
	l.send(1, 2, fullPacket)
	l.send(2, 1, fullPacket)
	l.set(5*ms, 1, 2, netsim.Link{Cut: true})
	if n := arrivals(l, 10*ms); n != 2 {
		t.Errorf("%d packets arrived, want only the two copies from n2", n)
	}
}

func TestLinksDoNotAllocate(t *testing.T) {
	l := newLinks(2, 1, netsim.Link{Delay: netsim.Dist{Base: ms}, Bandwidth: 1e9})
	p := fullPacket
	allocations := testing.AllocsPerRun(1000, func() {
		l.send(1, 2, p)
		p.sent += ms
		arrivals(l, p.sent)
	})
	if allocations > 0 {
		t.Errorf("%v allocations per packet", allocations)
	}
}

func TestWarnings(t *testing.T) {
	var period measure.Period
	period.Set(5000*ms, 6000*ms)
	for name, c := range map[string]struct {
		late, delay, stall, busy smr.Time
		dropped                  uint64
		want                     string
	}{
		"small share of the delay": {late: ms, delay: 20 * ms},
		"usual wakeup":             {late: ms / 10},
		"late":                     {late: ms, delay: 5 * ms, want: "1.00ms late on average"},
		"stalled":                  {delay: 20 * ms, stall: 150 * ms, want: "150.0ms at most"},
		"saturated":                {busy: 900 * ms, want: "90% busy"},
		"overflow":                 {dropped: 3, want: "dropped 3 of"},
	} {
		var a accuracy
		a.add(1000*ms, 0) // The warmup does not count.
		a.follow(&period, 0)
		for range 1000 {
			a.add(c.late, c.delay)
		}
		a.add(c.stall, c.delay)
		a.worked(1000*ms-c.busy, 1000*ms)
		a.follow(&period, 1000*ms)
		a.add(1000*ms, 0) // Nor does the drain.
		var o cluster.Outcome
		a.report(&o, c.dropped)
		warned := len(o.Warnings) > 0
		if warned != (c.want != "") || warned && !strings.Contains(o.Warnings[0].Text, c.want) {
			t.Errorf("%s: the warnings are %v, want %q", name, o.Warnings, c.want)
		}
	}
}
