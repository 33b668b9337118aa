package etcdnode

import (
	"context"
	"net"
	"sync"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/tcp"
)

// transport delivers messages to other nodes. It may drop them.
type transport interface {
	send(messages []pb.Message)
	close()
}

func (c *cluster) connect(n *node) (transport, error) {
	if c.Network == "tcp" {
		return newSockets(n)
	}
	return direct{c}, nil
}

// direct puts messages straight into the receivers' inboxes, without copying the data of entries.
type direct struct{ *cluster }

func (d direct) close() {}

func (d direct) send(messages []pb.Message) {
	for len(messages) > 0 {
		k := 1 // consecutive messages to one receiver are delivered together
		for k < len(messages) && messages[k].To == messages[0].To {
			k++
		}
		d.mu.Lock()
		to := d.nodes[smr.NodeID(messages[0].To)]
		d.mu.Unlock()
		if to != nil {
			to.put(func(in *inbox) { in.messages = append(in.messages, messages[:k]...) })
		}
		messages = messages[k:]
	}
}

// sockets has a connection for each direction of each pair of nodes.
type sockets struct {
	node     *node
	listener net.Listener
	peers    map[uint64]*queue[pb.Message] // outbound messages by receiver
	running  sync.WaitGroup
	stop     context.CancelFunc // closes the inbound connections
}

const (
	maxQueue = 4096 // further messages are dropped
	redial   = 20 * time.Millisecond
)

func newSockets(n *node) (*sockets, error) {
	l, err := tcp.Listen("127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	s := &sockets{node: n, listener: l, peers: map[uint64]*queue[pb.Message]{}, stop: stop}
	n.cluster.mu.Lock()
	n.cluster.addrs[n.id] = l.Addr().String()
	n.cluster.mu.Unlock()
	s.running.Go(func() { s.accept(ctx) })
	for _, id := range n.cluster.Peers {
		if id != n.id {
			outbound := newQueue[pb.Message](maxQueue)
			s.peers[uint64(id)] = outbound
			s.running.Go(func() { s.write(id, outbound) })
		}
	}
	return s, nil
}

func (s *sockets) send(messages []pb.Message) {
	for i := range messages {
		s.peers[messages[i].To].put(messages[i])
	}
}

// write sends a peer what is queued for it.
func (s *sockets) write(to smr.NodeID, outbound *queue[pb.Message]) {
	var conn net.Conn
	var stream encoder
	for messages := range outbound.batches {
		if conn == nil {
			s.node.cluster.mu.Lock()
			addr := s.node.cluster.addrs[to]
			s.node.cluster.mu.Unlock()
			var err error
			if conn, err = tcp.Dialer(time.Second).Dial("tcp", addr); err != nil {
				conn = nil
				time.Sleep(redial) // the peer is down; what is queued is lost
				continue
			}
		}
		if err := stream.write(conn, messages); err != nil {
			conn.Close()
			conn = nil
		}
	}
	if conn != nil {
		conn.Close()
	}
}

func (s *sockets) accept(ctx context.Context) {
	for {
		conn, err := s.listener.Accept()
		if err != nil {
			return // closed
		}
		context.AfterFunc(ctx, func() { conn.Close() })
		s.running.Go(func() { s.read(conn) })
	}
}

// read passes inbound messages to the node until the connection ends.
func (s *sockets) read(conn net.Conn) {
	defer conn.Close()
	decode(conn, func(received []pb.Message) {
		s.node.put(func(in *inbox) { in.messages = append(in.messages, received...) })
	})
}

func (s *sockets) close() {
	s.listener.Close()
	for _, outbound := range s.peers {
		outbound.close()
	}
	s.stop()
	s.running.Wait()
}
