package described

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// A Visit is one run's use of a running cluster. It records what the run may have written, so that [Visit.CleanUp] can
// remove that. It is safe for concurrent use.
type Visit struct {
	RunID     string
	Endpoints []Endpoint
	interval  time.Duration // between two paced requests

	// CheckRoom, unless it is nil, is called for each server before the first write. An error ends the start.
	CheckRoom func(context.Context, *Server) error

	// IsOutOfService makes [Visit.CleanUp] give up sooner, because the cluster has not served the checks either.
	IsOutOfService bool

	// OnIdentity, unless it is nil, gets each answer to the section identity after the start.
	OnIdentity func(Identity)

	// FoundFormer is set by [Visit.CleanUp] if a connection of the clients led to another server than their address did.
	FoundFormer bool

	// Keepers is set by [Visit.CleanUp] to the nodes that do not lead, and that still have data of the run.
	Keepers []smr.NodeID

	restoring sync.Mutex // is held during [Server.RestoreTable]

	mu           sync.Mutex
	nextTurn     time.Time
	hasWritten   bool            // a request may have changed something
	keys         map[string]bool // those that may have a value; nil unless the cleanup needs them
	firstKey     string          // of the first acknowledged write
	lastKey      string          // of the latest acknowledged write
	unansweredAt time.Time       // when a write last ended without a reply
	foundData    bool            // a read before the first write has returned a value
}

// NewVisit draws the ID of a run. pace is the number of requests per second for [Visit.AwaitTurn].
func NewVisit(endpoints []Endpoint, pace float64) *Visit {
	id := strings.ToLower(rand.Text()[:len(sampleRunID)])
	return &Visit{RunID: id, Endpoints: endpoints, interval: time.Duration(float64(time.Second) / pace)}
}

// Layout returns the addresses and the members of the cluster.
func (v *Visit) Layout() Layout {
	l := Layout{Visit: v, First: 1, Dirs: make([]string, len(v.Endpoints))}
	for i := range v.Endpoints {
		l.Members = append(l.Members, smr.NodeID(i+1))
	}
	l.Listen = func(id smr.NodeID, port string) string { return v.Endpoints[id-1].Ports[port] }
	l.Advertised = l.Listen
	return l
}

// AwaitTurn paces the requests that are not part of the load. It returns false if ctx has ended.
func (v *Visit) AwaitTurn(ctx context.Context) bool {
	v.mu.Lock()
	wait := max(time.Until(v.nextTurn), 0)
	v.nextTurn = time.Now().Add(wait + v.interval)
	v.mu.Unlock()
	return async.Sleep(ctx, wait)
}

// admit completes a server of the visit when its description has been read.
func (v *Visit) admit(s *Server) {
	s.visit = v
	if len(v.Endpoints) == 1 {
		s.status, s.joined = nil, nil
	} else {
		s.identity = nil
	}
	s.trackSessions()
	for _, p := range s.pools {
		p.logins = &s.logins
		p.connectLimit = cmp.Or(v.Endpoints[0].connection.ConnectTimeout, connectLimit)
		p.login.MayBePooled = true
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.keys == nil && slices.ContainsFunc(s.cleanup, (*request).usesKey) {
		v.keys = map[string]bool{}
	}
}

func (r *request) usesKey() bool { return r.uses(operandNames[0]) }

// note takes the answer of a server to any request of the visit.
func (v *Visit) note(s *Server, a Answer) {
	r := a.request
	if slices.Contains([]string{"status", "joined", preflightSection, roomSection, identitySection}, r.section) {
		return
	}
	// The address may lead to another server by now, while the open connections stay with a demoted primary.
	// With an address for each node, a refusal is normal at a follower, whose connections may serve stale reads.
	isAtFollower := len(v.Endpoints) > 1 && a.isRefusal()
	if a.HasFailed() && !isAtFollower && r.pool != nil {
		r.pool.close()
		s.closeWatch()
	}
	isWrite := r.section == "write" || r.section == "cas"
	isRejected := a.Outcome == Refused || a.err == nil && a.reply.Failed && r.section == "setup"
	if isRejected || !isWrite && r.section != "setup" {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.hasWritten = true
	if a.Outcome == Unknown {
		v.unansweredAt = time.Now()
	}
	if !isWrite {
		return
	}
	key := a.operands.Key // It may refer to a buffer of the caller.
	if a.Outcome == Done && key != v.lastKey {
		v.lastKey = strings.Clone(key)
		v.firstKey = cmp.Or(v.firstKey, v.lastKey)
	}
	if v.keys != nil && !v.keys[key] {
		v.keys[strings.Clone(key)] = true
	}
}

// closeWatch closes the idle connections that ask for the room, so that they follow the clients to another server.
func (s *Server) closeWatch() {
	for key, p := range s.pools {
		if key.ofWatch && len(s.visit.Endpoints) == 1 {
			p.close()
		}
	}
}

// checkRoom calls [Visit.CheckRoom] for each server.
func (t *trial) checkRoom(ctx context.Context, p Patience) error {
	check := t.servers[0].visit.CheckRoom
	if check == nil {
		return nil
	}
	for _, s := range t.servers {
		if err := p.repeatUnlimited(ctx, func() error { return check(ctx, s) }); err != nil {
			return err
		}
	}
	return nil
}

// keysReadFirst is the number of the clients' keys that must have no value before the first write.
const keysReadFirst = 101

// findNoData shows that the requests do not reach existing data, in case {run_id} does not keep them from that. If
// mayFail is set, it accepts a server that cannot read yet, because the setup has not created its table.
func (t *trial) findNoData(ctx context.Context, p Patience, mayFail bool) error {
	keys := []Operands{trialOperands(1)}
	for key := range keysReadFirst {
		keys = append(keys, Operands{Key: strconv.Itoa(key)})
	}
	for _, o := range keys {
		canRead := true
		t.servers[0].visit.AwaitTurn(ctx)
		err := p.repeat(ctx, func(ctx context.Context) error {
			s, a, err := t.readAtAnyLeader(ctx, o)
			switch {
			case err != nil || a.Outcome == Absent:
				return err
			case a.Outcome == Done:
				return s.existingData(&a)
			case a.isRefusal():
				return s.refusal(&a, "reads")
			case mayFail && a.err == nil:
				canRead = false
				return nil
			}
			return s.expectAbsent(a)
		})
		if err != nil || !canRead {
			return err
		}
	}
	return nil
}

// readAtAnyLeader reads a key at the server that has served the previous read, or else at those that may lead.
func (t *trial) readAtAnyLeader(ctx context.Context, o Operands) (s *Server, a Answer, err error) {
	candidates := []*Server{t.leader}
	if t.leader == nil {
		if candidates, err = t.findLeader(ctx); err != nil {
			return nil, a, err
		}
	}
	t.leader = nil
	for _, s = range candidates {
		if a = s.Do(ctx, command.Read, o); a.Outcome != Refused {
			t.leader = s
			break
		}
	}
	return s, a, nil
}

// existingData returns the failure of a running server that has a value which this run has not written.
func (s *Server) existingData(a *Answer) *Failure {
	s.visit.mu.Lock()
	defer s.visit.mu.Unlock()
	s.visit.foundData = true
	f := s.failure(a, "has a value before the first write, so the run stops without a write and without its cleanup; "+
		"put {run_id} into the key or the name of the table, or correct the keys value and absent")
	f.Reply = "(not shown, because it may be your data)"
	f.Final = true
	return f
}

// Responds reports whether the server gives any reply to its status, or without one to a read.
func (s *Server) Responds(ctx context.Context) bool {
	r := s.read
	if i := slices.IndexFunc(s.status, func(r *request) bool { return !r.isCommand() }); i >= 0 {
		r = s.status[i]
	}
	return s.ask(ctx, r, trialOperands(0)).err == nil
}
