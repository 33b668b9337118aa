package program

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Stop implements [cluster.System].
func (c *common) Stop() *cluster.Outcome {
	o := &cluster.Outcome{Proof: c.Proof(), ViolatedAt: map[string]smr.Time{}}
	c.kind.LookLast()
	c.kind.End()
	c.AbandonRequests(o)
	for _, e := range c.Extensions {
		o.Extensions = append(o.Extensions, string(e))
	}
	sound := c.kind.Soundness()
	if o.Failure = c.Err(); o.Failure != nil {
		sound.OK, sound.Undecided, sound.Detail = false, true, o.Failure.Error()
	}
	o.Checks = append(o.Checks, sound)
	o.Skip("logs, sessions and recovery", "the nodes do not expose their logs")
	c.kind.Report(o)
	c.ReportErrors(o)
	c.ReportValues(o)
	c.ReportChecker(o)
	c.keepAcknowledged(o)
	c.ReportRefusals(o)
	if !c.Uses(extension.Timers) {
		o.Hidden, o.Setup = append(o.Hidden, result.AspectTimers), append(o.Setup, "the nodes use their own timeouts")
	}
	c.ReportTransport(o)
	o.AddFacts = func(run *result.Run) { c.kind.AddFacts(o, run) }
	return o
}

// acknowledgedFile is the name of the list of acknowledged keys in a directory that is kept.
const acknowledgedFile = "acknowledged.csv"

// keepAcknowledged saves the acknowledged keys beside the data directories, if those are kept.
func (c *common) keepAcknowledged(o *cluster.Outcome) {
	if o.LostWrites == nil || c.KeptDir() == "" {
		return
	}
	path := filepath.Join(c.KeptDir(), acknowledgedFile)
	file, err := os.Create(path)
	if err == nil {
		err = errors.Join(c.WriteAcknowledged(file), file.Close())
	}
	if err != nil {
		o.Warn(result.WarnRemark, "the acknowledged keys were not saved: "+err.Error())
		return
	}
	o.LostWrites.File = path
}
