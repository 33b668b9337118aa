// Package packets applies the links of package netsim to the IP packets between nodes, below the TCP of Linux.
//
// The whole program runs in a private network namespace; see [Restart]. There, a [Device] creates a pair of virtual
// Ethernet interfaces, and routing rules that send each TCP packet from or to a peer port into the pair. The device
// reads the packet at the other end, and drops it or writes it back after its delay. The kernel then delivers it as
// if it came from another machine. All other traffic, such as that of clients, stays on the loopback interface.
//
// A TUN device would be simpler, but many systems let only root open one. netem is missing from some kernels, and
// cannot tell which process has opened a connection.
//
//	namespace_linux.go  starts the program again in private namespaces
//	routes_linux.go     creates the interfaces, the route and the rules
//	wire_linux.go       reads and writes packets
//	device.go           runs the event loop
//	connections.go      finds the link of a packet
//	links.go            delays and drops packets
//	accuracy.go         measures and reports the errors of the device itself
package packets
