package collect

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// route is the way from a leader to its followers. A command is never split, so a follower hears
// nothing from the leader while one is being transmitted.
type route struct {
	c     *config.Config
	link  int64 // bandwidth of the link in bytes per second; 0 means unlimited
	fault bool  // a slow fault has set that bandwidth
}

// transmission returns the time to send n bytes at a rate in bytes per second. A rate of 0 is unlimited.
func transmission(n int, rate int64) time.Duration {
	if rate <= 0 {
		return 0
	}
	return time.Duration(float64(n) / float64(rate) * float64(time.Second))
}

// onInterface returns the time that the leader's network interface needs to send n bytes to every
// follower.
func (p route) onInterface(n int) time.Duration {
	return time.Duration(p.c.Nodes-1) * transmission(n, p.c.InterfaceRate())
}

// commandTime returns the time to transmit one command to all followers.
func (p route) commandTime() time.Duration {
	size := command.Size(p.c.Size)
	return p.onInterface(size) + transmission(size, p.link)
}

// tooSlow reports whether a single command explains an expired election timer.
func (p route) tooSlow() bool {
	c, took := p.c, p.commandTime()
	if !c.Operations().HasWrites() { // reads have no payload
		return false
	}
	if took >= c.ElectionMin {
		return true
	}
	// The previous message may be a heartbeat interval old when a transmission starts. Such a near
	// miss counts only if the settings offer no other explanation.
	otherCause := c.Loss > 0 || c.Trip() >= c.ElectionMin || c.Heartbeat+2*c.Jitter >= c.ElectionMin
	return took+c.Heartbeat > c.ElectionMin && !otherCause
}

// safeTimeout returns a minimum election timeout of twice the longest silence that the route causes.
// It assumes that flow control has not measured the route yet. A message may then be full, and an
// interface may send a whole window to one follower before it turns to the next.
func (p route) safeTimeout() time.Duration {
	c, size := p.c, command.Size(p.c.Size)
	burst := int(min(int64(c.Clients)*int64(c.Inflight)*int64(size), int64(c.Window)))
	message := size
	if p.fault { // the cores know --bandwidth in advance, but not a fault
		message = max(size, min(burst, config.FullMessage))
	}
	silence := p.onInterface(max(burst, size)) + transmission(message, p.link) + c.Heartbeat + c.Trip() + c.SlowSync()
	step := 100 * time.Millisecond
	if silence > time.Second {
		step = time.Second
	}
	return (2*silence + step - 1).Truncate(step)
}

// explain names the cause and the remedy. The remedy also covers slowest, which is the slowest
// route of the run.
func (p route) explain(slowest route) string {
	c, size := p.c, command.Size(p.c.Size)
	var where string
	switch {
	case p.onInterface(size) > transmission(size, p.link):
		where = "to all followers through the network interface of --cost " + c.Cost
		if c.Interface != nil {
			where = fmt.Sprintf("to all followers at --interface %v", workload.Bandwidth(*c.Interface))
		}
	case p.fault:
		where = "during a slow fault"
	default:
		where = fmt.Sprintf("at --bandwidth %v", workload.Bandwidth(p.link))
	}
	least := slowest.safeTimeout()
	return fmt.Sprintf("a command of %v takes %v to transmit %s, and heartbeats wait behind it for longer than the election timeout of %s allows: use --election-timeout %s, or a smaller --size",
		workload.Size(c.Size), rounded(smr.Time(p.commandTime())), where, workload.FormatRange(c.ElectionMin, c.ElectionMax), workload.FormatRange(least, 2*least))
}

// slowedBy returns the slower of p and the route under the fault f.
func (p route) slowedBy(f *fault.Fault) route {
	if f.Verb.LimitsBandwidth() && (p.link == 0 || f.Amount.Bandwidth < p.link) {
		p.link, p.fault = f.Amount.Bandwidth, true
	}
	return p
}

// slowestRoute returns the slowest route under the fault schedule of c.
func slowestRoute(c *config.Config) route {
	p := route{c: c, link: c.Bandwidth}
	schedule, _ := c.Schedule() // the run has parsed it before
	for i := range schedule {
		p = p.slowedBy(&schedule[i])
	}
	return p
}

// LongCommand explains why a cluster without faults cannot keep its leader, if that is because a
// single command takes too long to transmit. Otherwise it returns "".
func LongCommand(c *config.Config) string {
	if p := (route{c: c, link: c.Bandwidth}); p.tooSlow() {
		return p.explain(slowestRoute(c))
	}
	return ""
}

// longCommands returns a warning if the transmission of single commands caused elections, or "".
func (r *Run) longCommands(run *result.Run) string {
	var worst route
	n := 0
	for i := range run.Elections {
		if p, ok := r.routeBefore(&run.Elections[i]); ok && p.tooSlow() {
			if n++; n == 1 || p.commandTime() > worst.commandTime() {
				worst = p
			}
		}
	}
	if n == 0 || run.Commands.Offered == 0 {
		return ""
	}
	count := "1 election was"
	if n > 1 {
		count = workload.Count(uint64(n)) + " elections were"
	}
	return count + " started because " + worst.explain(slowestRoute(r.Config))
}

// routeBefore returns the route that was in force when an election began. It returns false if the
// election has another known cause.
func (r *Run) routeBefore(e *result.Election) (route, bool) {
	p := route{c: r.Config, link: r.Config.Bandwidth}
	switch {
	case e.Initial, e.Operation != nil:
		return p, false
	case e.Fault != nil:
		f := r.Faults[*e.Fault].Action.Fault
		return p.slowedBy(f), f.Verb.LimitsBandwidth()
	case e.Crash != nil: // the leader stopped by itself
		return p, false
	}
	// Without pre-vote, a slow link to a single follower is enough to replace the leader.
	if !r.Config.PreVote && e.Detected != nil {
		at := smr.Time(*e.Detected)
		for _, f := range r.events().inForce.Overlapping(at-1, at+1) {
			p = p.slowedBy(f.Action.Fault)
		}
	}
	return p, true
}
