package tcp

import (
	"net"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestLoopbackConnectionsUseReno(t *testing.T) {
	l, err := Listen(Loopback())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dialed, err := Dialer(0).Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer dialed.Close()
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer accepted.Close()
	for end, c := range map[string]net.Conn{"dialed": dialed, "accepted": accepted} {
		raw, err := c.(*net.TCPConn).SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		var name string
		_ = raw.Control(func(fd uintptr) { name, err = unix.GetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION) })
		if name = strings.TrimRight(name, "\x00"); name != "reno" {
			t.Errorf("the %s end uses %q, want reno; error %v", end, name, err)
		}
	}
}

func TestOtherAddressesKeepTheirCongestionControl(t *testing.T) {
	for _, addr := range []string{"192.0.2.1:7000", "0.0.0.0:7000", "[::]:7000", ":7000"} {
		if err := avoidPacing("tcp", addr, nil); err != nil { // It would panic if it used the socket.
			t.Errorf("%s: %v", addr, err)
		}
	}
}
