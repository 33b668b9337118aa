// Package tcp is the network over real sockets: loopback by default, any address
// otherwise.
//
// # Connections
//
// Each node listens at one address. Each pair of nodes shares one connection, made
// by the node with the higher id, which tries again with exponential back-off and
// jitter until the other is there. A connection begins with a handshake that names
// magic, version, cluster, protocol and both nodes; a stranger is told why it is
// refused. PeerChanges reports connections; frames to a peer without one are
// dropped and counted. Closing a port resets its connections, as a crash does. The
// Network keeps the address while the port is closed, and resets whoever calls.
//
// # Strangers
//
// With [Options].TLS a connection begins with a handshake of TLS, in which both ends
// prove who they are. Both handshakes together have a deadline. A node is in at most
// 256 of them at one time, and in as many with one address as there are members, and
// 16 more. After its handshake a member has one connection: the next one ends it. So
// there are never more than members. Memory for a frame is taken as the frame comes,
// not as its header claims.
//
// # Sending
//
// The turn itself writes. Send gathers small frames in the connection's buffer, and
// Lend holds large bodies where they lie; Flush writes both with one writev. A large
// body that is only borrowed is written at once. These writes never block: what the
// socket does not take goes to a bounded queue, drained by a goroutine that waits for
// the socket.
// While that queue is not empty all frames go there, so their order is kept. Frames
// that find it full are dropped whole and counted. With TLS, everything goes there.
//
// # Receiving
//
// The read buffer is the mail. A goroutine per connection reads into large chunks
// of memory, verifies the frames in them, and passes the part of the chunk that
// holds whole frames to the port, which reads them in place. A frame that is cut
// off at the end of a chunk is moved to the start of the next one. A connection has
// a fixed number of chunks: when the port has them all, nobody reads, and TCP holds
// the sender.
//
// On Linux and macOS a port is a [netsim.Fetcher]: between turns it can read its
// sockets and drain its queues itself, so that nobody has to be woken. Connections
// with TLS are left to their goroutines.
package tcp
