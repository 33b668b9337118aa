//go:build !js

package cmd

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// plainEvery is the interval between progress lines when standard error is not a terminal.
const plainEvery = 10 * time.Second

// wideProgress is the number of columns that have room for a bar beside the response time and the leader.
const wideProgress = 110

// briefRun is the time for which a terminal holds back events. The report of a shorter run follows at once and lists
// them anyway. Elsewhere they are held back until the first progress line.
const briefRun = time.Second

// progress reports the state of a run on standard error. On a terminal it overwrites one line;
// otherwise it prints a line every plainEvery.
type progress struct {
	w        io.Writer
	columns  int // of the terminal; 0: not one
	now      func() time.Time
	last     time.Time
	shown    bool
	hasRows  bool        // further rows are shown below the status line
	detailed bool        // an update has had a leader or a response time
	ending   func() bool // a signal has asked the run to end
	prefix   string      // precedes each update, to say which part of a longer experiment is running

	eventsFrom time.Time     // when the run has lasted long enough to print events
	held       []bench.Event // those that have not been printed

	toldWaiting sync.Once

	stderr  io.Writer  // for notices, which --quiet does not suppress
	writing sync.Mutex // guards the output and shown, because notices come from any goroutine
}

func newProgress(w io.Writer, quiet bool, ending func() bool) *progress {
	p := &progress{w: w, stderr: w, now: time.Now, ending: ending}
	if quiet {
		p.w = nil
		return p
	}
	if n, ok := terminal(w); ok && os.Getenv("TERM") != "dumb" && obeysEscapes(w) {
		p.columns = n
	} else {
		p.last = p.now()
	}
	return p
}

// update reports the state of a run.
func (p *progress) update(u bench.Update) {
	p.printEvents()
	var rows []string
	if u.Start != "" {
		rows = strings.Split(u.Start, "\n")
	}
	if p.columns == 0 {
		p.tell(p.prefix + strings.Join(slices.Insert(rows, 0, describe(u, false)), "  "))
		return
	}
	p.detailed = p.detailed || u.Leader != smr.None || u.Longest > 0
	line := p.prefix + describe(u, !p.detailed || p.columns >= wideProgress)
	if p.detailed && len(line) >= p.columns { // The total matters least.
		line = strings.Replace(line, workload.Count(u.Acknowledged)+" commands, ", "", 1)
	}
	p.note(line, rows...)
}

// events returns the function that receives the events of a run, or nil with --quiet.
func (p *progress) events() func(bench.Event) {
	if p.w == nil {
		return nil
	}
	p.eventsFrom = p.now().Add(briefRun)
	if p.columns == 0 {
		p.eventsFrom = p.last.Add(plainEvery)
	}
	return func(e bench.Event) {
		p.held = append(p.held, e)
		p.printEvents()
	}
}

// printEvents prints a permanent line for each event that is held, unless the run is still brief.
func (p *progress) printEvents() {
	if len(p.held) == 0 || p.now().Before(p.eventsFrom) {
		return
	}
	for _, e := range p.held {
		at := workload.FormatDuration(e.At.Round(time.Millisecond))
		p.printLine(p.w, cmp.Or(e.Name, e.Protocol)+"  at "+at+"  "+e.Text)
	}
	p.held = p.held[:0]
}

// tell reports progress. It may be called often, because it limits the rate of output.
func (p *progress) tell(text string) {
	now := p.now()
	switch {
	case p.w == nil:
	case p.columns > 0 && now.Sub(p.last) >= 50*time.Millisecond:
		p.last = now
		p.note(text)
	case p.columns == 0 && now.Sub(p.last) >= plainEvery:
		p.last = now
		p.printLine(p.w, text)
	}
}

// notice prints a message that cannot wait for the report. It may have several lines.
func (p *progress) notice(text string) {
	p.printLine(p.stderr, strings.Split("warning: "+text, "\n")...)
}

// announce prints what the user of a running cluster must know, even with --quiet. It is safe for concurrent use.
func (p *progress) announce(text string) { p.printLine(p.stderr, strings.Split(text, "\n")...) }

// waiting prints what the first slow start of a command waits for, except with --quiet. It is safe for concurrent use.
func (p *progress) waiting(text string) {
	if p.w != nil {
		p.toldWaiting.Do(func() { p.printLine(p.w, strings.Split(text, "\n")...) })
	}
}

// estimate prints a permanent line about the time that an experiment will take, except with --quiet.
func (p *progress) estimate(text string) {
	if p.w != nil {
		p.printLine(p.w, text)
	}
}

// printLine prints permanent lines in place of the status line.
func (p *progress) printLine(w io.Writer, lines ...string) {
	p.writing.Lock()
	defer p.writing.Unlock()
	p.clear()
	for _, line := range lines {
		fmt.Fprintln(w, doc.Clean(line))
	}
}

// note shows a status line and any rows below it on a terminal, and does nothing elsewhere.
func (p *progress) note(text string, rows ...string) {
	if p.w == nil || p.columns == 0 {
		return
	}
	if p.ending() {
		text = "interrupted, finishing (Ctrl-C again to kill)  " + text
	}
	screen := p.row(text)
	for _, row := range rows {
		screen += "\n" + p.row(row)
	}
	p.writing.Lock()
	defer p.writing.Unlock()
	if p.hasRows {
		screen += eraseBelow
	}
	fmt.Fprint(p.w, screen+strings.Repeat(cursorUp, len(rows)))
	p.shown, p.hasRows = true, len(rows) > 0
}

// Escape sequences of terminals.
const eraseRight, eraseBelow, cursorUp = "\x1b[K", "\x1b[J", "\x1b[A"

// row returns what replaces the cursor's row by text.
func (p *progress) row(text string) string {
	line := []rune(doc.Clean(text))
	return "\r" + string(line[:min(len(line), p.columns-1)]) + eraseRight // the last column would wrap
}

// done clears the line.
func (p *progress) done() {
	p.writing.Lock()
	defer p.writing.Unlock()
	p.clear()
}

// clear removes the status line. The caller holds p.writing.
func (p *progress) clear() {
	if p.hasRows {
		fmt.Fprint(p.w, "\r"+eraseBelow)
	} else if p.shown {
		fmt.Fprint(p.w, "\r"+eraseRight)
	}
	p.shown, p.hasRows = false, false
}

// stalledProof is the time without an answer after which the progress says what the final reads wait for.
const stalledProof = 2 * time.Second

// describe formats an update, with a progress bar if bar is set and the length of the phase is
// known.
func describe(u bench.Update, bar bool) string {
	const cells = 20
	phase := string(u.Phase)
	if u.Phase == bench.Draining { // For users, only the operation is called a drain.
		phase = "cooling down"
	}
	if u.Start != "" { // The election is only a small part of a server's start.
		phase = "starting"
	}
	parts := []string{cmp.Or(u.Name, u.Protocol), phase}
	if u.Phase == bench.Proving { // It lasts as long as answers arrive, so a time limit would mislead.
		parts = append(parts, workload.Count(uint64(u.Answered))+" answered, the last "+round(u.Elapsed)+" ago")
		if u.Awaited != "" && u.Elapsed >= stalledProof {
			parts = append(parts, "waiting up to "+round(u.Of)+" for "+u.Awaited)
		}
	} else if u.Of > 0 {
		elapsed := round(u.Elapsed) + " of " + round(u.Of)
		if u.Phase == bench.Electing {
			elapsed = round(u.Elapsed) + " elapsed, timeout " + round(u.Of)
		}
		parts = append(parts, elapsed)
		if bar {
			n := int(min(max(float64(u.Elapsed)/float64(u.Of), 0), 1) * cells)
			parts = append(parts, "["+strings.Repeat("#", n)+strings.Repeat(".", cells-n)+"]")
		}
	}
	if u.Phase == bench.Measuring {
		parts = append(parts, workload.Count(u.Acknowledged)+" commands, "+workload.Count(uint64(max(u.RatePerSecond, 0)+0.5))+"/s")
	}
	if u.P99 > 0 {
		parts = append(parts, "p99 "+doc.Duration(float64(u.P99)))
	} else if u.Longest > 0 {
		parts = append(parts, "max "+doc.Duration(float64(u.Longest)))
	}
	if u.Leader != smr.None {
		parts = append(parts, "leader "+u.Leader.String())
	}
	return strings.Join(parts, "  ")
}

// round shows a time to a tenth of a second.
func round(d time.Duration) string { return workload.FormatDuration(d.Round(100 * time.Millisecond)) }
