package cost

import "github.com/consbench/consbench/bench/smr"

// direction is one direction of a full-duplex network interface. It transfers one message at a time.
type direction struct {
	usage
	rate int64 // bytes per second; 0 means unlimited
	free int64 // when everything queued has been transferred, ps
}

// length returns how long a transfer takes, in ps.
func (d *direction) length(bytes int) int64 {
	if d.rate == 0 {
		return 0
	}
	return muldiv(int64(bytes), psPerSecond, d.rate)
}

// transfer queues bytes that are ready at the given time, in ps, and returns when their transfer ends.
func (d *direction) transfer(ready int64, bytes int, from, to smr.Time) smr.Time {
	begin := max(ready, d.free)
	end := plus(begin, d.length(bytes))
	if d.rate > 0 {
		d.free = end
	}
	d.add(begin, end, from, to)
	return ns(end)
}

// queued returns how many bytes remain to be transferred at the given time, in ps.
func (d *direction) queued(at int64) int64 { return muldiv(max(d.free-at, 0), d.rate, psPerSecond) }

func (d *direction) reset(now smr.Time) {
	d.counted = max(d.counted, d.free)
	d.free = min(d.free, int64(now)*psPerNs)
}

// Departs queues a message to a peer on the network interface and returns the time at which its last
// byte has been sent. If more than queue bytes would be waiting, the message is dropped and ok is false.
// Here and in the following methods, the interface's busy time is counted within [from, to).
func (c *CPU) Departs(bytes int, queue int64, from, to smr.Time) (at smr.Time, ok bool) {
	if busy := c.out.free > c.at; busy && c.out.queued(c.at)+int64(bytes) > queue {
		return 0, false
	}
	return c.out.transfer(c.at, bytes, from, to), true
}

// Arrives returns when the network interface has received a message from a peer whose last byte reaches
// it at now. An idle interface receives a message while the peer sends it, and so adds no delay.
func (c *CPU) Arrives(now smr.Time, bytes int, from, to smr.Time) smr.Time {
	return c.in.transfer(int64(now)*psPerNs-c.in.length(bytes), bytes, from, to)
}

// ToClient queues responses that are ready at the given time on the network interface, and returns when
// their last byte has been sent.
func (c *CPU) ToClient(ready smr.Time, bytes int, from, to smr.Time) smr.Time {
	return c.out.transfer(int64(ready)*psPerNs, bytes, from, to)
}

// FromClient returns when the network interface has received requests that a client starts to send at now.
func (c *CPU) FromClient(now smr.Time, bytes int, from, to smr.Time) smr.Time {
	return c.in.transfer(int64(now)*psPerNs, bytes, from, to)
}

// Queued returns how many bytes the network interface has yet to send and to receive at now.
func (c *CPU) Queued(now smr.Time) (sending, receiving int) {
	at := int64(now) * psPerNs
	return int(c.out.queued(at)), int(c.in.queued(at))
}

// Receiving returns how long the network interface was receiving during the measured period.
func (c *CPU) Receiving() smr.Time { return c.in.time() }
