package result

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/fault"
)

// CheckReadBack is the name of the check of a run with --allow-lost-writes that every acknowledged key was read.
const CheckReadBack = "writes read back"

// CheckOnePrimary is the name of the check of such a run that fails if several nodes still acknowledge writes at the end.
const CheckOnePrimary = "one primary at the end"

// AdviceToCountLosses is part of the detail of a check that has found a lost write, if the run could have counted them.
const AdviceToCountLosses = "if writes may be lost by design, count them with consbench run --allow-lost-writes"

// LostWrites is the count of a run with --allow-lost-writes. It covers the whole run, including the warm-up.
type LostWrites struct {
	Acknowledged uint64 `json:"acknowledged"` // the writes of the clients that a node acknowledged

	// Leaders has a count for each node that led at the end. It is empty if the keys were not read back.
	Leaders []LostAt `json:"leaders"`

	// Takeovers is how often another node began to acknowledge the writes. In Isolated of these cases, its predecessor
	// had been running behind a cut link, which had not healed.
	Takeovers int `json:"takeovers"`
	Isolated  int `json:"isolated"`

	LastTakeover *Takeover `json:"last_takeover,omitempty"`

	FirstWriter uint32 `json:"first_writer,omitempty"` // the node that acknowledged the first write
	File        string `json:"file,omitempty"`         // lists the acknowledged keys; only with --keep
}

// Takeover is the first write that a node acknowledged in place of another one.
type Takeover struct {
	Node uint32 `json:"node"`
	At   int64  `json:"at_ns"` // since the start of the measured period
}

// LostAt says which of the acknowledged writes one node lacks.
type LostAt struct {
	Node   uint32 `json:"node"`
	Lost   uint64 `json:"lost"`
	Unread uint64 `json:"unread"` // the keys that are neither known to be present nor known to be lost

	AcknowledgedBy []uint32 `json:"acknowledged_by,omitempty"` // the nodes that acknowledged the lost writes

	// The lost writes form one or more spans. From and Until are the first and the last acknowledgement of the longest
	// one, in nanoseconds since the start of the measured period.
	Spans int   `json:"spans,omitempty"`
	From  int64 `json:"from_ns,omitempty"`
	Until int64 `json:"until_ns,omitempty"`

	// BySpan has each span of a running cluster, in order of time. Older files lack it.
	BySpan []LostSpan `json:"by_span,omitempty"`
}

// LostSpan is one span of lost writes.
type LostSpan struct {
	Until int64  `json:"until_ns"` // its last acknowledgement
	Lost  uint64 `json:"lost"`
}

// Window returns the length of the longest span of lost writes in nanoseconds.
func (a LostAt) Window() int64 { return a.Until - a.From }

// Counted reports whether the keys were read back at some node. l may be nil.
func (l *LostWrites) Counted() bool { return l != nil && len(l.Leaders) > 0 }

// Complete reports whether every key was read back at every leader. l may be nil.
func (l *LostWrites) Complete() bool {
	return l.Counted() && !slices.ContainsFunc(l.Leaders, func(a LostAt) bool { return a.Unread > 0 })
}

// Worst returns the count of the leader that lacks the most writes. The keys must have been read back.
func (l *LostWrites) Worst() LostAt {
	return slices.MaxFunc(l.Leaders, func(a, b LostAt) int { return cmp.Compare(a.Lost, b.Lost) })
}

// TookOverSince reports whether another node began to lead after a time of the measured period.
func (l *LostWrites) TookOverSince(since int64) bool {
	last := l.LastTakeover
	if last == nil {
		if l.Takeovers > 0 { // The file does not say when.
			return true
		}
		last = &Takeover{Node: l.FirstWriter, At: since}
	}
	// A node that took over after the last write of the clients is known only as a leader at the end.
	isSuccessor := func(a LostAt) bool { return a.Node != last.Node }
	return last.At > since || slices.ContainsFunc(l.Leaders, isSuccessor)
}

// LastFaultOfLeader returns the last fault that stopped the leader or cut it off, and left a node that could take over.
// It returns nil if there was none.
func (r *Run) LastFaultOfLeader() *Fault {
	for i, f := range slices.Backward(r.Faults) {
		if f.HitLeader != nil && *f.HitLeader && f.callsForFailover(r.Nodes) {
			return &r.Faults[i]
		}
	}
	return nil
}

// callsForFailover reports whether f disables the leader that it hits, but not all nodes.
func (f *Fault) callsForFailover(nodes int) bool {
	verbs := fault.Verbs()
	i := slices.IndexFunc(verbs, func(v fault.Verb) bool { return v.String() == f.Action })
	if i < 0 || nodes == 1 {
		return false
	}
	switch verbs[i].Impact() {
	case fault.Harmless, fault.Impairs:
		return false
	case fault.Drops:
		return f.Amount == "100%"
	case fault.Cuts:
		return true
	default:
		for id := 1; id <= nodes; id++ {
			if !slices.Contains(f.Nodes, uint32(id)) {
				return true
			}
		}
		return false
	}
}

// LacksFailover reports whether the lost writes of a running cluster were counted although its user was to cause a
// failover, and none was seen. Behind a single address whose server has no identity, any disturbance counts as one.
func (r *Run) LacksFailover() bool {
	hasFault := slices.ContainsFunc(r.Faults, func(f Fault) bool { return f.Skipped == "" })
	switch {
	case r.Running == nil || r.Running.NoFailoverExpected || !r.LostWrites.Counted():
		return false
	case r.Running.Identified: // A scheduled command may have failed to cause one.
		return len(r.Running.LeaderChanges) == 0
	case hasFault:
		return false
	case r.Nodes == 1:
		const leastSwitchover = time.Second // A pooler can hold the requests meanwhile, so that none fails.
		return r.Running.Undisturbed && r.LongestOutage < int64(leastSwitchover)
	}
	return !r.LostWrites.TookOverSince(math.MinInt64)
}

// FaultWithoutTakeover returns [Run.LastFaultOfLeader] if the lost writes were counted, but no other node took over after
// that fault. The count is then that of the old leader, and a failover would lose at least as much.
func (r *Run) FaultWithoutTakeover() *Fault {
	f := r.LastFaultOfLeader()
	if f == nil || !r.LostWrites.Counted() || r.LostWrites.TookOverSince(f.At) {
		return nil
	}
	return f
}
