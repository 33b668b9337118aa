package netsim

import "time"

// MTU is the size in bytes of the largest IP packet on a link that carries packets, as on Ethernet.
const MTU = 1500

// The lower limits of a router's queue. They let a short or slow link absorb the bursts that TCP sends.
const (
	minRouterDelay   = 10 * time.Millisecond
	minRouterPackets = 64
)

// RouterQueue returns the [Link.Queue] of a link that carries IP packets. It is the product of the bandwidth and
// the round-trip time, with which one TCP connection keeps the link busy after it has halved its window.
func (l *Link) RouterQueue() int64 {
	roundTrip := max(2*time.Duration(l.Delay.Base), minRouterDelay)
	product := min(float64(l.Bandwidth)*roundTrip.Seconds(), DefaultQueue)
	return max(int64(product), minRouterPackets*MTU)
}
