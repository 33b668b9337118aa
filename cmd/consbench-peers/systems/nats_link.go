package systems

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// This file manages the connection to one NATS server. It does not use the reconnection and the
// requests of the client library, because the library buffers requests while it reconnects, moves
// to other servers, and ignores contexts while a socket is full.

const (
	natsRedial       = 20 * time.Millisecond  // pause between two attempts to connect
	natsRefusedPause = time.Second            // the same, after the server has rejected the client
	natsPingEvery    = 250 * time.Millisecond // interval between pings
	natsSilence      = 2 * time.Second        // a connection that is silent for this long is closed
)

// natsQueue is how many requests can wait for a connection without blocking their callers.
const natsQueue = 256

var errNATSConnectionLost = errors.New("the connection to the server was lost")

// natsAddress is a parsed endpoint.
type natsAddress struct {
	scheme, host string
	login        nats.Option // the credentials that the endpoint contained, or nil
	via          string      // the host name of the endpoint that advertised the address, if any
}

// String returns the endpoint without its credentials.
func (a natsAddress) String() string { return a.scheme + "://" + a.host }

// parseNATSAddress parses [scheme://][user:password@|token@]host[:port]. Its error does not quote
// the endpoint, which may contain a secret.
func parseNATSAddress(endpoint string) (natsAddress, error) {
	a := natsAddress{scheme: "nats"}
	rest := strings.TrimSpace(endpoint)
	for _, scheme := range []string{"nats", "tls", "ws", "wss"} {
		if after, ok := strings.CutPrefix(rest, scheme+"://"); ok {
			a.scheme, rest = scheme, after
			break
		}
	}
	invalid := errors.New("expected nats://HOST:PORT, or the scheme tls, ws or wss")
	if strings.Contains(rest, "://") {
		return natsAddress{}, invalid
	}
	if login, host, found := strings.CutLast(rest, "@"); found {
		if user, password, ok := strings.Cut(login, ":"); ok {
			a.login = nats.UserInfo(percentDecoded(user), percentDecoded(password))
		} else {
			a.login = nats.Token(percentDecoded(user))
		}
		rest = host
	}
	u, err := url.Parse("//" + rest)
	if err != nil || u.Hostname() == "" {
		return natsAddress{}, invalid
	}
	a.host = u.Host
	if u.Port() == "" && !strings.HasPrefix(a.scheme, "ws") {
		a.host = net.JoinHostPort(u.Hostname(), strconv.Itoa(nats.DefaultPort))
	}
	return a, nil
}

// percentDecoded decodes a part of a URL. Text that is not validly encoded is returned unchanged.
func percentDecoded(s string) string {
	if decoded, err := url.PathUnescape(s); err == nil {
		return decoded
	}
	return s
}

// natsOptions returns the client library's options for one address.
func natsOptions(c smr.ServiceConfig, a natsAddress) (nats.Options, error) {
	o := nats.GetDefaultOptions()
	usesTLS := a.scheme == "tls" || a.scheme == "wss" || c.SkipVerify || c.CA != "" || c.Cert != ""
	if hasLogin := a.login != nil || c.User != ""; hasLogin && (!usesTLS || c.SkipVerify) && !mayLogInPlainly(c, a.host) {
		return o, fmt.Errorf("the credentials would go to %s without TLS that verifies the server", a)
	}
	o.Url, o.Name, o.AllowReconnect, o.Timeout = a.String(), "consbench", false, natsSilence
	options := []nats.Option{a.login}
	if c.SkipVerify {
		options = append(options, nats.Secure(&tls.Config{InsecureSkipVerify: true}))
	}
	if c.CA != "" {
		options = append(options, nats.RootCAs(c.CA))
	}
	if c.Cert != "" {
		options = append(options, nats.ClientCert(c.Cert, c.Key))
	}
	if c.User != "" && a.login == nil {
		options = append(options, nats.UserInfo(c.User, c.Password))
	}
	if c.Credentials != "" {
		login, err := natsCredentials(c.Credentials)
		if err != nil {
			return o, err
		}
		options = append(options, login)
	}
	for _, option := range options {
		if option == nil {
			continue
		}
		if err := option(&o); err != nil {
			return o, err
		}
	}
	return o, nil
}

// natsCredentials checks a credentials file. The library would send any other file to the server
// as if it were a JWT.
func natsCredentials(path string) (nats.Option, error) {
	var o nats.Options
	login := nats.UserCredentials(path)
	if err := login(&o); err != nil {
		return nil, fmt.Errorf("cannot read the credentials file: %w", err)
	}
	jwt, err := o.UserJWT()
	if err == nil {
		_, err = o.SignatureCB([]byte("check"))
	}
	if err != nil || !strings.HasPrefix(jwt, "eyJ") {
		return nil, fmt.Errorf("%s is not a NATS credentials file: it must contain a user JWT and an NKey seed", path)
	}
	return login, nil
}

// natsIdentity is what a server says about itself when a client connects.
type natsIdentity struct {
	name, version, cluster string
	jetStream              bool
}

// natsLink keeps a connection to one address open.
type natsLink struct {
	address natsAddress
	tried   chan struct{} // closed when the first attempt to connect has ended
	state   atomic.Pointer[natsLinkState]
}

// natsLinkState has either a connection or the reason why there is none.
type natsLinkState struct {
	conn   *natsConn
	err    error
	server natsIdentity // of the most recent connection; zero if there has been none
}

// newNATSLink returns a link that reconnects until ctx ends.
func newNATSLink(ctx context.Context, a natsAddress, o nats.Options) *natsLink {
	l := &natsLink{address: a, tried: make(chan struct{})}
	l.state.Store(&natsLinkState{err: fmt.Errorf("%v has not responded yet", a)})
	go l.maintain(ctx, o)
	return l
}

func (l *natsLink) maintain(ctx context.Context, o nats.Options) {
	tried := sync.OnceFunc(func() { close(l.tried) })
	defer tried()
	var server natsIdentity
	connected := false
	for ctx.Err() == nil {
		conn, err := l.dial(ctx, o, !connected)
		if err == nil {
			connected, o.TLSHandshakeFirst = true, conn.nc.Opts.TLSHandshakeFirst
			server = conn.identity(server)
			l.state.Store(&natsLinkState{conn: conn, server: server})
			tried()
			err = conn.watch()
		}
		pause := natsRedial
		if natsRejected(err) {
			err, pause = refused(err), natsRefusedPause
		}
		l.state.Store(&natsLinkState{err: fmt.Errorf("%v: %w", l.address, err), server: server})
		tried()
		async.Sleep(ctx, pause)
	}
}

// natsRejected reports whether an attempt to connect failed because of credentials, permissions,
// certificates or a reply that is too long.
func natsRejected(err error) bool {
	var certificate *tls.CertificateVerificationError
	return errors.Is(err, nats.ErrAuthorization) || errors.Is(err, nats.ErrAuthExpired) || errors.Is(err, nats.ErrAuthRevoked) ||
		errors.Is(err, nats.ErrPermissionViolation) || errors.Is(err, nats.ErrSecureConnWanted) || errors.As(err, &certificate) ||
		errors.Is(err, errNATSLongReply)
}

// ping returns nil if the server responds before ctx ends.
func (l *natsLink) ping(ctx context.Context) error {
	select {
	case <-l.tried:
	case <-ctx.Done():
	}
	state := l.state.Load()
	if state.conn == nil {
		return state.err
	}
	pong := make(chan error, 1)
	go func() { pong <- state.conn.nc.FlushTimeout(natsSilence) }()
	var err error
	select {
	case err = <-pong:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("%v did not respond: %w", l.address, err)
	}
	return nil
}

// natsConn is one connection. When it ends, all requests that it has not sent are discarded.
type natsConn struct {
	nc     *nats.Conn
	ctx    context.Context // ends with the connection, and its cause says why
	end    context.CancelCauseFunc
	inbox  string            // the prefix of the reply subjects
	queue  chan *natsRequest // the requests that send has not published yet
	heard  atomic.Bool       // the server has sent something since the last check
	serial atomic.Uint64
	peers  atomic.Pointer[[]string] // the addresses of the other servers, as this server advertises them

	mu      sync.Mutex
	pending map[string]*natsRequest // by reply subject
}

type natsRequest struct {
	ctx  context.Context
	msg  *nats.Msg
	done chan natsReply // has room for one reply

	// claimed is set by whichever comes first: send, which publishes the request, or the caller, which gives up.
	claimed atomic.Bool
}

type natsReply struct {
	msg *nats.Msg
	err error
}

func (r *natsRequest) finish(msg *nats.Msg, err error) {
	select {
	case r.done <- natsReply{msg, err}:
	default:
	}
}

// dialNATS connects to a server. If host is set, it finds out whether the server at that address
// expects the TLS handshake first.
func dialNATS(ctx context.Context, o nats.Options, host string) (*natsConn, error) {
	c := &natsConn{inbox: nats.NewInbox() + ".", queue: make(chan *natsRequest, natsQueue), pending: map[string]*natsRequest{}}
	c.ctx, c.end = context.WithCancelCause(ctx)
	dialer := &natsDialer{ctx: c.ctx, end: c.end, options: &o}
	o.CustomDialer, o.SkipHostLookup = dialer, true
	o.ClosedCB = func(*nats.Conn) { c.end(errNATSConnectionLost) }
	o.AsyncErrorCB = func(_ *nats.Conn, _ *nats.Subscription, err error) { c.denied(err) }
	o.DiscoveredServersCB = c.notePeers
	var err error
	if host != "" {
		o.TLSHandshakeFirst, err = dialer.awaitGreeting(host)
	}
	if err == nil {
		c.nc, err = o.Connect()
	}
	if err == nil {
		context.AfterFunc(c.ctx, c.nc.Close)
		_, err = c.nc.Subscribe(c.inbox+"*", c.receive)
	}
	if err == nil {
		// If the subscription is denied, the error arrives before the response to this ping.
		err = cmp.Or(c.nc.FlushTimeout(natsSilence), c.nc.LastError())
	}
	if err != nil {
		c.end(err)
		if dialer.err != nil { // the library reports only that no server is available
			err = dialer.err
		}
		if cause := context.Cause(c.ctx); errors.Is(cause, errNATSLongReply) {
			err = cause
		}
		return nil, err
	}
	c.notePeers(c.nc)
	go c.send()
	return c, nil
}

func (c *natsConn) notePeers(nc *nats.Conn) {
	peers := nc.DiscoveredServers()
	c.peers.Store(&peers)
}

// natsDialer opens sockets that are closed when ctx ends, even if the library is blocked on them.
type natsDialer struct {
	ctx     context.Context
	end     context.CancelCauseFunc
	options *nats.Options
	err     error
	open    net.Conn // if set, the next call of Dial uses it

	limited  *natsSocket // the result of Dial; nil for a WebSocket, whose frames the library limits
	host     string      // of that socket
	wasAsked bool        // see [natsDialer.SkipTLSHandshake]
}

// Dial implements [nats.CustomDialer].
func (d *natsDialer) Dial(network, address string) (net.Conn, error) {
	socket, err := d.dial(network, address)
	if err != nil || strings.HasPrefix(d.options.Url, "ws") {
		return socket, err
	}
	d.limited = &natsSocket{Conn: socket, fail: d.end}
	d.host, _, _ = net.SplitHostPort(address)
	return d.limited, nil
}

func (d *natsDialer) dial(network, address string) (net.Conn, error) {
	if open := d.open; open != nil {
		d.open = nil
		return open, nil
	}
	socket, err := (&net.Dialer{Timeout: natsSilence}).DialContext(d.ctx, network, address)
	if d.err = err; err != nil {
		return nil, err
	}
	context.AfterFunc(d.ctx, func() {
		if tcp, ok := socket.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0) // discards the requests that the kernel has not sent yet
		}
		_ = socket.Close()
	})
	return socket, nil
}

// identity describes the server. A server without a server_name uses its ID as its name, and the
// ID changes with every restart, so such a server keeps the name that it had before.
func (c *natsConn) identity(before natsIdentity) natsIdentity {
	id := natsIdentity{name: c.nc.ConnectedServerName(), version: c.nc.ConnectedServerVersion(), cluster: c.nc.ConnectedClusterName()}
	id.jetStream, _ = c.nc.ConnectedServerJetStream()
	if id.name == "" { // the connection has already ended
		return before
	}
	if id.name == c.nc.ConnectedServerId() && before.name != "" {
		id.name = before.name
	}
	return id
}

// watch waits until the connection ends, and ends it if the server stays silent. This limits the
// requests that can accumulate for a paused server, because a new connection carries no request
// until the server has responded.
func (c *natsConn) watch() error {
	go func() {
		for c.ctx.Err() == nil {
			if c.nc.FlushTimeout(natsSilence) == nil {
				c.heard.Store(true)
			}
			time.Sleep(natsPingEvery)
		}
	}()
	var silent time.Duration
	for range async.Ticks(c.ctx.Done(), natsPingEvery) {
		if silent += natsPingEvery; c.heard.Swap(false) {
			silent = 0
		}
		if silent >= natsSilence {
			c.end(fmt.Errorf("the server did not respond for %v", natsSilence))
		}
	}
	return context.Cause(c.ctx)
}

// request sends a message once and returns the reply.
func (c *natsConn) request(ctx context.Context, msg *nats.Msg) (*nats.Msg, error) {
	msg.Reply = c.inbox + strconv.FormatUint(c.serial.Add(1), 36)
	r := &natsRequest{ctx: ctx, msg: msg, done: make(chan natsReply, 1)}
	c.mu.Lock()
	c.pending[msg.Reply] = r
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		delete(c.pending, msg.Reply)
		c.mu.Unlock()
	}()
	select {
	case c.queue <- r: // the usual case, which need not lock the contexts
	default:
		select {
		case c.queue <- r:
		case <-ctx.Done():
		case <-c.ctx.Done():
		}
	}
	var err error
	select {
	case reply := <-r.done:
		return reply.msg, reply.err
	case <-ctx.Done():
		err = ctx.Err()
	case <-c.ctx.Done():
		err = context.Cause(c.ctx)
	}
	if !r.claimed.Swap(true) {
		err = notApplied(err)
	}
	return nil, err
}

// send publishes the queued requests. It is the only goroutine that a full socket blocks.
func (c *natsConn) send() {
	for {
		select {
		case <-c.ctx.Done():
			return
		case r := <-c.queue:
			if r.ctx.Err() != nil || r.claimed.Swap(true) {
				continue
			}
			if err := c.nc.PublishMsg(r.msg); errors.Is(err, nats.ErrMaxPayload) {
				r.finish(nil, fmt.Errorf("%w: %w: the server's max_payload is %d bytes", smr.ErrTooLarge, err, c.nc.MaxPayload()))
			} else if err != nil {
				r.finish(nil, err)
			}
		}
	}
}

func (c *natsConn) receive(m *nats.Msg) {
	c.heard.Store(true)
	c.mu.Lock()
	r := c.pending[m.Subject]
	c.mu.Unlock()
	switch {
	case r == nil:
	case len(m.Data) == 0 && m.Header.Get("Status") == "503":
		r.finish(nil, notApplied(nats.ErrNoResponders))
	default:
		r.finish(m, nil)
	}
}

// denied fails the requests that a permission error refers to. The server reports such an error
// outside of any reply, and identifies the request only by its subject.
func (c *natsConn) denied(err error) {
	if !errors.Is(err, nats.ErrPermissionViolation) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	_, subject, _ := strings.Cut(err.Error(), `Publish to "`)
	subject, _, _ = strings.Cut(subject, `"`)
	for _, r := range c.pending {
		if r.msg.Subject == subject {
			r.finish(nil, refused(err))
		}
	}
}
