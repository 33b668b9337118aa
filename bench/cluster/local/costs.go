package local

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/netsim"
)

// charge gives the replicas and workers modelled processors if work is to be counted.
func (c *Cluster) charge(o *Options) {
	if o.Cost == nil && !o.Meter {
		return
	}
	var host *cost.Host
	if o.Cost != nil && o.Cores > 0 {
		host = cost.NewHost(o.Cores)
	}
	for i, n := range c.nodes {
		n.cpu = cost.NewCPU(o.Cost.For(o.Replica.Protocol.Name, o.Nodes), host)
		if o.Cost != nil {
			n.front = newClientPort(n, o, c.driver.Waker(o.actors()-o.Nodes+i))
		}
	}
	if v, ok := c.networks[0].(*netsim.Virtual); ok && o.Cost != nil && o.Cost.Bandwidth > 0 {
		v.Receive = func(now smr.Time, to smr.NodeID, size int) smr.Time {
			return c.nodes[to-1].cpu.Arrives(now, size, o.Measured.From(), o.Measured.To())
		}
	}
	if o.Cost == nil || host != nil {
		for range o.Clients.Workers {
			c.clients = append(c.clients, cost.NewCPU(o.Cost, host))
		}
	}
}

// startClientPorts installs the actors that carry the traffic of clients under a cost model.
func (c *Cluster) startClientPorts() {
	for i, n := range c.nodes {
		if n.front != nil {
			actor := c.opts.actors() - c.opts.Nodes + i
			c.driver.Do(actor, func() { c.driver.Set(actor, n.front) })
		}
	}
}

// clock returns the function that gives n the current time during an iteration.
func (c *Cluster) clock(n *node) func() smr.Time {
	if n.cpu != nil && n.cpu.Charges() {
		return n.cpu.Now
	}
	return c.driver.Now
}

// costed runs one iteration of a replica whose work is counted. If work takes simulated time, the
// iteration waits until the processor is free.
func (n *node) costed(now smr.Time) (wake smr.Time) {
	period := n.cluster.opts.Measured
	if n.cpu.Charges() {
		if at := n.cpu.Ready(now); at > now {
			return at
		}
	}
	n.cpu.Begin(now)
	wake = n.current.Turn(now)
	if n.cpu.Charges() {
		n.cpu.End(period.From(), period.To())
		n.front.resume()
		return max(wake, n.cpu.Now())
	}
	n.cluster.metered(n.cpu)
	return wake
}

// metered charges an iteration with all CPU time that the process has used since the last iteration
// that did any work. If the process has one processor, that is the time of this iteration,
// including its wake-up and the reading of its messages.
func (c *Cluster) metered(cpu *cost.CPU) {
	if cpu.Worked() {
		now := int64(measure.ProcessorTime())
		cpu.Measured(smr.Time(now-c.processor.Swap(now)), c.opts.Measured.From(), c.opts.Measured.To())
	}
}

// chargePort returns n's port, wrapped to count each message if work is counted.
func (c *Cluster) chargePort(n *node) netsim.Port {
	if n.cpu == nil {
		return n.port
	}
	return &costedPort{Port: n.port, cpu: n.cpu, period: c.opts.Measured}
}

// costedPort counts the messages that are received and sent. With a cost model, a message departs
// when the preceding work is done and the network interface has transmitted it.
type costedPort struct {
	netsim.Port
	cpu    *cost.CPU
	period *measure.Period
}

func (p *costedPort) Next() (netsim.Mail, bool) {
	m, ok := p.Port.Next()
	if ok {
		p.cpu.Received(m.Size())
	}
	return m, ok
}

func (p *costedPort) Send(now smr.Time, to smr.NodeID, channel uint8, head, body []byte) {
	p.Lend(now, to, channel, head, body, arena.Place{})
}

// Lend implements [netsim.Lender], so that a metered live run avoids the same copies as any other.
func (p *costedPort) Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	size := len(head) + len(body)
	p.cpu.Sent(size)
	if p.cpu.Charges() {
		departs, ok := p.cpu.Departs(size, netsim.DefaultQueue, p.period.From(), p.period.To())
		if !ok {
			p.Port.(dropper).Drop(to)
			return
		}
		now = departs
	}
	netsim.Lend(p.Port, now, to, channel, head, body, at)
}

// dropper is a port that can record a message that was dropped before it reached the port.
type dropper interface{ Drop(to smr.NodeID) }

// chargeClient returns w as an actor, wrapped to count its work if it has a modelled processor.
func (c *Cluster) chargeClient(worker int, w *client.Worker) driver.Actor {
	if c.clients == nil {
		return w
	}
	return &costedWorker{worker: w, cpu: c.clients[worker], cluster: c}
}

// costedWorker is a worker whose work is counted. If work takes simulated time, the worker handles
// responses only after the time for them has passed.
type costedWorker struct {
	worker  *client.Worker
	cpu     *cost.CPU
	cluster *Cluster
	begun   bool // the time for the responses is passing
	paid    int  // number of responses already charged
	due     smr.Time
}

// Turn implements [driver.Actor].
func (w *costedWorker) Turn(now smr.Time) (wake smr.Time) {
	if !w.cpu.Charges() {
		w.cpu.Begin(now)
		w.count(w.waiting())
		wake = w.worker.Turn(now)
		w.cluster.metered(w.cpu)
		return wake
	}
	if !w.begun {
		if at := w.cpu.Ready(now); at > now {
			return at
		}
		w.paid = w.waiting()
		w.pay(now, w.paid)
		w.begun, w.due = true, max(now, w.cpu.Now())
	}
	if now < w.due {
		return w.due
	}
	w.begun = false
	late := w.waiting() - w.paid
	wake = w.worker.Turn(now)
	w.pay(now, late) // responses that arrived meanwhile were handled too, so charge them now
	return wake
}

// waiting returns the number of responses in the worker's mailbox.
func (w *costedWorker) waiting() (n int) {
	if o := &w.cluster.opts.Replica; !o.KeyValue && !o.Core.Reconfigures { // all responses have the same size
		return w.worker.Answers.Len() / command.AnswerSize
	}
	w.worker.Answers.Peek(func(answers []byte) {
		for ; len(answers) > 0; answers = answers[command.AnswerLen(answers):] {
			n++
		}
	})
	return n
}

func (w *costedWorker) count(answers int) {
	if answers > 0 {
		w.cpu.Answered(answers)
	}
}

func (w *costedWorker) pay(now smr.Time, answers int) {
	w.cpu.Begin(now)
	w.count(answers)
	w.cpu.End(w.cluster.opts.Measured.From(), w.cluster.opts.Measured.To())
}

func workOf(c *cost.CPU) cluster.ProcessorWork {
	w := cluster.ProcessorWork{Work: c.Work(), Receiving: c.Receiving()}
	w.Busy, w.Sending = c.Busy()
	return w
}
