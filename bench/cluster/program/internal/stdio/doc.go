// Package stdio runs nodes that speak the protocol of docs/your-system/node-protocol.md on their standard input and
// output (--exec).
//
// The event loop routes all messages through a network of package netsim. In real time, two goroutines
// per process move its lines, so that no node can block the loop. In simulation, the loop passes one step
// of input to a node and waits until the node is idle.
package stdio
