package stdio

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// watchdog is the evidence that a node hangs or floods.
type watchdog struct {
	// In real time. Counting checks instead of time leaves out the time in which consbench was suspended.
	checkAt        smr.Time
	silent, unread int    // the consecutive checks at which it owed output, or was in the same write
	writes         uint64 // pipes.writes at the last check
	given, printed int    // lines since the last check
	excess         int    // lines that its input does not explain
	looped         int    // an upper bound on the bytes of its own messages in its input queue

	// In simulation.
	stepsFrom smr.Time
	steps     int // since then
	overdue   int // the consecutive steps after which its timer was already due
}

const (
	checks     = 40      // per patience
	perInput   = 20      // lines that one line of input explains, per node of the cluster
	perCheck   = 2_500   // lines that timers explain
	maxExcess  = 200_000 // lines
	maxOverdue = 1_000
	maxSteps   = 50_000 // in a simulated millisecond
)

// supervise returns an error if a node in real time hangs or floods.
func (n *node) supervise(now smr.Time) error {
	if now < n.checkAt {
		return nil
	}
	n.checkAt = now + smr.Time(patience)/checks
	// Under a fault, a correct node may have nothing to say.
	owesNothing := n.Serving() && (!n.OwesAnswer() || n.printed > 0 || n.cluster.Faulty())
	n.silent++
	if n.Hindered() || owesNothing {
		n.silent = 0
	}
	writes := n.pipes.writes.Load()
	n.unread++
	if n.Hindered() || writes%2 == 0 || writes != n.writes {
		n.unread = 0
	}
	n.excess = max(0, n.excess+n.printed-perCheck-perInput*len(n.cluster.nodes)*n.given)
	n.writes, n.given, n.printed = writes, 0, 0
	switch {
	case n.excess > maxExcess:
		return fmt.Errorf("floods: it printed %s more messages than its input and timers can explain", workload.Count(uint64(n.excess)))
	case n.unread > checks:
		return fmt.Errorf("has not read its stdin for %v", patience)
	case n.silent > checks && !n.Serving():
		return fmt.Errorf("did not print init_ok within %v; %s", patience, n.cluster.whySilentAtStart())
	case n.silent > checks:
		return fmt.Errorf("hangs: it has printed nothing for %v since a request, although no fault is active", patience)
	}
	return nil
}

// whySilentAtStart returns the likely reasons why a node in real time has not answered init.
func (c *Cluster) whySilentAtStart() string {
	const slow = "it may start too slowly on this machine"
	if c.declaredBy != smr.None { // Another node has answered.
		return slow
	}
	return slow + "; otherwise, " + flushAdvice
}

// countStep returns an error if a simulated node keeps running while time stands still, or nearly so.
func (n *node) countStep(now smr.Time) error {
	n.steps++
	if now >= n.stepsFrom+smr.Time(time.Millisecond) {
		n.stepsFrom, n.steps = now, 0
	}
	n.overdue++
	if n.Clock.Peek(now) < n.wake || now < n.syncedAt {
		n.overdue = 0
	}
	switch {
	case n.overdue > maxOverdue:
		return fmt.Errorf("keeps waking without time passing, at %v; wake must be the time of its next timer in nanoseconds, and later than now", now)
	case n.steps > maxSteps:
		return fmt.Errorf("keeps running almost without time passing, at %v; check that wake is in nanoseconds, and use --rate if it answers without waiting for a peer", now)
	}
	return nil
}

// Quiet is like [gateway.Gateway.Quiet], but is also false if a node may have stopped reading its input, or may be flooding.
func (c *Cluster) Quiet() bool {
	isSuspicious := func(n *node) bool { return n.unread > 0 || n.excess > 0 }
	return c.Gateway.Quiet() && !slices.ContainsFunc(c.nodes, isSuspicious)
}

// AskOnceMore sends one last read to each follower in real time, because a node that no client uses could otherwise
// hang unnoticed. Only the first call has an effect.
func (c *Cluster) AskOnceMore() {
	if c.hasAskedOnceMore {
		return
	}
	c.hasAskedOnceMore = true
	for _, n := range c.nodes {
		if n.pipes != nil && !n.ClaimsToLead() {
			n.AskOnceMore()
		}
	}
}
