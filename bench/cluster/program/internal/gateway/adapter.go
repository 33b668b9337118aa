package gateway

import "github.com/consbench/consbench/bench/smr"

// An Adapter starts and ends the incarnations of one node, sends them requests and collects what they report. Only the
// event loop calls its methods.
type Adapter interface {
	// Launch begins the next incarnation. If it succeeds, the node is up until Halt is called.
	Launch() error
	// Greet is called before the first iteration of an incarnation.
	Greet()
	// Halt ends the incarnation at once, and discards its state.
	Halt()

	// Terminating reports whether the incarnation has been asked to shut down.
	Terminating() bool
	// Impaired reports whether a fault of its surroundings, such as its disk, may keep the node from doing its work.
	Impaired() bool

	// HasRoom reports whether the node has room for more requests.
	HasRoom() bool
	// Send sends a request. seenSize is the size of the value that a compare-and-set expects.
	Send(now smr.Time, r Request, seenSize int)
	// Iterate is one iteration. It takes the node's answers and status, and sends what is due.
	Iterate(now smr.Time) (wake smr.Time, err error)
	// Explain returns the error that ends the run after an iteration has failed with err.
	Explain(err error) error
}

// A BatchReader is an [Adapter] that can read several keys with one request.
type BatchReader interface {
	// BatchSize returns the most keys in one request. If it is 1, SendBatch is not called.
	BatchSize() int
	// SendBatch is like Send for several reads. Each gets an answer of its own.
	SendBatch(reads []Request)
}

// Traits are the ways in which the gateway must treat the nodes of a cluster differently from programs.
type Traits struct {
	// Polled says that the nodes are asked for their status. Their terms then prove nothing, and a leader that is
	// announced again need not have lost its requests.
	Polled bool
	// ClientsStay keeps the clients with a node that serves them. Otherwise they follow the newest claim to lead.
	ClientsStay bool

	NoErrorCodes     bool   // the adapter has chosen the codes of the errors
	NoMajorityNeeded bool   // a minority of the nodes may be able to serve the final proof
	WhyNoSwaps       string // empty unless the nodes are known to lack compare-and-set
}

// SetTraits must be called before the nodes start, unless they are programs.
func (c *Gateway) SetTraits(t Traits) {
	c.traits = t
	c.swaps.unsupported = t.WhyNoSwaps != ""
	c.Termless = t.Polled
}
