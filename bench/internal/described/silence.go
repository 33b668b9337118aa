package described

import (
	"context"
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// wentToPort reports whether a single request has failed, and was not a command.
func (f *Failure) wentToPort() bool {
	return f.answer != nil && !f.answer.request.isCommand()
}

// endsAtOnce reports whether a running server has failed because of TLS or the login, and then explains f. Such a server
// is not starting, so waiting cannot help, and repeated logins could lock the account.
func (f *Failure) endsAtOnce(ctx context.Context) bool {
	if !f.wentToPort() || f.server.Description.access == nil {
		return false
	}
	what := f.explainTLS(ctx)
	if what == "" {
		what = f.explainLogin()
	}
	if what != "" {
		f.What, f.Passing, f.Final = what, false, true
	}
	if what != "" && !f.answer.cause().Forbidden { // Any request would have failed.
		f.Request = ""
	}
	return f.Final
}

// examine replaces f.What if the request has not reached a server that understands it. The advice of the step, which
// is about the request and its selectors, would then mislead. goesOn is set if the start is still waiting. It reports
// whether the cause is a mistake about TLS.
func (f *Failure) examine(ctx context.Context, goesOn bool) (isAboutTLS bool) {
	if !f.wentToPort() {
		return false
	}
	if what := f.explainTLS(ctx); what != "" {
		f.What = what
		return true
	}
	a := f.answer
	port, wrongLogin := f.port(), f.explainLogin()
	_, isLoginError := errors.AsType[*protocol.ServerError](a.err)
	switch {
	case wrongLogin != "":
		f.What = wrongLogin
	case a.err == nil:
	case isLoginError:
		f.What = "does not accept sessions; its output may say why"
	case f.server.visit != nil && (isTimeout(a.err) || isDialError(a.err)):
		f.What = "does not answer at " + a.request.pool.address + "; correct --endpoints, and check that this machine may connect"
	case isTimeout(a.err):
		f.What = fmt.Sprintf("does not answer this request on %s; check that the request belongs on this port, and %s",
			port, checkPeers)
	case isDialError(a.err):
		advice := "; pass that address to the server, or correct the key port"
		if goesOn {
			advice = " yet, and may still be starting; if it is not, pass that address to the server, or correct the key port"
		}
		f.What = "does not listen on " + port + advice
	case f.server.Description.isBuiltin():
		f.What = fmt.Sprintf("closes the connection, or does not speak %s on %s; correct --endpoints or --server",
			a.request.protocol.Title, port)
	default:
		f.What = fmt.Sprintf("closes the connection, or does not speak %s on %s; "+
			"check that the request belongs on this port, and that every node serves it",
			a.request.protocol.Title, port)
	}
	return false
}
