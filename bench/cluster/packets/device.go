package packets

import (
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
	"github.com/consbench/consbench/netsim/tcp"
)

// ErrSharedNetwork is the error of [New] in a process that [Restart] has not started.
var ErrSharedNetwork = errors.New("real packets need a private network namespace, " +
	"which only the commands run, compare, sweep and gate create")

// kernelAdvice is the remedy if the kernel lacks a feature. Routing rules can match ports since Linux 4.17.
const kernelAdvice = "use Linux 4.17 or later, with veth interfaces, packet sockets and policy routing"

// Options configure a [Device].
type Options struct {
	Nodes      int
	Congestion string // the name of a TCP congestion control
	Seed       uint64
	Link       netsim.Link // the initial link of each pair of nodes, and that of unknown callers

	// Caller returns the node that is opening a connection, or None if that is unknown. If admit is false, the attempt
	// is dropped. It is called concurrently, and may block. If it is nil, nodes must dial from [Device.Source].
	Caller func(from, to netip.AddrPort) (id smr.NodeID, admit bool)

	// Measured is the period that [Device.Report] describes. It may be nil.
	Measured *measure.Period
}

// A Device carries the packets between nodes from [New] until Close. It is safe for concurrent use.
type Device struct {
	opts    Options
	clock   *park.Clock
	running sync.WaitGroup

	mu        sync.Mutex
	closed    bool
	wire      *wire
	links     *links
	listeners map[netip.AddrPort]smr.NodeID
	callers   map[connection]smr.NodeID // bounded by the number of ports, because a new connection replaces an old one
	drained   smr.Time                  // when the wire last had no frame
	accuracy  accuracy
}

// New starts a device. It carries nothing until [Device.Divert] is called.
func New(o Options) (*Device, error) {
	w, err := openWire(o.Congestion)
	if err != nil {
		return nil, err
	}
	d := &Device{
		opts: o, clock: park.NewClock(), wire: w, links: newLinks(o.Nodes, o.Seed, o.Link),
		listeners: map[netip.AddrPort]smr.NodeID{}, callers: map[connection]smr.NodeID{},
	}
	d.running.Go(d.run)
	return d, nil
}

// Check opens a connection across a device. It returns an error unless both ends use the given congestion control.
func Check(congestion string) error {
	d, err := New(Options{Nodes: 1, Congestion: congestion})
	if err != nil {
		return err
	}
	defer d.Close()
	listener, err := tcp.Listen(tcp.Loopback())
	if err != nil {
		return err
	}
	defer listener.Close()
	if err := d.Divert(1, listener.Addr().String()); err != nil {
		return err
	}
	const timeout = 10 * time.Second // It allows for an overloaded machine.
	caller, err := tcp.Dialer(timeout).Dial("tcp", listener.Addr().String())
	if err != nil {
		return fmt.Errorf("a test connection failed: %w; %s", err, kernelAdvice)
	}
	defer caller.Close()
	callee, err := listener.Accept()
	if err != nil {
		return err
	}
	defer callee.Close()
	if d.Stats().SentFrames == 0 {
		return errors.New("a test connection bypassed the packet device; " + kernelAdvice)
	}
	if a, b := congestionOf(caller), congestionOf(callee); a != congestion || b != congestion {
		return fmt.Errorf("the ends of a test connection use %q and %q instead of %s; %s", a, b, congestion, kernelAdvice)
	}
	return nil
}

// Divert makes the device carry all future connections to an IPv4 loopback address on which a node listens.
func (d *Device) Divert(id smr.NodeID, address string) error {
	listener, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.listeners[listener] = id
	return d.wire.divert(listener.Port())
}

// SetLink changes a directed link, as [netsim.Network] does.
func (d *Device) SetLink(from, to smr.NodeID, l netsim.Link) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.closed {
		d.links.set(d.clock.Now(), from, to, l)
		d.wire.wake()
	}
}

// SentBy returns the counters of the packets that a node has sent to others. Its bytes are TCP's payload, including
// retransmissions.
func (d *Device) SentBy(id smr.NodeID) netsim.Stats {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.links.sent[id]
}

// Stats returns the sum of [Device.SentBy] for all nodes and for unknown callers.
func (d *Device) Stats() (sum netsim.Stats) {
	for id := range smr.NodeID(d.opts.Nodes + 1) {
		sum.Add(d.SentBy(id))
	}
	return sum
}

// Close drops the packets in flight. Open connections continue on the loopback interface. Close may be called more
// than once.
func (d *Device) Close() {
	d.mu.Lock()
	if d.closed {
		d.mu.Unlock()
		return
	}
	d.closed = true
	d.accuracy.missed = d.wire.missed()
	d.wire.wake()
	d.mu.Unlock()
	d.running.Wait()
	d.wire.close()
}

// run is the event loop.
func (d *Device) run() {
	for {
		due, open := d.turn()
		if !open {
			return
		}
		if pause := time.Duration(due - d.clock.Now()); pause > 0 {
			d.wire.wait(min(pause, time.Hour)) // Never does not fit into a timeout on 32-bit systems.
		}
	}
}

// The packets that one turn may handle. Delivery stops first, because each acknowledgement releases several segments,
// which must not overflow the wire.
const (
	maxReceived  = 512
	maxDelivered = 32
)

// turn takes new packets and delivers those that are due. It returns when the next one is due.
func (d *Device) turn() (due smr.Time, open bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	began := d.clock.Now()
	d.accuracy.follow(d.opts.Measured, began)
	for range maxReceived {
		if !d.wire.receive(d.take) {
			d.drained = began
			break
		}
	}
	for range maxDelivered {
		now := d.clock.Now()
		a, ok := d.links.next(now)
		if !ok {
			break
		}
		d.accuracy.add(now-a.due, a.delay)
		if d.wire.deliver(a.frame) != nil {
			d.accuracy.refused++
		}
	}
	d.accuracy.worked(began, d.clock.Now())
	_, due = d.links.earliest()
	return due, !d.closed
}

// take puts a frame from the wire on its link. The delay counts from the kernel's timestamp, so it includes the time
// for which the frame has waited for the device.
func (d *Device) take(frame []byte, stamp time.Time) {
	p, ok := parse(frame)
	if !ok {
		return
	}
	age := max(smr.Time(time.Since(stamp)), 0)
	p.sent = max(d.clock.Now()-age, d.drained) // The timestamp is from the wall clock, which may jump.
	if p.opens && d.opts.Caller != nil {
		d.identify(p)
	} else {
		d.forward(p)
	}
}
