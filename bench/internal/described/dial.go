package described

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"
)

// nextAddressDelay is how long one IP address of a name may stay silent before the next is tried too. RFC 8305
// recommends this value.
const nextAddressDelay = 250 * time.Millisecond

// dialName connects to the first IP address of a name that accepts. Package net would give each at least 2 s, which is
// all the time that a request has, so a silent one would hide the others.
func dialName(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(address) // The lookup reports an invalid one.
	ips, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return dialAny(ctx, ips, func(ctx context.Context, ip string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(ip, port))
	})
}

// dialAny begins an attempt for each address in turn, as soon as the previous one has failed or has had its delay. If all
// fail, it returns the first error.
func dialAny(ctx context.Context, ips []string, attempt func(context.Context, string) (net.Conn, error)) (net.Conn, error) {
	if len(ips) == 1 {
		return attempt(ctx, ips[0])
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var attempts sync.WaitGroup
	conns, errs := make([]net.Conn, len(ips)), make([]error, len(ips))
	for i := 0; i < len(ips) && (i == 0 || ctx.Err() == nil); i++ {
		ended := make(chan struct{})
		attempts.Go(func() {
			defer close(ended)
			if conns[i], errs[i] = attempt(ctx, ips[i]); errs[i] == nil {
				cancel()
			}
		})
		select {
		case <-ended:
		case <-time.After(nextAddressDelay):
		}
	}
	attempts.Wait()
	conns = slices.DeleteFunc(conns, func(conn net.Conn) bool { return conn == nil })
	if len(conns) == 0 {
		return nil, errs[0]
	}
	for _, surplus := range conns[1:] {
		surplus.Close()
	}
	return conns[0], nil
}
