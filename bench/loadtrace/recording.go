package loadtrace

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/workload"
)

// Peak is the value of [Selection.From] that selects the stretch with the most commands.
const Peak = "peak"

const (
	// bridgedSamples is how many samples in a row may be missing. Prometheus bridges as many with its default settings.
	bridgedSamples = 4
	// longestRecording keeps all sums of times far from an overflow.
	longestRecording = 50 * 365 * day
)

// A Selection says which part of a recorded load to replay. The zero value selects all of its only series.
type Selection struct {
	Column string        // the name of a series, a part of that name, "sum" or "count-rows"
	Times  string        // the heading or the number of the column of times, or two of them as in "date+time"
	Match  string        // a regular expression that selects the lines of a log or a table
	From   string        // an offset, a time as the file writes it, or [Peak]
	Length time.Duration // 0 means to the end
	Scale  float64       // multiplies the rates; 0 means 1
}

// A Reading says how a file was understood.
type Reading struct {
	Column   string        `json:"column,omitempty"`
	Unit     string        `json:"unit,omitempty"`    // in words; empty for a typed trace
	Step     time.Duration `json:"step_ns,omitempty"` // the usual interval between rows
	Start    string        `json:"start,omitempty"`   // the time at which the replay starts, if one was selected
	Length   time.Duration `json:"length_ns"`         // from that start to the end of the file
	Warnings []string      `json:"warnings,omitempty"`

	Times    string  `json:"times,omitempty"`    // the column of a table that has the times
	Requests float64 `json:"requests,omitempty"` // in the whole series, before any scaling; 0 if that is unknown

	// AppliedScale is the factor that converted counts to rates because the heading of the times has their period.
	// See [Reading.Factor].
	AppliedScale float64 `json:"applied_scale,omitempty"`

	// HiddenBursts is a warning if a log was too long for the resolution of its times, and Step hides bursts.
	HiddenBursts string `json:"hidden_bursts,omitempty"`
}

// Factor returns the factor by which a [Selection.Scale] multiplies the rates. It is 1 for a scale that only asks for
// the conversion that the reader has already made. r may be nil.
func (r *Reading) Factor(scale float64) float64 {
	const tolerance = 0.05 // for a rounded factor such as 0.0167
	if scale == 0 || (r != nil && math.Abs(scale-r.AppliedScale) < tolerance*r.AppliedScale && r.AppliedScale != 1) {
		return 1
	}
	return scale
}

// UnitIsAssumed reports whether the file may not state the unit of its rates.
func (r *Reading) UnitIsAssumed() bool {
	return strings.HasSuffix(r.Unit, assumed) || r.Unit == mixedUnits
}

// recording is a whole series. Unlike a [Trace], it may be very long and have gaps.
type recording struct {
	Reading
	rows      []row
	parseTime func(string) (time.Time, bool) // reads a time in the manner of the file; nil for a typed trace
	period    time.Duration                  // by which its values were divided; 0 if the file states none
	mayCount  bool                           // its values were taken for rates, but look like counts
	mayBeLog  bool                           // its values were taken for rates, but its rows may be requests
	gaps      gapMeaning
	counts    bool      // see [Trace.CountsRequests]
	requests  *arrivals // of a log, whose rows then only serve to select a part

	unlikeLines  string // says which lines differ, if they are counted and may not all be requests
	canBeCounted bool   // it is a table whose headings leave open whether its rows are requests

	early      int           // see [requestLog.earlyRequests]
	usualStart time.Duration // follows those requests
}

// total returns the number of commands in r. Rates that no replay accepts count as the nearest ones that it does.
func (r *recording) total() float64 {
	return lists.SumOf(r.rows, func(w row) float64 { return min(max(w.rate, 0), maxRate) * (w.to - w.from).Seconds() })
}

// gapMeaning says what an interval between samples means if it is longer than the usual one.
type gapMeaning int

const (
	gapsAreUnknown gapMeaning = iota // samples are missing
	gapsAreIdle                      // there were no commands
	noGaps                           // each sample has the mean rate until the next one
)

// row is a sample with the time for which it holds. A gap is one row whose sample is missing.
type row struct {
	sample
	from, to time.Duration // since the first row
}

// recordingOf returns the recording that has the rows of t.
func recordingOf(t *Trace) *recording {
	r := &recording{Reading: Reading{Length: t.Length()}, counts: t.counts}
	for i, phase := range t.rows {
		r.rows = append(r.rows, row{sample{rate: float64(phase.From)}, t.ends[i] - phase.For, t.ends[i]})
	}
	return r
}

// setRows makes each rate hold until the next sample, and the last one for the median interval. It leaves out the
// times before the first value and after the last one.
func (r *recording) setRows(samples []sample) error {
	all := len(samples)
	samples = samples[max(0, slices.IndexFunc(samples, func(s sample) bool { return !s.missing })):]
	for len(samples) > 0 && samples[len(samples)-1].missing {
		samples = samples[:len(samples)-1]
	}
	if len(samples) < 2 {
		return fileStart.Errorf("a trace needs at least two rows with rates; for a constant load, use --rate")
	}
	if last := samples[len(samples)-1]; last.at.Sub(samples[0].at) > longestRecording {
		return last.cell.Errorf("the time %s is decades after %s; write all times alike", last.cell.Text, samples[0].cell.Text)
	}
	if n := all - len(samples); n > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("rows without a rate at the start or the end were left out (%d of %d)", n, all))
	}
	add := func(s sample, length time.Duration) {
		if !s.missing || !r.rows[len(r.rows)-1].missing {
			r.rows = append(r.rows, row{sample: s, from: r.Length})
		}
		r.Length += length
		r.rows[len(r.rows)-1].to = r.Length
	}
	step, regular := usualStep(samples)
	if r.Step != 0 { // The format has a fixed step.
		step, regular = r.Step, true
	}
	r.Step = step
	for i, length := range append(intervals(samples), step) {
		switch hasGap := regular && length-step > step*3/4; {
		case !hasGap || r.gaps == noGaps:
			add(samples[i], length)
		case r.gaps == gapsAreIdle:
			add(samples[i], step)
			add(sample{}, length-step)
		default:
			add(samples[i], step)
			add(sample{missing: true, cell: samples[i+1].cell}, length-step)
		}
	}
	for i, w := range r.rows {
		if w.missing && !r.isLongGap(w) {
			r.rows[i].rate = r.rows[i-1].rate
		}
	}
	if r.gaps != gapsAreUnknown { // The format leaves no doubt about the meaning of the values and the intervals.
		return nil
	}
	var whole Trace
	for _, w := range r.rows {
		if !w.missing {
			whole.rows = append(whole.rows, workload.Phase{From: workload.Rate(w.rate), For: w.to - w.from})
		}
	}
	const risesByChance = 10 // The counts of single steps rarely keep rising for more rows than this.
	if _, mayBeCounter := whole.asCounter(); mayBeCounter && len(whole.rows) > risesByChance {
		r.mayCount = false // The advice for the counts of single steps would give a wrong load.
	}
	adviceForUnevenRows := ""
	if r.canBeCounted && !r.mayBeLog {
		adviceForUnevenRows = "; " + countAdvice
	}
	r.Warnings = append(r.Warnings, whole.warnings(adviceForUnevenRows)...)
	return nil
}

func (r *recording) isLongGap(w row) bool {
	return w.missing && (w.to-w.from).Round(r.Step) > bridgedSamples*r.Step
}

// index returns the index of the row that holds at a time, or of the last one.
func (r *recording) index(at time.Duration) int {
	return sort.Search(len(r.rows)-1, func(i int) bool { return r.rows[i].to > at })
}

// timeAt returns an offset as a time of the file.
func (r *recording) timeAt(at time.Duration) string {
	i := r.index(at)
	if r.rows[i].missing {
		i--
	}
	switch w := r.rows[i]; {
	case w.cell == nil:
		return workload.FormatDuration(at)
	case at > w.from:
		return w.cell.Text + " + " + workload.FormatDuration(at-w.from)
	default:
		return w.cell.Text
	}
}

// errorAt begins an error with the position of a cell, unless that is nil.
func errorAt(c *sheet.Cell, err error) error {
	if c == nil {
		return err
	}
	return c.Errorf("%v", err)
}

// part returns the selected part of r. The limits of a trace and the gaps matter only in that part.
func (r *recording) part(s Selection) (*Trace, *Reading, error) {
	duration := workload.FormatDuration
	from, err := r.start(s)
	if err != nil {
		return nil, nil, err
	}
	rest := r.Length - from
	if s.Length > rest {
		return nil, nil, fmt.Errorf("--duration %s is longer than the trace, which lasts %s from the time %s",
			duration(s.Length), duration(rest), r.timeAt(from))
	}
	to := from + cmp.Or(s.Length, rest)
	if to-from > MaxLength {
		return nil, nil, errTooLong
	}
	rows := r.rows[r.index(from) : r.index(to-1)+1]
	reading := r.Reading
	replayed := rows
	if r.requests != nil {
		replayed, reading.Step = r.requests.rows(from, to)
		reading.HiddenBursts = r.requests.hiddenBurst(replayed, reading.Step)
	}
	t := &Trace{counts: r.counts}
	for _, w := range replayed {
		if r.isLongGap(w) {
			advice := "replay another part with --rate-from and -d, or add the missing rows, with 0 if there was no load"
			if r.canBeCounted {
				advice += "; " + countAdvice
			}
			return nil, nil, w.cell.Errorf("there is a gap of %s before the time %s, but the other rows are %s apart; %s",
				duration(w.to-w.from), r.timeAt(w.to), duration(r.Step), advice)
		}
		if err := t.add(scaled(w.rate, r.Factor(s.Scale)), min(w.to, to)-max(w.from, from)); err != nil {
			return nil, nil, errorAt(w.cell, err)
		}
	}
	if _, err := t.finish(); err != nil {
		if slices.ContainsFunc(r.rows, func(w row) bool { return w.rate > 0 }) {
			err = fmt.Errorf("%w; --rate-from %s replays the busiest part", err, Peak)
		}
		return nil, nil, errorAt(rows[0].cell, err)
	}
	reading.Length = rest
	reading.Warnings = slices.Concat(r.Warnings, r.warningsOf(rows, s))
	if s.From == Peak {
		reading.Warnings = append(reading.Warnings, r.higherRate(rows, s.Length)...)
	}
	if s.From != "" || from > 0 {
		reading.Start = r.timeAt(from)
	}
	return t, &reading, nil
}

// warningsOf returns the doubts about a replay of some rows.
func (r *recording) warningsOf(rows []row, s Selection) (warnings []string) {
	warn := func(format string, args ...any) { warnings = append(warnings, fmt.Sprintf(format, args...)) }
	describe := func(some []row) string {
		total := lists.SumOf(some, func(w row) time.Duration { return w.to - w.from })
		return fmt.Sprintf("for %s in all, first at line %d (time %s)",
			workload.FormatDuration(total), some[0].cell.Line, r.timeAt(some[0].from))
	}
	if gaps := lists.Filter(rows, func(w row) bool { return w.missing }); gaps != nil {
		warn("samples are missing %s; the previous rate holds there, so add rows with 0 if there was no load", describe(gaps))
	}
	if partial := lists.Filter(rows, func(w row) bool { return w.partial }); partial != nil {
		warn("some series have no value %s; they count as 0 in the sum", describe(partial))
	}
	if gaps := lists.Filter(r.rows, r.isLongGap); gaps != nil && s.From == Peak {
		warn("the true peak may lie in a gap; the file has no samples %s", describe(gaps))
	}
	const jitter = 0.05 // of the step
	dividesBy := func(factor float64, d time.Duration) bool { return math.Abs(float64(factor*d.Seconds())-1) < jitter }
	switch factor := r.Factor(s.Scale); {
	case s.Scale != 0 && factor != s.Scale:
		warn("--rate-scale is not needed and was ignored, because the heading of the times says that each value counts %s",
			workload.FormatDuration(r.period))
	case r.period > time.Second && (dividesBy(factor, r.period) || r.AppliedScale > 0 && factor < 1):
		warn("the values were already converted to rates per second, and --rate-scale divides them again")
	}
	if r.early > 0 && s.From == "" {
		warn("the replay leaves out the earliest requests (%d, first at line %d), because they began up to %s before "+
			"the others, as long requests do; --rate-from 0s includes them",
			r.early, r.rows[0].cell.Line, workload.FormatDuration(r.usualStart))
	}
	if r.mayBeLog {
		warn("the values were read as rates, but their heading or their times suggest a log; %s", countAdvice)
	}
	if r.mayCount && !dividesBy(1, r.Step) && !dividesBy(s.Scale, r.Step) {
		warn("the values were read as rates per second, but each may count the commands of %s; "+
			"if so, --rate-scale 1/%g gives the recorded load", workload.FormatDuration(r.Step), r.Step.Seconds())
	}
	return warnings
}

// higherRate returns a warning if the file has a higher rate than any of the rows of the busiest stretch. A short spike
// has fewer commands than a long plateau, but may be the load that a cluster cannot serve.
func (r *recording) higherRate(rows []row, length time.Duration) []string {
	byRate := func(a, b row) int { return cmp.Compare(a.rate, b.rate) }
	replayed, highest := slices.MaxFunc(rows, byRate), slices.MaxFunc(r.rows, byRate)
	if highest.rate <= replayed.rate {
		return nil
	}
	from := min(max(highest.from-length/2, 0), r.Length-length).Truncate(time.Millisecond)
	return []string{fmt.Sprintf("the busiest %s reach %.6g/s before any scaling, but the file has %.6g/s at the time %s; "+
		"--rate-from %s replays that", workload.FormatDuration(length), replayed.rate, highest.rate, r.timeAt(highest.from),
		workload.FormatDuration(from))}
}

// start returns the offset at which a selection begins.
func (r *recording) start(s Selection) (time.Duration, error) {
	switch {
	case s.From == "":
		return r.usualStart, nil
	case s.From == Peak && s.Length == 0:
		return 0, fmt.Errorf("--rate-from %s needs the length of the busiest stretch; add a duration, such as -d 10m", Peak)
	case s.From == Peak:
		return r.busiest(s.Length), nil
	}
	if w := lists.Find(r.rows, func(w row) bool { return !w.missing && w.cell != nil && w.cell.Text == s.From }); w != nil {
		return w.from, nil
	}
	offset, ok := parseOffset(s.From)
	if !ok && r.parseTime != nil {
		var at time.Time
		at, ok = r.parseTime(s.From)
		offset = at.Sub(r.rows[0].at)
	}
	if !ok {
		return 0, fmt.Errorf("--rate-from %.40q is not peak, an offset such as 90m or 2d12h, or a time such as %q", s.From, r.timeAt(0))
	}
	if offset < 0 || offset >= r.Length {
		return 0, fmt.Errorf("--rate-from %s is outside the trace, which starts at %s and lasts %s",
			s.From, r.timeAt(0), workload.FormatDuration(r.Length))
	}
	return offset, nil
}

// parseOffset reads a duration that may begin with days.
func parseOffset(text string) (time.Duration, bool) {
	number, rest, hasDays := strings.Cut(text, "d")
	if !hasDays {
		number, rest = "0", text
	}
	days, daysErr := strconv.ParseUint(number, 10, 16)
	offset, err := time.ParseDuration(cmp.Or(rest, "0"))
	return time.Duration(days)*day + offset, daysErr == nil && err == nil
}

// busiest returns the start of the earliest stretch of the given length that has the most commands. The number of
// commands changes linearly until an end of the stretch passes an end of a row, so only those starts are tried.
func (r *recording) busiest(length time.Duration) (best time.Duration) {
	before := make([]float64, len(r.rows)+1) // the commands before each row
	for i, w := range r.rows {
		before[i+1] = before[i] + float64(w.rate*(w.to-w.from).Seconds())
	}
	until := func(at time.Duration) float64 {
		i := r.index(at)
		return before[i] + float64(r.rows[i].rate*(at-r.rows[i].from).Seconds())
	}
	starts := lists.FlatMap(r.rows, func(w row) []time.Duration { return []time.Duration{w.from, w.to - length} })
	slices.Sort(starts)
	const rounding = 1e-9 // must not decide between equal stretches
	most := 0.0
	for _, from := range starts {
		if from < 0 || length > r.Length-from {
			continue
		}
		if commands := until(from+length) - until(from); commands > most*(1+rounding) {
			best, most = from, commands
		}
	}
	return best
}

// Part returns the start of t with its rates multiplied by scale.
func (t *Trace) Part(length time.Duration, scale float64) (*Trace, error) {
	if length == t.Length() && scale == 1 {
		return t, nil
	}
	part, _, err := recordingOf(t).part(Selection{Length: max(length, 0), Scale: scale})
	return part, err
}
