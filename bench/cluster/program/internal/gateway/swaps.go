package gateway

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// swaps is what the answers have shown about the nodes' support for compare-and-set.
type swaps struct {
	executed    bool // a node has compared a value
	unsupported bool // a node has answered with codeUnsupported, so writes replace the operation
}

// errSomeSwaps keeps a stray error from turning off the check of an operation that the nodes have.
var errSomeSwaps = errors.New("an answer to a cas that contradicts an earlier one (error 10 must answer every cas or none)")

// replaceSwap handles a compare-and-set that the node does not support. Its error describes the answer.
func (n *Node) replaceSwap(now smr.Time, r *Request, a *Answer) error {
	c := n.cluster
	if c.swaps.executed {
		return errSomeSwaps
	}
	c.swaps.unsupported = true
	n.keepError(now, *r, a, true)
	clientWaits := c.sent[r.ticket] == r.ID && c.proof == nil
	if clientWaits && r.to.takesRequests() {
		c.sent[r.ticket] = r.to.request(now, r.ticket, command.Write, r.Key)
		r.to.Waker.Wake()
	} else {
		n.reject(now, r, a)
	}
	return nil
}

// reportSwaps adds to o that the nodes lack compare-and-set, if they do.
func (c *Gateway) reportSwaps(o *cluster.Outcome) {
	if why := c.traits.WhyNoSwaps; why != "" {
		o.Skip(result.CheckCompareAndSet, why+", so the clients sent writes instead")
	} else if c.swaps.unsupported {
		o.Skip(result.CheckCompareAndSet, "the nodes answer cas with error 10, so the clients sent writes instead")
	}
}
