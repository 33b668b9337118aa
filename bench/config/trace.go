package config

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math"

	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// SetRateTrace makes c replay all of a recorded load. file names the file that t was read from, and may be empty.
func (c *Config) SetRateTrace(t *loadtrace.Trace, file string) {
	c.RateTrace, c.RateFile = t, file
	c.Duration = t.Length()
	c.Rate, _ = t.Rates(0, c.Duration)
}

// followTrace derives the rate and the duration from the trace, if there is one. A duration that the user has set
// selects the start of the trace.
func (c *Config) followTrace(isSet IsSet) {
	if c.RateTrace == nil {
		return
	}
	if !isSet("duration") {
		c.Duration = c.RateTrace.Length()
	}
	c.Rate, _ = c.RateTrace.Rates(0, c.Duration)
}

// LoadVaries reports whether phases or a trace change the rate over time.
func (c *Config) LoadVaries() bool { return len(c.Phases) > 0 || c.RateTrace != nil }

// Arrivals returns the phases, or one phase for each row of the trace. The caller must not change them.
func (c *Config) Arrivals() []workload.Phase {
	if c.RateTrace != nil {
		return c.RateTrace.Phases()
	}
	return c.Load()
}

// TraceWarnings returns the reasons why the file of the trace may have been misunderstood.
func (c *Config) TraceWarnings() []string {
	if c.RateTrace == nil || c.RateFile == "" {
		return nil
	}
	return lists.Map(c.RateTrace.Warnings(), func(warning string) string { return c.RateFile + ": " + warning })
}

// TraceSummary describes the content of the trace briefly, so that two traces can be told apart.
func (c *Config) TraceSummary() string {
	const longest = 60
	text := c.RateTrace.String()
	if len(text) <= longest {
		return cmp.Or(text, "none")
	}
	rows := workload.Count(uint64(len(c.RateTrace.Phases())))
	return fmt.Sprintf("%s rows with the checksum %08x", rows, crc32.ChecksumIEEE([]byte(text)))
}

func (c *Config) validateTrace() error {
	length := c.RateTrace.Length()
	mean, _ := c.RateTrace.Rates(0, c.Duration)
	switch {
	case len(c.Phases) > 0:
		return wrong("phase", "cannot be combined with --rate-file, because both define the rates")
	case c.Duration > length:
		return wrong("duration", "%s is longer than the trace of --rate-file, which lasts %s; remove this setting",
			workload.FormatDuration(c.Duration), workload.FormatDuration(length))
	case c.Duration > 0 && mean == 0:
		return wrong("duration", "the first %s of the trace have no commands; use a longer time",
			workload.FormatDuration(c.Duration))
	case math.Abs(c.Rate-mean) > 1e-9*mean:
		return wrong("rate", "--rate-file already defines the rate; remove one of them")
	}
	return nil
}

// traceValue is the value of --rate-file.
type traceValue struct{ c *Config }

func (v traceValue) Set(s string) error {
	t, err := loadtrace.Load(s)
	if err != nil {
		return err
	}
	v.c.RateTrace, v.c.RateFile = t, s
	if loadtrace.Typed(s) {
		v.c.RateFile = ""
	}
	return nil
}

func (v traceValue) restore(saved *Config) error {
	v.c.RateTrace, v.c.RateFile = saved.RateTrace, saved.RateFile
	return nil
}

func (v traceValue) String() string { return cmp.Or(v.c.RateFile, v.c.RateTrace.String()) }
func (traceValue) Type() string     { return "name" }
