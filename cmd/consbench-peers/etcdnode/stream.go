package etcdnode

import (
	"bufio"
	"encoding/binary"
	"io"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// A stream has each message behind its length.
const (
	lengthSize = 4         // bytes
	writeAt    = 256 << 10 // bytes that are written without waiting for more
	readBuffer = 32 << 10  // bytes; what is larger is read past the buffer, with one copy less
)

// encoder writes streams.
type encoder struct{ buf []byte }

// write writes the messages, and clears them. A backlog goes in pieces: growing a buffer for all of it takes
// so long that the next backlog is larger, and the peer never catches up.
func (e *encoder) write(w io.Writer, messages []pb.Message) error {
	for len(messages) > 0 {
		for e.buf = e.buf[:0]; len(messages) > 0 && len(e.buf) < writeAt; messages = messages[1:] {
			n, at := messages[0].Size(), len(e.buf)+lengthSize
			e.buf = slices.Grow(binary.LittleEndian.AppendUint32(e.buf, uint32(n)), n)[:at+n]
			if _, err := messages[0].MarshalToSizedBuffer(e.buf[at:]); err != nil {
				return err
			}
			messages[0] = pb.Message{}
		}
		if _, err := w.Write(e.buf); err != nil {
			return err
		}
	}
	return nil
}

// decode reads a stream up to its end or its first error. It delivers all whole messages before it reads
// on, in a slice that it uses again.
func decode(stream io.Reader, deliver func([]pb.Message)) {
	r := bufio.NewReaderSize(stream, readBuffer)
	var length [lengthSize]byte
	var buf []byte
	var come []pb.Message
	fill := func(b []byte) bool {
		if len(come) > 0 && r.Buffered() < len(b) {
			deliver(come)
			clear(come)
			come = come[:0]
		}
		_, err := io.ReadFull(r, b)
		return err == nil
	}
	for fill(length[:]) {
		n := int(binary.LittleEndian.Uint32(length[:]))
		buf = slices.Grow(buf[:0], n)[:n]
		var m pb.Message
		if !fill(buf) || m.Unmarshal(buf) != nil {
			return
		}
		come = append(come, m)
	}
}
