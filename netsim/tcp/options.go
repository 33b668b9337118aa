package tcp

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// Options configures a Network. Zero values select the defaults.
type Options struct {
	Cluster, Protocol string                // both ends must agree; at most 255 bytes
	Addrs             map[smr.NodeID]string // host:port of every member; port 0 means any free port for a local member, and not yet known for a remote one
	Local             []smr.NodeID          // members that this process runs; nil = all

	Seed uint64      // seed of the link model and of the backoff jitter
	Link netsim.Link // initial state of all links from local nodes

	// LinkStats, if not nil, returns the cumulative counters of a link model below TCP for the links from a node.
	// That node's port then reports the model's Delay, Waited and Transmitting as its own.
	LinkStats func(from smr.NodeID) netsim.Stats

	MaxFrame   int // maximum size of a frame, head and body together; default 16 MiB
	QueueBound int // bytes that may wait for one peer's socket; default 32 MiB; at least MaxFrame
	ChunkSize  int // size of a read buffer; default 256 KiB
	Chunks     int // read buffers per connection; default 16, at least 2

	// Source, if not nil, returns the IP address from which a local node dials.
	Source func(smr.NodeID) net.IP

	TLS *TLS // applies to all connections; nil disables TLS

	HandshakeTimeout       time.Duration // includes the TLS handshake; default 2 s
	BackoffMin, BackoffMax time.Duration // between attempts to connect; default 1 ms and 100 ms

	// Report, if not nil, is called for refused handshakes, corrupt streams and connections
	// that fail for lack of resources (see Exhausted). It may be called from any goroutine
	// and must not block. A refusal is reported once per peer and reason, and again if that
	// member has been connected in between. Network.Refused counts all refusals.
	Report func(error)
}

func (o *Options) complete() error {
	if len(o.Cluster) > maxName || len(o.Protocol) > maxName {
		return errors.New("tcp: the cluster name and the protocol name must not exceed 255 bytes")
	}
	if len(o.Addrs) == 0 {
		return errors.New("tcp: Addrs must contain at least one member")
	}
	if _, ok := o.Addrs[smr.None]; ok {
		return errors.New("tcp: 0 is not a valid node id")
	}
	if o.Local == nil {
		o.Local = slices.Collect(maps.Keys(o.Addrs))
	}
	o.MaxFrame = cmp.Or(o.MaxFrame, 16<<20)
	o.QueueBound = cmp.Or(o.QueueBound, 32<<20)
	o.ChunkSize = cmp.Or(o.ChunkSize, 256<<10)
	o.Chunks = cmp.Or(o.Chunks, 16)
	o.HandshakeTimeout = cmp.Or(o.HandshakeTimeout, netsim.TCPDialTimeout)
	o.BackoffMin = cmp.Or(o.BackoffMin, netsim.TCPRedialMin)
	o.BackoffMax = cmp.Or(o.BackoffMax, netsim.TCPRedialMax)
	if o.Report == nil {
		o.Report = func(error) {}
	}
	switch {
	case o.MaxFrame < 0 || o.MaxFrame > MaxFrameSize:
		return fmt.Errorf("tcp: MaxFrame must be between 0 and %d", MaxFrameSize)
	case o.QueueBound < o.MaxFrame:
		return errors.New("tcp: QueueBound must be at least MaxFrame")
	case o.ChunkSize < minRead || o.Chunks < 2:
		return fmt.Errorf("tcp: a connection needs at least 2 chunks of at least %d bytes", minRead)
	case o.TLS != nil && (o.TLS.Server == nil || o.TLS.Client == nil):
		return errors.New("tcp: TLS.Server and TLS.Client must both be set")
	case o.BackoffMin < 0 || o.BackoffMax < o.BackoffMin:
		return errors.New("tcp: BackoffMin must be positive and must not exceed BackoffMax")
	}
	return o.Link.Validate()
}

// Loopback returns a listen address that selects any free port on the loopback interface.
// It uses IPv6 if 127.0.0.1 is not available.
func Loopback() string {
	const v4, v6 = "127.0.0.1:0", "[::1]:0"
	l, err := net.Listen("tcp", v4)
	if err != nil {
		return v6
	}
	l.Close()
	return v4
}

// Addresses assigns consecutive ports to the nodes, starting at listen, which has the form
// host:port. If the port is 0, every node gets port 0, which selects any free port.
func Addresses(listen string, nodes []smr.NodeID) (map[smr.NodeID]string, error) {
	host, service, err := net.SplitHostPort(listen)
	if err != nil {
		return nil, fmt.Errorf("tcp: %q is not HOST:PORT: %w", listen, err)
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("tcp: %q is not a port number", service)
	}
	if port != 0 && int(port)+len(nodes)-1 > 65535 {
		return nil, fmt.Errorf("tcp: %d consecutive ports starting at %d would exceed 65535; choose a lower port", len(nodes), port)
	}
	addrs := make(map[smr.NodeID]string, len(nodes))
	for _, id := range nodes {
		addrs[id] = net.JoinHostPort(host, strconv.FormatUint(port, 10))
		if port != 0 {
			port++
		}
	}
	return addrs, nil
}
