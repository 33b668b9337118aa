//go:build long

package tcp

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// TestRaceOnlyDeadConnectionsAreReplaced runs four kinds of connection side by side. No node ever reads.
func TestRaceOnlyDeadConnectionsAreReplaced(t *testing.T) {
	const idle, paused, cutIdle, cutSending, sender = 1, 2, 3, 4, 5
	peers := []smr.NodeID{idle, paused, cutIdle, cutSending}
	o := options(t, append(peers, sender)...)
	o.Chunks = 2
	o.Report = func(err error) { t.Error(err) }
	network, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	defer network.Close()
	ports := make(map[smr.NodeID]*port)
	for id := range o.Addrs {
		p, err := network.Open(id, sleepingLoop{})
		if err != nil {
			t.Fatal(err)
		}
		ports[id] = p.(*port)
	}
	end := func(at, to smr.NodeID) *conn { return ports[at].peers.Get(to).conn.Load() }
	awaitNew := func(id smr.NodeID, old *conn) *conn {
		for start := time.Now(); time.Since(start) < time.Minute; time.Sleep(10 * time.Millisecond) {
			if c := end(sender, id); c != nil && c != old && network.Connected(sender, id) {
				return c
			}
		}
		t.Fatalf("%v has no new connection", id)
		return nil
	}
	first := make(map[smr.NodeID]*conn)
	for _, id := range peers {
		first[id] = awaitNew(id, nil)
	}

	body := make([]byte, 64<<10)
	for !Full(ports[sender], paused, len(body)) {
		ports[sender].Send(0, paused, 0, nil, body)
	}
	time.Sleep(2 * time.Second) // The pause then lasts clearly longer than the cuts.
	for _, id := range []smr.NodeID{cutIdle, cutSending} {
		dropIncoming(t, end(sender, id))
		dropIncoming(t, end(id, sender))
	}
	ports[sender].Send(0, cutSending, 0, nil, body)
	awaitNew(cutIdle, first[cutIdle])
	awaitNew(cutSending, first[cutSending])

	for _, id := range []smr.NodeID{idle, paused} {
		if end(sender, id) != first[id] {
			t.Errorf("the connection to %v was replaced", id)
		}
	}
	ports[sender].Close() // It waits for the last sample.
	stats := make([]netsim.TCPStats, len(peers))
	ports[sender].TCPStats(peers, stats)
	if s := stats[cutSending-1]; s.Abandoned != 1 || s.Retransmitted == 0 || s.Segments <= s.Retransmitted {
		t.Errorf("the link that was cut has %+v", s)
	}
	if s := stats[paused-1]; s.Limited[netsim.TCPReceiveWindow] <= s.Limited[netsim.TCPCongestion] {
		t.Errorf("the link to the paused node has %+v", s)
	}
}

// dropIncoming attaches a filter to the socket of c that discards every packet before TCP sees it.
func dropIncoming(t *testing.T, c *conn) {
	program := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	if err := unix.SetsockoptSockFprog(int(c.fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &program); err != nil {
		t.Fatal(err)
	}
}
