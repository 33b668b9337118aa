//go:build !js

package cmd

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/workload"
)

// The rough time that a simulation needs for each replica.
const (
	timePerCommand         = 2 * time.Microsecond
	timePerSimulatedSecond = 30 * time.Microsecond
)

// longReplay is the time from which a replay is announced.
const longReplay = time.Minute

// longTraceWarnings returns what the user should know before a long replay of a recorded load starts. The duration
// comes from a file, so it may be a surprise.
func longTraceWarnings(c *config.Config) []string {
	if c.RateTrace == nil {
		return nil
	}
	commands := c.Rate * c.Duration.Seconds()
	seconds, estimate := c.Duration.Seconds(), "each run takes that long"
	if c.Network == config.NetworkSim {
		perReplica := float64(commands*timePerCommand.Seconds()) + float64(seconds*timePerSimulatedSecond.Seconds())
		seconds = perReplica * float64(c.Nodes)
		estimate = "simulating them may take minutes"
		if seconds >= time.Hour.Seconds() {
			estimate = "simulating them may take hours"
		}
	}
	if runs := len(c.Protocols) * c.Repetitions(); seconds*float64(runs) < longReplay.Seconds() {
		return nil
	}
	text := fmt.Sprintf("--rate-file replays %s commands over %s, and %s; a shorter -d replays only a part, and --rate-from peak makes that the busiest one",
		workload.Count(uint64(commands)), workload.FormatDuration(c.Duration), estimate)
	return append(c.TraceWarnings(), text)
}
