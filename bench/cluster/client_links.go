package cluster

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// clientLinks delays commands and responses between clients and distant replicas. It is one actor
// with a modelled line per direction, so that neither end knows about the distance and the delay is
// the same on every network. Like a client connection, a line neither loses nor reorders data.
// If a replica's mailbox is full, the commands wait in the line, and further ones at the client.
// Faults affect only the links between replicas.
type clientLinks struct {
	distance Distance
	wake     netsim.Waker
	seed     uint64
	nodes    int
	links    []*clientLink

	answerBound int // bytes of responses that can wait to enter a link
}

// clientLink is one direction between a worker and a replica.
type clientLink struct {
	line  *netsim.Line
	from  *mailbox.Box // data sent since the last iteration
	to    BoxSender
	queue DelayQueue

	commands bool // it leads to a replica
	blocked  bool // commands are due, but the replica has no room for them
}

// FullRetry is how long commands wait before they are offered again to a queue that was full.
const FullRetry = smr.Time(time.Millisecond)

// Distance returns the one-way delay between the clients of a worker and a replica.
type Distance = func(worker int, node smr.NodeID) netsim.Dist

// Connect adds all workers, and connects them to replicas in this process. It returns the workers, which
// the caller must install, and for each replica the destinations of its responses, by worker. If distance
// is not nil, Connect installs the actor that follows the workers, which delays their traffic.
func (l *Clients) Connect(o *Options, targets []client.Target, distance Distance) (workers []*client.Worker, answers [][]replica.Answers) {
	var distant *clientLinks
	last := l.first + o.Clients.Workers
	if distance != nil {
		distant = &clientLinks{distance: distance, nodes: o.Nodes, wake: l.driver.Waker(last), seed: o.Clients.Seed, answerBound: max(4*CommandBound, AnswerBound(&o.Clients))}
	}
	answers = make([][]replica.Answers, len(targets))
	for i := range o.Clients.Workers {
		w, box := l.NewWorker(o, distant.commands(i, targets))
		workers = append(workers, w)
		toWorker := BoxSender{Box: box, Wake: l.driver.Waker(l.first + i), Overflowed: l.Overflowed}
		for n := range targets {
			answers[n] = append(answers[n], distant.answers(i, smr.NodeID(n%o.Nodes+1), toWorker))
		}
	}
	if distant != nil {
		l.driver.Do(last, func() { l.driver.Set(last, distant) })
	}
	return workers, answers
}

// commands returns the targets to which a worker sends its commands, with a link in front of each
// distant replica.
func (l *clientLinks) commands(worker int, direct []client.Target) []client.Target {
	if l == nil {
		return direct
	}
	out := slices.Clone(direct)
	for i, t := range direct {
		node := smr.NodeID(i%l.nodes + 1)
		if l.distance(worker, node) != (netsim.Dist{}) {
			out[i] = client.Target{Box: l.add(worker, node, 0, CommandBound, BoxSender{Box: t.Box, Wake: t.Wake}), Wake: l.wake}
			out[i].Distance = l.distance(worker, node).Base
		}
	}
	return out
}

// answers returns the destination of a replica's responses to a worker.
func (l *clientLinks) answers(worker int, node smr.NodeID, direct BoxSender) replica.Answers {
	if l == nil || l.distance(worker, node) == (netsim.Dist{}) {
		return direct
	}
	return BoxSender{Box: l.add(worker, node, 1, l.answerBound, direct), Wake: l.wake, Overflowed: direct.Overflowed}
}

func (l *clientLinks) add(worker int, node smr.NodeID, direction uint32, bound int, to BoxSender) *mailbox.Box {
	// Clients have no node IDs, so their lines are numbered after the highest possible one.
	line := netsim.NewLine(l.seed, smr.NodeID(2*worker+smr.MaxNodes+1)+smr.NodeID(direction), node)
	line.Set(netsim.Link{Delay: l.distance(worker, node)})
	link := &clientLink{line: line, from: mailbox.New(1<<12, bound), to: to, commands: direction == 0}
	l.links = append(l.links, link)
	return link.from
}

// Turn implements [driver.Actor]. It queues the data that was sent and delivers the data that is
// due.
func (l *clientLinks) Turn(now smr.Time) (wake smr.Time) {
	wake = smr.Never
	for _, link := range l.links {
		wake = min(wake, link.turn(now))
	}
	return wake
}

func (k *clientLink) turn(now smr.Time) (wake smr.Time) {
	if k.blocked {
		if wake = k.deliverCommands(now); k.blocked {
			return wake
		}
	}
	if sent := k.from.Swap(); len(sent) > 0 {
		k.queue.Add(k.line.Send(now, len(sent)).Due[0], sent, &k.to)
	}
	if k.commands {
		return k.deliverCommands(now)
	}
	return k.queue.Deliver(now)
}

// deliverCommands passes the commands that are due to the replica, as far as it has room.
func (k *clientLink) deliverCommands(now smr.Time) (wake smr.Time) {
	before := k.queue.Size()
	next := k.queue.DeliverCommands(now, k.to.Box)
	if k.queue.Size() < before {
		k.to.Wake.Wake()
	}
	k.blocked = next <= now
	if k.blocked {
		return now + FullRetry
	}
	return next
}
