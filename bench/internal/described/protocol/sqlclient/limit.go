package sqlclient

import (
	"net"
	"sync/atomic"
	"unsafe"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// Limit returns a socket that limits the size of each reply.
func Limit(socket net.Conn) net.Conn { return &limitedSocket{Conn: socket} }

// limitedSocket fails when the server has sent more than [protocol.MaxReply] bytes since the last write.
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
	if s.received.Add(int64(n)) > protocol.MaxReply {
		return 0, protocol.ErrLongReply
	}
	return n, err
}

// AddRow appends a row to the result. It limits the number of values, because a NULL takes far more memory in a row than
// in the reply.
func (r *Result) AddRow(row [][]byte) error {
	const bytesPerSlice = int(unsafe.Sizeof(row))
	if r.overhead += (len(row) + 1) * bytesPerSlice; r.overhead > protocol.MaxReply {
		return protocol.ErrLongReply
	}
	r.Rows = append(r.Rows, row)
	return nil
}
