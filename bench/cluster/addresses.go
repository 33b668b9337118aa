package cluster

import (
	"fmt"
	"math/rand/v2"
	"net"
)

// FreeAddresses returns n unused loopback addresses. The ports are below the ephemeral range (which
// starts at 32768 on Linux and 49152 elsewhere), so that an outgoing connection cannot take the
// port of a server while it restarts.
func FreeAddresses(n int) (addrs []string, err error) {
	const lowest, below, tries = 10_000, 32_768, 1000
	for i := 0; len(addrs) < n; i++ {
		addr := fmt.Sprintf("127.0.0.1:%d", lowest+rand.IntN(below-lowest))
		l, err := net.Listen("tcp", addr)
		if err != nil && i >= tries {
			return nil, err
		} else if err != nil {
			continue
		}
		defer l.Close() // held until the end, so that all ports differ
		addrs = append(addrs, addr)
	}
	return addrs, nil
}
