package cluster

import (
	"fmt"
	"math/rand/v2"
	"net"
)

// Reservation holds loopback addresses for the nodes of one cluster.
//
// The port of a node is free while that node is down, and another cluster that took it would get the node's messages.
// Every consbench process therefore uses only even ports, and holds the next UDP port as a lock.
type Reservation struct {
	Addresses []string
	locks     []net.PacketConn
}

// ReserveAddresses reserves n unused loopback addresses. The ports are below the ephemeral range (which
// starts at 32768 on Linux and 49152 elsewhere), so that an outgoing connection cannot take the
// port of a server while it restarts.
func ReserveAddresses(n int) (Reservation, error) {
	const lowest, below, tries = 10_000, 32_768, 1000
	var r Reservation
	for i := 0; len(r.Addresses) < n; i++ {
		port := lowest + 2*rand.IntN((below-lowest)/2)
		if err := r.add(port); err != nil && i >= tries {
			r.Release()
			return Reservation{}, err
		}
	}
	return r, nil
}

// add reserves a port if it is free.
func (r *Reservation) add(port int) error {
	lock, err := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", port+1))
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		lock.Close()
		return err
	}
	defer listener.Close()
	r.Addresses = append(r.Addresses, listener.Addr().String())
	r.locks = append(r.locks, lock)
	return nil
}

// Release lets other clusters use the addresses.
func (r *Reservation) Release() {
	for _, lock := range r.locks {
		lock.Close()
	}
}
