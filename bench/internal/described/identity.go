package described

import (
	"context"
	"slices"
	"strconv"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/support/async"
)

// identitySection has the requests that ask which server is behind an address.
const identitySection = "identity"

// Identity is what a server has said about itself.
type Identity struct {
	ID string

	// Asked is a time before the server's reply, so it was running then or later.
	Asked time.Time

	// StartedBy is the latest time at which it can have started. It is zero if the server config has no uptime.
	StartedBy time.Time
}

// uptimeError is the most by which a server that counts whole seconds overstates its uptime.
const uptimeError = time.Second

// decodeIdentity reads the section identity. n is nil if it is missing.
func (d *decoder) decodeIdentity(n *yaml.Node) {
	d.server.identity = d.requests(n, identitySection, identitySection)
	findsID := func(r *request) bool { return r.finds["id"] != nil }
	if n != nil && d.Err() == nil && !slices.ContainsFunc(d.server.identity, findsID) {
		d.At(n, identitySection, "needs the key id, which finds the server's identity in the reply")
	}
}

// HasIdentity reports whether the server is asked for its identity. That needs a single address.
func (s *Server) HasIdentity() bool { return s.identity != nil && !s.hidesIdentity.Load() }

// Identify asks for the identity over a connection of the clients, and passes it to [Visit.OnIdentity].
func (s *Server) Identify(ctx context.Context) { s.reportIdentity(ctx, s.read.pool) }

// reportIdentity asks for the identity over a connection of a pool, and passes it to [Visit.OnIdentity].
func (s *Server) reportIdentity(ctx context.Context, over *pool) {
	if !s.HasIdentity() || s.visit.OnIdentity == nil {
		return
	}
	if identity, reply := s.askIdentity(ctx, over); reply == "" {
		s.visit.OnIdentity(identity)
	}
}

// SurveyIdentities asks several connections that are open at the same time, so that a balancer spreads them over its
// servers. If they keep giving no identity, it returns the last reply, and the server is not asked again.
func (s *Server) SurveyIdentities(ctx context.Context) (all []Identity, reply string) {
	const attempts, pause = 3, 200 * time.Millisecond
	for range attempts {
		if all, reply = s.surveyOnce(ctx); reply == "" {
			return all, ""
		}
		async.Sleep(ctx, pause)
	}
	s.hidesIdentity.Store(true)
	return nil, reply
}

func (s *Server) surveyOnce(ctx context.Context) (all []Identity, reply string) {
	const connections = 4
	for range min(connections, s.Description.Connections) {
		own := s.read.alone().pool
		defer own.close()
		identity, reply := s.askIdentity(ctx, own)
		if reply != "" {
			return all, reply
		}
		all = append(all, identity)
	}
	return all, ""
}

// askIdentity sends the requests of the section identity. They use the given pool if they can, so that they reach the same
// server. If one of them fails or finds nothing, it returns that reply.
func (s *Server) askIdentity(ctx context.Context, over *pool) (identity Identity, reply string) {
	ctx, cancel := context.WithTimeout(ctx, AttemptLimit)
	defer cancel()
	identity.Asked = time.Now()
	for _, r := range s.identity {
		sent := r.alone()
		defer sent.pool.close()
		if over.suits(r) {
			sent.pool = over
		}
		a := s.ask(ctx, sent, Operands{})
		if a.Outcome != Done || !identity.take(&a) {
			return identity, identitySection + ": " + a.Text()
		}
	}
	return identity, ""
}

// take adds the parts that a request selects in its reply, and reports whether it has found them.
func (i *Identity) take(a *Answer) bool {
	finds := a.request.finds
	if finds["id"] != nil {
		id, _ := finds["id"].find(a.reply)
		if len(id) == 0 {
			return false
		}
		i.ID = a.request.secrets.RedactKnown(string(id))
	}
	if finds["uptime"] != nil {
		digits, _ := finds["uptime"].find(a.reply)
		seconds, err := strconv.ParseUint(string(digits), 10, 32)
		if err != nil {
			return false
		}
		i.StartedBy = time.Now().Add(uptimeError - time.Duration(seconds)*time.Second)
	}
	return true
}
