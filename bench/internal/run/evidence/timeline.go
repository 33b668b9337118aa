package evidence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/smr"
)

// maxTimeline is the number of events at which a timeline drops its older half.
const maxTimeline = 100_000

// timeline holds the phases, the faults and the changes of role in a run.
type timeline struct {
	mu      sync.Mutex
	events  []event
	dropped int
	leader  smr.NodeID // see [Recorder.SawLeader]
}

type event struct {
	at   smr.Time
	text string
}

// Record adds an event to the timeline of the evidence folder, if there is one. It is safe for concurrent use.
func (r *Recorder) Record(at smr.Time, format string, args ...any) {
	if r.folder == nil {
		return
	}
	t := &r.folder.timeline
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.events) == maxTimeline {
		t.events = slices.Delete(t.events, 0, maxTimeline/2)
		t.dropped += maxTimeline / 2
	}
	t.events = append(t.events, event{at, fmt.Sprintf(format, args...)})
}

// SawLeader records the result of a poll for the leader, if that has changed. id may be None.
func (r *Recorder) SawLeader(id smr.NodeID) {
	if r.folder == nil || id == r.folder.timeline.leader {
		return
	}
	r.folder.timeline.leader = id
	if id == smr.None {
		r.Record(r.now(), "a poll finds no leader")
	} else {
		r.Record(r.now(), "a poll finds the leader %v", id)
	}
}

// format returns one line per event, with its time since origin.
func (t *timeline) format(origin smr.Time) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	if t.dropped > 0 {
		fmt.Fprintf(&b, "[consbench: the first %d events were dropped]\n", t.dropped)
	}
	slices.SortStableFunc(t.events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	for _, e := range t.events {
		b.WriteString(nodelog.Stamp(e.at-origin) + e.text + "\n")
	}
	return b.String()
}
