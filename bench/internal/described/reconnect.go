package described

import (
	"context"
	"errors"
	"slices"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
)

// An address can move to another server while the open connections stay with a former primary that still accepts writes,
// as after a change in DNS. No request fails then, so only a new connection shows what a new client gets.

// Reconnect makes all later requests use new connections. With one address, it keeps the oldest connection of the clients
// for [Visit.CleanUp].
func (s *Server) Reconnect() {
	s.logins.allowAnother()
	for _, p := range s.pools {
		p.lookUp.Store(nil)
		p.retire(p == s.write.pool && len(s.visit.Endpoints) == 1)
	}
}

// retire takes the present connections out of use, including those that carry a request or are being opened.
func (p *pool) retire(keepsOldest bool) {
	p.mu.Lock()
	p.firstCurrent, p.keepsOldest = p.dials, keepsOldest
	idle := p.idle
	p.idle = nil
	p.mu.Unlock()
	for _, conn := range idle {
		p.dismiss(conn)
	}
}

// dismiss closes a retired connection, unless it is to be kept.
func (p *pool) dismiss(conn *protocol.Conn) {
	p.mu.Lock()
	if p.keepsOldest && (p.oldest == nil || p.numbers[conn] < p.numbers[p.oldest]) {
		conn, p.oldest = p.oldest, conn
	}
	p.mu.Unlock()
	if conn != nil {
		p.discard(conn)
	}
}

// errSealed is the error of a pool that may use only the connections that it has.
var errSealed = errors.New("the connection to the former server has ended")

// takeOldest returns a pool that has only the connection which [pool.retire] has kept, or nil if there is none.
func (p *pool) takeOldest() *pool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.oldest == nil {
		return nil
	}
	only := p.detach(p.oldest)
	p.oldest = nil
	return only
}

// detach moves a connection that is neither idle nor in use to a pool that has no other. The caller holds the lock.
func (p *pool) detach(conn *protocol.Conn) *pool {
	only := newPool(p.protocol, p.address, p.login)
	only.isSealed, only.idle = true, []*protocol.Conn{conn}
	only.opened.Add(1)
	p.opened.Add(-1)
	delete(p.numbers, conn)
	return only
}

// suits reports whether the connections of the pool can carry a request.
func (p *pool) suits(r *request) bool {
	q := r.pool
	return q != nil && q.protocol == p.protocol && q.address == p.address &&
		q.login.User == p.login.User && q.login.Database == p.login.Database
}

// cleanFormer repeats a cleanup that has succeeded over the kept connection, if that still finds the first write of the
// run. The connection then leads to another server than the address does.
func (v *Visit) cleanFormer(ctx context.Context, s *Server, kept *pool, steps []cleanupStep) *Failure {
	needsOther := func(r *request) bool { return !kept.suits(r) }
	if v.firstKey == "" || needsOther(s.read) || slices.ContainsFunc(s.cleanup, needsOther) {
		return nil
	}
	redirect := func(r *request) *request {
		copied := *r
		copied.pool = kept
		return &copied
	}
	former := &Server{
		ID: s.ID, Description: s.Description, visit: v, refused: s.refused,
		read: redirect(s.read), cleanup: lists.Map(s.cleanup, redirect),
	}
	limited, cancel := context.WithTimeout(ctx, AttemptLimit)
	defer cancel()
	if former.ask(limited, former.read, Operands{Key: v.firstKey}).Outcome != Done {
		return nil
	}
	v.FoundFormer = true
	_, f := former.clean(ctx, steps, 0)
	if f != nil {
		f.What += " at the server to which its address led before"
	}
	return f
}
