package result

// Election is one change of leader, finished or not, and whether or not a fault caused it. Times are
// in nanoseconds since the start of the measured period, and null for a phase that was not reached.
type Election struct {
	// Crash is the time from which the failover is measured, or null if no fault caused it. It is the
	// start of the fault, unless the leader kept working under the fault for a while.
	Crash *int64 `json:"crash_ns"`
	// Fault is the index in [Run.Faults] of the fault that caused the election. Older files omit it.
	Fault *int `json:"fault,omitempty"`
	// Operation is the index in [Run.Operations] of the transfer or removal that caused the election. Such
	// an election is a planned handover, and has neither Crash nor Fault.
	Operation *int `json:"operation,omitempty"`
	// Began is the first sign of an election that replaced a healthy leader: a timeout, a campaign, or the
	// leader stepping down. Older files omit it.
	Began *int64 `json:"began_ns,omitempty"`
	// ProvokedBy is the index in [Run.Faults] of the fault that affected the follower which started such an
	// election. The election is still needless, because the leader had its quorum.
	ProvokedBy *int `json:"provoked_by,omitempty"`

	Detected    *int64 `json:"detected_ns"`
	Elected     *int64 `json:"elected_ns"`
	Announced   *int64 `json:"announced_ns"`
	FirstCommit *int64 `json:"first_commit_ns"`
	Rounds      int    `json:"rounds"`
	Leader      uint32 `json:"leader"`
	Term        uint64 `json:"term"`

	// Initial marks the election of the cluster's first leader, which a cold start measures.
	Initial bool `json:"initial,omitempty"`

	// Until is when observation of an unfinished failover ended. A phase that never came counts with
	// the time from the fault to Until, as a lower bound.
	Until *int64 `json:"observed_until_ns,omitempty"`
}

// Distributions summarises the elections caused by faults. It has the time from the fault to each
// phase, and the unavailability for each fault that removed a leader.
type Distributions struct {
	Detected    Spread `json:"detected"`
	Elected     Spread `json:"elected"`
	Announced   Spread `json:"announced"`
	FirstCommit Spread `json:"first_commit"`
	Unavailable Spread `json:"unavailable"`
}

// Spread summarises a small sample of times in nanoseconds. The statistics cover Count + Never cases,
// in which an unfinished case counts with the time it had waited. Older files have no ShortestWait,
// and their statistics cover only the finished cases.
type Spread struct {
	Count int     `json:"count"` // finished cases
	Never int     `json:"never"` // unfinished cases
	Min   int64   `json:"min"`
	P50   int64   `json:"p50"`
	P90   int64   `json:"p90,omitempty"` // 0 if there are too few samples
	Max   int64   `json:"max"`
	Mean  float64 `json:"mean"`

	ShortestWait *int64 `json:"shortest_wait,omitempty"` // the least that an unfinished case had waited
}

// AtLeast reports whether value, which is the minimum, the maximum or a quantile of s, is only a
// lower bound. The mean is a lower bound whenever the maximum is.
func (s *Spread) AtLeast(value int64) bool { return s.ShortestWait != nil && value >= *s.ShortestWait }

// Failover has the time in nanoseconds from the loss of a leader to each phase of an election. A phase that was not
// seen is nil.
type Failover struct {
	Detected, Elected, Announced, FirstCommit *int64
	Rounds                                    int
}

// Failovers returns the failovers that the faults of a live run caused. If the system hides its elections, only
// FirstCommit is known, and it is the end of the outage.
func (r *Run) Failovers() (all []Failover) {
	since := func(from int64, at *int64) *int64 {
		if at == nil {
			return nil
		}
		return new(max(*at-from, 0))
	}
	for _, e := range r.Elections {
		if e.Crash != nil {
			all = append(all, Failover{
				Detected: since(*e.Crash, e.Detected), Elected: since(*e.Crash, e.Elected),
				Announced: since(*e.Crash, e.Announced), FirstCommit: since(*e.Crash, e.FirstCommit), Rounds: e.Rounds,
			})
		}
	}
	if r.Covers(AspectElections) {
		return all
	}
	for _, f := range r.Faults {
		if f.Skipped == "" && f.HitLeader != nil && *f.HitLeader {
			all = append(all, Failover{FirstCommit: since(f.At, f.Resumed)})
		}
	}
	return all
}

// Gap is an interval in which commands were waiting and none was acknowledged. In a run with several groups, it is
// that of one group.
type Gap struct {
	From    int64  `json:"from_ns"`
	Until   int64  `json:"until_ns"`
	Of      string `json:"of,omitempty"`       // "reads" or "writes" if it considers only those
	Region  string `json:"region,omitempty"`   // set if it considers only the clients of one region
	Replica uint32 `json:"replica,omitempty"`  // set if it considers only the clients of one replica
	AtLeast bool   `json:"at_least,omitempty"` // it had not ended

	Kind GapKind `json:"kind,omitempty"` // absent in older files

	// Cause is set if it is an outage that the schedule explains. An older file gets it when it is read.
	Cause Cause `json:"cause,omitzero"`

	// LostQuorum is set if it is an outage in which too few voters could serve. Older files lack it.
	LostQuorum Quorum `json:"lost_quorum,omitzero"`
}

// Cause is the event that explains an outage. At most one of Fault, Operation and ColdStart is set.
type Cause struct {
	Fault     *int `json:"fault,omitempty"`     // the index in [Run.Faults]
	Operation *int `json:"operation,omitempty"` // the index in [Run.Operations]
	ColdStart bool `json:"cold_start,omitempty"`

	CutOff bool `json:"cut_off,omitempty"` // the clients could reach no replica with a quorum, although there was one
}

// IsScheduled reports whether a fault, an operation or a cold start explains the outage g.
func (g Gap) IsScheduled() bool { return g.Cause != Cause{} }

// FaultOf returns the fault that caused an outage of r, or nil.
func (r *Run) FaultOf(g Gap) *Fault { return elementAt(r.Faults, g.Cause.Fault) }

// OperationOf returns the operation that caused an outage of r, or nil.
func (r *Run) OperationOf(g Gap) *Operation { return elementAt(r.Operations, g.Cause.Operation) }

// elementAt returns nil if there is no index, or if a damaged file has one that is out of range.
func elementAt[T any](list []T, index *int) *T {
	if index == nil || *index < 0 || *index >= len(list) {
		return nil
	}
	return &list[*index]
}

// Quorum says how many of the voters a cluster needed.
type Quorum struct {
	Voters int `json:"voters"`
	Size   int `json:"size"`
}

// Clients returns the clients that saw the gap.
func (g Gap) Clients() Clients { return Clients{Of: g.Of, Region: g.Region, Replica: g.Replica} }

// IsLocal reports whether the gap considers only the clients of one region or of one replica.
func (g Gap) IsLocal() bool { return g.Region != "" || g.Replica != 0 }

// Length returns the length of the gap in nanoseconds.
func (g Gap) Length() int64 { return g.Until - g.From }
