package described

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/secret"
)

// request is a request of a description, for one node.
type request struct {
	origin   string             // its place in the file
	protocol *protocol.Protocol // nil after a mistake
	message  protocol.Message
	operands []string             // the names of those that it contains
	finds    map[string]selectors // by their keys in the file
	section  string               // its key in the file, or step
	base64   bool                 // the value that it reads is encoded

	unexpanded *request    // the same with {env.NAME} for its value; nil if the description has none
	secrets    *secret.Set // those that its replies may repeat

	token          *token // nil unless it needs one
	hasCredentials bool   // its message has some
	pool           *pool  // nil for a command
	port           string // the name of the pool's port
}

func (r *request) isCommand() bool { return r.protocol == shell }
func (r *request) isSQL() bool     { return r.protocol != nil && r.protocol.IsSQL }

// isOfClients reports whether the request reads or writes keys.
func (r *request) isOfClients() bool {
	return r.section == "write" || r.section == "read" || r.section == "cas" || r.section == readMany
}

// alone returns a copy of the request that opens connections of its own. The caller closes its pool.
func (r *request) alone() *request {
	copied := *r
	copied.pool = newPool(r.protocol, r.pool.address, r.pool.login)
	copied.pool.logins = r.pool.logins
	return &copied
}

// send sends a request once, and waits for its reply. It leaves the outcome open.
func (r *request) send(c *protocol.Call) Answer {
	a := Answer{request: r, operands: c.Operands}
	if r.isCommand() {
		a.reply, a.err = r.run(c.Context, c.Operands)
		return a
	}
	if r.token != nil {
		var err error
		if c.Token, err = r.token.get(c); err != nil {
			a.err = protocol.NotSent(err)
			return a
		}
	}
	for {
		conn, err := r.pool.acquire(c, &a)
		if err != nil {
			a.err = protocol.NotSent(err)
			return a
		}
		reusable, err := conn.Exchange(c, r.message)
		if reusable {
			a.conn = conn
			r.pool.put(conn)
		} else {
			r.pool.discard(conn)
		}
		if errors.Is(err, protocol.ErrClosedWhileIdle) { // No byte was sent, so another connection does not repeat the request.
			a.FoundClosed = true
			continue
		}
		a.lostConnection = !reusable
		if a.err = err; err == nil {
			a.reply = &c.Reply
			r.review(c)
		} else if c.Ended() != nil && !errors.Is(err, protocol.ErrNotSent) {
			r.pool.abandoned.add()
		}
		return a
	}
}

// review corrects [protocol.Reply.NoEffect] with what only the description knows.
func (r *request) review(c *protocol.Call) {
	if c.Reply.NoEffect && r.finds["unknown"].match(&c.Reply) {
		c.Reply.NoEffect = false
	}
	if r.token != nil {
		r.token.check(c.Token, &c.Reply)
	}
}

// describe returns what the request sends, for an error message.
func (r *request) describe(o Operands) string {
	if r.unexpanded != nil {
		return r.unexpanded.describe(o)
	}
	return r.message.Describe(o)
}

// shellCommand is the message of a request that runs a command.
type shellCommand struct {
	text protocol.Template
	dir  string
	env  []string
}

func (c *shellCommand) Describe(o Operands) string { return c.text.Fill(o) }

// process returns the process of a request that runs a command.
func (r *request) process(ctx context.Context, o Operands) *exec.Cmd {
	c := r.message.(*shellCommand)
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", c.text.Fill(o))
	cmd.Dir, cmd.Env = c.dir, c.env
	cmd.Cancel = func() error { return child.KillGroup(cmd.Process) }
	cmd.WaitDelay = time.Second // A child may keep the output open.
	return cmd
}

// run runs a command. Its reply is its output.
func (r *request) run(ctx context.Context, o Operands) (*protocol.Reply, error) {
	var stdout, stderr commandOutput
	cmd := r.process(ctx, o)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	exited, err := child.Start(cmd)
	if err != nil {
		return nil, err
	}
	<-exited
	if stdout.isCut {
		return nil, protocol.ErrLongReply
	}
	failed, output := !cmd.ProcessState.Success(), stdout.text
	if failed {
		output = append(output, stderr.text...)
	}
	return &protocol.Reply{Failed: failed, Body: bytes.TrimSpace(output)}, ctx.Err()
}

// commandOutput keeps the first [protocol.MaxReply] bytes that a command prints, and discards the rest.
type commandOutput struct {
	text  []byte
	isCut bool
}

func (o *commandOutput) Write(data []byte) (int, error) {
	kept := min(len(data), protocol.MaxReply-len(o.text))
	o.text = append(o.text, data[:kept]...)
	o.isCut = o.isCut || kept < len(data)
	return len(data), nil
}
