package hashicorp

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
	ownraft "github.com/consbench/consbench/raft"
)

func TestPipelineOfOneTurnsPipeliningOff(t *testing.T) {
	c := &cluster{
		LibraryConfig: smr.LibraryConfig{Config: smr.Config{Pipeline: 1}, Network: "tcp"},
		stream:        func(l net.Listener) raft.StreamLayer { return streamLayer{l} },
		addrs:         map[raft.ServerID]raft.ServerAddress{},
	}
	transport, err := c.connect("n1")
	if err != nil {
		t.Fatal(err)
	}
	defer transport.(raft.WithClose).Close()
	if _, err := transport.AppendEntriesPipeline("n1", transport.LocalAddr()); !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
		t.Errorf("opening a pipeline gives %v, want %v", err, raft.ErrPipelineReplicationNotSupported)
	}
}

func TestPipelineNeedsTCP(t *testing.T) {
	if _, err := newCluster(smr.LibraryConfig{Config: smr.Config{Pipeline: 1}, Network: "inproc"}); err == nil {
		t.Error("the in-memory transport accepts a depth that it would ignore")
	}
}

// BenchmarkPipelineDepth measures the response times of the library and of the simulated Raft for several values of
// --pipeline. The round trip is so long that CPU time hardly matters. results/batching-and-pipelining.md has the result.
func BenchmarkPipelineDepth(b *testing.B) {
	const roundTrip = 40 * time.Millisecond
	library := Protocol
	library.Library = func(c smr.LibraryConfig) (smr.StartReplica, error) {
		return newClusterOver(c, func(l net.Listener) raft.StreamLayer { return distantLayer{streamLayer{l}, roundTrip} })
	}
	for _, depth := range []int{1, 2, 4, 8, 16, 64} {
		b.Run(fmt.Sprint("pipeline=", depth), func(b *testing.B) {
			c := bench.Defaults()
			c.Pipeline, c.Rate, c.Inflight, c.Duration = depth, 500, 64, 4*time.Second
			c.ElectionMin, c.ElectionMax, c.Heartbeat = time.Second, 2*time.Second, 100*time.Millisecond
			live, simulated := c, c
			live.Network, simulated.Delay = bench.NetworkTCP, roundTrip/2
			for b.Loop() {
				reportResponseTime(b, library, live)
				reportResponseTime(b, ownraft.Protocol, simulated)
			}
		})
	}
}

func reportResponseTime(b *testing.B, p smr.Protocol, c bench.Config) {
	c.Protocols = []string{p.Name}
	file, err := bench.Run(b.Context(), c, []smr.Protocol{p}, nil)
	if err != nil {
		b.Fatal(err)
	}
	run := &file.Runs[0]
	if !run.Verdict.Correct {
		b.Fatalf("%s is not correct: %+v", p.Name, run.Verdict.Checks)
	}
	b.ReportMetric(*run.Latency.Response.Mean/1e6, p.Name+"-mean-ms")
}

// distantLayer delays every request by a whole round trip. consbench cannot delay the connections of a library.
type distantLayer struct {
	streamLayer
	delay time.Duration
}

func (l distantLayer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := l.streamLayer.Dial(to, timeout)
	if err != nil {
		return nil, err
	}
	return &distantConn{Conn: conn, delay: l.delay}, nil
}

// distantConn writes its data after a delay, in order.
type distantConn struct {
	net.Conn
	delay   time.Duration
	written chan struct{} // is closed when the previous write has been passed on; nil before the first
}

func (c *distantConn) Write(data []byte) (int, error) {
	previous, written, copied := c.written, make(chan struct{}), bytes.Clone(data)
	c.written = written
	time.AfterFunc(c.delay, func() {
		defer close(written)
		if previous != nil {
			<-previous
		}
		_, _ = c.Conn.Write(copied) // The library notices a broken connection when it reads.
	})
	return len(data), nil
}
