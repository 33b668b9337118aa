package described

import (
	"context"
	"strings"

	"go.yaml.in/yaml/v4"
)

// preflightSection has the requests that show whether a run would harm a running cluster.
const preflightSection = "preflight"

// A precondition is an entry of the section preflight.
type precondition struct {
	*request
	message string // what is wrong with the node, as a predicate, and what to do instead
	repeats bool   // it must also hold during the run
}

// decodePreflight reads the section preflight. n is nil if it is missing.
func (d *decoder) decodePreflight(n *yaml.Node) {
	d.items(n, preflightSection, func(n *yaml.Node, path string) {
		r := d.request(n, preflightSection, path, nil)
		if d.Err() != nil {
			return
		}
		keys := d.fields(n, path, requestKeysOf(preflightSection))
		message := d.scalar(keys["message"], path+".message")
		repeats := d.choice(keys["repeat"], path+".repeat", "true", "false") == "true"
		if r.finds["forbidden"] == nil || message == "" {
			d.At(n, path, "needs the keys forbidden and message, which recognize the reply that stops the run and say why")
		}
		d.server.preflight = append(d.server.preflight, precondition{r, strings.TrimSpace(message), repeats})
	})
}

// checkPreconditions sends the requests of the section preflight to each server. It asks one server at a time, so that a
// wrong password causes only one failed login.
func (t *trial) checkPreconditions(ctx context.Context, p Patience) error {
	for _, s := range t.servers {
		for _, c := range s.preflight {
			if err := p.repeat(ctx, func(ctx context.Context) error { return s.check(ctx, c) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// RecheckPreconditions sends the requests of the section preflight that are to be repeated. It returns the message of
// the first whose reply is forbidden, or "". A server may be failing over, so a request that fails is no objection.
func (s *Server) RecheckPreconditions(ctx context.Context) (message string) {
	for _, c := range s.preflight {
		if !c.repeats {
			continue
		}
		if a := s.askBriefly(ctx, c.request); a.Outcome == Done && c.finds["forbidden"].match(a.reply) {
			return c.message
		}
	}
	return ""
}

// check returns a failure unless the server shows that it meets a precondition.
func (s *Server) check(ctx context.Context, c precondition) error {
	a := s.ask(ctx, c.request, Operands{})
	if a.isMoved() && len(s.visit.Endpoints) > 1 { // A replica of a Redis Cluster replies like this. The trial shows any other cause.
		return nil
	}
	if a.err != nil || !c.finds["forbidden"].match(a.reply) {
		return s.expect(a, Done, "did not answer a request that shows whether the run is safe; correct that request")
	}
	f := s.failure(&a, "")
	f.What, f.Passing, f.Final = c.message, false, true
	return f
}
