package wording

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// wordedSettings are the settings that [Headline] puts in words, or that a report states beside its figures.
var wordedSettings = []string{
	"protocol", "nodes", "groups", "active-groups", "sleep", "loops", "group-log",
	"network", "processes", "topology", "delay", "jitter", "loss", "bandwidth", "packets", "cost", "cores",
	"storage", "fsync", "sync-latency", "phase", "rate", "rate-file", "arrival", "propose", "size",
	"keys", "conflicts", "key-distribution", "mix", "read-ratio", "read-mode", "max-clock-drift", "read",
	"seed", "repeat", "duration", "fault",
}

// accessSettings say where a system and its files are, and how to reach them. They do not describe the benchmark,
// and some are private.
var accessSettings = []string{
	"exec", "start", "system", "endpoints", "cluster", "load", "listen", "dir", "keep", "key-prefix", "storage-limit",
	"certs", "insecure", "cacert", "cert", "key", "insecure-skip-tls-verify", "user", "credentials",
}

// traceSource says how a recorded load was read, and which part of it was replayed.
func traceSource(c *config.Config) (texts []string) {
	r := cmp.Or(c.RateReading, new(loadtrace.Reading))
	if c.RateMatch != "" {
		texts = append(texts, fmt.Sprintf("lines that match %#.60q", c.RateMatch))
	}
	if r.Times != "" {
		texts = append(texts, fmt.Sprintf("times in %.60q", r.Times))
	}
	if r.Column != "" {
		texts = append(texts, fmt.Sprintf("column %.60q", r.Column))
	}
	if r.Unit != "" {
		texts = append(texts, "read in "+r.Unit, "step "+workload.FormatDuration(r.Step))
	}
	if c.RateFrom == loadtrace.Peak {
		texts = append(texts, "busiest "+workload.FormatDuration(c.Duration)+" from "+r.Start)
	} else if r.Start != "" {
		texts = append(texts, "from "+r.Start)
	}
	if part := c.ReplayedPart(); part != "" {
		texts = append(texts, part)
	}
	if c.TraceFactor() != 1 {
		texts = append(texts, "scaled by "+c.RateScale)
	}
	return texts
}

// otherSettings returns the flags of all other settings that differ from their defaults, so that a headline cannot
// miss a new setting.
func otherSettings(c *config.Config) (flags []string) {
	if c.Nodes <= 0 || c.Nodes > smr.MaxNodes { // a damaged file
		return nil
	}
	omitted := slices.Concat(wordedSettings, accessSettings)
	if c.Rate == 0 && len(c.Phases) == 0 {
		omitted = append(omitted, "clients", "inflight", "think-time") // They describe a closed loop.
	}
	if c.Network == config.NetworkSim {
		omitted = append(omitted, "gogc", "verify-all", "check") // They take no simulated time.
	}
	for _, f := range config.RerunFlags(*c) {
		name := "--" + f.Setting.Name
		isWordedSelector := f.Setting.Selects != nil // by [traceSource]
		switch {
		case slices.Contains(omitted, f.Setting.Name), isWordedSelector, f.Value == "":
		case f.Value == "true":
			flags = append(flags, name)
		case f.Value == "false":
			flags = append(flags, name+"=false")
		default:
			flags = append(flags, name+" "+f.Value)
		}
	}
	return flags
}
