package replica

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/netsim"
)

// bundleHeader is the number of bytes that a bundle adds to each message.
//
// A host with several groups sends the messages of one iteration to a peer in as few frames as possible.
// Such a bundle is a sequence of these records, in little endian:
//
//	0       2         3      4      8
//	+-------+---------+------+------+---- - -
//	| group | channel | zero | size | message
//	+-------+---------+------+------+---- - -
//
// The group is its index in [Host.Groups].
const bundleHeader = command.BundleHeader

// lendFrom is the size from which a body ends its bundle, so that the port need not copy it.
const lendFrom = 2 << 10

// bundle queues a message of g until the end of the iteration.
func (m *mux) bundle(now smr.Time, g *Group, channel uint8, f *smr.Frame) {
	size := len(f.Head) + len(f.Body)
	if len(m.bundles[f.To])+bundleHeader+size > m.maxFrame {
		m.sendBundle(now, f.To, nil, arena.Place{})
	}
	b := binary.LittleEndian.AppendUint64(m.bundles[f.To], uint64(g.index)|uint64(channel)<<16|uint64(size)<<32)
	m.bundles[f.To] = append(b, f.Head...)
	if len(f.Body) >= lendFrom && f.Place.Block != nil {
		m.sendBundle(now, f.To, f.Body, f.Place)
	} else {
		m.bundles[f.To] = append(m.bundles[f.To], f.Body...)
	}
	m.record(now, measure.BundledMessages, 1)
	if g.Number >= g.Groups.Active {
		m.record(now, measure.IdleMessages, 1)
		m.record(now, measure.IdleBytes, bundleHeader+size)
	}
}

// sendBundle sends the messages that are queued for a peer. body is the rest of the last one.
func (m *mux) sendBundle(now smr.Time, to smr.NodeID, body []byte, at arena.Place) {
	if b := m.bundles[to]; len(b) > 0 {
		netsim.Lend(m.devices.Port, now, to, channelBundle, b, body, at)
		m.bundles[to] = b[:0]
		m.record(now, measure.Bundles, 1)
	}
}

// unbundle passes the messages in a frame to their groups, and reports whether it was well formed.
func (m *mux) unbundle(frame *netsim.Mail) bool {
	data := frame.Data
	mail := netsim.Mail{From: frame.From}
	for frame.Channel == channelBundle && len(data) >= bundleHeader {
		header := binary.LittleEndian.Uint64(data)
		index := int(uint16(header))
		size := header >> 32
		data = data[bundleHeader:]
		if size == uint64(len(data)+len(frame.Body)) {
			size = uint64(len(data))
			mail.Body = frame.Body
		}
		if index >= len(m.Groups) || size > uint64(len(data)) {
			return false
		}
		mail.Channel = uint8(header >> 16)
		mail.Data = data[:size]
		data = data[size:]
		m.Groups[index].deliver(&mail)
		m.agenda.Wake(index)
	}
	return len(data) == 0 && len(mail.Body) == len(frame.Body)
}
