package program

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

// errorAnswers counts the errors with which the nodes have answered requests in the whole run. It leaves out
// those that are a result, such as an absent key.
type errorAnswers struct {
	codes      []errorCount // in the order of their first occurrence
	others     uint64       // the errors whose codes did not fit into codes
	unusual    bool         // some code was not codeUnavailable, which every follower may use
	persisting bool         // a command or a probe has failed since the last one succeeded

	// The commands of the measured period that got an error: those that are still open, and the number of those that
	// were given up.
	open    map[ticket]bool
	givenUp uint64
}

// mark records that the command of r has got an error.
func (e *errorAnswers) mark(r *request) {
	if e.open == nil {
		e.open = map[ticket]bool{}
	}
	e.open[r.ticket] = true
}

// finished is called when a command has its final response.
func (e *errorAnswers) finished(t ticket, succeeded bool) {
	if e.open[t] && !succeeded {
		e.givenUp++
	}
	delete(e.open, t)
}

// errorCount is the number of errors with one code.
type errorCount struct {
	code     uint64
	codeText string
	count    uint64
	first    string // the request and the text of the first one
}

// maxCodes is the number of codes that are counted separately.
const maxCodes = 8

// countError counts an error in answer to r, and the command of r.
func (c *Cluster) countError(r *request, a *answer) {
	c.failed.add(r, a)
	_, clientWaits := c.sent[r.ticket]
	isMeasured := r.Call >= c.opts.Measured.From() // The commands that are sent in the cool-down were due before it.
	if clientWaits && isMeasured {
		c.failed.mark(r)
	}
}

// add counts an error in answer to r.
func (e *errorAnswers) add(r *request, a *answer) {
	e.unusual = e.unusual || a.code != codeUnavailable
	e.persisting = e.persisting || !r.isAudit()
	i := slices.IndexFunc(e.codes, func(c errorCount) bool { return c.code == a.code && c.codeText == string(a.codeText) })
	switch {
	case i >= 0:
		e.codes[i].count++
	case len(e.codes) == maxCodes:
		e.others++
	default:
		first := fmt.Sprintf("a %v of key %d at %v", r.Op, r.Key, r.to.id)
		first += a.quotedText()
		e.codes = append(e.codes, errorCount{code: a.code, codeText: string(a.codeText), count: 1, first: first})
	}
}

// ErrorAnswers describes the errors with which the nodes have answered requests. It returns "" if there were
// none, apart from the passing ones of nodes that are not the leader.
func (c *Cluster) ErrorAnswers() string {
	e := &c.failed
	if len(e.codes) == 0 || !e.unusual && !e.persisting && !c.NoWriteSucceeded() {
		return ""
	}
	// Every follower may answer with codeUnavailable, so the other errors are more likely to explain a problem.
	usual := lists.Filter(e.codes, func(k errorCount) bool { return k.code == codeUnavailable })
	unusual := lists.Filter(e.codes, func(k errorCount) bool { return k.code != codeUnavailable })
	var parts []string
	for _, k := range slices.Concat(unusual, usual) {
		kind := "with code " + cmp.Or(excerpt([]byte(k.codeText)), "null")
		if c.servers != nil && k.code == codeUnavailable { // A server has no codes of its own.
			kind = "that had no effect"
		} else if c.servers != nil {
			kind = "with an unknown outcome"
		}
		parts = append(parts, fmt.Sprintf("%s %s (the first for %s)", workload.Count(k.count), kind, k.first))
	}
	if e.others > 0 {
		parts = append(parts, workload.Count(e.others)+" with other codes")
	}
	return "the nodes answered with errors: " + strings.Join(parts, ", ")
}

// Failing reports whether the nodes have answered a command or a probe with an error since the last success.
func (c *Cluster) Failing() (failing bool) {
	c.do(func() { failing = c.failed.persisting })
	return failing
}

// GiveUpOnWrites is called when the wait for the cluster has timed out. It reports whether the nodes have
// failed every write, for some other reason than the lack of a leader. The verdict then cannot be CORRECT,
// even if later writes succeed.
func (c *Cluster) GiveUpOnWrites() (gaveUp bool) {
	c.do(func() {
		gaveUp = c.failed.persisting && c.failed.unusual && c.NoWriteSucceeded()
		c.gaveUp = c.gaveUp || gaveUp
	})
	return gaveUp
}

// NoWriteSucceeded reports whether all writes of the clients have failed, or all probes if there were none.
func (c *Cluster) NoWriteSucceeded() bool {
	return c.writes == 0 && (c.clientsWrote || c.probing)
}

// reportErrors adds the error answers to o. A history without a successful write is always linearizable, so
// it leaves the verdict undecided.
func (c *Cluster) reportErrors(o *cluster.Outcome) {
	answers := c.ErrorAnswers()
	undecided := func(detail string) {
		o.Checks = append(o.Checks, result.Check{Name: result.CheckWrites, Undecided: true, Detail: detail})
	}
	switch {
	case c.NoWriteSucceeded():
		undecided("no write of a client succeeded; " + cmp.Or(answers, "they got no answer"))
	case c.gaveUp:
		undecided("no write succeeded while consbench waited for the cluster to start; " + answers)
	case answers != "":
		o.Warn(result.WarnNodeErrors, "in the whole run, "+answers)
	}
}

// fail ends the run because the node has exited, hung or broken the node protocol.
func (n *node) fail(err error) {
	c := n.cluster
	starved := n.silent > checks || n.unread > checks || n.process.wasKilled()
	n.process.kill() // That completes its stderr.
	n.logExit()
	text := err.Error()
	if c.opts.Maelstrom {
		text = fmt.Sprintf("(node_id %s) %s", n.name, text)
	}
	if n.isWitness() {
		text = fmt.Sprintf("(%s) %s", n.server.Witness.Name, text)
	}
	if n.upgraded {
		text = fmt.Sprintf("(upgraded to %s) %s", c.opts.UpgradeTo, text)
	}
	stream, advice := n.adapter.explain(err)
	text += n.process.stderr.describe(stream)
	if advice != "" {
		text += "\n" + advice
	}
	var failure error = &NodeError{Node: n.id, Text: text, ExitStatus: n.process.Exit().ExitStatus(), Starved: starved}
	failure = cluster.NodeFailure{Err: failure}
	if hasExited := !n.process.wasKilled(); hasExited || starved {
		failure = c.disks.Blame(n.id, failure)
	}
	c.refuse("%w", failure)
}

// wasKilled reports whether SIGKILL has ended the process.
func (p *process) wasKilled() bool {
	return async.IsClosed(p.Exited()) && p.Exit().Signal() == syscall.SIGKILL
}

// The exit statuses of a shell that cannot start a command.
const statusNotExecutable, statusNotFound = 126, 127

// advice returns the likely fix for a node that has failed and exited, or "".
func (n *node) advice(err error) string {
	_, program := child.ShellScript(n.command())
	info, statErr := os.Stat(program)
	isFile := statErr == nil && info.Mode().IsRegular()
	switch status := n.process.Exit().ExitStatus(); {
	case status == statusNotFound && isFile && !strings.Contains(program, "/"):
		return fmt.Sprintf("The shell does not search the current directory; write ./%s instead of %[1]s.", program)
	case status == statusNotFound && program == "/bin/sh": // The gate starts a revision's command in a further shell.
		return "Check the path of the program, and that it has been built. A program in the checkout needs ./ before its name."
	case status == statusNotFound && isFile:
		return fmt.Sprintf("%s exists, so check the interpreter in its #! line and the programs that it starts.", program)
	case status == statusNotExecutable && isFile && info.Mode()&0o111 == 0:
		return notExecutableAdvice(program, info.Mode())
	case status == statusNotFound || status == statusNotExecutable:
		return "Check the path of the program, and that it has been built."
	case errors.Is(err, errNotJSON) || errors.Is(err, errFraming):
		return ""
	}
	return strings.TrimSpace(n.timerAdvice() + "\n" + n.cluster.MaelstromAdvice())
}

// usualHeartbeats is a number of heartbeats per election timeout that the common libraries accept.
const usualHeartbeats = 10

// timerAdvice names the timer flags if the node may have exited because of their values, or returns "".
func (n *node) timerAdvice() string {
	c := n.cluster
	exitedAtStart := c.probing && n.life == 1 && n.process.Exit().ExitStatus() > 0
	if !exitedAtStart || c.opts.Maelstrom || c.opts.Simulated {
		return ""
	}
	core := &c.opts.Replica.Core
	shortest, longest := time.Duration(core.ElectionMin), time.Duration(core.ElectionMax)
	advice := fmt.Sprintf("If the node rejects its timers, change --election-timeout %s or --heartbeat %s.",
		workload.FormatRange(shortest, longest), workload.FormatDuration(time.Duration(core.Heartbeat)))
	if core.ElectionMin < usualHeartbeats*core.Heartbeat {
		advice += fmt.Sprintf(" Many libraries need more heartbeats per timeout; try --heartbeat %s.",
			workload.FormatDuration(shortest/usualHeartbeats))
	}
	return advice
}

// notExecutableAdvice says how to start a file that is not executable. A read-only script, such as an example in Go's
// module cache, should stay unchanged.
func notExecutableAdvice(program string, mode os.FileMode) string {
	text, _ := textfile.Read(program, 1<<20, "a script") // Any other file gets the general advice.
	firstLine, _, _ := strings.Cut(string(text), "\n")
	interpreter, isScript := strings.CutPrefix(firstLine, "#!")
	if !isScript || mode&0o200 != 0 {
		return fmt.Sprintf("Make the file executable with chmod +x %s.", program)
	}
	interpreter = strings.TrimPrefix(strings.TrimSpace(interpreter), "/usr/bin/env ")
	return fmt.Sprintf("The file is not executable, so name its interpreter: --exec '%s %s'.", interpreter, program)
}

// MaelstromAdvice suggests --maelstrom if the nodes may have been written for Maelstrom, or returns "".
func (c *Cluster) MaelstromAdvice() string {
	if c.opts.Maelstrom || c.opts.Simulated || len(c.extensions)+len(c.partial) > 0 {
		return ""
	}
	return "If the node works in Maelstrom, add --maelstrom for names from n0, an id in each message and an init without extra fields."
}
