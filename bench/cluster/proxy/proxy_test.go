//go:build unix

package proxy

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/tcp"
	"go.uber.org/goleak"
)

// These tests use real sockets. They assert only lower bounds on time, so a slow machine cannot fail them.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fixture is a proxy between two nodes, of which n1 calls and n2 listens.
type fixture struct {
	testing.TB
	*Proxy
	listener net.Listener
}

func start(t testing.TB, connectTimeout time.Duration) fixture {
	f := fixture{TB: t}
	var err error
	f.listener, err = tcp.Listen(tcp.Loopback())
	f.check(err)
	t.Cleanup(func() { f.listener.Close() })
	f.Proxy, err = New(Options{
		Nodes:  2,
		Listen: []string{"", f.listener.Addr().String()}, ConnectTimeout: connectTimeout,
		Caller: func(net.Conn) (smr.NodeID, bool) { return 1, true }, Failed: func(err error) { t.Error(err) },
	})
	f.check(err)
	t.Cleanup(f.Close)
	return f
}

func (f fixture) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f fixture) keep(conn net.Conn, err error) *net.TCPConn {
	f.check(err)
	f.Cleanup(func() { conn.Close() })
	return conn.(*net.TCPConn)
}

func (f fixture) connect(address string) (n1, n2 *net.TCPConn) {
	return f.keep(tcp.Dialer(0).Dial("tcp", address)), f.keep(f.listener.Accept())
}

// transfer sends data, and returns how long it took to arrive.
func (f fixture) transfer(from, to net.Conn, data []byte) time.Duration {
	began := time.Now()
	_, err := from.Write(data)
	if err == nil {
		_, err = io.ReadFull(to, data)
	}
	took := time.Since(began)
	f.check(err)
	return took
}

func (f fixture) expectSilence(conn net.Conn) {
	f.Helper()
	f.check(conn.SetReadDeadline(time.Now().Add(30 * time.Millisecond)))
	if n, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		f.Fatalf("read %d bytes and the error %v, want a stalled connection", n, err)
	}
	f.check(conn.SetReadDeadline(time.Time{}))
}

func (f fixture) expectReset(conn net.Conn) {
	f.Helper()
	if data, err := io.ReadAll(conn); err == nil {
		f.Fatalf("read %q and the end of the stream, want a reset", data)
	}
}

func (f fixture) expectNoConnection() {
	f.Helper()
	if conn, err := net.Dial("tcp", f.Advertised(2)); err == nil { // The reset can arrive before Dial returns.
		f.expectReset(f.keep(conn, nil))
	}
}

func TestEachDirectionHasItsLink(t *testing.T) {
	const want = 30 * time.Millisecond
	f := start(t, time.Minute)
	n1, n2 := f.connect(f.Advertised(2))
	f.SetLink(1, 2, netsim.Link{Delay: netsim.Dist{Base: smr.Time(want)}})
	f.SetLink(2, 1, netsim.Link{Bandwidth: 100_000})
	delayed, limited := f.transfer(n1, n2, make([]byte, 1)), f.transfer(n2, n1, make([]byte, 3001))
	if sent := f.Stats().SentBytes; delayed < want || limited < want || sent != 3002 {
		t.Errorf("%d bytes took %v and %v, want 3002 bytes and at least %v each", sent, delayed, limited, want)
	}
}

func TestCutStallsOneDirection(t *testing.T) {
	f := start(t, time.Minute)
	n1, n2 := f.connect(f.Advertised(2))
	f.SetLink(1, 2, netsim.Link{Cut: true})
	_, err := io.WriteString(n1, "held")
	f.check(errors.Join(err, n1.CloseWrite()))
	f.transfer(n2, n1, []byte("passes"))
	f.expectSilence(n2)
	f.SetLink(1, 2, netsim.Link{})
	if got, err := io.ReadAll(n2); string(got) != "held" || err != nil {
		t.Errorf("read %q and the error %v after healing", got, err)
	}
	f.transfer(n2, n1, []byte("passes after a half-close"))
}

func TestResetDoesNotCrossACut(t *testing.T) {
	f := start(t, time.Minute)
	n1, n2 := f.connect(f.Advertised(2))
	f.SetLink(1, 2, netsim.Link{Cut: true})
	reset(n1)
	f.expectSilence(n2)
	f.SetLink(1, 2, netsim.Link{})
	f.expectReset(n2)
}

func TestStreamSurvivesChangingLinks(t *testing.T) {
	f := start(t, time.Minute)
	n1, n2 := f.connect(f.Advertised(2))
	links := []netsim.Link{{Cut: true}, {Delay: netsim.Uniform(1e6, 1e6)}, {Cut: true}, {Bandwidth: 1e6}, {}}
	want := make([]byte, 1_000_000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(want)
	received := make(chan []byte, 1)
	go func() {
		got, _ := io.ReadAll(n2)
		received <- got
	}()
	for part := range slices.Chunk(want, 50_000) {
		_, err := n1.Write(part)
		f.check(err)
		for _, l := range links {
			f.SetLink(1, 2, l)
			time.Sleep(100 * time.Microsecond)
		}
	}
	n1.Close()
	if got := <-received; !bytes.Equal(got, want) {
		t.Errorf("the %d bytes that arrived differ from the %d that were sent", len(got), len(want))
	}
}

func TestStalledLinkBlocksTheSender(t *testing.T) {
	for _, l := range []netsim.Link{{Cut: true}, {Delay: netsim.Dist{Base: smr.Time(time.Minute)}}, {Bandwidth: 1}} {
		f := start(t, time.Minute)
		n1, _ := f.connect(f.Advertised(2))
		f.SetLink(1, 2, l)
		err := n1.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
		for data := make([]byte, maxSegment); err == nil; {
			_, err = n1.Write(data)
		}
		if held := f.Stats().SentBytes; held > window+2*maxSegment || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("%+v: the proxy holds %d bytes, and the sender got the error %v", l, held, err)
		}
	}
}

func TestNewConnectionNeedsBothDirections(t *testing.T) {
	for _, cut := range []ends{{1, 2}, {2, 1}} {
		f := start(t, 10*time.Millisecond)
		f.SetLink(cut.from, cut.to, netsim.Link{Cut: true})
		f.expectNoConnection()
	}
}

func TestConnectionWaitsOnlyForAStartingNode(t *testing.T) {
	f := start(t, time.Hour)
	f.listener.Close()
	n1 := f.keep(net.Dial("tcp", f.Advertised(2)))
	f.expectSilence(n1)
	f.Crashed(2)
	f.expectReset(n1)
}

func TestCloseReleasesPortsAndConnections(t *testing.T) {
	f := start(t, time.Minute)
	n1, n2 := f.connect(f.Advertised(2))
	f.transfer(n1, n2, []byte("open"))
	f.SetLink(1, 2, netsim.Link{Cut: true})
	f.Close()
	f.expectReset(n1)
	f.expectReset(n2)
	for _, listener := range f.listeners {
		if err := listener.Close(); !errors.Is(err, net.ErrClosed) {
			t.Errorf("%v was still open", listener.Addr())
		}
	}
}

// BenchmarkAddedLatency reports how much longer 256 bytes take in one direction through the proxy than over
// a direct connection, at the median and without the modelled delay.
func BenchmarkAddedLatency(b *testing.B) {
	for _, delay := range []time.Duration{0, time.Millisecond} {
		b.Run("delay="+delay.String(), func(b *testing.B) {
			f := start(b, time.Minute)
			f.SetLink(1, 2, netsim.Link{Delay: netsim.Dist{Base: smr.Time(delay)}})
			n1, n2 := f.connect(f.Advertised(2))
			direct1, direct2 := f.connect(f.listener.Addr().String())
			data := make([]byte, 256)
			var added []time.Duration
			for b.Loop() {
				added = append(added, f.transfer(n1, n2, data)-delay-f.transfer(direct1, direct2, data))
			}
			slices.Sort(added)
			b.ReportMetric(float64(added[len(added)/2]), "added-p50-ns")
		})
	}
}
