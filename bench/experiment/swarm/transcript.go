package swarm

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// caseTranscript writes the events of a run until an invariant is violated. It then repeats the
// earlier events that concern the entries and terms of the violation. A nil caseTranscript writes
// nothing.
type caseTranscript struct {
	w        io.Writer
	protocol *smr.Protocol
	run      *run
	recorder *transcript.Recorder
	printer  transcript.Printer
	past     []transcript.Event
	over     bool // the violation has been written
	err      error

	outcome *invariant.Violation // the violation to announce in the header; nil if none is known
	limit   int                  // how many lines to write before the violation; 0 means all
	latest  []string             // those lines, buffered until the violation
	account *Account             // if not nil, receives the evidence instead of w

	ends
}

// Transcribe runs a case like [Run] and writes its transcript to w. The header of the transcript
// announces the violation, if there is one.
func (rn *Runner) Transcribe(ctx context.Context, w io.Writer, p smr.Protocol, c *Case) (*Outcome, error) {
	out, err := rn.Run(ctx, p, c)
	if err != nil {
		return nil, err
	}
	return (&caseTranscript{w: w, outcome: out.Violation}).perform(ctx, rn, p, c)
}

// TranscribeEnd writes the end of the transcript of a failing case: up to limit lines before the
// violation, and everything after it.
func (rn *Runner) TranscribeEnd(ctx context.Context, w io.Writer, p smr.Protocol, c *Case, limit int) error {
	_, err := (&caseTranscript{w: w, limit: limit}).perform(ctx, rn, p, c)
	return err
}

// perform runs a case and records it in t.
func (t *caseTranscript) perform(ctx context.Context, rn *Runner, p smr.Protocol, c *Case) (*Outcome, error) {
	t.protocol, t.undone = &p, smr.Never
	t.printer = transcript.Printer{Protocol: &p, Print: t.print, Folded: true}
	t.recorder = transcript.NewRecorder(&p, t.add)
	t.recorder.RecordDrops()
	out, err := rn.perform(ctx, p, c, t, 0)
	t.printer.Flush()
	if err == nil {
		err = t.err
	}
	return out, err
}

// start begins the transcript of a run. It returns the observer for events that cores do not see,
// such as crashes.
func (t *caseTranscript) start(r *run) func(*watch.Event) {
	if t == nil {
		return nil
	}
	t.run = r
	if t.limit == 0 {
		t.header(r.Case)
	}
	return t.observe
}

// printFollowed says which group the transcript shows, if the case has several.
func (t *caseTranscript) printFollowed() {
	r := t.run
	if r.Groups <= 1 {
		return
	}
	t.print("")
	t.printer.Paragraph("", fmt.Sprintf("The case has %d groups, %d of them idle. Every node hosts all groups. The transcript shows only the events of group %d.",
		r.Groups, r.IdleGroups, r.followed+1))
}

// header describes the cluster and announces the violation.
func (t *caseTranscript) header(c *Case) {
	legend := `; #12ab34 identifies the value of an entry by its checksum, and "write 3" is a replica's third write to its log`
	if t.protocol.Command != "" {
		legend = ""
	}
	t.printer.Paragraph("", fmt.Sprintf("%s, seed %d: %d nodes, all started at time 0 with empty logs. The election timeout is %v to %v and the heartbeat interval is %v. A message takes %v to %v and a log write takes %v%s. "+
		"Times are in milliseconds%s.",
		c.Protocol, c.Seed, c.Nodes, c.ElectionMin, c.ElectionMax, c.Heartbeat, c.DelayMin, c.DelayMax, c.Sync, strings.Join(unusual(c), ""), legend))
	t.printFollowed()
	if t.outcome != nil {
		text, _, _ := strings.Cut(t.outcome.Error(), "\n")
		t.print("")
		t.printer.Paragraph("", fmt.Sprintf("VIOLATED %s. The evidence is at the end of this transcript.", text))
	}
	t.print("")
}

// unusual describes the options of a case that differ from their defaults.
func unusual(c *Case) (words []string) {
	add := func(is bool, format string, args ...any) {
		if is {
			words = append(words, fmt.Sprintf("; "+format, args...))
		}
	}
	add(c.Spares > 0, "the voters are at first {%s}", members(1<<c.voters()-1))
	add(c.Alpha > 0, "a membership change takes effect after %d slots", c.Alpha)
	add(c.FreeLinks, "the nodes know that their links are unlimited")
	add(c.Sleep, "groups without commands sleep")
	add(c.Storage.Separate, "each group has its own log")
	add(c.Storage.Uneven, "a sync may take as little as %v", c.Sync/10)
	add(c.Storage.Blocking, "a replica handles no input and no timer while its log syncs")
	add(c.Storage.Database > 0, "the state machine commits its database every %v", c.Storage.Database)
	add(c.BatchWait > 0, "a batch that is not full waits for up to %v", c.BatchWait)
	add(c.Pipeline > 0, "the pipeline to each follower has a depth of %d", c.Pipeline)
	add(c.PreVote, "pre-vote is on")
	add(c.CheckQuorum, "check-quorum is on")
	add(c.OutOfOrder, "out-of-order commit is on")
	add(c.Forward, "followers forward commands")
	add(c.Q1 > 0 || c.Q2 > 0, "the election quorum is %d and the replication quorum is %d", c.Q1, c.Q2)
	add(c.RateTrace != nil, "until the faults are healed, the commands per second change %v", c.RateTrace)
	add(c.Bandwidth > 0, "each link carries %d bytes per second, and %g commands of %d bytes arrive per second", c.Bandwidth, c.Rate, c.Size)
	add(c.Sizes != "", "the sizes of the commands are %s", c.Sizes)
	k := &c.KeyValue
	add(k.ReadMode != "", "%.0f%% of the operations are reads in %s mode", 100*k.ReadRatio, k.ReadMode)
	add(k.MaxClockDrift > 0, "leases allow for a clock drift of %.3g%%", 100*k.MaxClockDrift)
	add(k.ApplyLatency > 0, "applying a write takes %v", k.ApplyLatency)
	add(c.Loss > 0, "%.0f%% of messages are lost", 100*c.Loss)
	add(c.Duplicate > 0, "%.0f%% of messages are duplicated", 100*c.Duplicate)
	add(c.Reorder > 0, "%.0f%% of messages are reordered", 100*c.Reorder)
	return words
}

// observe receives every input and output of the cores.
func (t *caseTranscript) observe(e *watch.Event) {
	if t == nil {
		return
	}
	t.recorder.Observe(e)
	if t.account != nil {
		t.account.observe(e)
	}
}

// note adds a line about a node, or about the whole cluster if node is None.
func (t *caseTranscript) note(now smr.Time, node smr.NodeID, format string, args ...any) {
	t.observe(&watch.Event{At: now, Kind: watch.Noted, Node: node, Text: fmt.Sprintf(format, args...)})
}

func (t *caseTranscript) add(e transcript.Event) {
	if e.Kind == transcript.Started {
		return // already stated in the header
	}
	t.past = append(t.past, e)
	if !t.over && t.err == nil && e.Kind != transcript.Dropped { // Drops only explain a stall.
		t.printer.Add(e)
	}
}

func (t *caseTranscript) print(line string) {
	switch {
	case t.limit > 0:
		if t.latest = append(t.latest, line); len(t.latest) > t.limit {
			t.latest = t.latest[1:]
		}
	case t.account != nil:
		t.account.add(line)
	case t.err == nil:
		_, t.err = fmt.Fprintln(t.w, line)
	}
}

// release writes the lines that were buffered until the violation.
func (t *caseTranscript) release() {
	t.limit = 0
	for _, line := range t.latest {
		t.print(line)
	}
	t.latest = nil
}
