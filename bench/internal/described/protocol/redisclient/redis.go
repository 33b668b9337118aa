// Package redisclient is the client protocol of Redis, RESP2.
package redisclient

import (
	"bufio"
	"bytes"
	"context"
	"regexp"
	"strconv"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
)

// Protocol is RESP2. Its messages are [protocol.Words].
var Protocol = &protocol.Protocol{
	Key: "redis", Title: "the Redis protocol",
	Schema: map[string]string{
		"redis": `{"description": "A Redis command, as words or as a list of arguments.", ` + protocol.WordsSchema + `}`,
	},
	Compile: compile, Connect: connect,
	DefaultPort: "6379", BareLoginIsPassword: true,
	Greeting: "PING\r\n", FirstBytes: "+-",
	HasLogin: true, HasDatabases: true, NamesShards: true,
}

const endOfLine = "\r\n"

func compile(s protocol.Source) protocol.Message { return protocol.CompileWords(s.Values["redis"]) }

// Command returns a message without operands.
func Command(words ...string) protocol.Words {
	return lists.Map(words, func(word string) protocol.Template { return protocol.Template{Tail: word} })
}

// session writes commands from their templates, and reads the replies.
type session struct {
	*protocol.Socket
	replies           reader
	command, argument []byte // buffers
}

// wrongLogin matches the replies to AUTH and SELECT that point to a wrong login, also in the words of Redis 5.
var wrongLogin = regexp.MustCompile(`^(?:WRONGPASS|NOPERM|ERR (?:AUTH |Client sent AUTH|invalid password|wrong number|` +
	`DB index|invalid DB index|value is not an integer|SELECT is not allowed))`)

// connect sends AUTH if there is a login, and SELECT unless the database is the default one.
func connect(ctx context.Context, s *protocol.Socket, login *protocol.Login) (protocol.Session, error) {
	conn := &session{Socket: s, replies: reader{in: bufio.NewReader(s)}}
	var commands []protocol.Words
	if login.User != "" {
		commands = append(commands, Command("AUTH", login.User, login.Password))
	} else if login.Password != "" { // It is that of the default user.
		commands = append(commands, Command("AUTH", login.Password))
	}
	if login.Database != "" && login.Database != "0" {
		commands = append(commands, Command("SELECT", login.Database))
	}
	for _, words := range commands {
		c := &protocol.Call{Context: ctx}
		if _, err := conn.Exchange(c, words); err != nil {
			return nil, err
		}
		if c.Reply.Failed {
			cause := c.Reply.Cause
			cause.WrongLogin = wrongLogin.Match(c.Reply.Body)
			return nil, &protocol.ServerError{Text: "authentication failed with " + string(c.Reply.Body), Cause: cause}
		}
	}
	return conn, nil
}

// forbidden matches the errors of a command that the user may not run, also within a script.
var forbidden = regexp.MustCompile(`^NOPERM|The user executing the script can|ACL failure in script`)

func (conn *session) Exchange(c *protocol.Call, m protocol.Message) (reusable bool, err error) {
	if err := conn.Send(conn.encode(m.(protocol.Words), c.Operands)); err != nil {
		return false, err
	}
	if c.Reply, err = conn.replies.read(c.Buffer[:0]); err != nil {
		return false, err
	}
	c.Buffer, c.Reply.Body = c.Reply.Body, bytes.TrimSpace(c.Reply.Body)
	if c.Reply.Empty {
		c.Reply.Summary = "(nil)"
	}
	if c.Reply.Failed {
		hasCode := func(code string) bool { return bytes.HasPrefix(c.Reply.Body, []byte(code)) }
		c.Reply.Cause = protocol.Cause{
			NeedsLogin: hasCode("NOAUTH"), Forbidden: forbidden.Match(c.Reply.Body), OtherShard: hasCode("MOVED "),
			TooManyConnections: hasCode("ERR max number of clients"),
		}
	}
	// A full server sends that error without reading the request, and closes the connection.
	c.Reply.NoEffect = c.Reply.Cause.TooManyConnections
	return !c.Reply.Cause.TooManyConnections, nil
}

// encode returns a command as an array of bulk strings. It is valid until the next call.
func (conn *session) encode(words protocol.Words, o protocol.Operands) []byte {
	command, argument := appendLength(conn.command, '*', len(words)), conn.argument
	for i := range words {
		argument = words[i].AppendTo(argument[:0], o)
		command = appendLength(command, '$', len(argument))
		command = append(command, argument...)
		command = append(command, endOfLine...)
	}
	conn.command, conn.argument = protocol.Recycle(command), protocol.Recycle(argument)
	return command
}

// appendLength appends the line that begins an array or a bulk string.
func appendLength(b []byte, kind byte, length int) []byte {
	b = append(b, kind)
	b = strconv.AppendInt(b, int64(length), 10)
	return append(b, endOfLine...)
}
