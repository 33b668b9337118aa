package netsim

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// The rules by which the TCP transport replaces its connections. The real and the simulated one share them.
const (
	// TCPDeadAfter is how long data or keepalives may stay unacknowledged before a connection is reset. The kernel
	// doubles the time between its retries, so waiting for it can double an outage. etcd also waits five seconds.
	TCPDeadAfter = 5 * time.Second
	// TCPKeepalive is the idle time before the first keepalive, and the time between keepalives.
	TCPKeepalive = time.Second
	// TCPDialTimeout limits an attempt to connect, and then the greeting. The kernel repeats a SYN after a second,
	// so a dialer tries the network about once a second however long it has been down.
	TCPDialTimeout = 2 * time.Second
	// The pause between two attempts to connect doubles from TCPRedialMin to TCPRedialMax.
	TCPRedialMin, TCPRedialMax = time.Millisecond, 100 * time.Millisecond
)

// TCPStalledAfter is how long data may stay unacknowledged before its link counts as down rather than limited.
// It allows for two timeouts in a row.
const TCPStalledAfter = time.Second

// TCPLimit is a reason why TCP holds back data.
type TCPLimit uint8

// The reasons why TCP holds back data. At most one applies at a time.
const (
	TCPCongestion    TCPLimit = iota // the congestion window, pacing, or the recovery from a timeout
	TCPSendBuffer                    // the socket's buffer is full of data in flight
	TCPReceiveWindow                 // the peer's buffer is too small, or the peer reads too slowly
	TCPLimits        = 3             // number of reasons
)

// TCPStats describes what a port has sent to one peer, over all their connections since the port was opened.
type TCPStats struct {
	Up bool // there is a connection, and it has not stalled; see [TCPStalledAfter]

	Segments      uint64 // segments with data, including retransmissions
	Retransmitted uint64 // segments that were sent again
	Abandoned     uint64 // connections that this end has given up; see [TCPDeadAfter]

	Limited [TCPLimits]smr.Time // how long data has waited for each reason while the link was up
}

// TCPReporter is an optional interface of a Port whose links are real or simulated TCP connections.
type TCPReporter interface {
	// TCPStats sets stats[i] to the statistics of the link to peers[i], or to zero if there is no such link. They
	// may be some tens of milliseconds old. It does not allocate, and makes no system call.
	TCPStats(peers []smr.NodeID, stats []TCPStats)
}
