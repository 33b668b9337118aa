package described

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gomodule/redigo/redis"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
)

// The protocols of requests, as keys of the file.
const (
	byHTTP, byRedis, byCommand = "http", "redis", "command"
	byPostgres, byMySQL        = string(sqlclient.Postgres), string(sqlclient.MySQL)
)

// request is a request of a description, for one node.
type request struct {
	origin   string // its place in the file
	protocol string
	words    []template           // the path and the body, the arguments for Redis, the statement, or the shell command
	finds    map[string]selectors // by their keys in the file
	section  string               // its key in the file, or step
	base64   bool                 // the value that it reads is encoded

	pool      *pool       // nil for a command
	port      string      // the name of the pool's port
	method    string      // only for HTTP
	header    http.Header // only for HTTP
	statement string      // only for SQL: with the markers of its parameters
	dir       string      // only for a command
	env       []string    // only for a command
}

// errNotSent is wrapped by the error of a request that cannot have reached the server.
var errNotSent = errors.New("cannot connect")

// send sends a request once, and waits for its reply. It leaves the outcome open.
func (r *request) send(ctx context.Context, o Operands) Answer {
	a := Answer{request: r, operands: o}
	if r.protocol == byCommand {
		a.reply, a.err = r.run(ctx, o)
		return a
	}
	conn, err := r.pool.acquire(ctx, &a)
	if err != nil {
		a.err = fmt.Errorf("%w: %w", errNotSent, err)
		return a
	}
	var reusable bool
	a.reply, reusable, a.err = conn.exchange(ctx, r, o)
	if reusable {
		r.pool.put(conn)
	} else {
		r.pool.discard(conn)
	}
	return a
}

// describe returns what the request sends, for an error message.
func (r *request) describe(o Operands) string {
	if r.isSQL() {
		return r.describeStatement(o)
	}
	text := strings.Join(lists.Map(r.words, func(t template) string { return t.fill(o) }), " ")
	if r.protocol == byHTTP {
		return r.method + " http://" + r.pool.address + text
	}
	return text
}

// run runs a command. Its reply is its output.
func (r *request) run(ctx context.Context, o Operands) (*reply, error) {
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", r.words[0].fill(o))
	cmd.Dir, cmd.Stdout, cmd.Stderr = r.dir, &stdout, &stderr
	cmd.Env = r.env
	cmd.Cancel = func() error { return child.KillGroup(cmd.Process) }
	cmd.WaitDelay = time.Second // A child may keep the output open.
	exited, err := child.Start(cmd)
	if err != nil {
		return nil, err
	}
	<-exited
	failed := !cmd.ProcessState.Success()
	if failed {
		stdout.Write(stderr.Bytes())
	}
	return &reply{failed: failed, body: bytes.TrimSpace(stdout.Bytes()), exitStatus: cmd.ProcessState.ExitCode()}, ctx.Err()
}

// A connection carries one request at a time. The pools of the client libraries are not used, because they repeat
// requests, and a repeated write can look like a violation of linearizability.
type connection interface {
	exchange(context.Context, *request, Operands) (r *reply, reusable bool, err error)
	Err() error // is not nil if the server has closed the connection
	Close() error
}

// pool keeps the idle connections to one port. It is safe for concurrent use.
type pool struct {
	protocol, address string
	login             sqlclient.Login   // only for SQL
	abandoned         abandonedSessions // only for SQL
	opened            atomic.Int32      // the connections that are idle or in use
	freed             chan struct{}     // wakes a request that waits for a connection

	mu        sync.Mutex
	idle      []connection
	limit     error     // with which the server last rejected a login because of its limit on connections
	nextLogin time.Time // when to try again after that
}

func newPool(protocol, address string, login sqlclient.Login) *pool {
	return &pool{protocol: protocol, address: address, login: login, freed: make(chan struct{}, 1)}
}

// loginPause is how long a pool makes do with its connections after the server has refused a further one.
const loginPause = time.Second

// acquire returns an idle or a new connection, and notes in a what has delayed that. If the server grants no further
// connection, it waits for one of those that are in use.
func (p *pool) acquire(ctx context.Context, a *Answer) (connection, error) {
	for {
		if conn := p.reuse(); conn != nil {
			return conn, nil
		}
		p.mu.Lock()
		limit, pause := p.limit, time.Until(p.nextLogin)
		p.mu.Unlock()
		if pause > 0 && p.opened.Load() > 0 {
			a.limit = limit
			select {
			case <-p.freed:
			case <-time.After(pause):
			case <-ctx.Done():
				return nil, limit
			}
			continue
		}
		began := time.Now()
		conn, err := p.open(ctx)
		if err == nil {
			a.Opening = time.Since(began)
		}
		if !exceedsConnections(err) {
			return conn, err
		}
		a.limit = err
		if p.opened.Load() == 0 {
			return nil, err
		}
	}
}

// wake tells a request that waits for a connection to look again.
func (p *pool) wake() {
	select {
	case p.freed <- struct{}{}:
	default:
	}
}

// dial opens a TCP connection. Tests replace it in order to simulate time.
var dial = new(net.Dialer).DialContext

// transport opens HTTP connections. Unlike the default one, it ignores the proxies in the environment.
var transport = &http.Transport{
	DisableCompression: true,
	DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		return dial(ctx, network, address)
	},
}

// reuse returns the idle connection that was used last and is still open, or nil.
func (p *pool) reuse() connection {
	for conn := p.take(); conn != nil; conn = p.take() {
		if conn.Err() == nil {
			return conn
		}
		p.discard(conn)
	}
	return nil
}

// open returns a new connection, which must be passed to put or discard.
func (p *pool) open(ctx context.Context) (connection, error) {
	conn, err := p.connect(ctx)
	if err == nil {
		p.opened.Add(1)
	} else if exceedsConnections(err) {
		err = p.abandoned.explain(err)
		p.mu.Lock()
		p.limit, p.nextLogin = err, time.Now().Add(loginPause)
		p.mu.Unlock()
	}
	return conn, err
}

func (p *pool) connect(ctx context.Context) (connection, error) {
	if p.protocol == byHTTP {
		conn, err := transport.NewClientConn(ctx, "http", p.address)
		return httpConnection{conn}, err
	}
	socket, err := dial(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	if p.protocol == byRedis {
		return redisConnection{redis.NewConn(socket, 0, 0), socket}, nil
	}
	conn, err := sqlclient.Open(ctx, sqlclient.Protocol(p.protocol), socket, &p.login)
	return sqlConnection{conn, socket}, err
}

// knock returns an error unless the port accepts a connection. It closes that connection, because some servers wait
// for the first bytes of one before they accept the next.
func (p *pool) knock(ctx context.Context) error {
	conn, err := dial(ctx, "tcp", p.address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// take removes an idle connection, or returns nil.
func (p *pool) take() (conn connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		conn, p.idle = p.idle[last], p.idle[:last]
	}
	return conn
}

// close closes the idle connections.
func (p *pool) close() {
	for conn := p.take(); conn != nil; conn = p.take() {
		p.discard(conn)
	}
}

// discard closes a connection that is not idle.
func (p *pool) discard(conn connection) {
	conn.Close()
	p.opened.Add(-1)
	p.wake()
}

func (p *pool) put(conn connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, conn)
	p.wake()
}

// maxReply is the number of bytes that are read of an HTTP reply. It has room for several of the largest values.
const maxReply = 16 << 20

// httpConnection follows no redirects, so that requests go only to the ports that consbench has assigned.
type httpConnection struct{ *http.ClientConn }

func (c httpConnection) exchange(ctx context.Context, r *request, o Operands) (*reply, bool, error) {
	url := "http://" + r.pool.address + r.words[0].fill(o)
	sent, err := http.NewRequestWithContext(ctx, r.method, url, strings.NewReader(r.words[1].fill(o)))
	if err != nil {
		return nil, true, err
	}
	sent.Header = r.header
	sent.Host = cmp.Or(r.header.Get("Host"), sent.Host) // Package http takes this header only from the field.
	received, err := c.RoundTrip(sent)
	if err != nil {
		return nil, false, err
	}
	defer received.Body.Close()
	body, err := io.ReadAll(http.MaxBytesReader(nil, received.Body, maxReply))
	if err != nil {
		return nil, false, err
	}
	status := received.StatusCode
	answer := &reply{status: status, failed: status/100 != 2, empty: status == http.StatusNotFound, body: bytes.TrimSpace(body)}
	return answer, !received.Close, nil
}

type redisConnection struct {
	redis.Conn
	socket net.Conn
}

// Err looks at the socket, because nothing reads from it between requests. A write on a connection that the server has
// closed would have an unknown outcome.
func (c redisConnection) Err() error {
	if hasInput(c.socket) {
		return net.ErrClosed
	}
	return c.Conn.Err()
}

func (c redisConnection) exchange(ctx context.Context, r *request, o Operands) (*reply, bool, error) {
	arguments := lists.Map(r.words[1:], func(t template) any { return t.fill(o) })
	value, err := redis.DoContext(c.Conn, ctx, r.words[0].fill(o), arguments...)
	if refusal, ok := errors.AsType[redis.Error](err); ok {
		return &reply{failed: true, body: []byte(refusal)}, true, nil
	}
	if err != nil {
		return nil, false, err
	}
	return &reply{empty: value == nil, body: bytes.TrimSpace(appendLines(nil, value))}, true, nil
}

// appendLines appends a Redis reply as text, with one line for each item of an array.
func appendLines(text []byte, value any) []byte {
	switch value := value.(type) {
	case nil:
	case []byte:
		text = append(text, value...)
	case []any:
		for _, item := range value {
			text = appendLines(text, item)
		}
		return text
	default:
		text = fmt.Append(text, value)
	}
	return append(text, '\n')
}
