package redisclient

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// errNotRedis is the error of a reply that does not follow the protocol RESP2.
var errNotRedis = errors.New("the reply is not in the Redis protocol")

// reader parses replies of at most [protocol.MaxReply] bytes. The usual libraries allocate whatever length a server
// announces.
type reader struct {
	in   *bufio.Reader
	room int // the bytes that the current reply may still have
}

// read returns the next reply. Its body uses the memory of text, and has one line for each item of an array.
func (r *reader) read(text []byte) (answer protocol.Reply, err error) {
	r.room = protocol.MaxReply
	for unread, isFirst := 1, true; unread > 0; unread, isFirst = unread-1, false {
		var kind byte
		start := len(text)
		if kind, text, err = r.appendLine(text); err != nil {
			return protocol.Reply{}, err
		}
		length := 0
		if kind == '*' || kind == '$' {
			if length, err = r.parseLength(text[start:]); err != nil {
				return protocol.Reply{}, err
			}
			text = text[:start]
		}
		isNull := length < 0
		if isFirst {
			answer.Failed, answer.Empty = kind == '-', isNull
		}
		switch {
		case isNull:
		case kind == '*':
			unread += length
			if unread > r.room {
				return protocol.Reply{}, protocol.ErrLongReply
			}
			continue
		case kind == '$':
			if text, err = r.appendBulk(text, length); err != nil {
				return protocol.Reply{}, err
			}
		}
		text = append(text, '\n')
	}
	answer.Body = text
	return answer, nil
}

// appendLine appends a line without its end and without its first byte, which is the kind of an item.
func (r *reader) appendLine(text []byte) (kind byte, _ []byte, err error) {
	if kind, err = r.in.ReadByte(); err != nil {
		return 0, nil, err
	}
	switch kind {
	case '+', '-', ':', '$', '*':
		r.room--
	default:
		return 0, nil, errNotRedis
	}
	start := len(text)
	for {
		part, err := r.in.ReadSlice('\n')
		if r.room -= len(part); r.room < 0 {
			return 0, nil, protocol.ErrLongReply
		}
		text = append(text, part...)
		if err == nil {
			text, err = cutEndOfLine(text, start)
			return kind, text, err
		}
		if err != bufio.ErrBufferFull {
			return 0, nil, err
		}
	}
}

// parseLength returns the length of an array or of a bulk string, which is -1 for null.
func (r *reader) parseLength(digits []byte) (int, error) {
	length, err := strconv.Atoi(string(digits))
	switch {
	case length > r.room: // A number that is out of range gives the largest one.
		return 0, protocol.ErrLongReply
	case err != nil || length < -1:
		return 0, errNotRedis
	}
	return length, nil
}

// appendBulk appends the contents of a bulk string.
func (r *reader) appendBulk(text []byte, length int) ([]byte, error) {
	start, size := len(text), length+len(endOfLine)
	r.room -= size
	text = slices.Grow(text, size)[:start+size]
	if _, err := io.ReadFull(r.in, text[start:]); err != nil {
		return nil, err
	}
	return cutEndOfLine(text, start)
}

// cutEndOfLine removes the end of the line that begins at start.
func cutEndOfLine(text []byte, start int) ([]byte, error) {
	if !bytes.HasSuffix(text[start:], []byte(endOfLine)) {
		return nil, errNotRedis
	}
	return text[:len(text)-len(endOfLine)], nil
}
