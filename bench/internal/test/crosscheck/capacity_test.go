package crosscheck

import (
	"cmp"
	"fmt"
	"slices"

	wire "github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// transfer is a number of bytes that were seen at one end of a flow, in the cluster's time.
type transfer struct{ at, bytes int64 }

// flow is the traffic from one party to another. smr.None stands for all clients.
type flow struct {
	from, to      smr.NodeID
	entered, left []transfer
}

// carried returns a lower bound on the bytes that both entered and left f in [a, b], and the number of
// messages that left it then.
func (f *flow) carried(a, b int64) (bytes, messages int64) {
	for _, t := range f.left {
		if t.at <= b {
			bytes += t.bytes
		}
		if a <= t.at && t.at <= b {
			messages++
		}
	}
	for _, t := range f.entered {
		if t.at < a {
			bytes -= t.bytes
		}
	}
	return max(bytes, 0), messages
}

// iteration is the part of a replica's work in one event-loop iteration that its core can see.
type iteration struct {
	at                      int64
	received, receivedBytes int
	sent, sentBytes         int
	proposedBytes           int
	entries, appliedBytes   int
}

// workLog holds the messages and iterations of all replicas.
type workLog struct {
	flows      map[[2]smr.NodeID]*flow
	iterations map[[2]int][]iteration // by replica and incarnation
}

func (l *workLog) flow(from, to smr.NodeID) *flow {
	key := [2]smr.NodeID{from, to}
	if l.flows[key] == nil {
		l.flows[key] = &flow{from: from, to: to}
	}
	return l.flows[key]
}

func (l *workLog) observe(e *watch.Event) {
	if !e.Running || e.Kind != watch.Received && e.Kind != watch.Proposed && e.Kind != watch.Output {
		return
	}
	at, key := int64(e.At), [2]int{int(e.Node), e.Life}
	if all := l.iterations[key]; len(all) == 0 || all[len(all)-1].at != at {
		l.iterations[key] = append(all, iteration{at: at})
	}
	it := &l.iterations[key][len(l.iterations[key])-1]
	switch e.Kind {
	case watch.Received:
		f, size := l.flow(e.Peer, e.Node), len(e.Data)+len(e.Body)
		f.left = append(f.left, transfer{at, int64(size)})
		it.received, it.receivedBytes = it.received+1, it.receivedBytes+size
	case watch.Proposed:
		it.proposedBytes += len(e.Data)
	case watch.Output:
		for _, frame := range e.Ready.Frames {
			f, size := l.flow(e.Node, frame.To), len(frame.Head)+len(frame.Body)
			f.entered = append(f.entered, transfer{at, int64(size)})
			it.sent, it.sentBytes = it.sent+1, it.sentBytes+size
		}
		for _, entry := range e.Ready.Committed {
			it.entries, it.appliedBytes = it.entries+1, it.appliedBytes+len(entry.Data)
		}
	}
}

// checkResources checks that no link, network interface or CPU did more than its capacity allows.
func (c *checker) checkResources() {
	duplicates := slices.ContainsFunc(c.faults, func(f fault) bool { return f.action == "duplicate" })
	// A slow fault replaces the bandwidth of a link.
	if c.cfg.Bandwidth > 0 && !duplicates && !slices.ContainsFunc(c.faults, func(f fault) bool { return f.action == "slow" }) {
		for _, f := range c.work.flows {
			c.checkRate(fmt.Sprintf("the link from %v to %v", f.from, f.to), c.cfg.Bandwidth, func(g *flow) bool { return g == f })
		}
	}
	m := c.cfg.Work().For(c.cfg.Protocols[0], c.cfg.Nodes)
	if m == nil {
		return
	}
	smallest := c.cfg.SmallestSize() // No event gives the size of a value that was read.
	for _, k := range c.commands {   // Both the request and the response were transferred between these two times.
		if k.answered == never {
			continue
		}
		request, response := wire.Size(k.size), wire.AnswerSize
		if k.get {
			request, response = wire.Size(0), wire.ValueAnswerSize(smallest)
		}
		add := func(f *flow, bytes int) {
			f.entered = append(f.entered, transfer{c.start + k.sent, int64(bytes)})
			f.left = append(f.left, transfer{c.start + k.answered, int64(bytes)})
		}
		add(c.work.flow(smr.None, k.by), request)
		add(c.work.flow(k.by, smr.None), response)
	}
	for _, id := range c.members() {
		if m.Bandwidth > 0 { // A duplicate costs its sender nothing.
			c.checkRate("the outbound interface of "+id.String(), m.Bandwidth, func(f *flow) bool { return f.from == id && (!duplicates || f.to == smr.None) })
			c.checkRate("the inbound interface of "+id.String(), m.Bandwidth, func(f *flow) bool { return f.to == id })
		}
	}
	var total float64
	for key, all := range c.work.iterations {
		for i, it := range all[:len(all)-1] {
			least := m.Receive*float64(it.received) + m.ReceiveByte*float64(it.receivedBytes) + m.Send*float64(it.sent) + m.SendByte*float64(it.sentBytes) +
				m.ProposeByte*float64(it.proposedBytes) + m.Entry*float64(it.entries) + m.ApplyByte*float64(it.appliedBytes)
			next := all[i+1].at
			if float64(next-it.at) < least-1 {
				c.errorf("the CPU of n%d did %.0f ns of work in %d ns: %+v", key[0], least, next-it.at, it)
				break
			}
			if c.start <= it.at && next <= c.start+c.period {
				total += least
			}
		}
	}
	if c.cfg.Cores > 0 && total > float64(int64(c.cfg.Cores)*c.period) {
		c.errorf("%d shared CPUs did %.0f ns of work in %d ns", c.cfg.Cores, total, c.period)
	}
	for i, w := range c.run.Cost.Replicas {
		if max(w.Busy, w.Sending, w.Receiving) > c.period {
			c.errorf("n%d is reported as busy for longer than the period: %+v", i+1, w)
		}
	}
}

// checkRate checks that the selected flows together stay within a bandwidth, in every interval between
// two of several times that are spread over their traffic.
func (c *checker) checkRate(name string, bandwidth int64, selected func(*flow) bool) {
	var flows []*flow
	var all []transfer
	for _, f := range c.work.flows {
		if selected(f) {
			flows, all = append(flows, f), slices.Concat(all, f.entered, f.left)
		}
	}
	slices.SortFunc(all, func(a, b transfer) int { return cmp.Compare(a.at, b.at) })
	const steps = 8
	for i := 0; i < steps && all != nil; i++ {
		for j := i + 1; j <= steps; j++ {
			a, b := all[(len(all)-1)*i/steps].at, all[(len(all)-1)*j/steps].at
			var bytes, messages int64
			for _, f := range flows {
				n, k := f.carried(a, b)
				bytes, messages = bytes+n, messages+k
			}
			if most := float64(bandwidth) * float64(b-a+messages) / 1e9; float64(bytes) > most { // each message may gain 1 ns by rounding
				c.errorf("%s carried %d bytes from %s to %s, but its capacity is %.0f", name, bytes, ns(a-c.start), ns(b-c.start), most)
				return
			}
		}
	}
}
