package host

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// NodeError reports a node that exited, hung or broke the node protocol.
type NodeError struct {
	Node       smr.NodeID
	Text       string // what it did, and on further lines the end of its stderr
	ExitStatus int    // of its process; -1 if a signal ended it
	Starved    bool   // it hung in real time or was killed, which a lack of CPU time or memory can explain
}

func (e *NodeError) Error() string { return e.Node.String() + " " + e.Text }

// A Failure says how a node has failed.
type Failure struct {
	What    string // what it did
	Stream  string // what messages call its log
	Advice  string // the likely fix; may be empty
	Starved bool   // see [NodeError.Starved]
}

// ErrorOf returns the error that ends the run after a failure. The process must have ended.
func (r *Runner) ErrorOf(f Failure) error {
	c, id, text := r.host, r.node.ID, f.What
	if r.Upgraded {
		text = fmt.Sprintf("(upgraded to %s) %s", c.Opts.UpgradeTo, text)
	}
	text += r.Process.Stderr.Describe(f.Stream)
	if f.Advice != "" {
		text += "\n" + f.Advice
	}
	text = c.Opts.Secrets().Redact(text) // It may quote a command, or what the node has printed.
	var failure error = &NodeError{Node: id, Text: text, ExitStatus: r.Process.Exit().ExitStatus(), Starved: f.Starved}
	failure = cluster.NodeFailure{Err: failure}
	if hasExited := !r.Process.WasKilled(); hasExited || f.Starved {
		failure = c.Disks.Blame(id, failure)
	}
	return failure
}
