package measure

import (
	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/smr"
)

// packedAvailability and packedQuiet are the fixed-size parts of an Availability and of a quiet
// interval. The additional spans of the intervals are encoded after all intervals.
type (
	packedAvailability struct {
		Last, Opened, Since, Dropped smr.Time
		Asking                       bool
		First                        Gap
	}
	packedQuiet struct {
		Gap, First Gap
		More       uint32
	}
)

// Append appends a in its binary form.
func (a *Availability) Append(dst []byte) []byte {
	dst = packed.Append(dst, packedAvailability{a.last, a.opened, a.since, a.dropped, a.asking, a.first})
	dst = packed.AppendList(dst, a.more)
	var kept []packedQuiet
	var more []Gap
	for q := range a.stored() {
		kept = append(kept, packedQuiet{q.Gap, q.first, uint32(len(q.more))})
		more = append(more, q.more...)
	}
	return packed.AppendList(packed.AppendList(dst, kept), more)
}

// ReadAvailability decodes the output of Append. The result may only be passed to [NewOutages]; it
// cannot record further events.
func ReadAvailability(r *packed.Reader) *Availability {
	var p packedAvailability
	r.Read(&p)
	a := &Availability{last: p.Last, opened: p.Opened, since: p.Since, dropped: p.Dropped, asking: p.Asking, first: p.First, more: packed.List[Gap](r, nil)}
	kept, more := packed.List[packedQuiet](r, nil), packed.List[Gap](r, nil)
	a.kept = make([]quiet, len(kept))
	for i, q := range kept {
		n := min(int(q.More), len(more))
		r.Refuse(n < int(q.More))
		a.kept[i], more = quiet{q.Gap, q.First, more[:n:n]}, more[n:]
	}
	r.Refuse(len(more) > 0)
	return a
}

type packedInFlight struct {
	Open, Last smr.Time
	Area       float64
}

// Append appends f in its binary form.
func (f *InFlight) Append(dst []byte) []byte {
	return packed.Append(dst, packedInFlight{smr.Time(f.open), f.last, f.area})
}

// ReadInFlight reads what Append wrote.
func ReadInFlight(r *packed.Reader) InFlight {
	var p packedInFlight
	r.Read(&p)
	return InFlight{int(p.Open), p.Last, p.Area}
}
