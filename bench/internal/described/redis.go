package described

import (
	"bufio"
	"bytes"
	"context"
	"regexp"
	"strconv"
)

// redisConnection writes commands from their templates, and reads the replies.
type redisConnection struct {
	*socket
	replies           redisReader
	command, argument []byte // buffers
}

func newRedisConnection(s *socket) *redisConnection {
	return &redisConnection{socket: s, replies: redisReader{in: bufio.NewReader(s)}}
}

func (conn *redisConnection) exchange(c *call, r *request) (reusable bool, err error) {
	conn.begin(c)
	if err := conn.send(conn.encode(r, c.operands)); err != nil {
		return false, conn.failed(c, err)
	}
	if c.reply, err = conn.replies.read(c.body[:0]); err != nil {
		return false, conn.failed(c, err)
	}
	c.body, c.reply.body = c.reply.body, bytes.TrimSpace(c.reply.body)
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
