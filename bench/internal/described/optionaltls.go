package described

import (
	"context"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// connect opens a connection, and logs in. With sslmode=prefer or allow, it makes a second attempt with the other use
// of TLS, as libpq does. Unlike libpq, it does not repeat a wrong password, which could lock the account.
func (p *pool) connect(ctx context.Context) (*protocol.Conn, error) {
	if !p.login.TLSIsOptional || !p.protocol.RetriesLogin {
		return p.connectAs(ctx, &p.login)
	}
	plain := p.login
	plain.TLS = nil
	first, second := &p.login, &plain
	if p.login.PrefersPlainText {
		first, second = second, first
	}
	conn, err := p.connectAs(ctx, first)
	if !mayDependOnTLS(err) {
		return conn, err
	}
	conn, secondErr := p.connectAs(ctx, second)
	if mayDependOnTLS(secondErr) {
		return nil, err
	}
	return conn, secondErr
}

// mayDependOnTLS reports whether a login may have failed because it had TLS, or because it had none.
func mayDependOnTLS(err error) bool {
	cause := protocol.CauseOf(err)
	return cause.MayNeedTLS || cause.NeedsTLS || protocol.RemoteAlert(err) != ""
}
