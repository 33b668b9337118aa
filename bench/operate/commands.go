package operate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// commands runs the named commands of a schedule. An operator uses them to repair a cluster, so each starts at its time,
// whatever the state of the cluster and of the other operations.
type commands struct {
	system  cluster.Commander // nil if the system is none
	targets cluster.Targets
	note    func(at smr.Time, format string, args ...any)
	from    smr.Time // the start of the measured period

	queue   []fault.Action // those that have not started
	running []runningCommand
	records []result.Operation // of those that have ended
}

type runningCommand struct {
	record result.Operation
	exit   <-chan cluster.CommandExit
}

// next returns when the next command is due, or Never.
func (c *commands) next() smr.Time {
	if len(c.queue) == 0 {
		return smr.Never
	}
	return c.from + c.queue[0].At
}

// busy reports whether a command is running or due.
func (c *commands) busy(now smr.Time) bool { return len(c.running) > 0 || c.next() <= now }

// step starts the commands that are due, and records those that have exited.
func (c *commands) step(now smr.Time) {
	for c.next() <= now {
		c.start(&c.queue[0], now)
		c.queue = c.queue[1:]
	}
	c.collect()
}

func (c *commands) start(a *fault.Action, now smr.Time) {
	record := newRecord(a)
	record.At, record.Forced = new(int64(now-c.from)), false
	effect, err := a.Resolve(c.targets)
	if err != nil {
		c.finish(record, now, result.OperationFailed, err.Error())
		return
	}
	id := effect.Nodes[0]
	record.Node = uint32(id)
	c.note(now, "OPERATION: %s", record.Name())
	c.running = append(c.running, runningCommand{record, c.system.RunCommand(record.Command, id)})
}

// collect records the commands that have exited.
func (c *commands) collect() {
	for i := 0; i < len(c.running); {
		select {
		case exit := <-c.running[i].exit:
			c.exited(c.running[i].record, exit)
			c.running = slices.Delete(c.running, i, i+1)
		default:
			i++
		}
	}
}

func (c *commands) exited(record result.Operation, exit cluster.CommandExit) {
	status, reason := result.OperationFailed, "it ended without an exit status"
	record.Output = exit.Output
	if exit.NotStarted != nil {
		reason = "it could not start: " + exit.NotStarted.Error()
	}
	if exit.Status >= 0 {
		record.ExitStatus = new(exit.Status)
		reason = fmt.Sprintf("it exited with status %d", exit.Status)
	}
	if exit.Status == 0 {
		status, reason = result.OperationDone, ""
	} else if exit.Output != "" {
		reason += ", and its output was: " + strings.ReplaceAll(exit.Output, "\n", " ")
	}
	c.finish(record, exit.At, status, reason)
}

func (c *commands) finish(record result.Operation, at smr.Time, status result.OperationStatus, reason string) {
	record.Until = new(max(int64(at-c.from), *record.At))
	record.Status, record.Reason = status, reason
	c.records = append(c.records, record)
	if reason != "" {
		reason = ": " + reason
	}
	c.note(at, "OPERATION %s: %s%s", status, record.Name(), reason)
}

// end records the running commands as unfinished, and those that are due as not started.
func (c *commands) end(now smr.Time) {
	c.collect()
	for _, r := range c.running {
		c.finish(r.record, now, result.OperationUnfinished, "the measured period ended while it was still running")
	}
	for ; c.next() <= now; c.queue = c.queue[1:] {
		record := newRecord(&c.queue[0])
		record.Status, record.Reason = result.OperationNotStarted, "the measured period ended first"
		c.records = append(c.records, record)
	}
	c.running, c.queue = nil, nil
}
