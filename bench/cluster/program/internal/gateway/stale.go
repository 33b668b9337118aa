package gateway

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// With --read-mode stale, clients read at the nearest node, and a read may return any value that its key has had.
// Only the final proof can then find a lost write. It waits until a node returns the final write, so that a node
// which is merely behind is never taken to have lost data.

// SettleElections is the time, in maximum election timeouts, for which a node may still return old values after it
// has returned the final write. A store with caches or shards does not update all keys in one order.
const SettleElections = 10

// isStaleGet reports whether t is a client's read that any node may serve.
func (c *Gateway) isStaleGet(t ticket) bool { return c.ObservedStale && t.get == 1 }

// servedStaleGet responds to the client, also if it has only tried the node. Such a read is not progress, because it
// needs no leader.
func (n *Node) servedStaleGet(r *Request) {
	c, cmd := n.cluster, command.Named(r.ticket.id)
	r.to.readsUntil = r.Return + c.Opts.Clients.RetryAfter
	if c.finished[cmd.Session][r.ticket.get].Add(cmd.Seq) {
		delete(c.sent, r.ticket)
		c.failed.finished(r.ticket, true)
		c.staleGets--
	}
	n.respond(r, command.Done)
}

// rejectStaleGet sends the readers to the next node, unless this one has replied, and leads or has recently served them.
func (n *Node) rejectStaleGet(now smr.Time, r *Request, a *Answer) {
	c := n.cluster
	leads := n.ClaimsToLead() && (c.Uses(extension.Status) || c.Inferred)
	mayServeOthers := !a.IsSilent && (leads || now < n.readsUntil)
	if mayServeOthers || len(c.DataNodes()) == 1 {
		n.respond(r, command.Deferred)
	} else {
		n.respond(r, command.Refused)
	}
}

// finalKey returns the key of the final write. With stale reads it is a new key, so that any value shows that write.
func (c *Gateway) finalKey() uint32 {
	if !c.ObservedStale {
		return 0
	}
	return uint32(c.Opts.Clients.Keys + maxMarkers + 1)
}

// latestWrites returns the highest acknowledged value of each key in the history.
func (c *Gateway) latestWrites() map[uint32]uint64 {
	latest := map[uint32]uint64{}
	history, _ := c.History()
	for _, o := range history.Operations {
		if o.Return >= 0 && o.Op.Do(o.Found, o.Expect, o.ID) == o.ID {
			latest[o.Key] = max(latest[o.Key], o.ID)
		}
	}
	return latest
}

// settles reports whether the answer to the final read r counts as the node's settled value. Otherwise the proof
// repeats the read. A lower value than the latest can be right, so the history decides once the time is up.
func (n *Node) settles(r *Request) bool {
	c, f := n.cluster, n.final
	if f == nil {
		return false
	}
	if r.Key == c.finalKey() && r.Found != 0 {
		f.settlesAt = r.Return + SettleElections*c.Opts.Replica.Core.ElectionMax
		return true
	}
	if f.settlesAt != 0 && (r.Found >= c.proof.latest[r.Key] || r.Call >= f.settlesAt) {
		return true
	}
	f.last = replyBehind
	c.proof.LastError = fmt.Sprintf("an old value at %v, which had not caught up", n.ID)
	return false
}

// reportStale adds to o what stale reads leave unchecked.
func (c *Gateway) reportStale(o *cluster.Outcome) {
	if c.ObservedStale {
		o.Skip(result.CheckReads, "--read-mode stale allows old values; each read must return a value that was written, "+
			"and only the final reads must be current")
		o.Skip("the age of stale reads", "the nodes do not say which value a write has replaced")
	}
}
