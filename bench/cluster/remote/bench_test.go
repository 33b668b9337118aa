package remote_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"io"
	"net"
	"runtime"
	"strconv"
	"testing"

	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/raft"
)

// BenchmarkProcesses measures the cost of running each replica in its own process. It compares one
// process with four. The clients use sockets in both cases.
func BenchmarkProcesses(b *testing.B) {
	for _, place := range []string{"one", "four"} {
		b.Run(place, func(b *testing.B) {
			o := options(raft.Protocol)
			o.SyncLatency, o.Replica.Batch, o.Replica.BatchBytes = 0, 1024, 64<<10
			o.Replica.Sessions, o.Clients.Sessions, o.Clients.Inflight, o.Clients.Size = 1024, 1024, 1, 256
			o.Client.Payloads = workload.NewPayloads(256, 1)
			o.Replica.Core.MaxFrame, o.Replica.Core.Inflight, o.Replica.Core.Retain = 64<<10+smr.Overhead, 8<<20, 16<<20
			o.Replica.Core.ElectionMin, o.Replica.Core.ElectionMax, o.Replica.Core.Heartbeat = 150*ms, 300*ms, 50*ms
			if place == "one" {
				o.Hosts, o.Call = []string{"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"}, callHere
			} else {
				o.Processors = max(1, runtime.GOMAXPROCS(0)/4)
				defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(o.Processors))
			}
			r, err := remote.New(o)
			if err != nil {
				b.Fatal(err)
			}
			defer r.Close()
			r.Load(r.Now(), smr.Never)
			enough := func(n uint64) {
				if _, err := r.Await(context.Background(), smr.Never, func() bool { return r.Acknowledged() >= n }); err != nil {
					b.Fatal(err)
				}
			}
			enough(100_000)
			b.ResetTimer()
			enough(r.Acknowledged() + uint64(b.N))
			b.StopTimer()
			r.Unload()
		})
	}
}

// callHere connects to a host that runs the replica in this process.
func callHere(_, addr string, onMessage func(control.Kind, []byte) error) (*control.Conn, control.Welcome, error) {
	ours, theirs := net.Pipe()
	go func() {
		in, requests := io.Pipe()
		over := make(chan struct{})
		for {
			m, err := control.Read(theirs, nil)
			switch {
			case err != nil:
				theirs.Close()
				return
			case m.Kind == control.Clock:
				err = control.Write(theirs, control.Message{ID: m.ID, Kind: control.Done, Body: binary.LittleEndian.AppendUint64(nil, uint64(control.Now()))})
			case m.Kind == control.Start:
				go func() {
					defer close(over)
					_ = remote.ServeNode(protocols, in, theirs)
				}()
				err = control.Write(requests, m)
			case m.Kind == control.End:
				requests.Close()
				<-over
				body, _ := json.Marshal(control.Exit{})
				err = control.Write(theirs, control.Message{ID: m.ID, Kind: control.Done, Body: body})
			default:
				err = control.Write(requests, m)
			}
			if err != nil {
				return
			}
		}
	}()
	_, service, _ := net.SplitHostPort(addr)
	port, err := strconv.Atoi(service) // the host reports the port in its address
	return control.NewConn(ours, onMessage), control.Welcome{Port: port}, err
}
