package control

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// Message is a request, a response or a notification. Its encoding is little endian:
//
//	0      4    8      9
//	+------+----+------+---- - -
//	| size | id | kind | body
//	+------+----+------+---- - -
//
// size is the number of bytes that follow it. A response has the ID of its request. A notification,
// which gets no response, has the ID 0.
type Message struct {
	ID   uint32
	Kind Kind
	Body []byte
}

// Kind is the type of a message.
type Kind uint8

const (
	Done   Kind = iota + 1 // the response to a successful request
	Failed                 // the response to a failed request; the body is the error message
	Exited                 // the process exited unexpectedly; the body is an Exit

	// Requests to a host.
	hello // the first message on a network connection; the body is a Hello
	Start // start a process, which receives this message and responds to it
	Kill  // kill the process; the response is an Exit
	End   // stop the process by closing its input; the response is an Exit
	Clock // read the host's clock; the response is the value of Now
	At    // execute the request in the body at a given time; see [Conn.At]

	heartbeat // from a host or a process; see [SilenceLimit]

	Own Kind = 16 // the first kind that a run and its processes may define
)

// MaxMessage bounds the size of a message.
const MaxMessage = 1 << 30

// ErrMessage is wrapped by errors about malformed messages.
var ErrMessage = errors.New("malformed control message")

// Answer returns the response to the request id: Failed if err is not nil, and otherwise Done with
// body.
func Answer(id uint32, body []byte, err error) Message {
	if err != nil {
		return Message{id, Failed, []byte(err.Error())}
	}
	return Message{id, Done, body}
}

// Encode returns the body of a message: nothing for nil, a byte slice as it is, and anything else as JSON.
func Encode(v any) []byte {
	if body, ok := v.([]byte); ok || v == nil {
		return body
	}
	body, err := json.Marshal(v)
	if err != nil {
		panic(err) // our own types always marshal
	}
	return body
}

const (
	headerSize = 9
	counted    = headerSize - 4 // bytes of the header that size counts
)

// Begin appends a message header to dst. The caller appends the body and then calls Finish.
func Begin(dst []byte, id uint32, kind Kind) []byte {
	dst = append(dst, 0, 0, 0, 0)
	dst = binary.LittleEndian.AppendUint32(dst, id)
	return append(dst, byte(kind))
}

// Finish sets the size in the header of msg, which must hold exactly one message.
func Finish(msg []byte) []byte {
	binary.LittleEndian.PutUint32(msg, uint32(len(msg)-headerSize+counted))
	return msg
}

// Write writes a message in one call.
func Write(w io.Writer, m Message) error {
	b := Begin(make([]byte, 0, headerSize+len(m.Body)), m.ID, m.Kind)
	_, err := w.Write(Finish(append(b, m.Body...)))
	return err
}

// firstRead is the most that Read allocates for a body before any of it has arrived.
const firstRead = 1 << 20

// Read reads one message, and may reuse buf for its body. It returns io.EOF only between messages. It
// allocates memory as data arrives, so a corrupt size cannot exhaust it.
func Read(r io.Reader, buf []byte) (Message, error) { return readUpTo(r, buf, MaxMessage) }

func readUpTo(r io.Reader, buf []byte, most int) (m Message, err error) {
	var head [headerSize]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return m, err
	}
	size := int(binary.LittleEndian.Uint32(head[:])) - counted
	m.ID, m.Kind = binary.LittleEndian.Uint32(head[4:]), Kind(head[8])
	if size < 0 || size > most || m.Kind == 0 {
		return m, fmt.Errorf("%w: invalid header (kind %d, %d bytes)", ErrMessage, m.Kind, size)
	}
	body := buf[:0]
	for len(body) < size {
		n := min(size, max(2*len(body), firstRead))
		body = slices.Grow(body, n-len(body))
		got, err := io.ReadFull(r, body[len(body):n])
		if body = body[:len(body)+got]; err == io.EOF || err == io.ErrUnexpectedEOF {
			return m, fmt.Errorf("%w: received only %d of %d bytes: %w", ErrMessage, len(body), size, io.ErrUnexpectedEOF)
		} else if err != nil {
			return m, err
		}
	}
	m.Body = body
	return m, nil
}

// receive calls handle for each message from r except heartbeats, and returns the first error of
// either. The body of a notification is valid only during the call.
func receive(r io.Reader, handle func(Message) error) error {
	r = bufio.NewReaderSize(r, 64<<10)
	var buf []byte
	for {
		m, err := Read(r, buf)
		if err == nil && m.Kind != heartbeat {
			err = handle(m)
		}
		if err != nil {
			return err
		}
		buf = m.Body
		if m.ID != 0 {
			buf = nil // handle may keep the body of a request or a response
		}
	}
}
