package replica

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// tcpUsage holds the statistics of a host's TCP links at its last two samples, by position in Core.Peers.
type tcpUsage struct {
	latest, previous []netsim.TCPStats
	waits            []tcpWait // scratch; one for each link that can contribute to a quorum
}

// tcpWait is how long TCP has held back the data of one link between two samples, by reason.
type tcpWait [netsim.TCPLimits]smr.Time

func (w tcpWait) total() smr.Time {
	return w[netsim.TCPCongestion] + w[netsim.TCPSendBuffer] + w[netsim.TCPReceiveWindow]
}

func byTotalWait(a, b tcpWait) int { return cmp.Compare(a.total(), b.total()) }

// recordTCP records what TCP has done since the last sample. Only a host that proposes records waits.
func (h *Host) recordTCP(proposes bool) {
	g, u := h.Groups[0], &h.usage.tcp
	peers := g.Core.Peers
	if u.latest == nil {
		u.latest = make([]netsim.TCPStats, len(peers))
		u.previous = make([]netsim.TCPStats, len(peers))
	}
	u.latest, u.previous = u.previous, u.latest
	h.devices.TCP.TCPStats(peers, u.latest)
	if !h.usage.measuring {
		return
	}
	counters := &g.Recorded.Counters
	u.waits = u.waits[:0]
	for i, link := range u.latest {
		before := &u.previous[i]
		counters[measure.TCPSegments] += link.Segments - before.Segments
		counters[measure.TCPRetransmitted] += link.Retransmitted - before.Retransmitted
		counters[measure.TCPAbandoned] += link.Abandoned - before.Abandoned
		votes := !g.Core.Reconfigures || g.admin.members.Votes(peers[i])
		if link.Up && votes {
			var wait tcpWait
			for reason := range wait {
				wait[reason] = link.Limited[reason] - before.Limited[reason]
			}
			u.waits = append(u.waits, wait)
		}
	}
	if proposes {
		wait := g.neededWait(u.waits)
		counters[measure.TCPCongestion] += uint64(wait[netsim.TCPCongestion])
		counters[measure.TCPSendBuffer] += uint64(wait[netsim.TCPSendBuffer])
		counters[measure.TCPReceiveWindow] += uint64(wait[netsim.TCPReceiveWindow])
	}
	if proposes && len(u.waits) > 0 {
		slowest := slices.MaxFunc(u.waits, byTotalWait)
		counters[measure.SlowestCongestion] += uint64(slowest[netsim.TCPCongestion])
		counters[measure.SlowestSendBuffer] += uint64(slowest[netsim.TCPSendBuffer])
		counters[measure.SlowestReceiveWindow] += uint64(slowest[netsim.TCPReceiveWindow])
	}
}

// neededWait returns the longest wait among the links that commands need, which are those of the fastest quorum.
// If all replicas serve clients, each needs the commands of all others. It sorts waits.
func (g *Group) neededWait(waits []tcpWait) tcpWait {
	_, quorum := g.Core.Quorums()
	needed := min(quorum-1, len(waits))
	if g.Protocol.Routing() == smr.ToNearest {
		needed = len(waits)
	}
	if needed == 0 {
		return tcpWait{}
	}
	slices.SortStableFunc(waits, byTotalWait)
	return waits[needed-1]
}
