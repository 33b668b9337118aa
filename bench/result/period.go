package result

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Period is a part of the measured period in which the same phase, faults and operations were in force. The
// section "Periods" of docs/reports/metrics.md defines its ends and its figures.
type Period struct {
	// Names are the names that select exactly this period in a metric: before, during, after, phase1 and so on.
	Names []string `json:"names,omitempty"`

	From   int64 `json:"from_ns"`
	Until  int64 `json:"until_ns"`
	Length int64 `json:"length_ns"` // less than Until - From if other periods lie between its occurrences
	// Occurrences is the number of spans of time that were pooled, because a fault, an operation or an overload repeats.
	Occurrences int `json:"occurrences"`

	Phase   int      `json:"phase,omitempty"`    // the number of the phase, from 1
	InForce []string `json:"in_force,omitempty"` // the faults and operations, in the order of their starts
	Outage  bool     `json:"outage,omitempty"`   // it ended with the end of an outage, or during one

	// Overload is set if the cluster was behind a recorded load.
	Overload bool `json:"overload,omitempty"`

	State State `json:"state,omitempty"` // absent in [Run.CombinedPeriods] and in older files

	Offered      uint64   `json:"offered"`          // the commands that belong to it
	Acknowledged uint64   `json:"acknowledged"`     // the part of Offered that was ever acknowledged
	Completed    uint64   `json:"completed"`        // the acknowledgements that count towards its throughput
	Throughput   *float64 `json:"throughput_per_s"` // null if it ended before any response could arrive

	// A latency is absent if it has no samples. Read and Write are also absent if the workload has no reads.
	Response *Latency `json:"response,omitempty"`
	Read     *Latency `json:"read,omitempty"`
	Write    *Latency `json:"write,omitempty"`
	Commit   *Latency `json:"commit,omitempty"`

	Lag *LagFigures `json:"lag,omitempty"` // nil if [Run.Lag] is

	// Steady is set if the median response time of its last quarter was within 20% of that of the whole period.
	// With reads, that must hold for reads and for writes.
	Steady bool `json:"steady,omitempty"`

	// Limit is what limited its throughput. It is nil if the period is too short to diagnose, in
	// [Run.CombinedPeriods] and in older files.
	Limit *Bottleneck `json:"limit,omitempty"`
}

// Overload is a time in which most commands waited in a queue that grew, including the time that it took to drain.
type Overload struct {
	From  int64 `json:"from_ns"`
	Until int64 `json:"until_ns"`
}

// InOutage reports whether p has [StateOutage]. An older file marks only the periods that an outage ended.
func (p *Period) InOutage() bool { return p.Outage || p.State == StateOutage }

// PartlyLimited reports whether the limit of p held for clearly less than its length. A backlog takes some time to
// form, so four fifths count as all.
func (p *Period) PartlyLimited() bool { return p.Limit != nil && 5*p.Limit.Length < 4*p.Length }

// NamedPeriod returns the period that a name selects, or nil if it did not occur.
func (r *Run) NamedPeriod(name string) *Period {
	for _, periods := range [][]Period{r.Periods, r.CombinedPeriods} {
		for i := range periods {
			if slices.Contains(periods[i].Names, name) {
				return &periods[i]
			}
		}
	}
	return nil
}

// PeriodNames returns the names for which [Run.NamedPeriod] has a period.
func (r *Run) PeriodNames() []string {
	return lists.FlatMap(slices.Concat(r.CombinedPeriods, r.Periods), func(p Period) []string { return p.Names })
}

// NamedLatency returns the latency of p with the given name, such as "response", or nil if p has none.
func (p *Period) NamedLatency(name string) *Latency {
	return map[string]*Latency{"response": p.Response, "read": p.Read, "write": p.Write, "commit": p.Commit}[name]
}

// Latencies returns the latencies of p in the form of those of a run.
func (p *Period) Latencies() Latencies {
	l := Latencies{Read: p.Read, Write: p.Write}
	if p.Response != nil {
		l.Response = *p.Response
	}
	if p.Commit != nil {
		l.Commit = *p.Commit
	}
	return l
}
