package stdio

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

// advice returns the likely fix for a node that has failed and exited, or "".
func (n *node) advice(err error) string {
	_, program := child.ShellScript(n.command())
	info, statErr := os.Stat(program)
	isFile := statErr == nil && info.Mode().IsRegular()
	switch status := n.Process.Exit().ExitStatus(); {
	case status == process.StatusNotFound && isFile && !strings.Contains(program, "/"):
		return fmt.Sprintf("The shell does not search the current directory; write ./%s instead of %[1]s.", program)
	case status == process.StatusNotFound && program == "/bin/sh": // The gate starts a revision's command in a further shell.
		return "Check the path of the program, and that it has been built. A program in the checkout needs ./ before its name."
	case status == process.StatusNotFound && isFile:
		return fmt.Sprintf("%s exists, so check the interpreter in its #! line and the programs that it starts.", program)
	case status == process.StatusNotExecutable && isFile && info.Mode()&0o111 == 0:
		return notExecutableAdvice(program, info.Mode())
	case status == process.StatusNotFound || status == process.StatusNotExecutable:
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
	exitedAtStart := c.Probing() && n.Life == 1 && n.Process.Exit().ExitStatus() > 0
	if !exitedAtStart || c.Opts.Maelstrom || c.Opts.Simulated {
		return ""
	}
	core := &c.Opts.Replica.Core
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
	if c.Opts.Maelstrom || c.Opts.Simulated || len(c.Extensions)+len(c.partial) > 0 {
		return ""
	}
	return "If the node works in Maelstrom, add --maelstrom for names from n0, an id in each message and an init without extra fields."
}
