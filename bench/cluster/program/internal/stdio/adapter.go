package stdio

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/smr"
)

// Launch implements [gateway.Adapter].
func (n *node) Launch() (err error) {
	c := n.cluster
	n.port, err = c.Network.Open(n.ID, n.Waker)
	if err := cmp.Or(err, n.Prepare()); err != nil {
		return err
	}
	spec := processes.Spec{Commands: [][]string{process.InShell("", n.command())}, Simulated: c.Opts.Simulated}
	if secrets := c.Opts.Secrets(); !secrets.IsEmpty() {
		spec.Redact = secrets.RedactKnown
	}
	if err := n.StartProcess(spec); err != nil {
		return err
	}
	if !c.Opts.Simulated {
		n.pipes = newPipes(n.Process, c, n.Waker)
	}
	return nil
}

// command returns the shell command of a program.
func (n *node) command() string {
	if n.Upgraded {
		return n.cluster.Opts.UpgradeTo
	}
	return n.cluster.Opts.Replica.Protocol.Command
}

// Greet implements [gateway.Adapter]. It sends init.
func (n *node) Greet() {
	n.ExpectAnswer()
	n.write(n.cluster.Now(), []byte("c1"), n.initBody())
}

// Halt implements [gateway.Adapter].
func (n *node) Halt() {
	n.confirmTerm(n.cluster.Now())
	n.StopProcess(func() {
		if n.pipes != nil {
			n.pipes.running.Wait()
		}
	})
	n.addStats(&n.cluster.Totals)
	n.port.Close()
	n.ready.Reset()
	n.incarnation, n.input = incarnation{}, n.input[:0]
}

// Terminate implements [host.Signals].
func (n *node) Terminate() {
	n.confirmTerm(n.cluster.Now())
	n.Runner.Terminate()
}

// HasRoom implements [gateway.Adapter].
func (n *node) HasRoom() bool { return n.pipes == nil || n.pipes.input.size() < maxQueued }

// Iterate implements [gateway.Adapter].
func (n *node) Iterate(now smr.Time) (wake smr.Time, err error) {
	c := n.cluster
	if c.Opts.Simulated {
		wake, err = n.simulatedTurn(now)
	} else {
		wake, err = n.liveTurn(now)
	}
	if now < n.syncedAt {
		return n.syncedAt, err
	}
	if err != nil || n.ID != c.Opts.First {
		return wake, err
	}
	limit := c.Opts.Replica.Core.ElectionMax + maxHeadStart
	if now >= limit || n.lastPeer != smr.None || n.Status.Role != smr.Follower {
		c.release()
		return wake, nil
	}
	return min(wake, limit), nil
}

// Explain implements [gateway.Adapter]. The node has exited, hung or broken the node protocol.
func (n *node) Explain(err error) error {
	starved := n.silent > checks || n.unread > checks || n.Process.WasKilled()
	n.Process.End() // That completes its stderr.
	text := err.Error()
	if n.cluster.Opts.Maelstrom {
		text = fmt.Sprintf("(node_id %s) %s", n.name, text)
	}
	return n.ErrorOf(host.Failure{What: text, Stream: "stderr", Advice: n.advice(err), Starved: starved})
}
