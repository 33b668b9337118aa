package gateway

import (
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/smr"
)

// InitID is the msg_id of init. Requests are numbered after it.
const InitID = 1

// requests turns the commands of clients into requests, and keeps their history. Clients resend commands
// and rely on the replicas to apply each one once. Nodes do not promise that, so the gateway sends a write
// again only after a definite error. Each request writes its own msg_id, which makes all values unique.
type requests struct {
	pending      map[uint64]Request // by msg_id; a request stays here after its client has given up
	oldest, last uint64             // the range of those IDs
	sent         map[ticket]uint64  // the last request of each unfinished command
	staleGets    int                // the number of those commands that are stale reads
	finished     [][2]command.Seen  // by session: its writes and its Gets
	values       []uint64           // by key: the value that was last seen
	stamp        smr.Time           // the last time in the history
	examined     int                // the length of the history at the last look of Violated
	writes       int                // acknowledged
	written      uint32             // the key of the last of them
	retries      uint64             // in the measured period
	clientsWrote bool               // a write or a compare-and-swap of a client has been sent
	gaveUp       bool               // see [Gateway.GiveUpOnWrites]
	tooLate      uint64             // see [Gateway.countIfTooLate]
	reads        clientReads
	failed       errorAnswers
	errorLog     errorLog
	markers      markers
	deposedReads int     // sent by [Gateway.readAtDeposed] since the leader changed
	Sized        *Values // nil if the values are integers
	swaps        swaps
	proof        *finalProof // nil until it begins
	checker      checker

	readSearch, writeSearch search

	probing  bool     // probes are sent until one succeeds
	progress smr.Time // when a command last succeeded, or the clients began to wait

	answer, value []byte // buffers
}

// ticket identifies a command of a client. It is zero for the gateway's own requests.
type ticket struct {
	id  uint64
	get int    // 1 for a Get, because those are numbered separately
	key uint32 // of the command; the checker may give its request another one
}

// Request is a request without an answer.
type Request struct {
	client.Operation
	ticket ticket
	to     *Node
	life   int    // of that node
	term   uint64 // of the cluster, when it was sent
	Size   int    // of the value that it writes or has read; 0 if the values are integers

	atFollower bool // it is an audit of a node that was a follower
	damaged    bool // it has read bytes that no request wrote
	settled    bool // it is a final read that must be current, even if other reads may be stale
}

// isAudit reports whether r is one of the gateway's own reads, or the write of a marker.
func (r *Request) isAudit() bool { return r.ticket == ticket{} && r.Key != 0 }

// IsFromClient reports whether r carries the command of a client.
func (r *Request) IsFromClient() bool { return r.ticket != ticket{} }

// maxAbandoned is how many requests without a client may wait for a late answer.
const maxAbandoned = 1 << 16

func newRequests(o *options.Options) requests {
	return requests{
		pending: map[uint64]Request{}, sent: map[ticket]uint64{}, last: InitID, markers: newMarkers(o),
		finished: make([][2]command.Seen, o.Replica.Sessions), values: make([]uint64, o.Clients.Keys+1), value: make([]byte, o.Clients.Size),
		Sized: newSizedValues(o),
	}
}

// tick returns a time for the history that is later than all before. In a simulation, a request often
// follows an answer at the same instant, and the checker would take the two for concurrent.
func (g *requests) tick(now smr.Time) smr.Time {
	g.stamp = max(g.stamp+1, now)
	return g.stamp
}

// Serve sends the node the commands that have arrived, and a probe if one is due. It returns when the next
// probe is due. A probe writes key 0, which no client uses.
func (n *Node) Serve(now smr.Time) smr.Time {
	c := n.cluster
	n.servedAt = now
	if n.audit != 0 {
		n.request(now, ticket{}, command.Read, n.audit)
		n.audit = 0
	}
	var cmd command.Command
	for data := n.commands.Swap(); len(data) > 0; {
		size, err := cmd.Decode(data)
		if err != nil {
			panic("program: a client sent a malformed command")
		}
		n.submit(now, &cmd)
		data = data[size:]
	}
	// Clients look for a working node by resending a command, which does not work for writes here.
	lost := !c.Uses(extension.Status) && c.stalled(now)
	if !c.probing && !lost || c.Uses(extension.Status) && !n.ClaimsToLead() {
		return smr.Never
	}
	if now >= n.probeAt {
		n.probeAt = now + c.Opts.Replica.Core.ElectionMin
		n.request(now, ticket{}, command.Write, 0)
	}
	return n.probeAt
}

// Probe sends writes to the leader, which should be id, until one succeeds.
func (c *Gateway) Probe(id smr.NodeID) {
	c.probing, c.Nodes[id-1].probeAt = true, 0
	c.Nodes[id-1].Waker.Wake()
}

// submit handles one copy of a command.
func (n *Node) submit(now smr.Time, cmd *command.Command) {
	c, t := n.cluster, ticket{id: cmd.ID(), key: cmd.Key}
	if cmd.Op == command.Get {
		t.get, cmd.Op = 1, command.Read
	}
	earlier, repeated := c.sent[t]
	switch r, open := c.pending[earlier]; {
	case c.finished[cmd.Session][t.get].Has(cmd.Seq):
		if c.isStaleGet(t) { // The clients try whether a nearer node is back.
			n.askFor(now, t, cmd.Op, cmd.Key)
		}
	case !open || r.Op == command.Read:
		if repeated && c.Opts.Measured.Has(now) {
			c.retries++
		}
		if !c.needsLeader() {
			c.progress = now
		}
		if !repeated && c.isStaleGet(t) {
			c.staleGets++
		}
		c.sent[t] = n.request(now, t, cmd.Op, cmd.Key)
	case c.hopeless(now, &r):
		n.finish(&r, command.Unknown)
	}
}

// needsLeader reports whether a client waits for a command other than a stale read.
func (g *requests) needsLeader() bool { return len(g.sent) > g.staleGets }

// stalled reports whether the clients have waited for their retry timeout without any success.
func (c *Gateway) stalled(now smr.Time) bool {
	return c.needsLeader() && now-c.progress > c.Opts.Clients.RetryAfter
}

// hopeless reports whether a client that wants to resend a write should give up on it. An inferred change
// of leader may be a mistake, so it counts only if the clients are stalled.
func (c *Gateway) hopeless(now smr.Time, r *Request) bool {
	if c.AwaitsReplies {
		return false
	}
	crashed := r.to.Life != r.life || !r.to.Up()
	// A restarted server takes writes before a poll shows that it still leads.
	hasSameLeader := r.to == c.CurrentLeader && r.term >= c.ledSince
	deposed := r.term < c.Term && !hasSameLeader && (c.Uses(extension.Status) || c.stalled(now))
	return crashed || deposed || now-r.Call > c.Opts.Clients.Timeout
}

// request sends a request that the node must answer, and returns its msg_id.
func (n *Node) request(now smr.Time, t ticket, op command.Op, key uint32) uint64 {
	n.ExpectAnswer()
	return n.send(now, t, op, key)
}

// send sends a request to the node, and returns its msg_id.
func (n *Node) send(now smr.Time, t ticket, op command.Op, key uint32) uint64 {
	r, seenSize := n.newRequest(now, t, op, key)
	n.Adapter.Send(now, r, seenSize)
	n.cluster.await(r)
	return r.ID
}

// sendBatch sends reads of the gateway's own to a node that is a [BatchReader].
func (n *Node) sendBatch(now smr.Time, keys []uint32) {
	reads := make([]Request, len(keys))
	for i, key := range keys {
		reads[i], _ = n.newRequest(now, ticket{}, command.Read, key)
		n.cluster.await(reads[i])
	}
	n.Adapter.(BatchReader).SendBatch(reads)
}

// await records that a request waits for its answer.
func (c *Gateway) await(r Request) {
	c.pending[r.ID] = r
	c.forget(len(c.sent) + maxAbandoned)
}

// newRequest returns the next request to the node, and the size of the value that it expects.
func (n *Node) newRequest(now smr.Time, t ticket, op command.Op, key uint32) (_ Request, seenSize int) {
	c := n.cluster
	if op == command.CompareAndSwap && (c.swaps.unsupported || c.expected(key) == 0) { // lin-kv cannot expect an absent key.
		op = command.Write
	}
	c.last++
	r := Request{ticket: t, to: n, life: n.Life, term: c.Term}
	r.Operation = client.Operation{Session: 1, Key: key, ID: c.last, Op: op, Call: c.tick(now), Return: smr.Never}
	r.Key = c.checker.chooseKey(r)
	r.atFollower = r.isAudit() && op == command.Read && n.follows()
	if t != (ticket{}) {
		r.Session = command.Named(t.id).Session + 2 // c1 is the gateway itself.
		c.clientsWrote = c.clientsWrote || op != command.Read
	}
	r.Size, seenSize = c.valueSizes(&r)
	if op == command.CompareAndSwap {
		r.Expect = c.expected(key)
	}
	c.noteAsked(&r)
	return r, seenSize
}

// expected returns the value that a compare-and-set of key expects, or 0 if the key has none.
func (c *Gateway) expected(key uint32) uint64 {
	if key == c.contestKey() {
		return c.Contest.Seed()
	}
	return c.values[key]
}

// Violated reports whether the history so far is known not to be linearizable. It looks again only when
// the history has grown by 2%, so a simulation can call it after every event.
func (c *Gateway) Violated() bool {
	if len(c.Observed.Operations) <= c.examined+c.examined/50 {
		return false
	}
	history, sample := c.History()
	c.examined = len(history.Operations)
	for _, r := range c.pending {
		if sample.Has(r.Key, r.Call) {
			history.Operations = append(history.Operations, r.Checked(0))
		}
	}
	return !history.Plausible()
}

// forget stops waiting for the oldest requests, until only the given number is left.
func (c *Gateway) forget(keep int) {
	for ; len(c.pending) > keep; c.oldest++ {
		if r, ok := c.pending[c.oldest]; ok {
			delete(c.pending, r.ID)
			r.to.giveUp(&r)
		}
	}
}

// IsPending reports whether a request waits for its answer.
func (g *requests) IsPending(id uint64) bool {
	_, ok := g.pending[id]
	return ok
}

// LastRequest returns the highest msg_id so far.
func (g *requests) LastRequest() uint64 { return g.last }

// WaitedSinceProgress returns how long the clients have waited for the leader without any success.
func (g *requests) WaitedSinceProgress(now smr.Time) smr.Time {
	if !g.needsLeader() {
		return 0
	}
	return now - g.progress
}
