package config

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"reflect"

	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// SetRateTrace makes c replay all of a recorded load. file names the file that t was read from, and may be empty.
func (c *Config) SetRateTrace(t *loadtrace.Trace, file string) {
	c.forgetTraceSource()
	c.RateTrace, c.RateFile = t, file
	c.Duration = t.Length()
	c.Rate, _ = t.Rates(0, c.Duration)
}

// TraceSelectors returns the names of the settings that only say what to take from --rate-file.
func TraceSelectors() (names []string) {
	for i := range RunSettings {
		if s := &RunSettings[i]; s.Selects != nil {
			names = append(names, s.Name)
		}
	}
	return names
}

// SelectsTrace reports whether a setting only says what to take from --rate-file.
func SelectsTrace(name string) bool {
	s := RunSettings.Find(name)
	return s != nil && s.Selects != nil
}

// TraceSelection returns what the settings other than the duration take from --rate-file.
func (c *Config) TraceSelection() (selection loadtrace.Selection) {
	for _, name := range TraceSelectors() {
		RunSettings.Find(name).Selects(c, &selection)
	}
	return selection
}

// HasTraceSelection reports whether a setting other than the duration has chosen or scaled the trace.
func (c *Config) HasTraceSelection() bool { return c.TraceSelection() != new(Config).TraceSelection() }

// forgetTraceSource keeps only the content of the trace, as if that had been typed.
func (c *Config) forgetTraceSource() { c.copyTraceSource(new(Config)) }

func (c *Config) copyTraceSource(from *Config) {
	c.RateFile, c.RateReading = from.RateFile, from.RateReading
	for _, name := range TraceSelectors() {
		field := RunSettings.Find(name).Field
		reflect.ValueOf(field(c)).Elem().Set(reflect.ValueOf(field(from)).Elem())
	}
}

// traceScale returns the factor of --rate-scale.
func (c *Config) traceScale() float64 {
	scale, _ := loadtrace.ParseScale(c.RateScale)
	return cmp.Or(scale, 1)
}

// TraceFactor returns the factor by which the replayed rates differ from those that were read from --rate-file.
func (c *Config) TraceFactor() float64 { return c.RateReading.Factor(c.traceScale()) }

// ReplayedRequests returns how many of the requests in --rate-file lie in the replayed part, before any scaling, and
// how many the file has. Both are 0 if that is unknown.
func (c *Config) ReplayedRequests() (replayed, all uint64) {
	if c.RateTrace == nil || c.RateReading == nil || c.RateReading.Requests <= 0 {
		return 0, 0
	}
	mean, _ := c.RateTrace.Rates(0, c.Duration)
	commands := mean * c.Duration.Seconds()
	return uint64(math.Round(commands / c.TraceFactor())), uint64(math.Round(c.RateReading.Requests))
}

// ReplayedPart describes how much of --rate-file is replayed, or is empty if that is unknown. It gives a share instead
// of counts if an assumed unit, or a scale that may correct the unit, could make them false.
func (c *Config) ReplayedPart() string {
	replayed, all := c.ReplayedRequests()
	if all == 0 {
		return ""
	}
	hasCounts := c.RateTrace.CountsRequests() || (c.TraceFactor() == 1 && !c.RateReading.UnitIsAssumed())
	switch {
	case hasCounts && replayed < all:
		return workload.Count(replayed) + " of the file's " + workload.Count(all) + " requests"
	case hasCounts:
		return "all of the file's " + workload.Count(all) + " requests"
	case replayed < all:
		return fmt.Sprintf("%.3g%% of the file's requests", 100*float64(replayed)/float64(all))
	}
	return "all of the file's requests"
}

// selectTrace reads the part of --rate-file that the other settings in c select.
func (in *Input) selectTrace(c *Config) (err error) {
	source := traceValue{c}.String()
	isTyped := loadtrace.Typed(source)
	if source == "" || (isTyped && !c.HasTraceSelection()) {
		return nil
	}
	s := c.TraceSelection()
	if in.IsSet("duration") {
		s.Length = max(c.Duration, 0)
	}
	saved := lists.Find(in.assigned, func(a Assignment) bool { return a.Name == "rate-file" }).saved
	if saved != nil && !isTyped {
		return c.selectSavedTrace(saved, s)
	}
	c.RateFile = source
	c.RateTrace, c.RateReading, err = loadtrace.Select(source, s)
	return err
}

// selectSavedTrace shortens or scales the trace of a result. As always, the scale refers to the rates of the file.
func (c *Config) selectSavedTrace(saved *Config, s loadtrace.Selection) (err error) {
	if saved.RateTrace == nil {
		return errors.New("the result has no trace; name its file with --rate-file")
	}
	length := saved.RateTrace.Length()
	otherLength := s.Length != 0 && s.Length != saved.Duration
	savedPart := saved.TraceSelection()
	savedPart.Length, savedPart.Scale = s.Length, s.Scale // These two can be applied to the saved trace.
	otherPart := s != savedPart || (s.From == loadtrace.Peak && otherLength)
	if otherPart || s.Length > length {
		return fmt.Errorf("the result holds only the %s that it replayed; to replay another part, add --rate-file %s",
			workload.FormatDuration(length), Quote(saved.RateFile))
	}
	if otherLength {
		length = s.Length
	}
	c.RateTrace, err = saved.RateTrace.Part(length, saved.RateReading.Factor(s.Scale)/saved.TraceFactor())
	return err
}

// replaysPart reports whether the duration is needed to select the trace from its source.
func (c *Config) replaysPart() bool {
	return c.RateReading != nil && (c.RateReading.Length != c.Duration || c.RateFrom == loadtrace.Peak)
}

// replayed returns the trace without what follows the end of the run. A typed trace may go on, and so may that of an
// older result.
func (c *Config) replayed() *loadtrace.Trace {
	if c.RateTrace == nil {
		return nil
	}
	part, _ := c.RateTrace.Part(c.Duration, 1)
	return cmp.Or(part, c.RateTrace)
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

// defaultArrival replays a log of requests as it was recorded.
func defaultArrival(c *Config, _ IsSet) {
	if c.RateTrace.CountsRequests() {
		c.Arrival = workload.ArrivalRecorded
	}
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
	warnings := c.RateTrace.Warnings()
	if c.RateReading != nil {
		warnings = c.RateReading.Warnings
	}
	return lists.Map(warnings, func(warning string) string { return c.RateFile + ": " + warning })
}

// TraceSummary describes the content of the trace briefly, so that two traces can be told apart.
func (c *Config) TraceSummary() string {
	const longest = 60
	trace := c.replayed()
	text := trace.String()
	if len(text) <= longest {
		return cmp.Or(text, "none")
	}
	rows := workload.Count(uint64(len(trace.Phases())))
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
		return wrong("duration", "the first %s of the trace have no commands; use a longer time, or --rate-from peak",
			workload.FormatDuration(c.Duration))
	case math.Abs(c.Rate-mean) > 1e-9*mean:
		return wrong("rate", "--rate-file already defines the rate; remove one of them")
	}
	return nil
}

// traceValue is the value of --rate-file. [Input.selectTrace] reads a file once the other settings are known.
type traceValue struct{ c *Config }

func (v traceValue) Set(s string) (err error) {
	if s == "" || loadtrace.Typed(s) {
		v.c.RateFile = ""
		v.c.RateTrace, err = loadtrace.Parse(s)
		return err
	}
	v.c.RateTrace, v.c.RateFile = nil, s
	return nil
}

func (v traceValue) restore(saved *Config) error {
	if loadtrace.Typed(saved.RateFile) {
		return v.Set(saved.RateFile)
	}
	v.c.RateTrace, v.c.RateFile, v.c.RateReading = saved.RateTrace, saved.RateFile, saved.RateReading
	return nil
}

func (v traceValue) String() string { return cmp.Or(v.c.RateFile, v.c.RateTrace.String()) }
func (traceValue) Type() string     { return "name" }

// scaleValue is the value of --rate-scale. It keeps the text, because no decimal number equals a fraction such as 1/60.
type scaleValue string

func (v *scaleValue) Set(s string) error {
	scale, err := loadtrace.ParseScale(s)
	if err != nil || scale == 1 {
		s = ""
	}
	*v = scaleValue(s)
	return err
}

func (v *scaleValue) String() string { return cmp.Or(string(*v), "1") }
func (*scaleValue) Type() string     { return "factor" }
