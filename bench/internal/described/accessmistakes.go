package described

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
)

// probeLimit is how long a probe of a port may take.
const probeLimit = time.Second

// explainTLS returns what is wrong with the use of TLS on the port of a failed request, or "" if that is not the cause.
// It may probe the port. No probe carries a request of the description, and none sends a password in plain text.
func (f *Failure) explainTLS(ctx context.Context) string {
	r, d := f.answer.request, f.server.Description
	if r.pool.login.TLS != nil {
		return f.explainHandshake(ctx)
	}
	if !f.lacksTLS(ctx) {
		return ""
	}
	fix := "add the key tls with the CA of its certificate, as in tls: {ca: ca.crt}"
	switch {
	case d.flags().connection.TLSMode == protocol.TLSDisabled:
		fix = "remove the option in --endpoints that turns it off"
	case d.certificates != nil:
		fix = "add " + r.port + " to tls.ports"
	case d.flags().connection.protocol != nil:
		fix = d.EncryptionAdvice()
	case d.access != nil:
		fix = "add --cacert with the CA of its certificate, or for a public CA begin the address with tls://"
	}
	return fmt.Sprintf("expects TLS on %s; %s", f.port(), fix)
}

// lacksTLS reports whether a request without TLS has failed because the server wants it.
func (f *Failure) lacksTLS(ctx context.Context) bool {
	a := f.answer
	cause := a.cause()
	if a.request.isSQL() {
		return cause.NeedsTLS || cause.MayNeedTLS && a.request.pool.admitsOnlyTLS(ctx)
	}
	_, gotReply := errors.AsType[*protocol.ServerError](a.err)
	isCutOff := a.err != nil && !gotReply && !isDialError(a.err) && !isTimeout(a.err)
	return (isCutOff || cause.MayNeedTLS) && a.request.pool.speaksTLS(ctx)
}

// explainHandshake is [Failure.explainTLS] for a port with TLS.
func (f *Failure) explainHandshake(ctx context.Context) string {
	err, p, d := f.answer.err, f.answer.request.pool, f.server.Description
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return f.explainCertificate(e)
	}
	_, isOtherProtocol := errors.AsType[tls.RecordHeaderError](err)
	isRejected := protocol.RejectsCertificate(err) || protocol.CauseOf(err).WrongCertificate
	certificate := d.fix("tls.cert and tls.key", "--cert and --key")
	switch {
	case isRejected && p.login.TLS.GetClientCertificate == nil:
		return "requires a client certificate; add " + certificate
	case isRejected:
		return "rejects the client certificate; give one that is valid for this user, from a CA that the server " +
			"trusts, with " + certificate
	case protocol.RemoteAlert(err) != "" && errors.Is(err, protocol.ErrNotSent):
		return "ends the TLS handshake; if it requires a client certificate, check " + certificate +
			", and otherwise let it accept TLS 1.2 or later"
	case errors.Is(err, protocol.ErrNoTLS), isOtherProtocol && errors.Is(err, protocol.ErrNotSent),
		errors.Is(err, protocol.ErrHandshake) && p.speaksPlainText(ctx):
		problem := "has no TLS on " + f.port() + "; turn it on at the server"
		switch {
		case d.tlsMode == protocol.TLSPreferred:
			return problem + insecureNote
		case d.access == nil:
			return problem + ", or list only the ports that have it under tls.ports"
		}
		return problem + ", or correct the port"
	}
	return ""
}

// explainCertificate says why the certificate of a server is not trusted.
func (f *Failure) explainCertificate(e *tls.CertificateVerificationError) string {
	r, d, leaf := f.answer.request, f.server.Description, e.UnverifiedCertificates[0]
	show := func(text string) string { return strictyaml.Clip(f.server.Redact(text)) }
	if wrong, ok := errors.AsType[x509.HostnameError](e); ok {
		names := slices.Clone(leaf.DNSNames)
		for _, ip := range leaf.IPAddresses {
			names = append(names, ip.String())
		}
		if len(names) == 0 {
			return "has a certificate without a subject alternative name, so its name cannot be verified; " +
				"give it one that has the name of its host"
		}
		fix := "set tls.server-name to a name in it"
		if d.access != nil {
			fix = "use a name from it in " + d.fix("as tls.server-name", "--endpoints")
		}
		return fmt.Sprintf("has a certificate for %q, and not for %q; %s", show(strings.Join(names, ", ")), show(wrong.Host), fix)
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](e); ok && invalid.Reason == x509.Expired {
		return "has a certificate that has expired or is not valid yet; renew it, or correct the clock of this machine"
	}
	if _, ok := errors.AsType[x509.UnknownAuthorityError](e); !ok {
		return "has a certificate that is not valid for a server; the reply says why"
	}
	issuer, ca := show(leaf.Issuer.String()), d.fix("tls.ca", "--cacert")
	if d.flags().connection.CA != "" {
		ca = "its file in --endpoints"
	}
	if r.pool.login.TLS.RootCAs == nil {
		return fmt.Sprintf("has a certificate from the CA %q, which this machine does not trust; give its file with %s", issuer, ca)
	}
	return fmt.Sprintf("has a certificate from the CA %q, and not from the given one; correct %s", issuer, ca)
}

// etcdRejectsCommonName is a part of etcd's reply, whose status is that of a wrong password.
const etcdRejectsCommonName = "CommonName of client sending a request against gateway"

// explainLogin returns what is wrong with the login of a failed request, or "" if that is not the cause.
func (f *Failure) explainLogin() string {
	a, d := f.answer, f.server.Description
	r, cause := a.request, a.cause()
	hasLogin := r.pool.login.HasCredentials() || r.hasCredentials
	keys := d.fix("user and password under "+r.protocol.Key, d.flags().loginFlag())
	switch {
	case strings.Contains(a.rawText(), etcdRejectsCommonName):
		return "rejects a client certificate with a common name, as the HTTP gateway of etcd does if it requires credentials; " +
			"give one without a common name with " + d.fix("tls.cert and tls.key", "--cert and --key")
	case errors.Is(a.err, errNoToken):
		return "answers the login request without a token; correct http.login.token"
	case cause.NeedsVerifiedTLS:
		return "asks for the password in clear text, which consbench sends only to a server whose name TLS has verified; " +
			d.verifyAdvice()
	case cause.UnknownLoginMethod:
		return "asks for a method of authentication that consbench lacks; use an account with another one"
	case cause.WrongLogin && r.isSQL():
		return "rejects the credentials; " + d.sqlLoginAdvice(cause)
	case cause.WrongLogin && r.pool.login.Database != "" && r.pool.login.Database != "0":
		return "rejects the credentials or the database; correct " + keys + ", or the database in the address"
	case cause.WrongLogin || cause.NeedsLogin && hasLogin:
		return "rejects the credentials; correct " + keys + ", or leave that out if this port needs no credentials"
	case cause.NeedsLogin && !r.protocol.HasLogin:
		return "requires credentials, which consbench cannot send with " + r.protocol.Title
	case cause.NeedsLogin:
		return "requires credentials; add " + keys
	case !hasLogin && f.server.offersLogin && cause.MayNeedLogin:
		return "rejects a request without credentials; if it requires them, add " + keys
	case cause.Forbidden && d.isBuiltin():
		return "does not allow this request for the user; check that the user may " + builtinPrivileges[d.Path]
	case cause.Forbidden:
		return "does not allow this request for the user; grant the permission, or connect as another user"
	}
	return ""
}

// insecureNote says what --insecure costs. Advice names only the fixes that keep a login safe.
const insecureNote = " (--insecure would expose the password to anybody on the path)"

// verifyAdvice says how to make TLS verify the name of a database.
func (d *Description) verifyAdvice() string {
	flags := d.flags()
	advice := "give the CA of its certificate with " + d.fix("tls.ca", "--cacert")
	switch {
	case d.access == nil:
		return advice
	case flags.SkipVerify:
		advice = "remove --insecure-skip-tls-verify, and " + advice
	case flags.connection.protocol != nil:
		advice = "use " + flags.connection.driver.VerifyOption + " in --endpoints, and " + advice + " unless it is a public one"
	}
	return advice + insecureNote
}

// sqlLoginAdvice says what to do if a database rejects a login.
func (d *Description) sqlLoginAdvice(cause protocol.Cause) string {
	advice := "correct user, password, database or settings under sql, or let the server allow them"
	if d.access != nil {
		advice = "correct " + d.fix("the keys under sql", d.flags().loginFlag()+" or the database in the address")
	}
	if cause.MayNeedCertificate {
		advice += "; if the account requires a client certificate, check " + d.fix("tls.cert", "--cert")
	}
	return advice
}

// cause returns what the server's error points to, whether it has answered the request or its login.
func (a *Answer) cause() protocol.Cause {
	if a.err != nil {
		return protocol.CauseOf(a.err)
	}
	return a.reply.Cause
}

func isDialError(err error) bool {
	e, ok := errors.AsType[*net.OpError](err)
	return ok && e.Op == "dial"
}

func isTimeout(err error) bool {
	e, ok := errors.AsType[net.Error](err)
	return ok && e.Timeout()
}

// speaksTLS reports whether the port answers the first message of a TLS handshake.
func (p *pool) speaksTLS(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	conn, err := dial(ctx, "tcp", p.address)
	if err != nil {
		return false
	}
	defer conn.Close()
	trustsNobody := &tls.Config{ServerName: "localhost", RootCAs: x509.NewCertPool()}
	err = tls.Client(conn, trustsNobody).HandshakeContext(ctx)
	_, gotCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	return gotCertificate || protocol.RemoteAlert(err) != ""
}

// speaksPlainText reports whether the server answers its greeting without TLS, and not with it. Such a server may
// wait for the end of a line when it gets a handshake.
func (p *pool) speaksPlainText(ctx context.Context) bool {
	limited, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	conn, err := dial(limited, "tcp", p.address)
	if err != nil {
		return false
	}
	conn.SetDeadline(time.Now().Add(probeLimit))
	first := make([]byte, 1)
	if _, err = io.WriteString(conn, p.protocol.Greeting); err == nil {
		_, err = conn.Read(first)
	}
	conn.Close()
	return err == nil && bytes.ContainsAny(first, p.protocol.FirstBytes) && !p.speaksTLS(ctx)
}

// admitsOnlyTLS reports whether a database that has rejected a login without TLS lets it go further with TLS. The probe
// verifies no certificate, so it trusts the address exactly as much as the rejected login did. It sends no statement.
func (p *pool) admitsOnlyTLS(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*probeLimit)
	defer cancel()
	isStopped := func(config *tls.Config) bool {
		login := p.login
		login.TLS, login.TLSIsOptional = config, false
		conn, err := newPool(p.protocol, p.address, login).connect(ctx)
		if err == nil {
			conn.Close()
			return false
		}
		e, gotReply := errors.AsType[*protocol.ServerError](err)
		return !gotReply || e.Cause.MayNeedTLS
	}
	// The login without TLS is repeated, because the user may have been created in the meantime.
	return !isStopped(&tls.Config{InsecureSkipVerify: true}) && isStopped(nil)
}
