package sqlclient

import (
	"fmt"
	"net"
	"sync/atomic"
	"unsafe"
)

// MaxReply is the most bytes of a reply. It has room for several of the largest values.
const MaxReply = 16 << 20

// ErrLongReply is the error of a reply that exceeds [MaxReply], or announces that it will.
var ErrLongReply = fmt.Errorf("the reply exceeds %d MiB", MaxReply>>20)

// limitedSocket fails when the server has sent more than [MaxReply] bytes since the last write.
type limitedSocket struct {
	net.Conn
	received atomic.Int64 // pgx may read in another goroutine while it writes
}

func (s *limitedSocket) Write(data []byte) (int, error) {
	s.received.Store(0)
	return s.Conn.Write(data)
}

func (s *limitedSocket) Read(data []byte) (int, error) {
	n, err := s.Conn.Read(data)
	if s.received.Add(int64(n)) > MaxReply {
		return 0, ErrLongReply
	}
	return n, err
}

// addRow appends a row to the result. It limits the number of values, because a NULL takes far more memory in a row than
// in the reply.
func (r *Result) addRow(row [][]byte) error {
	const bytesPerSlice = int(unsafe.Sizeof(row))
	if r.overhead += (len(row) + 1) * bytesPerSlice; r.overhead > MaxReply {
		return ErrLongReply
	}
	r.Rows = append(r.Rows, row)
	return nil
}
