// Package tcp implements a network over TCP sockets, on the loopback interface or between
// machines.
//
// # Connections
//
// Each node listens on one address. Each pair of nodes shares one connection, which the
// node with the higher id dials. It retries with exponential backoff and jitter until it
// succeeds. A connection starts with a handshake that contains a magic string, the
// version, the cluster, the protocol and both node ids. A refused dialer receives the
// reason.
//
// PeerChanges reports connections that go up or down. Frames to a peer without a
// connection are dropped and counted. Closing a port resets its connections, as a crash
// would. While a port is closed, the Network keeps its address and resets incoming
// connections.
//
// Both ends send TCP keepalives, and reset a connection whose data or keepalives stay
// unacknowledged for [netsim.TCPDeadAfter]. The peer's kernel acknowledges them, so an idle or
// paused process keeps its connections. On Linux, one goroutine per port applies this rule to
// samples of TCP_INFO, which also yield the [netsim.TCPStats]. Elsewhere, socket options apply it.
//
// # Untrusted clients
//
// With [Options].TLS, a connection starts with a TLS handshake in which both ends
// authenticate. One deadline covers both handshakes. A node runs at most 256 incoming
// handshakes at a time, and per remote address at most the number of members plus 16. Each
// member has one established connection, which a new one replaces. Memory for a large
// frame is allocated as its bytes arrive, not according to the size in its header.
//
// # Sending
//
// The event loop writes to the sockets itself. Send copies small frames into the
// connection's buffer, and Lend retains large bodies without copying them. Flush writes
// both with one writev. Send writes a large body immediately, because it cannot retain it.
//
// These writes never block. Bytes that the socket does not accept go to a bounded overflow
// queue, which a goroutine drains. It also retains large bodies that were lent. While that
// queue is not empty, all frames go through it, which preserves their order. A frame that
// does not fit is dropped whole and counted. With TLS, all frames are copied to the queue.
//
// # Receiving
//
// One goroutine per connection reads into large buffers called chunks, verifies the frames
// and passes the complete ones to the port, which reads them in place. An incomplete frame
// at the end of a chunk is moved to the start of the next one. Reads end early enough that
// little of a large frame has to be moved. A connection has a fixed number of chunks. When
// the port holds all of them, reading stops, and TCP flow control slows the sender down.
//
// On Linux and macOS a port is a [netsim.Fetcher]. The event loop can then read the sockets
// and drain the queues between iterations, without waking another goroutine. TLS
// connections always use their own goroutines.
package tcp
