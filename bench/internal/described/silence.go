package described

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
)

// protocolNames has the protocols whose missing replies [Failure.examine] can explain.
var protocolNames = map[string]string{
	byHTTP: "HTTP/1.1", byRedis: "the Redis protocol", byPostgres: "PostgreSQL's protocol", byMySQL: "MySQL's protocol",
}

// examine replaces f.What if the request has not reached a server that understands it. The advice of the step, which
// is about the request and its selectors, would then mislead. goesOn is set if the start is still waiting.
func (f *Failure) examine(ctx context.Context, goesOn bool) {
	a := f.answer
	if a == nil || protocolNames[a.request.protocol] == "" {
		return
	}
	port := "{" + a.request.port + "}"
	netErr, isNetErr := errors.AsType[net.Error](a.err)
	isTimeout := isNetErr && netErr.Timeout()
	isBadRequest := a.err == nil && a.reply.status == http.StatusBadRequest // Some servers answer plain text like this.
	_, isSQLError := errors.AsType[*sqlclient.Error](a.err)
	opErr, isOpErr := errors.AsType[*net.OpError](a.err)
	failedLogin := a.request.isSQL() && !(isOpErr && opErr.Op == "dial")
	switch {
	case a.err == nil && !isBadRequest:
	case rejectsLogin(a.err):
		f.What = "rejects the login; correct user, password, database or settings under sql, or let the server allow them"
	case isSQLError:
		f.What = "does not accept sessions; its output may say why"
	case isTimeout:
		f.What = fmt.Sprintf("does not answer this request on %s; check that the request belongs on this port, and %s",
			port, checkPeers)
	case errors.Is(a.err, errNotSent) && !failedLogin:
		advice := "; pass that address to the server, or correct the key port"
		if goesOn {
			advice = " yet, and may still be starting; if it is not, pass that address to the server, or correct the key port"
		}
		f.What = "does not listen on " + port + advice
	case a.request.pool.speaksTLS(ctx):
		f.What = fmt.Sprintf("expects TLS on %s, which consbench does not support; turn off TLS for this port", port)
	case !isBadRequest:
		f.What = fmt.Sprintf("closes the connection, or does not speak %s on %s; "+
			"check that the request belongs on this port, and that every node serves it",
			protocolNames[a.request.protocol], port)
	}
}

// speaksTLS reports whether the port answers the first message of a TLS handshake.
func (p *pool) speaksTLS(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, err := dial(ctx, "tcp", p.address)
	if err != nil {
		return false
	}
	defer conn.Close()
	trustsNobody := &tls.Config{ServerName: "localhost", RootCAs: x509.NewCertPool()}
	err = tls.Client(conn, trustsNobody).HandshakeContext(ctx)
	_, gotCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	opErr, isOpErr := errors.AsType[*net.OpError](err)
	gotAlert := isOpErr && opErr.Op == "remote error"
	return gotCertificate || gotAlert
}
