package config

import (
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/workload"
)

// This file holds the settings that decide when a leader sends its commands.

const (
	maxBatchWait = time.Second
	maxPipeline  = 1 << 16
)

var batchWaitSetting = Setting{
	Name: "batch-wait", Group: "Cluster", Key: "cluster.batch-wait",
	Help: "longest time for which a leader holds a batch that is not full, so that more commands share its messages " +
		"and syncs. A batch is full with --batch commands or 64KiB",
	Example: "200us", Default: "0s",
	Field: func(c *Config) any { return &c.BatchWait },
	Needs: needs(capability.BatchWait),
	Unused: func(c *Config) string {
		if c.Batch == 1 {
			return "with --batch 1"
		}
		return ""
	},
	Except: except(idleTrials),
}

var pipelineSetting = Setting{
	Name: "pipeline", Group: "Cluster", Key: "cluster.pipeline",
	Help: "maximum number of append requests in flight to each follower; 1 is stop-and-wait. A request carries all " +
		"waiting entries, up to about 1MiB, and is in flight until the follower has acknowledged them as durable",
	Max: maxPipeline, Example: "1", Default: "0", DefaultHelp: "0, which is unlimited within --window; a library keeps its own default",
	Field:  func(c *Config) any { return &c.Pipeline },
	Needs:  needs(capability.Pipeline),
	Except: except(idleTrials),
}

func (c *Config) validateReplication(v *validation) {
	v.refuseRange(c.BatchWait < 0 || c.BatchWait > maxBatchWait,
		"batch-wait", "%s is out of range: use 0s to 1s", workload.FormatDuration(c.BatchWait))
	v.refuseRange(c.Pipeline < 0 || c.Pipeline > maxPipeline,
		"pipeline", "%d is out of range: use 1 to %d requests, or 0 for no limit", c.Pipeline, maxPipeline)
}

// delaysCommands reports whether a leader may keep commands back in order to send them together.
func (c *Config) delaysCommands() bool { return c.BatchWait > 0 || c.Pipeline > 0 }
