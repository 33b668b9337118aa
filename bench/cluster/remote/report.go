package remote

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// report is a replica process's status message. The embedded nodeStatus is cumulative since the
// process started; the other fields hold what happened since the last report.
type report struct {
	nodeStatus
	events   []smr.Event
	marks    []digestMark
	points   []pointMark
	problems []string
	refusals []string // rejected handshakes
	counters [len(measure.Counters)]uint64
	samples  [len(measure.Histograms)][]byte // sparse histograms
	commits  []byte                          // a [measure.ResponseLog] in binary form; empty if the run has no periods
	acks     []replica.Ack                   // its memory is not reused
	admin    adminStatus                     // zero in a run without operations
	groups   groupsPart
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

// take moves the measurements of s to the report, and leaves s empty.
func (r *report) take(s *measure.Set) {
	r.counters = s.Counters
	clear(s.Counters[:])
	for id, h := range s.Histograms {
		r.samples[id] = h.AppendSparse(r.samples[id][:0])
		if h.Count() > 0 {
			h.Reset()
		}
	}
	r.commits = r.commits[:0]
	if s.Commits != nil {
		r.commits = s.Commits.Append(r.commits)
		s.Commits = nil
	}
}

// merge adds the report's measurements to s.
func (r *report) merge(s *measure.Set) error {
	for id, n := range r.counters {
		s.Counters[id] += n
	}
	for id, h := range s.Histograms {
		if err := h.MergeSparse(r.samples[id]); err != nil {
			return err
		}
	}
	if s.Commits == nil || len(r.commits) == 0 {
		return nil
	}
	in := packed.NewReader(r.commits)
	commits := measure.ReadResponseLog(in)
	if err := in.End(); err != nil {
		return err
	}
	s.Commits.Add(commits)
	return nil
}

// nodeStatus holds only fixed-size values, which are encoded in field order.
type nodeStatus struct {
	Status   smr.Status
	Applied  uint64
	Executed uint64 // see [replica.View]
	Chose    smr.Time
	Totals   cluster.Totals
	Usage    measure.Usage
	Still    measure.Standstill // the longest stall of the process
	Halted   bool               // the replica is paused or has not started

	Refused uint64 // rejected handshakes
}

// adminStatus holds the fields of a [replica.View] that only operations need.
type adminStatus struct {
	Serving  smr.Time
	Received uint64 // by this process
	Members  replica.Members

	AppliedBy smr.Time
}

// view returns the reported status of the replica.
func (r *report) view() replica.View {
	return replica.View{
		Status: r.Status, Applied: r.Applied, Executed: r.Executed, Chose: r.Chose, Leads: r.groups.leads,
		Serving: r.admin.Serving, Received: r.admin.Received, Members: r.admin.Members, AppliedBy: r.admin.AppliedBy,
		Installs: r.Totals.Installs,
	}
}

// digestMark is the running digest after an entry.
type digestMark struct{ Index, Digest uint64 }

// pointMark is the digest at a point of a partial order.
type pointMark struct {
	Point  consistency.Point
	Digest uint64
}

// append appends the fields of r to dst in packed form.
func (r *report) append(dst []byte) []byte {
	dst = packed.Append(dst, &r.nodeStatus)
	dst = packed.AppendList(dst, r.events)
	dst = packed.AppendList(dst, r.marks)
	dst = packed.AppendTexts(dst, r.problems)
	dst = packed.AppendTexts(dst, r.refusals)
	for _, h := range r.samples {
		dst = packed.AppendList(dst, h)
	}
	dst = packed.Append(dst, &r.counters)
	dst = packed.AppendList(dst, r.commits)
	dst = packed.AppendList(dst, r.points)
	dst = packed.AppendList(dst, r.acks)
	dst = packed.Append(dst, &r.admin)
	dst = packed.Append(dst, &r.groups.leads)
	dst = packed.AppendList(dst, r.groups.ofEvent)
	return packed.AppendList(dst, r.groups.progress)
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
	in.Read(&r.counters)
	r.commits = packed.List(in, r.commits)
	r.points = packed.List(in, r.points)
	r.acks = packed.List[replica.Ack](in, nil)
	in.Read(&r.admin)
	in.Read(&r.groups.leads)
	r.groups.ofEvent = packed.List(in, r.groups.ofEvent)
	r.groups.progress = packed.List(in, r.groups.progress)
	if err := in.End(); err != nil {
		return fmt.Errorf("%w: a report: %w", control.ErrMessage, err)
	}
	return nil
}
