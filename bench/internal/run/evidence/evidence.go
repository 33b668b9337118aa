// Package evidence passes the events of a run to its observers, and writes the files that explain a
// verdict.
package evidence

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
)

// Recorder receives the events of one run.
type Recorder struct {
	// Tell passes an event to the transcript and to Config.Watch. It is nil if there is neither.
	Tell func(*watch.Event)

	cfg        plan.Plan
	protocol   *smr.Protocol
	now        func() smr.Time
	transcript *runTranscript     // nil unless a transcript was requested
	rings      []*transcript.Ring // the last events of each live replica
	found      smr.Time
	folder     *folder // nil if each file is saved on its own
}

// New returns the recorder of a run of p, and writes the heading of its transcript. now returns the
// cluster's time. A core's own time differs from it while the core replays its log, and when its clock is
// skewed, as that of the first leader is.
func New(c plan.Plan, p *smr.Protocol, now func() smr.Time) *Recorder {
	r := &Recorder{Tell: c.Watch, cfg: c, protocol: p, now: now}
	if c.Transcript != nil {
		r.transcript = newRunTranscript(c.Transcript, p, maxTranscript)
		r.Tell = func(e *watch.Event) {
			r.transcript.Observe(e)
			if c.Watch != nil {
				c.Watch(e)
			}
		}
	}
	r.Note(0, "%s, %s, seed %d", p.Name, size(c), c.Seed)
	if r.transcript != nil && !c.Cold {
		const clocks = "times count from the start of the cluster, and those of the report from the measured period"
		r.transcript.Observe(&watch.Event{Kind: watch.Noted, Text: clocks})
	}
	return r
}

// size describes the initial cluster in the heading of a transcript.
func size(c plan.Plan) string {
	if spares := c.Replicas() - c.Nodes - c.Witnesses; spares > 0 {
		return fmt.Sprintf("%d nodes and %d more to be added", c.Nodes, spares)
	}
	return fmt.Sprintf("%d nodes", c.Nodes)
}

// A live run keeps the last traceEvents events of each replica, or fewer if they would not all fit
// into traceMemory.
const (
	traceEvents = 8192
	traceEvent  = 176      // bytes
	traceMemory = 64 << 20 // bytes
)

// traced returns how many events a run keeps per replica. A simulation keeps none, because it can
// be repeated instead.
func traced(c plan.Plan) int {
	if c.Network == config.NetworkSim {
		return 0
	}
	return min(traceEvents, traceMemory/traceEvent/c.Replicas())
}

// Attach makes a cluster in this process report its events.
func (r *Recorder) Attach(o *local.Options) {
	if n := traced(r.cfg); n > 0 && !o.Replica.Groups.Many() {
		r.rings, o.Hold = transcript.NewRings(o.Nodes, n)
		o.Tell = func(e *watch.Event) { r.rings[e.Node-1].Observe(e) }
		o.CountReads = r.Tell == nil
		o.Replica.Protocol = watch.Outline(*r.protocol, o.Tell)
	}
	if r.cfg.Network == config.NetworkSim {
		o.Hold = func() { r.found = cmp.Or(r.found, r.now()) }
	}
	if r.Tell != nil {
		o.Tell = r.Tell
		o.Replica.Protocol = watch.Cores(*r.protocol, r.now, r.Tell)
	}
}

// Found returns when a simulation first showed a violation, or 0 if it did not.
func (r *Recorder) Found() smr.Time { return r.found }

// Note sends a remark about the whole cluster to the observers and the timeline.
func (r *Recorder) Note(now smr.Time, format string, args ...any) {
	r.Record(now, format, args...)
	if r.Tell != nil {
		r.Tell(&watch.Event{Kind: watch.Noted, At: now, Clock: now, Text: fmt.Sprintf(format, args...)})
	}
}

// NoteViolations notes the violated checks of v, even in a transcript that has been truncated.
func (r *Recorder) NoteViolations(v *result.Verdict) {
	for _, c := range lists.Filter(v.Checks, result.Check.Violated) {
		r.transcript.MakeRoom()
		r.Note(r.now(), "INCORRECT: %s: %s", c.Name, c.Detail)
	}
}

// Close flushes the transcript and returns its first write error.
func (r *Recorder) Close() error {
	if err := r.transcript.Close(); err != nil {
		return fmt.Errorf("--transcript: %w", err)
	}
	return nil
}
