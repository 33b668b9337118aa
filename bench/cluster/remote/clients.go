package remote

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
	"github.com/consbench/consbench/netsim/tcp"
)

// Clients and replicas in different processes use a separate TCP network without a link model. A
// frame holds whole commands in one direction and whole responses in the other. In a cluster of n
// replicas, worker w has the ID n+1+w, which makes it the end that dials.

func workerID(nodes, worker int) smr.NodeID { return smr.NodeID(nodes + 1 + worker) }

const channelClient = 0

// commandReader reads a replica's commands from the client network, without copying them.
type commandReader struct {
	port      netsim.Port
	replica   *replica.Options // of an active group; defines the valid commands
	now       smr.Time         // time of the current iteration
	malformed uint64           // frames that did not hold valid commands
}

// Swap implements [replica.Commands]. It polls only when the replica asks for more commands,
// because polling invalidates the messages that the replica is still using.
func (in *commandReader) Swap() []byte {
	for polled := false; ; polled = true {
		for m, ok := in.port.Next(); ok; m, ok = in.port.Next() {
			if m.Channel == channelClient && areCommands(m.Data, in.replica) {
				return m.Data
			}
			in.malformed++
		}
		if polled {
			return nil
		}
		in.port.Poll(in.now)
	}
}

// areCommands reports whether data consists of one or more whole commands that a replica with
// the given options can execute. All active groups have the same limits.
func areCommands(data []byte, o *replica.Options) bool {
	if len(data) == 0 {
		return false
	}
	var c command.Command
	for len(data) > 0 {
		n, err := c.Decode(data)
		if err != nil || !o.Accepts(&c) || n > o.Core.MaxFrame-smr.Overhead || command.GroupOf(data) >= max(o.Groups.Active, 1) {
			return false
		}
		data = data[n:]
	}
	return true
}

// answerWriter sends a replica's responses to one worker.
type answerWriter struct {
	port netsim.Port
	to   smr.NodeID
	max  int // maximum frame size in bytes
}

// Send implements [replica.Answers]. If the connection is lost, the client retries.
func (o answerWriter) Send(answers []byte) {
	for len(answers) > 0 {
		n := firstAnswers(answers, o.max)
		o.port.Send(0, o.to, channelClient, nil, answers[:n])
		answers = answers[n:]
	}
}

// firstAnswers returns the length of the longest prefix of answers that holds whole responses and
// fits into size bytes. The prefix always includes the first response.
func firstAnswers(answers []byte, size int) int {
	if len(answers) <= size {
		return len(answers)
	}
	n := command.AnswerLen(answers)
	for next := command.AnswerLen(answers[n:]); next > 0 && n+next <= size; next = command.AnswerLen(answers[n:]) {
		n += next
	}
	return n
}

// connectedWorker is a worker together with its connections to the replicas. They form one actor,
// so that commands go straight from the worker into the sockets.
type connectedWorker struct {
	worker    *client.Worker
	valid     client.Options // those of the worker, but with the sessions of one group
	answers   *mailbox.Box
	boxes     []*mailbox.Box // commands for replica n are at index n-1
	unsent    [][]byte       // like boxes; commands that have left the box and wait for room in the connection
	network   *tcp.Network
	port      netsim.Port
	connected netsim.Table[bool]
	max       int // maximum frame size in bytes
	malformed uint64
}

// connectWorker adds a worker to l, connects it to the replicas over its own network and installs
// it as actor i of d. Each replica has the placeholder address until its own is announced.
func connectWorker(o *Options, l *cluster.Clients, d *driver.Live, i int, placeholder string) (*connectedWorker, error) {
	boxes, targets := make([]*mailbox.Box, o.Nodes), make([]client.Target, o.Nodes)
	addrs := make(map[smr.NodeID]string)
	for i := range boxes {
		addrs[smr.NodeID(i+1)] = placeholder
		boxes[i] = mailbox.New(1<<16, cluster.CommandBound)
		targets[i] = client.Target{Box: boxes[i], Wake: noopWaker{}}
	}
	w, answers := l.NewWorker(&o.Options, targets)
	id := workerID(o.Nodes, w.Worker)
	addrs[id] = tcp.Loopback() // never dialled
	options := clientNetwork(o.Cluster, o.Replica.Protocol.Name, addrs, id, o.Replica.Core.MaxFrame)
	options.Report, options.TLS = o.Report, o.TLS
	network, err := tcp.New(options)
	if err != nil {
		return nil, err
	}
	port, err := network.Open(id, d.Waker(i))
	if err != nil {
		network.Close()
		return nil, err
	}
	s := &connectedWorker{worker: w, valid: w.Options, answers: answers, boxes: boxes, network: network, port: port, max: o.Replica.Core.MaxFrame}
	s.unsent = make([][]byte, len(boxes))
	if w.Groups.Many() {
		s.valid.Sessions, _ = o.Clients.PerGroup()
	}
	d.Do(i, func() { d.Set(i, s) })
	return s, nil
}

// Turn implements [driver.Actor].
func (s *connectedWorker) Turn(now smr.Time) (wake smr.Time) {
	s.port.PeerChanges(func(id smr.NodeID, up bool) { s.connected.Put(id, up) })
	s.port.Poll(now)
	for m, ok := s.port.Next(); ok; m, ok = s.port.Next() {
		if m.Channel != channelClient || !areAnswers(m.Data, uint32(m.From), len(s.boxes), &s.valid) {
			s.malformed++
		} else if !s.answers.Append(m.Data, nil) {
			s.worker.Turn(now) // This empties the mailbox, which is larger than a frame.
			s.answers.Append(m.Data, nil)
		}
	}
	wake = s.worker.Turn(now)
	for i := range s.boxes {
		if !s.sendCommands(now, i) {
			wake = min(wake, now+cluster.FullRetry)
		}
	}
	s.port.Flush(now)
	return min(wake, s.port.Due())
}

// sendCommands sends the commands in box i, and reports whether the connection had room for all of them.
func (s *connectedWorker) sendCommands(now smr.Time, i int) bool {
	to := smr.NodeID(i + 1)
	for {
		if len(s.unsent[i]) == 0 {
			s.unsent[i] = s.boxes[i].Swap()
		}
		rest := s.unsent[i]
		if len(rest) == 0 {
			return true
		}
		n := cluster.FirstCommands(rest, len(rest), s.max)
		if tcp.Full(s.port, to, n) {
			return false
		}
		s.port.Send(now, to, channelClient, nil, rest[:n])
		s.unsent[i] = rest[n:]
	}
}

// areAnswers reports whether data consists of whole, valid responses from replica from to the given
// worker. An idle group may send only notices.
func areAnswers(data []byte, from uint32, nodes int, worker *client.Options) bool {
	if from == 0 || from > uint32(nodes) {
		return false
	}
	for len(data) > 0 {
		n := command.AnswerLen(data)
		if n == 0 {
			return false
		}
		var a command.Answer
		a.Read(data)
		group := command.GroupOf(data)
		if a.From != from || a.Node > uint32(nodes) || group >= max(worker.Groups.Count, 1) {
			return false
		}
		switch a.Status {
		case command.NotLeader, command.Lost, command.GetsLost, command.Elected, command.Serving:
		case command.Members:
			if _, err := command.MembersOf(data, nodes); err != nil || worker.Groups.Many() {
				return false
			}
		case command.Value, command.Refused:
			if worker.Mix.IsZero() {
				return false
			}
			fallthrough
		case command.Done:
			if group >= max(worker.Groups.Active, 1) || uint64(a.Session) >= uint64(worker.Sessions) ||
				worker.Workers > 1 && int(a.Session)%worker.Workers != worker.Worker {
				return false
			}
		default:
			return false
		}
		data = data[n:]
	}
	return true
}

// noopWaker is the Waker for a mailbox whose reader runs in the same iteration as its writer.
type noopWaker struct{}

func (noopWaker) Wake() {}
