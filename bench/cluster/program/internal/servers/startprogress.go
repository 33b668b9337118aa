package servers

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/internal/described"
)

// stageNames has the word under which the progress lists the nodes of each stage.
var stageNames = [...]string{described.Starting: "not started yet", described.Started: "started", described.Joined: "joined"}

// StartProgress implements [cluster.Starter]. It gives no advice, because a slow start looks like a mistake until it
// succeeds.
func (c *Started) StartProgress() string {
	if c.founders.Load() == nil {
		return ""
	}
	var nodes [len(stageNames)][]string
	for _, s := range *c.founders.Load() {
		stage := s.Stage()
		nodes[stage] = append(nodes[stage], s.ID.String())
	}
	var unknown []string
	for _, n := range c.witnesses() {
		switch {
		case n.isConfirmedWitness.Load():
			nodes[described.Joined] = append(nodes[described.Joined], n.witnessName())
		case n.mayStart.Load():
			unknown = append(unknown, n.witnessName())
		default:
			nodes[described.Starting] = append(nodes[described.Starting], n.witnessName())
		}
	}
	var groups []string
	for stage := described.Joined; stage >= described.Starting; stage-- {
		if len(nodes[stage]) > 0 {
			groups = append(groups, stageNames[stage]+": "+strings.Join(nodes[stage], ", "))
		}
	}
	if len(unknown) > 0 {
		groups = append(groups, "not known to have joined: "+strings.Join(unknown, ", "))
	}
	text := strings.Join(groups, "; ")
	if f := c.holdUp.Load(); f != nil {
		text += "\n" + c.describeHoldUp(f)
	}
	return text
}

func (c *Cluster) describeHoldUp(f *described.Failure) string {
	return fmt.Sprintf("waiting: %s\nlast attempt (%s): %s", f.Observation(), f.Key(), c.quote(f.Reply))
}

// noteHoldUp records the failure that the start is waiting for. f is nil if there is none any more.
func (c *Cluster) noteHoldUp(f *described.Failure) {
	c.holdUp.Store(f)
	if f != nil && c.Opts.Waiting != nil {
		c.Opts.Waiting(c.describeHoldUp(f))
	}
}

// warnOfHoldUp tells a user who has interrupted the start what it was waiting for.
func (c *Cluster) warnOfHoldUp() {
	if f := c.holdUp.Load(); f != nil {
		c.notify(fmt.Sprintf("%v%s\nThe start was interrupted while it waited for this. A slow start can look the same.",
			f, c.exchange(f)))
	}
}
