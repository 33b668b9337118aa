package gateway

import (
	"cmp"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// With --allow-lost-writes, each write of a client goes to a new key, so that no later write can hide its loss. A read
// gets the last acknowledged write that a client has meant for its key. The gateway then keeps no history, and checks
// only that a key never has another value than its own. recount.go reads the keys back.

// newKeys is the [checker] of such a run, and the record of its writes.
type newKeys struct {
	cluster *Gateway

	first    uint32            // the key of writes[0]
	writes   []keyWrite        // in the order of their keys
	open     map[ticket]uint32 // the key of each unfinished write, which its retries use too
	standsIn []uint32          // by the key of a client: the last new key that was acknowledged for it, or 0

	acknowledged []uint32 // the keys, in the order of their acknowledgements

	writer              *Node    // acknowledged the last write as the leader
	takeovers, isolated int      // see [result.LostWrites]
	tookOverAt          smr.Time // the last takeover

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

// shortestIsolation is how long a leader must run behind a cut link for its successor to count as a test of that.
const shortestIsolation = smr.Time(100 * time.Millisecond)

func newKeysOf(c *Gateway) *newKeys {
	return &newKeys{cluster: c, first: c.contestKey() + 1, standsIn: make([]uint32, c.Opts.Clients.Keys+1), open: map[ticket]uint32{}}
}

// writeOf returns the write of a new key, or nil for any other key.
func (k *newKeys) writeOf(key uint32) *keyWrite {
	if key < k.first {
		return nil
	}
	return &k.writes[key-k.first]
}

func (k *newKeys) chooseKey(r Request) uint32 {
	if !r.IsFromClient() {
		return r.Key
	}
	if r.Op == command.Read {
		return cmp.Or(k.standsIn[r.Key], r.Key)
	}
	if _, isRetry := k.open[r.ticket]; !isRetry {
		k.open[r.ticket] = k.first + uint32(len(k.writes))
		k.writes = append(k.writes, keyWrite{})
	}
	if limit := k.cluster.Opts.MaxNewKeys; limit > 0 && len(k.writes) > limit {
		k.cluster.Refuse("the clients have reached the limit of --allow-lost-writes, which is %s keys at this --size; "+
			"shorten the run, or set a --rate", workload.Count(uint64(limit)))
	}
	key := k.open[r.ticket] // It is no compare-and-set, because this checker never records a value to expect.
	k.writeOf(key).value = r.ID
	return key
}

func (k *newKeys) finished(t ticket) { delete(k.open, t) }

// wrote sends no markers, because each write is like one.
func (k *newKeys) wrote(smr.Time, *Node) {}

// planProof leaves only the write to the final proof, because the new keys are read at the leaders.
func (k *newKeys) planProof(*finalProof, []*Node) []uint32 { return nil }

func (k *newKeys) observe(n *Node, r Request) {
	c, w := k.cluster, k.writeOf(r.Key)
	switch {
	case r.Return == smr.Never:
	case r.Op == command.Read:
		k.checkValue(n, &r, w)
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
func (k *newKeys) checkValue(n *Node, r *Request, w *keyWrite) {
	isOwn := w != nil && r.Found == w.value
	if r.Found == 0 || isOwn || w == nil && !k.cluster.isClientKey(r.Key) {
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
	link := k.cluster.cuts[fault.Link{From: former.ID, To: n.ID}]
	if link.faults > 0 && former.servedAt > link.since+shortestIsolation {
		k.isolated++
	}
}
