package collect

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// tcpFigures returns [result.Run.TCP]. It is nil unless packets crossed a real or an emulated network, because on
// the loopback interface TCP waits only for the CPUs.
func (r *Run) tcpFigures(run *result.Run) *result.TCP {
	all := r.Outcome.Recorded
	crossedNetwork := r.Config.Packets != "" || len(run.Machines) > 0
	if !crossedNetwork || all == nil || all.Counters[measure.TCPSegments] == 0 || run.Measured <= 0 {
		return nil
	}
	whole := &diagnosis{Run: r, serving: float64(run.Measured), counts: r.totalActivity()}
	t, _ := whole.tcpWaits()
	t.Segments = all.Counters[measure.TCPSegments]
	t.Retransmitted = all.Counters[measure.TCPRetransmitted]
	t.Abandoned = all.Counters[measure.TCPAbandoned]
	return &t
}

// tcpWaits returns the shares of the time in which TCP held back the data of the leader. With several proposers, it
// returns those of the one that waited longest, and its ID.
func (d *diagnosis) tcpWaits() (waits result.TCP, node smr.NodeID) {
	sharesOf := func(count func(measure.CounterID) float64) result.TCP {
		return result.TCP{
			Congestion:    d.share(count(measure.TCPCongestion)),
			SendBuffer:    d.share(count(measure.TCPSendBuffer)),
			ReceiveWindow: d.share(count(measure.TCPReceiveWindow)),
		}
	}
	if d.hasOneProposer() {
		return sharesOf(d.ofAllHosts), smr.None
	}
	for i, h := range d.Outcome.Hosts {
		own := sharesOf(func(id measure.CounterID) float64 { return d.counts.Hosts[i][id] })
		if own.Limited() > waits.Limited() {
			waits, node = own, h.Node
		}
	}
	return waits, node
}

// tcp returns the most frequent reason for which TCP held back data. Its utilization covers all reasons.
func (d *diagnosis) tcp() result.Bottleneck {
	if busy := d.Outcome.DeviceBusy; busy > cluster.MaxDeviceBusy { // TCP takes the device's queue for congestion.
		return result.Bottleneck{Resource: result.ResourceDevice, Busy: busy}
	}
	if d.run.TCP == nil {
		return result.Bottleneck{}
	}
	waits, node := d.tcpWaits()
	b := result.Bottleneck{Busy: waits.Limited(), Node: uint32(node), Leader: d.hasOneProposer()}
	switch max(waits.Congestion, waits.SendBuffer, waits.ReceiveWindow) {
	case waits.Congestion:
		b.Resource = result.ResourceTCPCongestion
	case waits.SendBuffer:
		b.Resource = result.ResourceTCPSendBuffer
	default:
		b.Resource = result.ResourceTCPReceiveWindow
	}
	return b
}
