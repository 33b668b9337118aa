package replica

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/flow"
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

// A bundle may begin with records on these channels, with which [flow.Path] measures the link. In place
// of a group, they have the number of a bundle.
const (
	channelMark = 0xfe // numbers this bundle, and has no message
	channelEcho = 0xff // has the fields Received and At of a [flow.Echo]
	echoSize    = 4 + 8
)

// lendFrom is the size from which a body ends its bundle, so that the port need not copy it.
const lendFrom = 2 << 10

// bundle queues a message of g until the end of the iteration.
func (m *mux) bundle(now smr.Time, g *Group, channel uint8, f *smr.Frame) {
	size := len(f.Head) + len(f.Body)
	if queued := len(m.bundles[f.To]); queued == 0 || queued+bundleHeader+size > m.maxFrame {
		m.startBundle(now, f.To, bundleHeader+size)
	}
	m.setRoom(f.To, m.links[f.To].room-bundleHeader-size)
	m.unsent -= size
	if f.Kind == smr.Election || channel == channelSleep && f.Head[0] == sleepAlarm {
		m.elections.room -= bundleHeader + size
	}
	b := appendHeader(m.bundles[f.To], uint16(g.index), channel, size)
	m.bundles[f.To] = append(b, f.Head...)
	if len(f.Body) >= m.limits.LendFrom && f.Place.Block != nil {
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

func appendHeader(b []byte, group uint16, channel uint8, size int) []byte {
	return binary.LittleEndian.AppendUint64(b, uint64(group)|uint64(channel)<<16|uint64(size)<<32)
}

// startBundle sends what is queued for a peer, and begins a bundle with room for a record of the given size.
func (m *mux) startBundle(now smr.Time, to smr.NodeID, size int) {
	m.sendBundle(now, to, nil, arena.Place{})
	l := &m.links[to]
	b := m.bundles[to]
	if number, due := l.NextMark(now, size); due {
		l.marked = true
		b = appendHeader(b, number, channelMark, 0)
	}
	if l.echoDue {
		l.echoDue = false
		b = appendHeader(b, l.echo.Number, channelEcho, echoSize)
		b = binary.LittleEndian.AppendUint32(b, l.echo.Received)
		b = binary.LittleEndian.AppendUint64(b, uint64(l.echo.At))
	}
	m.bundles[to] = b
	if len(b)+size > m.maxFrame {
		m.sendBundle(now, to, nil, arena.Place{})
	}
}

// sendBundles sends the messages that are queued for all peers.
func (m *mux) sendBundles() {
	for to := range m.bundles {
		m.sendBundle(m.now, smr.NodeID(to), nil, arena.Place{})
	}
}

// sendBundle sends the messages that are queued for a peer. body is the rest of the last one.
func (m *mux) sendBundle(now smr.Time, to smr.NodeID, body []byte, at arena.Place) {
	if b := m.bundles[to]; len(b) > 0 {
		netsim.Lend(m.devices.Port, now, to, channelBundle, b, body, at)
		m.bundles[to] = b[:0]
		l := &m.links[to]
		l.Send(now, len(b)+len(body), l.marked)
		l.marked = false
		m.record(now, measure.Bundles, 1)
	}
}

// unbundle passes the messages in a frame to their groups, and reports whether it was well formed.
func (m *mux) unbundle(frame *netsim.Mail) bool {
	if frame.From == smr.None || int(frame.From) >= len(m.links) {
		return false
	}
	l := &m.links[frame.From]
	l.received += uint32(frame.Size())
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
			mail.Place = frame.Place
		}
		if size > uint64(len(data)) {
			return false
		}
		mail.Channel = uint8(header >> 16)
		mail.Data = data[:size]
		data = data[size:]
		switch {
		case mail.Channel == channelMark:
			l.echo = flow.Echo{Number: uint16(index), Received: l.received, At: m.now}
			l.echoDue = true
		case mail.Channel == channelEcho && size == echoSize:
			at := smr.Time(binary.LittleEndian.Uint64(mail.Data[4:]))
			l.Echoed(m.now, flow.Echo{Number: uint16(index), Received: binary.LittleEndian.Uint32(mail.Data), At: at})
		case index < len(m.Groups):
			if len(data) >= bundleHeader {
				nextIndex := int(binary.LittleEndian.Uint16(data))
				m.prefetcher.load(nextIndex)
			}
			g := m.Groups[index]
			if g.rd.Leader == smr.None || g.rd.Leader == mail.From {
				g.heardAt = m.now
			}
			g.deliver(&mail)
			m.agenda.Wake(index)
		default:
			return false
		}
	}
	return len(data) == 0 && len(mail.Body) == len(frame.Body)
}
