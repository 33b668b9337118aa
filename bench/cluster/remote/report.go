package remote

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/check"
	"github.com/consbench/consbench/bench/internal/packed"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// report is a replica process's status message. The embedded nodeStatus is cumulative since the
// process started; the other fields hold what happened since the last report.
type report struct {
	nodeStatus
	events   []smr.Event
	marks    []digestMark
	problems []string
	refusals []string                // rejected handshakes
	samples  [len(positional)][]byte // sparse histograms
	admin    adminStatus             // left out of the message if it is zero, as in a run without operations
	extra    extension               // left out of the message if it is empty
	groups   groupsPart              // likewise
}

// groupsPart is the part of a report that is empty unless there are several groups.
type groupsPart struct {
	leads    uint64   // see [replica.View]
	ofEvent  []uint16 // the group of each of the report's events
	progress []groupProgress
}

// groupProgress is the position of one group's replica in its log.
type groupProgress struct {
	Group         uint16
	Last, Applied uint64
	// Kept is the last entry that must survive a restart. Only committed entries must: another leader
	// may overwrite durable ones that are not.
	Kept uint64
}

func progressOf(group int, s smr.Status, applied uint64) groupProgress {
	return groupProgress{Group: uint16(group), Last: s.Last, Applied: applied, Kept: min(s.Commit, s.Durable)}
}

// extension is the part of a report that is empty in most runs. Builds without version
// information accept each other, so the format of the other parts must not change.
type extension struct {
	executed uint64 // see [replica.View]
	marks    []pointMark
	named    []byte // the counters and the other histograms; see [measure.Set.Drain]

	acks []replica.Ack // left out of the message if it is empty; its memory is not reused
}

func (e *extension) empty() bool {
	return e.executed == 0 && len(e.marks)+len(e.named)+len(e.acks) == 0
}

// positional lists the histograms that have a fixed position in a report. All others are sent by name.
var positional = [...]measure.HistogramID{measure.CommitLatency, measure.SyncTime, measure.SyncRecords, measure.SyncBytes}

// take moves the measurements of s to the report, and leaves s empty.
func (r *report) take(s *measure.Set) {
	for i, id := range positional {
		h := s.Histograms[id]
		if r.samples[i] = h.AppendSparse(r.samples[i][:0]); h.Count() > 0 {
			h.Reset()
		}
	}
	r.extra.named = s.Drain(r.extra.named[:0])
}

// merge adds the report's measurements to s.
func (r *report) merge(s *measure.Set) error {
	for i, id := range positional {
		if err := s.Histograms[id].MergeSparse(r.samples[i]); err != nil {
			return err
		}
	}
	return s.MergeDrained(r.extra.named)
}

// nodeStatus holds only fixed-size values, which are encoded in field order. A new field would make
// reports unreadable for older builds, so it belongs in [extension].
type nodeStatus struct {
	Status  smr.Status
	Applied uint64
	Chose   smr.Time
	Totals  cluster.Totals
	Usage   measure.Usage
	Still   measure.Standstill // the longest stall of the process
	Halted  bool               // the replica is paused or has not started

	Refused uint64 // rejected handshakes
}

// adminStatus holds the fields of a [replica.View] that only operations need.
type adminStatus struct {
	Serving  smr.Time
	Received uint64 // by this process
	Members  replica.Members
}

// view returns the reported status of the replica.
func (r *report) view() replica.View {
	return replica.View{
		Status: r.Status, Applied: r.Applied, Executed: r.extra.executed, Chose: r.Chose, Leads: r.groups.leads,
		Serving: r.admin.Serving, Received: r.admin.Received, Members: r.admin.Members,
	}
}

// digestMark is the running digest after an entry.
type digestMark struct{ Index, Digest uint64 }

// pointMark is the digest at a point of a partial order.
type pointMark struct {
	Point  check.Point
	Digest uint64
}

// append appends the fields of r to dst, in order and in packed form.
func (r *report) append(dst []byte) []byte {
	dst = packed.Append(dst, &r.nodeStatus)
	dst = packed.AppendList(dst, r.events)
	dst = packed.AppendList(dst, r.marks)
	dst = packed.AppendTexts(dst, r.problems)
	dst = packed.AppendTexts(dst, r.refusals)
	for _, h := range r.samples {
		dst = packed.AppendList(dst, h)
	}
	g := &r.groups
	groups := g.leads != 0 || len(g.ofEvent)+len(g.progress) > 0 // A part needs all those before it.
	if groups || r.admin != (adminStatus{}) || !r.extra.empty() {
		dst = packed.Append(dst, &r.admin)
	}
	if e := &r.extra; groups || !e.empty() {
		dst = packed.Append(dst, e.executed)
		dst = packed.AppendList(packed.AppendList(dst, e.marks), e.named)
	}
	if groups || len(r.extra.acks) > 0 {
		dst = packed.AppendList(dst, r.extra.acks)
	}
	if groups {
		dst = packed.AppendList(packed.AppendList(packed.Append(dst, g.leads), g.ofEvent), g.progress)
	}
	return dst
}

// read decodes what append wrote, reusing the memory of r. It does not retain data.
func (r *report) read(data []byte) error {
	in := packed.NewReader(data)
	in.Read(&r.nodeStatus)
	r.events, r.marks, r.problems = packed.List(in, r.events), packed.List(in, r.marks), in.Texts()
	r.refusals = in.Texts()
	for i := range r.samples {
		r.samples[i] = packed.List(in, r.samples[i])
	}
	if r.admin = (adminStatus{}); in.More() {
		in.Read(&r.admin)
	}
	e := &r.extra
	if *e = (extension{marks: e.marks[:0], named: e.named[:0]}); in.More() {
		in.Read(&e.executed)
		e.marks, e.named = packed.List(in, e.marks), packed.List(in, e.named)
	}
	if in.More() {
		e.acks = packed.List(in, e.acks)
	}
	g := &r.groups
	if *g = (groupsPart{ofEvent: g.ofEvent[:0], progress: g.progress[:0]}); in.More() {
		in.Read(&g.leads)
		g.ofEvent, g.progress = packed.List(in, g.ofEvent), packed.List(in, g.progress)
	}
	if err := in.End(); err != nil {
		return fmt.Errorf("%w: a report: %w", control.ErrMessage, err)
	}
	return nil
}
