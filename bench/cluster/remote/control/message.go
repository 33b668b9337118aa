package control

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

// Message is what is said over a connection, little endian:
//
//	0      4    8      9
//	+------+----+------+---- - -
//	| size | id | kind | body
//	+------+----+------+---- - -
//
// size counts what follows it. An answer has the ID of its question. What answers nothing, and wants
// no answer, has the ID 0.
type Message struct {
	ID   uint32
	Kind Kind
	Body []byte
}

// Kind is what a message is about.
type Kind uint8

const (
	Done   Kind = iota + 1 // the answer to a question
	Failed                 // a question that was not, or not fully, complied with; the body says why
	Exited                 // the process has ended by itself; an Exit

	// To a host.
	hello // the first message over a network; a Hello
	Start // start a process; it is given this message, and answers it
	Kill  // kill the process; answered by an Exit when it is gone
	End   // end the process by ending its input; answered likewise
	Clock // what time is it? answered by Now
	At    // comply with the message in the body at an instant; see [Conn.At]

	heartbeat // from a host or a process; see [SilenceLimit]

	Own Kind = 16 // from here on, a run and its processes name their own
)

// MaxMessage bounds the size of a message.
const MaxMessage = 1 << 30

// ErrMessage is wrapped by errors about bytes that are no message.
var ErrMessage = errors.New("malformed control message")

// Answer is what a question with this ID is answered: the body, or why there is none.
func Answer(id uint32, body []byte, err error) Message {
	if err != nil {
		return Message{id, Failed, []byte(err.Error())}
	}
	return Message{id, Done, body}
}

const (
	headerSize = 9
	counted    = headerSize - 4 // bytes of the header that size counts
)

// Begin appends the head of a message to dst; its body follows, and then Finish.
func Begin(dst []byte, id uint32, kind Kind) []byte {
	dst = append(dst, 0, 0, 0, 0)
	dst = binary.LittleEndian.AppendUint32(dst, id)
	return append(dst, byte(kind))
}

// Finish completes the message that msg is.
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

// firstRead is how much memory the size of a message is trusted with at first.
const firstRead = 1 << 20

// Read reads one message; its body may be in buf. It returns io.EOF only between two messages, and
// takes memory as bytes come, not as a damaged size claims.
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
