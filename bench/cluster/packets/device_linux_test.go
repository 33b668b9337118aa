//go:build long

package packets

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/tcp"
)

// checkVariable makes the test binary print the result of Check instead of running tests.
const checkVariable = "TEST_PACKETS_CHECK"

// TestMain runs all tests in a private network.
func TestMain(m *testing.M) {
	switch {
	case os.Getenv(checkVariable) != "":
		fmt.Print(Check("reno"))
	case Restarted():
		m.Run()
	default:
		status, err := Restart(nil, os.Stdout, os.Stderr)
		if err != nil {
			log.Fatal(err)
		}
		os.Exit(status)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// segmentSize is the payload of a full packet, after the headers of IP and TCP with timestamps.
const segmentSize = netsim.MTU - 52

// connect returns the two ends of a connection from n1 to n2, across a new device that uses Reno.
func connect(t testing.TB, link netsim.Link) (d *Device, n1, n2 net.Conn) {
	d, err := New(Options{Nodes: 3, Congestion: "reno", Seed: 1, Link: link})
	must(t, err)
	t.Cleanup(d.Close)
	listener, err := tcp.Listen(tcp.Loopback())
	must(t, err)
	defer listener.Close()
	must(t, d.Divert(2, listener.Addr().String()))
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: d.Source(1)}, Timeout: time.Minute}
	n1, err = dialer.Dial("tcp", listener.Addr().String())
	must(t, err)
	t.Cleanup(func() { n1.Close() })
	n2, err = listener.Accept()
	must(t, err)
	t.Cleanup(func() { n2.Close() })
	return d, n1, n2
}

func TestRaceTCPRepairsOneDirection(t *testing.T) {
	const segments = 1000
	d, n1, n2 := connect(t, netsim.Link{})
	d.SetLink(1, 2, netsim.Link{Loss: 0.02, Duplicate: 0.02, Reorder: 0.02})
	d.SetLink(1, 3, netsim.Link{Cut: true})
	sent, received := make([]byte, segments*segmentSize), make([]byte, segments*segmentSize)
	rand.Read(sent)
	go n1.Write(sent)
	must(t, n2.SetDeadline(time.Now().Add(time.Minute)))
	_, err := io.ReadFull(n2, received)
	must(t, err)
	if !bytes.Equal(sent, received) {
		t.Error("the bytes have changed")
	}
	data, acknowledgements := d.SentBy(1), d.SentBy(2)
	if lost := data.Dropped[netsim.DropLost]; lost == 0 || data.SentFrames-lost < segments {
		t.Errorf("n1 sent %d packets for %d segments, and lost %d", data.SentFrames, segments, lost)
	}
	if a := &acknowledgements; a.SentFrames == 0 || a.SentBytes > 0 || a.DroppedFrames() > 0 {
		t.Errorf("n2 sent %d packets with %d bytes, and lost %d", a.SentFrames, a.SentBytes, a.DroppedFrames())
	}
}

func TestIntegrationCheck(t *testing.T) {
	must(t, Check("cubic"))
	if err := Check("none_such"); err == nil || !strings.Contains(err.Error(), "reno") {
		t.Errorf("an unknown congestion control gave the error %v", err)
	}
	if interfaces, _ := net.Interfaces(); strings.Contains(fmt.Sprint(interfaces), "nodes") {
		t.Errorf("the devices have left the interfaces %v", interfaces)
	}
}

// The network of this test stands for that of a host.
func TestIntegrationRefusesANetworkInUse(t *testing.T) {
	must(t, prepareNamespace())
	for _, claim := range []string{"", "1"} {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), checkVariable+"=1", restartedVariable+"="+claim)
		if out, err := cmd.Output(); string(out) != ErrSharedNetwork.Error() {
			t.Errorf("with %s=%s: %q, %v", restartedVariable, claim, out, err)
		}
	}
}

// BenchmarkMathis compares a bulk transfer with the formula of Mathis, Semke, Mahdavi and Ott (1997) for Reno under
// random loss. It needs a quiet machine.
func BenchmarkMathis(b *testing.B) {
	const roundTrip, slowStart, measured = 40 * time.Millisecond, 10 * time.Second, time.Minute
	for _, loss := range []float64{0.001, 0.01} {
		b.Run(fmt.Sprint(loss), func(b *testing.B) {
			_, n1, n2 := connect(b, netsim.Link{Delay: netsim.Dist{Base: smr.Time(roundTrip / 2)}, Loss: loss})
			go io.Copy(n1, rand.Reader)
			receiveFor(b, n2, slowStart)
			got := float64(receiveFor(b, n2, measured)) / measured.Seconds()
			want := math.Sqrt(1.5/loss) * segmentSize / roundTrip.Seconds()
			b.ReportMetric(got/1000, "kB/s")
			b.ReportMetric(want/1000, "formula-kB/s")
			if math.Abs(got/want-1) > 0.3 {
				b.Errorf("%.0f bytes per second are not within 30%% of %.0f", got, want)
			}
		})
	}
}

// receiveFor returns the number of bytes that arrive within a time.
func receiveFor(t testing.TB, conn net.Conn, d time.Duration) int64 {
	must(t, conn.SetReadDeadline(time.Now().Add(d)))
	n, err := io.Copy(io.Discard, conn)
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("the transfer ended early: %v", err)
	}
	return n
}
