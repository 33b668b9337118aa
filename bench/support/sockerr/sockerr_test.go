package sockerr

import (
	"net"
	"syscall"
	"testing"
)

func TestResetConnection(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := listener.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.SetLinger(0); err != nil {
		t.Fatal(err)
	}
	server.Close()

	_, err = client.Read(make([]byte, 1))
	onWindows := &net.OpError{Op: "read", Err: syscall.Errno(10054)}
	for _, err := range []error{err, onWindows} {
		if !Is(err, syscall.ECONNRESET) || Is(err, syscall.ECONNREFUSED) {
			t.Errorf("%v does not count as a reset alone", err)
		}
	}
}
