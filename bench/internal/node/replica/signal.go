package replica

import "github.com/consbench/consbench/bench/smr"

// A message on channelSignal consists of one of these kinds and a value, both as little-endian 64-bit
// integers.
const (
	signalProbe     = iota // The value is the sender's time.
	signalEcho             // The value is that of the probe.
	signalNeedState        // The sender is a spare without values. The value is how long it has been asking for them.
	signalLoadState        // The receiver is needed as a voter, so it must not wait for a snapshot.
)

func (g *Group) signal(to smr.NodeID, kind, value uint64) {
	s := &g.snapshot
	s.head = appendWords(s.head[:0], kind, value)
	g.counters.Sent(smr.CatchUp, len(s.head))
	g.host.devices.Port.Send(g.host.now, to, channelSignal, s.head, nil)
}

// signalled processes a message on channelSignal and reports whether it was well formed.
func (g *Group) signalled(from smr.NodeID, data []byte) (ok bool) {
	if len(data) != 16 || !g.Core.Reconfigures {
		return false
	}
	switch value := word(data, 1); word(data, 0) {
	case signalProbe:
		g.signal(from, signalEcho, value)
	case signalEcho:
		g.catchUp.echo(from, smr.Time(value))
	case signalNeedState:
		g.supplyValues(from, smr.Time(value))
	case signalLoadState:
		g.loadValues()
	default:
		return false
	}
	return true
}
