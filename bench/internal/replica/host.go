package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// Devices are the network port and the log device of a host.
type Devices struct {
	Port netsim.Port
	Log  wal.LargeLog
}

// Host is one incarnation of a node. It owns the devices and the event loop, and runs one [Group] on
// them. It is not safe for concurrent use; other goroutines read the group's [Board] instead.
type Host struct {
	Group *Group

	devices     Devices
	now         smr.Time     // of the iteration
	durable     wal.Progress // as of the last poll of the log
	stopped     bool         // the log has failed
	peerChanged func(id smr.NodeID, up bool)
}

// NewHost creates an incarnation of a node and recovers its group from the log. Incarnations are
// numbered from 0. The caller then calls [Group.Start], followed by [Host.Turn].
//
// If the entire log was lost, the replica becomes a non-voter. The caller must then set
// Core.NonVoter for every later incarnation.
func NewHost(d Devices, o Options, p Parts, b *Board, incarnation int) (h *Host, recovery wal.Recovery, err error) {
	h = &Host{devices: d}
	if h.Group, recovery, err = newGroup(h, d.Log, o, p, b, incarnation); err != nil {
		return nil, recovery, err
	}
	h.peerChanged = h.Group.peerChanged // A method value would allocate in every iteration.
	return h, recovery, nil
}

// Turn runs one event-loop iteration, as described in the package documentation. It returns
// when the next iteration is due if no input arrives. now must not decrease between calls.
// Turn does nothing once the log has failed.
func (h *Host) Turn(now smr.Time) (wake smr.Time) {
	if h.stopped {
		return smr.Never
	}
	g, port := h.Group, h.devices.Port
	h.now = max(h.now, now)
	more := h.receive()
	more = g.takeReads() || more
	now = h.now // It may have advanced; see refreshLeaseClock.
	if h.pollLog(now); h.durable.Err != nil {
		return h.stop()
	}
	g.advance(now)
	port.Flush(now)
	wake = g.respond(now)
	switch {
	case h.durable.Err != nil:
		return h.stop()
	case more || wake == now:
		return now
	}
	return min(wake, port.Due(), h.durable.Next)
}

// mailPerTurn limits the bytes of inbound messages processed in one iteration. A replica
// that has fallen behind can have megabytes queued. It must send acknowledgements as it
// goes, or its peers' send windows close and it never catches up.
const mailPerTurn = 512 << 10

// mailPerClockRead is how many inbound messages are processed between two readings of the clock.
// An iteration with fewer messages does not read it.
const mailPerClockRead = 4

// receive passes inbound messages to the group, and reports whether more may be queued. It stops
// after about half a heartbeat interval. Replies are sent only at the end of an iteration, so a
// replica with a slow CPU and a backlog would otherwise be silent for so long that it seems dead.
func (h *Host) receive() (more bool) {
	port := h.devices.Port
	port.PeerChanges(h.peerChanged)
	port.Poll(h.now)
	until := smr.Never
	for n, bytes := 1, 0; bytes < mailPerTurn; n++ {
		m, ok := port.Next()
		if !ok {
			return false
		}
		bytes += m.Size()
		h.Group.deliver(&m)
		if n%mailPerClockRead == 0 {
			now := h.Group.Clock()
			if until = min(until, now+h.Group.Core.Heartbeat/2); now > until {
				break
			}
		}
	}
	return true
}

// send queues a copy of a message until the end of the iteration.
func (h *Host) send(now smr.Time, to smr.NodeID, channel uint8, head, body []byte) {
	h.devices.Port.Send(now, to, channel, head, body)
}

// lend queues a message of a core until the end of the iteration, if possible without copying its body.
func (h *Host) lend(now smr.Time, f *smr.Frame) {
	netsim.Lend(h.devices.Port, now, f.To, channelCore, f.Head, f.Body, f.Place)
}

// pollLog tells the group which records have become durable. It reports whether there were any.
func (h *Host) pollLog(now smr.Time) bool {
	p, d := h.devices.Log.Poll(now), &h.durable // Copying the fields is faster than copying the struct.
	d.Snapshot, d.Next, d.Err = p.Snapshot, p.Next, p.Err
	if p.Number <= d.Number {
		return false
	}
	d.Number = p.Number
	h.Group.persisted(now, p.Number)
	return true
}

// stop stops a host whose log has failed. It must not continue, because it could not
// remember any further promise or acknowledgement.
func (h *Host) stop() smr.Time {
	h.stopped = true
	return smr.Never
}

// Stopped reports whether the host has stopped because its log failed.
func (h *Host) Stopped() bool { return h.stopped }

// Failure returns the log's error, or nil.
func (h *Host) Failure() error { return h.durable.Err }
