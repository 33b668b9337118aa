package cluster

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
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
// The only fault of a line is a cut; see [Clients.Disconnect].
type clientLinks struct {
	distance Distance
	cuttable bool // even a replica at no distance has links
	regions  *CrossRegion
	tells    bool // the clients learn when a cut begins and ends
	actor    int
	wake     netsim.Waker
	seed     uint64
	nodes    int
	links    []*clientLink

	answerBound int // bytes of responses that can wait to enter a link
}

// ClientLink names one direction between a worker and a replica.
type ClientLink struct {
	Worker    int
	Node      smr.NodeID
	Responses bool // it leads to the worker
}

// clientLink is one direction between a worker and a worker loop of a replica.
type clientLink struct {
	ClientLink
	loop int

	line  *netsim.Line
	from  *mailbox.Box // data sent since the last iteration
	to    BoxSender
	queue DelayQueue

	crossRegion *atomic.Uint64 // counts the bytes that enter the line; may be nil

	blocked bool // commands are due, but the replica has no room for them
	cuts    int  // the number of active faults that cut it
	down    bool // of responses: the worker was told that the replica is unreachable

	announcements map[int][]byte // by group: the latest notice that the replica leads, if a cut has lost it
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
		distant = &clientLinks{
			distance: distance, cuttable: l.Cuttable, nodes: o.Nodes, actor: last, wake: l.driver.Waker(last), seed: o.Clients.Seed,
			answerBound: max(4*CommandBound, AnswerBound(&o.Clients)), regions: l.CrossRegion,
			tells: o.Clients.Forward == client.ForwardAuto,
		}
	}
	l.links = distant
	answers = make([][]replica.Answers, len(targets))
	for i := range o.Clients.Workers {
		w, box := l.NewWorker(o, distant.commands(i, targets))
		workers = append(workers, w)
		toWorker := BoxSender{Box: box, Wake: l.driver.Waker(l.first + i), Overflowed: l.Overflowed}
		for n := range targets {
			answers[n] = append(answers[n], distant.answers(i, n, toWorker))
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
		if link := (ClientLink{Worker: worker, Node: l.nodeOf(i)}); l.needs(link) {
			out[i] = client.Target{Box: l.add(link, i, CommandBound, BoxSender{Box: t.Box, Wake: t.Wake}), Wake: l.wake}
			out[i].Distance = l.distance(worker, link.Node).Base
		}
	}
	return out
}

// answers returns the destination of the responses of one of the targets to a worker.
func (l *clientLinks) answers(worker, target int, direct BoxSender) replica.Answers {
	if l == nil {
		return direct
	}
	link := ClientLink{Worker: worker, Node: l.nodeOf(target), Responses: true}
	if !l.needs(link) {
		return direct
	}
	return BoxSender{Box: l.add(link, target, l.answerBound, direct), Wake: l.wake, Overflowed: direct.Overflowed}
}

// nodeOf returns the replica of the target with the given index.
func (l *clientLinks) nodeOf(target int) smr.NodeID { return smr.NodeID(target%l.nodes + 1) }

// needs reports whether data must pass through a link instead of going directly to its mailbox.
func (l *clientLinks) needs(link ClientLink) bool {
	return l.cuttable || l.distance(link.Worker, link.Node) != (netsim.Dist{})
}

func (l *clientLinks) add(name ClientLink, target, bound int, to BoxSender) *mailbox.Box {
	// Clients have no node IDs, so their lines are numbered after the highest possible one.
	number := smr.NodeID(2*name.Worker + smr.MaxNodes + 1)
	if name.Responses {
		number++
	}
	line := netsim.NewLine(l.seed, number, name.Node)
	line.Set(netsim.Link{Delay: l.distance(name.Worker, name.Node)})
	link := &clientLink{ClientLink: name, loop: target / l.nodes, line: line, from: mailbox.New(1<<12, bound), to: to}
	link.announcements = map[int][]byte{}
	link.crossRegion = l.regions.counterOf(name)
	l.links = append(l.links, link)
	return link.from
}

// Disconnect cuts links. They lose the data that is on its way, and all data that is sent until [Clients.Reconnect].
// Only clients with [client.ForwardAuto] are told. Cuts of the same link accumulate.
func (l *Clients) Disconnect(links []ClientLink) {
	if len(links) > 0 {
		l.driver.Do(l.links.actor, func() { l.links.cut(links) })
	}
}

// Reconnect undoes one call of Disconnect with the same links. On each of these connections that can carry responses,
// the worker receives a [command.Reconnected] notice before any further response.
func (l *Clients) Reconnect(links []ClientLink) {
	if len(links) > 0 {
		l.driver.Do(l.links.actor, func() { l.links.mend(l.Now(), links) })
		l.links.wake.Wake()
	}
}

func (l *clientLinks) cut(links []ClientLink) {
	for _, k := range l.links {
		if slices.Contains(links, k.ClientLink) {
			k.cuts++
			for k.queue.Size() > 0 {
				_, data, _ := k.queue.Pop()
				k.lose(data)
			}
			k.queue.Clear()
			k.blocked = false
		}
	}
	l.tellClients()
}

// tellClients sends a notice for each connection that has become blocked in either direction, or free in both.
func (l *clientLinks) tellClients() {
	if !l.tells {
		return
	}
	blocked := map[ClientLink]bool{}
	for _, k := range l.links {
		if k.cuts > 0 {
			blocked[ClientLink{Worker: k.Worker, Node: k.Node, Responses: true}] = true
		}
	}
	for _, k := range l.links {
		if !k.Responses || k.loop != 0 || k.down == blocked[k.ClientLink] {
			continue
		}
		k.down = !k.down
		notice := command.Answer{Status: command.Reachable, From: uint32(k.Node)}
		if k.down {
			notice.Status = command.Unreachable
		}
		k.to.Send(notice.Append(nil))
	}
}

func (l *clientLinks) mend(now smr.Time, links []ClientLink) {
	for _, k := range l.links {
		isNamed := slices.Contains(links, k.ClientLink)
		if isNamed {
			k.cuts--
			k.lose(k.from.Swap()) // This was sent during the cut.
		}
		isAffected := isNamed || slices.Contains(links, ClientLink{Worker: k.Worker, Node: k.Node})
		if k.Responses && isAffected && k.cuts == 0 {
			k.greet(now)
		}
	}
	l.tellClients()
}

// lose discards data that meets a cut.
func (k *clientLink) lose(data []byte) {
	for ; k.Responses && len(data) > 0; data = data[command.AnswerLen(data):] {
		if command.ReadAnswer(data).Status == command.Serving {
			k.announcements[command.GroupOf(data)] = slices.Clone(data[:command.AnswerSize])
		}
	}
}

// greet sends what a client learns when it connects to a replica again: that it must repeat its requests, and in which
// terms the replica has become a leader.
func (k *clientLink) greet(now smr.Time) {
	notice := command.Answer{Status: command.Reconnected, From: uint32(k.Node)}
	data := notice.Append(nil)
	command.SetGroup(data, k.loop) // The first group of a loop has the number of that loop.
	for _, group := range slices.Sorted(maps.Keys(k.announcements)) {
		data = append(data, k.announcements[group]...)
	}
	clear(k.announcements)
	k.queue.Add(k.line.Send(now, len(data)).Due[0], data, &k.to)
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
	if k.cuts > 0 {
		k.lose(k.from.Swap())
		return smr.Never
	}
	if k.blocked {
		if wake = k.deliverCommands(now); k.blocked {
			return wake
		}
	}
	if sent := k.from.Swap(); len(sent) > 0 {
		k.queue.Add(k.line.Send(now, len(sent)).Due[0], sent, &k.to)
		if k.crossRegion != nil {
			k.crossRegion.Add(uint64(len(sent)))
		}
	}
	if k.Responses {
		return k.queue.Deliver(now)
	}
	return k.deliverCommands(now)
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
