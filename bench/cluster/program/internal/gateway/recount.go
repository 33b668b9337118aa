package gateway

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// recount reads the acknowledged keys back at each node that leads at the end. Three rules keep a leader that is only
// behind from being taken to have lost data:
//
//   - The reads begin when the node has acknowledged a write. A rival that accepts none is read after [writeWait].
//   - A key is lost only if it is still absent after [quietTime] in which no further key was missed or has appeared.
//   - If a node stops leading or restarts, its results are discarded.
type recount struct {
	after    uint64     // its requests have a higher msg_id
	readings []*reading // ordered by node
	begun    int        // the number of readings so far
	progress int        // grows whenever a reading has learned something
	nextRead smr.Time   // the earliest time of the next read, by [options.Options.ReadBackRate]

	firstWriteAt smr.Time // when one of the present nodes first acknowledged a write; 0 if none has
	lastError    string
}

// reading is the state of a [recount] at one node. It goes through the keys in passes, and leaves out those that it knows.
type reading struct {
	keys *newKeys
	node *Node
	life int

	wrote     bool     // the node has acknowledged a write
	beganAt   smr.Time // of the reads; 0 until then
	notBefore smr.Time // the earliest time of the next request

	states  []keyState // by the number of the new key
	open    int        // the number of acknowledged keys that are neither present nor lost
	lost    int
	next    int      // the position of the pass in [newKeys.acknowledged]
	repeats bool     // it is not the first pass
	waiting int      // the reads without an answer
	heardAt smr.Time // when the last read was sent or answered

	foundInBatch bool // the first pass has found a key
	wasCorrected bool // a read has failed, or has found a key that was absent before

	quietSince smr.Time // when a key was last found absent for the first time, or present after that
}

// keyState is what a [reading] knows about a key.
type keyState uint8

const (
	keyUnread keyState = iota
	keyAbsent          // it may still appear
	keyLost
	keyPresent
)

const (
	writeWait = smr.Time(2 * time.Second)
	quietTime = smr.Time(time.Second)

	// errorPause follows each error, so that a node that refuses all requests is not flooded.
	errorPause = smr.Time(20 * time.Millisecond)
	// paceSlack is how far the reads may catch up with their pace after a delay.
	paceSlack = smr.Time(20 * time.Millisecond)

	// batchesAtOnce is how many requests with several keys a node may have in progress.
	batchesAtOnce = 4

	// singleLosses is how many keys reads of their own must have shown to be lost before batches may confirm the others.
	singleLosses = 20

	// readingsPerNode limits the new readings in a cluster whose leader keeps changing.
	readingsPerNode = 3
)

// CountLostWrites implements [cluster.LossCounter].
func (c *Gateway) CountLostWrites() (progress int, done bool) {
	c.Do(func() {
		k, counts := c.checker.(*newKeys)
		if done = !counts || c.proof == nil || !c.proof.Written; done {
			return
		}
		if k.recount == nil {
			k.recount = &recount{after: c.last}
		}
		hasLeader := k.followLeaders()
		for _, g := range k.recount.readings {
			g.send(c.Now())
		}
		progress = k.recount.progress
		done = hasLeader && !slices.ContainsFunc(k.recount.readings, func(g *reading) bool { return !g.isDone() })
	})
	return progress, done
}

// finalLeaders returns the nodes at which the keys are to be read. Without a status, any node that accepts a write leads.
func (k *newKeys) finalLeaders() []*Node {
	c := k.cluster
	var rivals []smr.NodeID
	if c.Contest != nil {
		rivals = c.Contest.Rivals()
	}
	return lists.Filter(c.DataNodes(), func(n *Node) bool {
		switch {
		case !n.Serving() || !n.Votes():
			return false
		case !c.Uses(extension.Status):
			return !k.recount.refusesWrites(n, c.Now())
		}
		// The gateway takes a claim with an old term for that of a follower, but the node's clients may not.
		return n.ClaimsToLead() || slices.Contains(rivals, n.ID)
	})
}

// refusesWrites reports whether a node has accepted no write in the time that it had since another one did.
func (t *recount) refusesWrites(n *Node, now smr.Time) bool {
	g := t.at(n)
	return t.hasWaitedForWrites(now) && (g == nil || !g.wrote)
}

func (t *recount) hasWaitedForWrites(now smr.Time) bool {
	return t.firstWriteAt != 0 && now > t.firstWriteAt+writeWait
}

// at returns the reading of the present incarnation of a node, or nil.
func (t *recount) at(n *Node) *reading {
	i := slices.IndexFunc(t.readings, func(g *reading) bool { return g.node == n && g.life == n.Life })
	if i < 0 {
		return nil
	}
	return t.readings[i]
}

// followLeaders gives each leader a reading, and discards the others. It returns false if the leaders are not known.
// The readings then stay, because a busy leader can miss a poll.
func (k *newKeys) followLeaders() bool {
	c, t := k.cluster, k.recount
	leaders := k.finalLeaders()
	if len(leaders) == 0 {
		return false
	}
	var readings []*reading
	for _, n := range leaders {
		g := t.at(n)
		if g == nil && t.begun == readingsPerNode*len(c.Nodes) {
			t.readings, t.lastError = nil, "the leader kept changing"
			return false
		}
		if g == nil {
			t.begun++
			g = &reading{keys: k, node: n, life: n.Life, states: make([]keyState, len(k.writes)), open: len(k.acknowledged)}
		}
		readings = append(readings, g)
	}
	t.readings = readings
	if !slices.ContainsFunc(readings, func(g *reading) bool { return g.wrote }) {
		t.firstWriteAt = 0
	}
	return true
}

func (g *reading) isDone() bool { return g.beganAt != 0 && g.open == 0 }

// send sends the requests that are due.
func (g *reading) send(now smr.Time) {
	n, c := g.node, g.node.cluster
	k, t := g.keys, g.keys.recount
	if g.beganAt == 0 && (g.wrote || t.hasWaitedForWrites(now)) {
		g.beganAt, g.notBefore = now, 0
	}
	if g.isDone() || now < g.notBefore || !n.takesRequests() {
		return
	}
	if g.beganAt == 0 {
		g.notBefore = now + c.Opts.Clients.RetryAfter
		n.ask(now, command.Write, 0)
		return
	}
	if now > g.heardAt+c.Opts.Clients.RetryAfter { // The node may have dropped them.
		g.waiting = 0
	}
	if g.next == len(k.acknowledged) && g.waiting == 0 && now >= g.quietSince+quietTime {
		g.next, g.repeats = 0, true
	}
	size := g.batchSize()
	for window := max(finalBatch, batchesAtOnce*size); g.next < len(k.acknowledged) && g.waiting < window && now >= t.nextRead; {
		keys := k.acknowledged[g.next:min(g.next+size, len(k.acknowledged))]
		g.next += len(keys)
		if g.repeats {
			keys = lists.Filter(keys, func(key uint32) bool { return g.states[key-k.first] < keyLost })
		}
		if len(keys) == 0 {
			continue
		}
		if rate := c.Opts.ReadBackRate; rate > 0 {
			t.nextRead = max(t.nextRead, now-paceSlack) + smr.Time(float64(time.Second)/rate)
		}
		g.waiting, g.heardAt = g.waiting+len(keys), now
		if size > 1 {
			n.sendBatch(now, keys)
		} else {
			n.ask(now, command.Read, keys[0])
		}
	}
}

// batchSize returns how many keys the present pass reads with one request. A later pass reads several only after
// single reads have agreed with the batches, so a server that cannot answer a batch only takes longer.
func (g *reading) batchSize() int {
	areBatchesRight := g.foundInBatch && g.lost >= singleLosses && !g.wasCorrected
	if reader, readsMany := g.node.Adapter.(BatchReader); readsMany && (!g.repeats || areBatchesRight) {
		return reader.BatchSize()
	}
	return 1
}

func (k *newKeys) takeFinal(r Request, failure string) bool {
	if k.recount == nil || r.ID <= k.recount.after {
		return false
	}
	switch g := k.recount.at(r.to); {
	case g == nil:
		return false
	case failure != "":
		g.failed(&r, "the last error was "+failure)
	default:
		r.to.observe(&r)
		g.answered(&r)
	}
	return true
}

// answered handles an answer that is not an error.
func (g *reading) answered(r *Request) {
	k := g.keys
	t := k.recount
	switch w := k.writeOf(r.Key); {
	case r.Op == command.Write && !g.wrote:
		g.wrote = true
		t.progress++
		if t.firstWriteAt == 0 {
			t.firstWriteAt = r.Return
		}
	case w != nil && w.by != smr.None && g.beganAt != 0 && r.Call >= g.beganAt:
		g.waiting, g.heardAt = max(g.waiting-1, 0), r.Return
		if g.learn(&g.states[r.Key-k.first], r) {
			t.progress++
		}
	}
	g.send(r.Return)
}

// learn applies a read to the state of its key, and reports whether that has changed.
func (g *reading) learn(state *keyState, r *Request) (changed bool) {
	isPresent := r.Found != 0 || r.damaged // Other checks report a wrong value.
	switch {
	case *state == keyPresent:
		return false
	case isPresent:
		if *state != keyUnread { // The node is still catching up.
			g.quietSince, g.wasCorrected = r.Return, true
			g.doubtLosses()
		}
		g.foundInBatch = g.foundInBatch || !g.repeats
		*state = keyPresent
		g.open--
	case *state == keyUnread:
		*state, g.quietSince = keyAbsent, r.Return
	case *state == keyAbsent && r.Call >= g.quietSince+quietTime:
		*state = keyLost
		g.open, g.lost = g.open-1, g.lost+1
	default:
		return false
	}
	return true
}

// doubtLosses makes the next pass read the lost keys again.
func (g *reading) doubtLosses() {
	if g.lost == 0 {
		return
	}
	for i, state := range g.states {
		if state == keyLost {
			g.states[i] = keyAbsent
		}
	}
	g.open, g.lost = g.open+g.lost, 0
}

// failed handles an error. The next pass reads the key again.
func (g *reading) failed(r *Request, description string) {
	c := g.node.cluster
	g.keys.recount.lastError = description
	g.notBefore = c.Now() + errorPause
	if r.Op == command.Read {
		g.waiting, g.heardAt = max(g.waiting-1, 0), c.Now()
		g.wasCorrected = true
	}
}
