package client

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Append appends r in its binary form: the fields in their order, histograms in their sparse
// form.
func (r *Record) Append(dst []byte) []byte {
	dst = packed.AppendList(dst, r.Sessions)
	dst = packed.AppendList(dst, r.ByHand)
	l := &r.Ledger
	dst = packed.Append(dst, &l.Counts)
	dst = packed.Append(dst, l.OldestDue)
	dst = packed.AppendList(dst, l.Terms)
	dst = l.InFlight.Append(dst)
	dst = l.Response.Append(dst)
	dst = l.Service.Append(dst)
	dst = packed.AppendList(dst, l.Lateness.AppendSparse(nil))
	for _, times := range l.BySize {
		dst = times.Append(dst)
	}
	if l.Log != nil {
		dst = l.Log.Append(dst)
	}
	dst = packed.Append(dst, r.Shortest)
	dst = packed.Append(dst, r.Ended)
	dst = r.Gaps.Append(dst)
	dst = packed.AppendList(dst, r.Sums)
	dst = packed.AppendList(dst, r.Moves)
	dst = packed.AppendList(dst, lists.Map(r.ReplicaGaps, func(g ReplicaGaps) uint32 { return uint32(g.Replica) }))
	for _, g := range r.ReplicaGaps {
		dst = g.Gaps.Append(dst)
	}
	if r.Kinds != nil {
		dst = r.Kinds.Read.append(dst)
		dst = r.Kinds.Write.append(dst)
		dst = packed.Append(dst, r.Values)
		dst = packed.Append(dst, &r.Wrong)
	}
	dst = packed.Append(dst, r.History != nil)
	if r.History != nil {
		dst = packed.Append(dst, r.History.Sample)
		dst = packed.AppendList(dst, r.History.Operations)
		if l := r.History.Stale; l != nil {
			dst = packed.Append(dst, l.Sample)
			dst = packed.AppendList(dst, l.Gets)
			dst = packed.AppendList(dst, l.Writes)
		}
	}
	if r.Groups != nil {
		dst = r.appendGroups(dst)
	}
	return dst
}

func (r *Record) appendGroups(dst []byte) []byte {
	for _, g := range r.Groups {
		dst = packed.AppendList(dst, g.Sessions)
		dst = packed.AppendList(dst, g.Terms)
		dst = packed.Append(dst, g.Stats)
	}
	for _, a := range availabilities(r.Gaps, r.Kinds) {
		for _, gaps := range []*measure.GroupGaps{&a.OfGroups, &a.Shared} {
			dst = packed.AppendList(dst, gaps.List)
			dst = packed.AppendList(dst, gaps.Labeled)
		}
		dst = packed.AppendList(dst, a.Shortest)
	}
	return dst
}

func (r *Record) readGroups(in *packed.Reader, o *Options) {
	for _, sessions := range o.groupSizes() {
		g := GroupRecord{Sessions: packed.List[Session](in, nil), Terms: packed.List[FirstCommit](in, nil)}
		in.Read(&g.Stats)
		in.Refuse(len(g.Sessions) != sessions)
		r.Groups = append(r.Groups, g)
	}
	for _, a := range availabilities(r.Gaps, r.Kinds) {
		for _, gaps := range []*measure.GroupGaps{&a.OfGroups, &a.Shared} {
			gaps.List = packed.List[measure.Gap](in, nil)
			gaps.Labeled = packed.List[measure.GroupGap](in, nil)
		}
		a.Shortest = packed.List[smr.Time](in, nil)
	}
}

func (k *Kind) append(dst []byte) []byte {
	dst = packed.Append(dst, [...]uint64{k.Issued, k.Acknowledged, k.Throughput, k.Goodput})
	dst = packed.Append(dst, k.Shortest)
	dst = k.Response.Append(dst)
	dst = k.Service.Append(dst)
	return k.Gaps.Append(dst)
}

func (k *Kind) read(in *packed.Reader) {
	var counts [4]uint64
	in.Read(&counts)
	in.Read(&k.Shortest)
	k.Issued = counts[0]
	k.Acknowledged = counts[1]
	k.Throughput = counts[2]
	k.Goodput = counts[3]
	in.Refuse(k.Acknowledged > k.Issued || k.Goodput > k.Throughput)
	k.Response = measure.ReadCommandTimes(in)
	k.Service = measure.ReadCommandTimes(in)
	k.Gaps = measure.ReadAvailability(in)
}

// ReadRecord decodes the output of Append for a worker with options o. It returns an error
// for data that such a worker could not have produced.
func ReadRecord(data []byte, o *Options) (*Record, error) {
	bad := func(err error) (*Record, error) {
		return nil, fmt.Errorf("cannot decode the results of load generator worker %d: %w", o.Worker, err)
	}
	in := packed.NewReader(data)
	r := &Record{Worker: o.Worker, Workers: o.Workers, Clients: o.clients()}
	r.Sessions = packed.List[Session](in, nil)
	r.ByHand = packed.List[uint32](in, nil)
	ungrouped, sessions := r.Clients, r.Clients // The history has session numbers below sessions*o.Workers.
	if o.Groups.Many() {
		perGroup, _ := o.PerGroup()
		ungrouped = 0
		sessions = o.Groups.Active * perGroup / o.Workers
	}
	in.Refuse(len(r.Sessions) != ungrouped)
	l := &r.Ledger
	in.Read(&l.Counts)
	in.Read(&l.OldestDue)
	l.Terms = packed.List[FirstCommit](in, nil)
	l.InFlight = measure.ReadInFlight(in)
	l.Response = measure.ReadCommandTimes(in)
	l.Service = measure.ReadCommandTimes(in)
	l.Lateness = measure.NewHistogram()
	if err := l.Lateness.MergeSparse(packed.List[byte](in, nil)); err != nil {
		return bad(err)
	}
	l.BySize = o.newTimesBySize(measure.NewPagedHistogram)
	for i := range l.BySize {
		l.BySize[i] = measure.ReadCommandTimes(in)
	}
	if o.Divided > 0 {
		l.Log = measure.ReadResponseLog(in)
	}
	in.Read(&r.Shortest)
	in.Read(&r.Ended)
	r.Gaps = measure.ReadAvailability(in)
	r.Sums = packed.List[measure.IntervalSum](in, nil)
	in.Refuse(slices.ContainsFunc(r.Sums, func(s measure.IntervalSum) bool { return s.Count == 0 }))
	r.Moves = packed.List[Move](in, nil)
	for _, replica := range packed.List[uint32](in, nil) {
		in.Refuse(replica == 0 || replica > smr.MaxNodes || !o.UsesAllReplicas())
		r.ReplicaGaps = append(r.ReplicaGaps, ReplicaGaps{smr.NodeID(replica), measure.ReadAvailability(in)})
	}
	if o.Mix.HasReads() {
		r.Kinds = new(Kinds)
		r.Kinds.Read.read(in)
		r.Kinds.Write.read(in)
		in.Read(&r.Values)
		in.Read(&r.Wrong)
		in.Refuse(r.Wrong.Count > r.Values)
	}
	var keyed bool
	in.Read(&keyed)
	in.Refuse(keyed != (o.Keys > 0))
	if keyed {
		r.History = new(History)
		s := &r.History.Sample
		in.Read(s)
		in.Refuse(!isKeyMask(s.Keys, o.Keys))
		in.Refuse(s.Slices < 0 || s.Slices&(s.Slices+1) != 0 || s.Slices > 2*mostSlices)
		r.History.Operations = packed.List[Operation](in, nil)
		for i := range r.History.Operations {
			in.Refuse(!r.History.Operations[i].of(o, sessions))
		}
		in.Refuse(s.Hot != o.hotKeys())
		if o.staleGets() {
			l := new(StaleLog)
			in.Read(&l.Sample)
			in.Refuse(!isKeyMask(l.Sample.Keys, o.Keys) || l.Sample.Hot != s.Hot)
			l.Gets = packed.List[Operation](in, nil)
			l.Writes = packed.List[Overwrite](in, nil)
			r.History.Stale = l
		}
	}
	if o.Groups.Many() {
		r.readGroups(in, o)
	}
	if err := in.End(); err != nil {
		return bad(err)
	}
	return r, nil
}

// of reports whether a worker with options p and that many sessions can have seen o.
func (o *Operation) of(p *Options, sessions int) bool {
	ownSession := int(o.Session)/p.Workers < sessions && int(o.Session)%p.Workers == p.Worker
	validKey := o.Key >= 1 && int(o.Key) <= p.Keys
	validOp := o.Op <= command.CompareAndSwap || (o.Op == command.Get && p.Mix.HasReads())
	validTimes := 0 <= o.Call && o.Call <= o.Return && o.Return <= smr.Never
	return ownSession && validKey && validOp && validTimes
}

// isKeyMask reports whether mask is a possible value of Sample.Keys for a workload with that many keys.
func isKeyMask(mask uint32, keys int) bool { return mask&(mask+1) == 0 && int(mask) < 2*keys }
