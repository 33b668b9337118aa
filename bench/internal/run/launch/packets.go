//go:build !js

package launch

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/cluster/packets"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/tcp"
)

// acrossPackets starts a cluster in this process whose links carry IP packets. All worker loops share those links.
func (run *Setup) acrossPackets() (cluster.System, error) {
	c := run.Plan
	device, err := packets.New(packets.Options{
		Nodes: c.Replicas(), Congestion: c.Packets, Seed: c.Seed, Link: c.Link(), Measured: run.Measured,
	})
	if err != nil {
		return nil, err
	}
	s, err := local.NewLive(run.localOptions(), func(int) (netsim.Network, error) { return run.networkOn(device) })
	if err != nil {
		device.Close()
		return nil, err
	}
	return s, nil
}

// networkOn returns the network of one worker loop.
func (run *Setup) networkOn(device *packets.Device) (netsim.Network, error) {
	opts, err := tcpOptions(run.Plan, &run.Protocol)
	if err != nil {
		return nil, err
	}
	opts.Link = netsim.Link{} // The device applies the links.
	opts.Source = device.Source
	opts.LinkStats = device.SentBy
	opts.Report = run.Connections.report
	network, err := tcp.New(opts)
	if err != nil {
		return nil, err
	}
	for id := range opts.Addrs {
		if err := device.Divert(id, network.Addr(id)); err != nil {
			return nil, errors.Join(err, network.Close())
		}
	}
	return packetNetwork{network, device}, nil
}

// packetNetwork is a TCP network whose links are those of a device.
type packetNetwork struct {
	*tcp.Network
	device *packets.Device
}

func (n packetNetwork) SetLink(from, to smr.NodeID, l netsim.Link) { n.device.SetLink(from, to, l) }

// Report implements [local.ReportingNetwork].
func (n packetNetwork) Report(o *cluster.Outcome) { n.device.Report(o) }

// Close also closes the device, because the networks of all loops end together.
func (n packetNetwork) Close() error {
	defer n.device.Close()
	return n.Network.Close()
}
