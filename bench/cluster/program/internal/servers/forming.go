package servers

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/workload"
)

// Limits implements [cluster.Limiter]. In an upgrade, the longer limits of the two descriptions apply.
func (c *Cluster) Limits() (limits cluster.Limits) {
	old := c.Opts.Description
	for _, d := range []*described.Description{old, cmp.Or(c.Opts.NewDescription, old)} {
		start := cmp.Or(smr.Time(d.StartTimeout), cluster.UsualStartLimit(c.Opts.Replica.Core.ElectionMax))
		limits.Start = max(limits.Start, start)
		limits.Stop = max(limits.Stop, smr.Time(d.StopTimeout))
	}
	return limits
}

// StartError implements [cluster.Limiter].
func (c *Cluster) StartError() error {
	<-c.formed
	return c.Err()
}

// requestLimit returns how long a described server may take to reply.
func (c *Cluster) requestLimit() time.Duration {
	const least = 10 * time.Second
	return max(least, time.Duration(c.Opts.Clients.Timeout))
}

// A startFunc makes the founders form a cluster, and tries their requests. It runs outside the event loop.
type startFunc func(founders []*described.Server, p described.Patience) error

// beginForming calls start in the background. explain returns the error of the run if that fails without a clear rejection.
func (c *Cluster) beginForming(start startFunc, explain func(*described.Failure) error) {
	for _, n := range c.nodes {
		n.Schedule()
	}
	c.background.Go(func() { c.form(start, explain) })
}

func (c *Cluster) form(start startFunc, explain func(*described.Failure) error) {
	defer close(c.formed)
	p := described.Patience{
		Deadline: time.Now().Add(time.Duration(c.Limits().Start)), Mistake: described.MistakeLimit,
		Attempt: described.AttemptLimit, Request: c.requestLimit(), Waiting: c.noteHoldUp, NotStarting: c.description.Running,
		LargestValue: c.Opts.Clients.Size,
	}
	founders := lists.Map(c.initialNodes(), func(n *node) *described.Server { return n.server })
	c.founders.Store(&founders)
	err := start(founders, p)
	if f, ok := errors.AsType[*described.Failure](err); ok && c.lifetime.Err() == nil {
		if _, advice, _ := strings.Cut(f.What, ";"); f.Rejected {
			c.Refuse("%v replied: %s\nTo fix this,%s.%s", f.Node, c.quote(f.Reply), advice, c.requestLine(f))
		} else {
			c.Refuse("%w", explain(f))
		}
	} else if err != nil && c.lifetime.Err() == nil {
		c.Refuse("%w", err)
	}
	if isInterrupted := err != nil && c.Err() == nil; isInterrupted {
		c.warnOfHoldUp()
	}
	c.tried.Store(err == nil)
	c.wakeNodes()
}

func (c *Cluster) initialNodes() []*node { return c.nodes[:c.Opts.Replica.Core.InitialVoters()] }

// startServers starts the initial nodes in their order, and waits until they have formed a cluster.
func (c *Started) startServers(founders []*described.Server, p described.Patience) error {
	initial := c.initialNodes()
	early := lists.Filter(c.witnesses(), func(n *node) bool { return n.server.Witness.StartsFirst })
	late := lists.Filter(c.witnesses(), func(n *node) bool { return !n.server.Witness.StartsFirst })
	allowStart(early...)
	if err := c.awaitWitnesses(early, p); err != nil {
		return err
	}
	if !c.description.JoinsInTurn { // Many servers allow only one change of their membership at a time.
		allowStart(initial...)
	}
	for i, n := range initial {
		allowStart(n)
		awaited := founders
		if c.description.JoinsInTurn {
			awaited = founders[:i+1]
		}
		if err := described.AwaitStarted(c.lifetime, awaited, p); err != nil {
			return err
		}
	}
	allowStart(late...)
	if err := c.try(founders, p); err != nil {
		return err
	}
	return c.awaitWitnesses(late, p)
}

// try tries the requests of the description, and keeps what that has shown.
func (c *Cluster) try(founders []*described.Server, p described.Patience) (err error) {
	c.findings, err = c.description.Try(c.lifetime, founders, p)
	c.OnlyLeaderReads = c.findings.OnlyLeaderReads
	return err
}

func allowStart(nodes ...*node) {
	for _, n := range nodes {
		n.mayStart.Store(true)
		n.Waker.Wake()
	}
}

func (c *Cluster) awaitWitnesses(witnesses []*node, p described.Patience) error {
	for _, n := range witnesses {
		if err := n.server.AwaitWitness(c.lifetime, c.expectedVoters(), p); err != nil {
			return err
		}
		n.isConfirmedWitness.Store(n.server.ChecksJoining())
	}
	return nil
}

func (c *Cluster) wakeNodes() {
	for _, n := range c.nodes {
		n.Waker.Wake()
	}
}

// quote returns an excerpt of a request or a reply of a described server, without secrets.
func (c *Cluster) quote(text string) string {
	var secrets secret.Set
	secrets.AddEnvironment(os.Environ())
	secrets.AddConfiguration(c.description.Text())
	return strings.TrimPrefix(phrase.BothEnds(secrets.Redact(" "+text)), " ") // Redact needs a space in the text.
}

// requestLine returns the line that shows the request of a failure, or "" if it has none.
func (c *Cluster) requestLine(f *described.Failure) string {
	if f.Request == "" {
		return ""
	}
	return "\nRequest: " + c.quote(f.Request)
}

// exchange returns the lines that show the request and the replies of a failure, without secrets.
func (c *Cluster) exchange(f *described.Failure) string {
	text := c.requestLine(f) + "\nReply:   " + c.quote(f.Reply)
	for _, earlier := range f.Earlier {
		text += fmt.Sprintf("\nEarlier at %v: %s", earlier.Node, c.quote(earlier.Reply))
	}
	return text
}

// explainStart returns the error of a start that has failed.
func (c *Started) explainStart(f *described.Failure) error {
	text := c.exchange(f)
	if f.Passing { // The server itself may explain the failure.
		text += process.DescribeLog(c.started[f.Node-1].Log)
	}
	if suspects := c.suspectedWitnesses(f); len(suspects) > 0 {
		f = blameWitnesses(f, suspects)
		text += strings.Join(lists.Map(suspects, (*node).witnessOutput), "")
	}
	mayBeSlow := !f.Final && (f.Late || f.Starting)
	if !c.description.UsesDir && mayBeSlow {
		text += "\n" + c.dirAdvice()
	}
	if slices.Contains(c.Opts.LinkFlags, "--bandwidth") && mayBeSlow {
		text += "\n--bandwidth also slows down a server that copies its data from another one before it starts. " +
			"If the cluster starts without that flag, it only needs more time."
	}
	switch path, limit := c.description.Path, workload.FormatDuration(time.Duration(c.Limits().Start)); {
	case f.Final:
	case f.Late && f.Lasted > described.MistakeLimit:
		text += fmt.Sprintf("\nThis lasted %s, until the start reached its limit of %s. "+
			"Raise start-timeout in %s only if it is normal while the servers start.", phrase.InSeconds(f.Lasted), limit, path)
	case f.Late:
		text += fmt.Sprintf("\nThe cluster did not start within %s. If it needs longer, raise start-timeout in %s.", limit, path)
	case f.Starting:
		text += fmt.Sprintf("\nconsbench gave up after %v of such replies. If they are normal while the servers start, "+
			"set start-timeout in %s.", described.MistakeLimit, path)
	}
	return fmt.Errorf("%w%s", f, text)
}
