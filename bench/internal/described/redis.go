package described

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"time"

	"github.com/gomodule/redigo/redis"
)

// redisConnection writes commands from their templates, and lets the library parse the replies.
type redisConnection struct {
	*socket
	replies           redis.Conn
	command, argument []byte // buffers
}

func newRedisConnection(s *socket) *redisConnection {
	return &redisConnection{socket: s, replies: redis.NewConn(keepsDeadline{s}, 0, 0)}
}

// keepsDeadline is a connection whose deadline the library cannot remove, which it would do before each reply.
type keepsDeadline struct{ net.Conn }

func (keepsDeadline) SetReadDeadline(time.Time) error { return nil }

func (conn *redisConnection) exchange(c *call, r *request) (reusable bool, err error) {
	conn.begin(c)
	if err := conn.send(conn.encode(r, c.operands)); err != nil {
		return false, conn.failed(c, err)
	}
	value, err := conn.replies.Receive()
	if refusal, ok := errors.AsType[redis.Error](err); ok {
		c.reply = reply{failed: true, body: []byte(refusal)}
		return conn.hasSentAll(), nil
	}
	if err != nil {
		return false, conn.failed(c, err)
	}
	c.body = appendLines(c.body[:0], value)
	c.reply = reply{empty: value == nil, body: bytes.TrimSpace(c.body)}
	return conn.hasSentAll(), nil
}

// redisRejection matches the replies to AUTH that point to a wrong login, also in the words of Redis 5.
var redisRejection = regexp.MustCompile(`^(?:WRONGPASS|ERR AUTH |ERR Client sent AUTH|ERR invalid password|ERR wrong number)`)

// authenticate sends AUTH. Without a user, the password is that of the default user.
func (conn *redisConnection) authenticate(ctx context.Context, user, password string) error {
	auth := &request{words: []template{{tail: "AUTH"}, {tail: user}, {tail: password}}}
	if user == "" {
		auth.words = []template{{tail: "AUTH"}, {tail: password}}
	}
	c := &call{ctx: ctx}
	if _, err := conn.exchange(c, auth); err != nil {
		return err
	}
	if c.reply.failed {
		return &loginError{reply: string(c.reply.body), isRejection: redisRejection.Match(c.reply.body)}
	}
	conn.wasIdle = false // A server that closes each connection after AUTH must not cause an endless series of logins.
	return nil
}

// encode returns a command as an array of bulk strings. It is valid until the next call.
func (conn *redisConnection) encode(r *request, o Operands) []byte {
	command, argument := appendLength(conn.command, '*', len(r.words)), conn.argument
	for i := range r.words {
		argument = r.words[i].appendTo(argument[:0], o)
		command = appendLength(command, '$', len(argument))
		command = append(command, argument...)
		command = append(command, endOfLine...)
	}
	conn.command, conn.argument = Recycle(command), Recycle(argument)
	return command
}

// appendLength appends the line that begins an array or a bulk string.
func appendLength(b []byte, kind byte, length int) []byte {
	b = append(b, kind)
	b = strconv.AppendInt(b, int64(length), 10)
	return append(b, endOfLine...)
}

// appendLines appends a Redis reply as text, with one line for each item of an array.
func appendLines(text []byte, value any) []byte {
	switch value := value.(type) {
	case nil:
	case []byte:
		text = append(text, value...)
	case string:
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
