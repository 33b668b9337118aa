package gateway

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// With --allow-lost-writes, each write of a client goes to a new key, so that no later write can hide its loss. A read
// gets the last acknowledged write that a client has meant for its key. The gateway then keeps no history, and checks
// only that a key never has another value than its own. recount.go reads the keys back.

// newKeys is the record of those writes.
type newKeys struct {
	first    uint32            // the key of writes[0]
	writes   []keyWrite        // in the order of their keys
	open     map[ticket]uint32 // the key of each unfinished write, which its retries use too
	standsIn []uint32          // by the key of a client: the last new key that was acknowledged for it, or 0

	acknowledged []uint32 // the keys, in the order of their acknowledgements

	writer              *Node    // acknowledged the last write as the leader
	takeovers, isolated int      // see [result.LostWrites]
	tookOverAt          smr.Time // the last takeover
	cuts                map[fault.Link]cut

	foreign      uint64 // the reads that returned a value which does not belong to their key
	firstForeign string
	foreignAt    smr.Time

	recount *recount // nil until it begins
}

// keyWrite is the write of one new key.
type keyWrite struct {
	value uint64     // the msg_id of its last request; the earlier ones had no effect
	at    smr.Time   // when it was acknowledged
	by    smr.NodeID // None unless it was
}

// cut is the state of a link that faults have cut.
type cut struct {
	faults int
	since  smr.Time
}

// shortestIsolation is how long a leader must run behind a cut link for its successor to count as a test of that.
const shortestIsolation = smr.Time(100 * time.Millisecond)

// newKeysOf returns nil unless the run allows lost writes.
func newKeysOf(o *options.Options) *newKeys {
	if !o.AllowLostWrites {
		return nil
	}
	return &newKeys{
		first: contestKeyOf(o) + 1, standsIn: make([]uint32, o.Clients.Keys+1),
		open: map[ticket]uint32{}, cuts: map[fault.Link]cut{},
	}
}

// NewKeys returns the keys that have been sent to a node because the run allows lost writes, whatever came of them.
// They are numbered consecutively.
func (c *Gateway) NewKeys() (first uint32, count int) {
	if c.newKeys == nil {
		return 0, 0
	}
	return c.newKeys.first, len(c.newKeys.writes)
}

// writeOf returns the write of a new key, or nil for any other key. k may be nil.
func (k *newKeys) writeOf(key uint32) *keyWrite {
	if k == nil || key < k.first {
		return nil
	}
	return &k.writes[key-k.first]
}

// redirect returns the operation and the key of the request for a command of a client.
func (c *Gateway) redirect(t ticket, op command.Op, key uint32) (command.Op, uint32) {
	k := c.newKeys
	switch {
	case k == nil:
		return op, key
	case op == command.Read && k.standsIn[key] != 0:
		return op, k.standsIn[key]
	case op == command.Read:
		return op, key
	}
	if _, isRetry := k.open[t]; !isRetry {
		k.open[t] = k.first + uint32(len(k.writes))
		k.writes = append(k.writes, keyWrite{})
	}
	if limit := c.Opts.MaxNewKeys; limit > 0 && len(k.writes) > limit {
		c.Refuse("the clients have reached the limit of --allow-lost-writes, which is %s keys at this --size; "+
			"shorten the run, or set a --rate", workload.Count(uint64(limit)))
	}
	return command.Write, k.open[t]
}

// sent is called for each request. k may be nil.
func (k *newKeys) sent(r *Request) {
	if w := k.writeOf(r.Key); w != nil && r.Op == command.Write {
		w.value = r.ID
	}
}

// observeNewKey takes the place of the history for a request that the node has answered or abandoned.
func (n *Node) observeNewKey(r *Request) {
	c, k := n.cluster, n.cluster.newKeys
	w := k.writeOf(r.Key)
	switch {
	case r.Return == smr.Never:
	case r.Op == command.Read:
		n.checkValue(r, w)
	case w != nil && k.recount == nil: // Its client has long given up on a later one, and the key may have been read.
		w.at, w.by = r.Return, n.ID
		k.acknowledged = append(k.acknowledged, r.Key)
		k.standsIn[r.ticket.key] = r.Key
		if n == c.CurrentLeader || !c.Uses(extension.Status) || k.writer == nil {
			k.follow(n)
		}
	}
}

// checkValue records a read that has returned a value which was not written to its key. w is nil unless the key is new.
func (n *Node) checkValue(r *Request, w *keyWrite) {
	c, k := n.cluster, n.cluster.newKeys
	isOwn := w != nil && r.Found == w.value
	if r.Found == 0 || isOwn || w == nil && !c.isClientKey(r.Key) {
		return
	}
	if k.foreign == 0 {
		k.foreignAt = r.Return
		k.firstForeign = fmt.Sprintf("%v returned the value %d for key %d, which no client wrote", n.ID, r.Found, r.Key)
		if w != nil {
			k.firstForeign = fmt.Sprintf("%v returned the value %d for key %d, whose only write had the value %d",
				n.ID, r.Found, r.Key, w.value)
		}
	}
	k.foreign++
}

// follow notices a takeover when n has acknowledged a write.
func (k *newKeys) follow(n *Node) {
	former := k.writer
	k.writer = n
	if former == nil || former == n {
		return
	}
	k.takeovers++
	k.tookOverAt = n.cluster.Now()
	link := k.cuts[fault.Link{From: former.ID, To: n.ID}]
	if link.faults > 0 && former.servedAt > link.since+shortestIsolation {
		k.isolated++
	}
}

// LinkFaultChanged is called when a fault of a link has begun (change is 1) or ended (-1).
func (c *Gateway) LinkFaultChanged(f cluster.Fault, change int) {
	c.LinkFaults += change
	isCut := f.Link.Cut || f.Link.Loss >= 1
	if c.newKeys == nil || !isCut {
		return
	}
	link := fault.Link{From: f.Node, To: f.To}
	state := c.newKeys.cuts[link]
	if state.faults == 0 {
		state.since = c.Now()
	}
	state.faults += change
	c.newKeys.cuts[link] = state
}
