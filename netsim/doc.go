// Package netsim provides the network that replicas communicate over, a model of network
// faults, and a simulated clock.
//
// There are three implementations of [Network]:
//
//   - [Virtual] runs in simulated time, on the event queue of a [Sim].
//   - netsim/inproc connects goroutines in one process.
//   - netsim/tcp uses real sockets.
//
// In a live run, event loops wait for input with netsim/park, and netsim/mailbox provides
// a queue between goroutines. netsim/nettest tests the guarantees that all three networks
// share.
//
// A network carries frames, which are opaque byte strings, and knows nothing about the
// protocol. Each replica owns one [Port]. In every iteration of its event loop it polls,
// reads, sends and flushes:
//
//	port.Poll(now)
//	for m, ok := port.Next(); ok; m, ok = port.Next() {
//		... // m.Data is valid until the next Poll
//	}
//	port.Send(now, to, channel, head, body) // does not retain head or body
//	port.Flush(now)
//
// # The link model
//
// A [Link] describes one directed link: whether it is cut, and its delay, loss,
// duplication, reordering and bandwidth. A [Line] applies it to frames. Its random number
// generator is seeded from the run's seed and the two endpoints, so the traffic on one
// link does not affect the random decisions of another.
//
//   - A link is FIFO: a frame never arrives before the previous one, whatever delays were
//     drawn. The only exception is a frame selected by Reorder.
//   - Frames wait in a queue for bandwidth, and then travel for the delay. A change of the
//     bandwidth applies immediately to the queue. A frame that has left the queue keeps
//     its delay.
//   - A cut link drops new frames when they are sent, and frames in flight when they would
//     arrive. Healing the link does not bring them back.
//   - A frame in flight to a port that closes is lost, even if the replica restarts before
//     the frame is due. A frame in flight from a port that closes still arrives, except
//     over TCP, where closing resets the connections.
//   - Queues have size limits. A frame that does not fit is dropped and counted in [Stats],
//     so sending never blocks and memory use is bounded.
//
// After [Virtual.UseTCP], the link model applies to the packets of simulated TCP connections instead.
package netsim
