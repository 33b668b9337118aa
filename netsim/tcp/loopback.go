package tcp

import (
	"context"
	"net"
	"net/netip"
	"syscall"
	"time"
)

// Listen is net.Listen for TCP, with the socket options that all benchmark connections use.
func Listen(addr string) (net.Listener, error) {
	c := net.ListenConfig{Control: avoidPacing}
	return c.Listen(context.Background(), "tcp", addr)
}

// Dialer returns a dialer that sets the same socket options as [Listen].
func Dialer(timeout time.Duration) *net.Dialer {
	return &net.Dialer{Timeout: timeout, Control: avoidPacing}
}

// avoidPacing selects Reno congestion control for a socket on a loopback address. It does nothing
// for other addresses, or on systems other than Linux.
//
// A loopback interface has no congestion, but a host whose default is BBR still paces packets there
// with timers. That costs up to a third of the throughput when much data is in flight. Reno does not
// pace, and unprivileged processes may always select it (see tcp(7)). The option must be set before
// the connection is established, because pacing stays on once BBR has started.
func avoidPacing(_, addr string, c syscall.RawConn) error {
	if a, err := netip.ParseAddrPort(addr); err != nil || !a.Addr().IsLoopback() {
		return nil
	}
	return c.Control(useReno)
}
