package proxy

import (
	"net/netip"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/packets"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// A Carrier applies links to the connections between other processes. It is a [Proxy], which documents the methods,
// or a [Packets].
type Carrier interface {
	Advertised(smr.NodeID) string
	AdvertisedFor(int) string
	SetLink(from, to smr.NodeID, l netsim.Link)
	Crashed(smr.NodeID)
	Stats() netsim.Stats
	Close()

	// Name returns what messages call the carrier.
	Name() string
	// Report adds the carrier's own measurements and warnings to o.
	Report(o *cluster.Outcome)
}

// NewCarrier starts the carrier of a run whose nodes will listen on the given addresses. listen and link are as in
// [Options].
func NewCarrier(run *cluster.Options, listen []string, link netsim.Link, callers *Callers, failed func(error)) (Carrier, error) {
	if run.Packets != "" {
		return newPackets(run, listen, link, callers)
	}
	p, err := New(Options{
		Nodes: len(callers.pids), Listen: listen, Seed: run.Replica.Core.Seed, Link: link, ConnectTimeout: ConnectTimeout,
		Caller: callers.Identify, Failed: failed,
	})
	if err != nil {
		return nil, err
	}
	for i := range listen {
		callers.addListener(i, p.AdvertisedFor(i))
	}
	return p, nil
}

// Name implements [Carrier].
func (*Proxy) Name() string { return "proxy" }

// Report adds nothing, because a proxy does not measure itself.
func (*Proxy) Report(*cluster.Outcome) {}

// Packets is the [Carrier] of a run with --packets. The nodes connect directly, and a device carries their packets.
type Packets struct {
	*packets.Device
	listen []string
}

func newPackets(run *cluster.Options, listen []string, link netsim.Link, callers *Callers) (Carrier, error) {
	device, err := packets.New(packets.Options{
		Nodes: len(callers.pids), Congestion: run.Packets, Seed: run.Replica.Core.Seed, Link: link,
		Caller: callers.identify, Measured: run.Measured,
	})
	if err != nil {
		return nil, err
	}
	for i, address := range listen {
		if err := device.Divert(ownerOf(i, len(callers.pids)), address); err != nil {
			device.Close()
			return nil, err
		}
		callers.addListener(i, address)
		port := netip.MustParseAddrPort(address).Port() // Divert has parsed it.
		callers.diverted = append(callers.diverted, int(port))
	}
	return Packets{device, listen}, nil
}

// Advertised returns the address on which a node listens.
func (p Packets) Advertised(id smr.NodeID) string { return p.listen[id-1] }

// AdvertisedFor returns the address with a number, unchanged.
func (p Packets) AdvertisedFor(i int) string { return p.listen[i] }

// Crashed does nothing, because the kernel itself resets the connections to a node that is down.
func (Packets) Crashed(smr.NodeID) {}

// Name implements [Carrier].
func (Packets) Name() string { return "packet device" }
