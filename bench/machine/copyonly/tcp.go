package copyonly

import (
	"encoding/binary"
	"io"
	"net"

	"github.com/consbench/consbench/netsim/tcp"
)

const answerSize = 8 // bytes

// loopback makes a connection.
func loopback() (out, in *net.TCPConn, err error) {
	listener, err := tcp.Listen("127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer listener.Close()
	dialed, err := tcp.Dialer(0).Dial("tcp", listener.Addr().String())
	if err != nil {
		return nil, nil, err
	}
	accepted, err := listener.Accept()
	if err != nil {
		dialed.Close()
		return nil, nil, err
	}
	return dialed.(*net.TCPConn), accepted.(*net.TCPConn), nil
}

// connect puts a loopback socket between the leader and r. A message is how many commands
// follow, how many are committed, and the commands; the answer is how many r has.
func (r *replica) connect() error {
	out, in, err := loopback()
	if err != nil {
		return err
	}
	r.conns = []net.Conn{out, in}
	leader := r.replicas[0]
	r.running.Go(func() {
		var answer [answerSize]byte
		for {
			if _, err := io.ReadFull(out, answer[:]); err != nil {
				r.stop(err)
				return
			}
			leader.ring()
		}
	})
	r.running.Go(func() {
		for {
			if err := r.read(in); err != nil {
				r.stop(err)
				return
			}
			r.clients.ring()
		}
	})
	return nil
}

// read takes one message.
func (r *replica) read(conn io.ReadWriter) error {
	var head [16]byte
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return err
	}
	from := r.written.Load()
	to := from + binary.LittleEndian.Uint64(head[:])
	if to > from {
		if err := r.spans(from, to, func(_ int64, b []byte) error { _, err := io.ReadFull(conn, b); return err }); err != nil {
			return err
		}
		r.wrote(to)
		if _, err := conn.Write(binary.LittleEndian.AppendUint64(head[:0], to)); err != nil {
			return err
		}
	}
	r.apply(min(binary.LittleEndian.Uint64(head[8:]), to))
	return nil
}

// message carries the commands in [from, to).
func (r *replica) message(from, to, commit uint64) net.Buffers {
	head := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, to-from), commit)
	message := net.Buffers{head}
	_ = r.spans(from, to, func(_ int64, b []byte) error { message = append(message, b); return nil })
	return message
}
