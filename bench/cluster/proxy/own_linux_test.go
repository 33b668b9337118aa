package proxy

import (
	"io"
	"net"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/tcp"
)

// Two nodes have two ports each, and all links between them are cut.
func TestOwnConnectionsReachEveryPort(t *testing.T) {
	var listen []string
	for range 4 {
		listener, err := tcp.Listen(tcp.Loopback())
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		listen = append(listen, listener.Addr().String())
		go func() {
			if conn, err := listener.Accept(); err == nil {
				io.WriteString(conn, listener.Addr().String())
				conn.Close()
			}
		}()
	}
	failed := func(err error) { t.Error(err) }
	callers := NewCallers(2, true, failed)
	carrier, err := NewCarrier(new(cluster.Options), listen, netsim.Link{Cut: true}, callers, failed)
	if err != nil {
		t.Fatal(err)
	}
	defer carrier.Close()
	greeting := func(i int) string {
		conn, err := net.Dial("tcp", carrier.AdvertisedFor(i))
		if err != nil {
			return ""
		}
		defer conn.Close()
		text, _ := io.ReadAll(conn)
		return string(text)
	}
	if got := greeting(0); got != "" {
		t.Errorf("an unknown caller reached %s", got)
	}
	callers.AdmitOwn()
	for i, want := range listen {
		if got := greeting(i); got != want {
			t.Errorf("address %d leads to %q, want %s", i, got, want)
		}
	}
	if sent := carrier.Stats().SentBytes; sent != 0 {
		t.Errorf("%d bytes count as traffic between the nodes", sent)
	}
}
