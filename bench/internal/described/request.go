package described

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// The protocols of requests, as keys of the file.
const (
	byHTTP, byRedis, byCommand = "http", "redis", "command"
	byPostgres, byMySQL        = string(sqlclient.Postgres), string(sqlclient.MySQL)
)

// maxReply is the most bytes of a reply in any protocol. With HTTP, it applies to the body.
const maxReply = sqlclient.MaxReply

// request is a request of a description, for one node.
type request struct {
	origin   string // its place in the file
	protocol string
	words    []template           // the path and the body, the arguments for Redis, the statement, or the shell command
	finds    map[string]selectors // by their keys in the file
	section  string               // its key in the file, or step
	base64   bool                 // the value that it reads is encoded

	unexpanded *request    // the same with {env.NAME} for its value; nil if the description has none
	secrets    *secret.Set // those that its replies may repeat

	token     *token   // nil unless it is an HTTP request that needs one
	pool      *pool    // nil for a command
	port      string   // the name of the pool's port
	method    string   // only for HTTP
	head      httpHead // only for HTTP
	statement string   // only for SQL: with the markers of its parameters
	writable  string   // only for SQL: the query of sql.writable if that must precede the statement
	dir       string   // only for a command
	env       []string // only for a command
}

// errNotSent is wrapped by the error of a request that cannot have reached the server.
var errNotSent = errors.New("cannot connect")

// notSent returns the error of a request that err has prevented.
func notSent(err error) error {
	if errors.Is(err, errNotSent) {
		return err
	}
	return fmt.Errorf("%w: %w", errNotSent, err)
}

// call is one use of a request. It has the memory for the reply, so that the next call can reuse it.
type call struct {
	ctx      context.Context
	deadline time.Time // zero if only ctx limits the call
	operands Operands
	token    *string // the header with the token, or nil
	reply    reply
	body     []byte // holds the body of the reply
}

// ended returns why the call may not go on, or nil.
func (c *call) ended() error {
	if err := c.ctx.Err(); err != nil {
		return err
	}
	if !c.deadline.IsZero() && time.Until(c.deadline) <= 0 {
		return context.DeadlineExceeded
	}
	return nil
}

// send sends a request once, and waits for its reply. It leaves the outcome open.
func (r *request) send(c *call) Answer {
	a := Answer{request: r, operands: c.operands}
	if r.protocol == byCommand {
		a.reply, a.err = r.run(c.ctx, c.operands)
		return a
	}
	if r.token != nil {
		var err error
		if c.token, err = r.token.get(c); err != nil {
			a.err = notSent(err)
			return a
		}
	}
	for {
		conn, err := r.pool.acquire(c, &a)
		if err != nil {
			a.err = notSent(err)
			return a
		}
		reusable, err := conn.exchange(c, r)
		if reusable {
			r.pool.put(conn)
		} else {
			r.pool.discard(conn)
		}
		if errors.Is(err, errClosedWhileIdle) { // No byte was sent, so another connection does not repeat the request.
			a.FoundClosed = true
			continue
		}
		if a.err = err; err == nil {
			a.reply = &c.reply
		}
		return a
	}
}

// describe returns what the request sends, for an error message.
func (r *request) describe(o Operands) string {
	if r.unexpanded != nil {
		return r.unexpanded.describe(o)
	}
	if r.isSQL() {
		return r.describeStatement(o)
	}
	text := strings.Join(lists.Map(r.words, func(t template) string { return t.fill(o) }), " ")
	if r.protocol == byHTTP && r.pool.login.TLS != nil {
		return r.method + " https://" + r.pool.address + text
	}
	if r.protocol == byHTTP {
		return r.method + " http://" + r.pool.address + text
	}
	return text
}

// shellCommand returns the process for a request of the protocol [byCommand].
func (r *request) shellCommand(ctx context.Context, o Operands) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", r.words[0].fill(o))
	cmd.Dir, cmd.Env = r.dir, r.env
	cmd.Cancel = func() error { return child.KillGroup(cmd.Process) }
	cmd.WaitDelay = time.Second // A child may keep the output open.
	return cmd
}

// run runs a command. Its reply is its output.
func (r *request) run(ctx context.Context, o Operands) (*reply, error) {
	var stdout, stderr commandOutput
	cmd := r.shellCommand(ctx, o)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	exited, err := child.Start(cmd)
	if err != nil {
		return nil, err
	}
	<-exited
	if stdout.isCut {
		return nil, sqlclient.ErrLongReply
	}
	failed, output := !cmd.ProcessState.Success(), stdout.text
	if failed {
		output = append(output, stderr.text...)
	}
	return &reply{failed: failed, body: bytes.TrimSpace(output)}, ctx.Err()
}

// commandOutput keeps the first [maxReply] bytes that a command prints, and discards the rest.
type commandOutput struct {
	text  []byte
	isCut bool
}

func (o *commandOutput) Write(data []byte) (int, error) {
	kept := min(len(data), maxReply-len(o.text))
	o.text = append(o.text, data[:kept]...)
	o.isCut = o.isCut || kept < len(data)
	return len(data), nil
}
