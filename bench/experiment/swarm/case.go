package swarm

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/smr"
)

// Case describes a cluster, its workload and its faults. It determines a run completely. Times are
// in nanoseconds, and are saved as text such as "1.5ms".
type Case struct {
	Schema   string `json:"schema"`
	Protocol string `json:"protocol"`
	Seed     uint64 `json:"seed"` // seeds the timers, delays and losses

	Nodes  int  `json:"nodes"`
	Groups int  `json:"groups,omitempty"` // consensus groups on each node; 0 = 1
	Sleep  bool `json:"sleep,omitempty"`  // with several groups, the idle ones sleep

	FreeLinks bool `json:"free_links,omitempty"` // the hosts of several groups know that no link has a bandwidth limit

	ElectionMin Time `json:"election_min"`
	ElectionMax Time `json:"election_max"`
	Heartbeat   Time `json:"heartbeat"`
	PreVote     bool `json:"pre_vote"`
	CheckQuorum bool `json:"check_quorum"`
	Q1          int  `json:"q1"` // 0 = majority
	Q2          int  `json:"q2"`
	OutOfOrder  bool `json:"out_of_order,omitempty"`

	Forward bool `json:"forward,omitempty"` // clients use all replicas, and followers forward their commands

	IdleGroups  int            `json:"idle_groups,omitempty"` // how many of the last groups have no sessions and no keys
	Storage     Storage        `json:"storage,omitzero"`
	Connections bool           `json:"connections,omitempty"` // hosts learn at once that a peer has crashed or restarted
	FewResults  bool           `json:"few_results,omitempty"` // a session keeps only as many results as it has commands in flight
	Limits      replica.Limits `json:"limits,omitzero"`

	Reconfigures bool `json:"reconfigures,omitempty"` // the membership may change
	Spares       int  `json:"spares,omitempty"`       // how many of the last nodes are not members at first
	Alpha        int  `json:"alpha,omitempty"`        // see smr.Config.Alpha

	MaxFrame int  `json:"max_frame"` // bytes
	Inflight int  `json:"inflight"`  // bytes that a leader may have in flight
	Retain   int  `json:"retain"`    // bytes kept for peers that lag
	Compact  int  `json:"compact"`   // minimum bytes of log between two snapshots
	Batch    int  `json:"batch"`     // commands in an entry
	Sync     Time `json:"sync"`      // sync latency of the log device
	Files    bool `json:"files"`     // the log is in segment files, with checksums, on a simulated device

	BatchWait Time `json:"batch_wait,omitempty"` // how long a proposer holds a batch that is not full
	Pipeline  int  `json:"pipeline,omitempty"`   // append requests in flight to each follower; 0 = no limit

	DelayMin  Time    `json:"delay_min"` // one way
	DelayMax  Time    `json:"delay_max"`
	Loss      float64 `json:"loss"` // like Duplicate and Reorder, applies until all faults are healed
	Duplicate float64 `json:"duplicate"`
	Reorder   float64 `json:"reorder"`
	Throttle  int64   `json:"throttle,omitempty"` // bytes per second on each link until all faults are healed; 0 = no limit

	// Bandwidth limits each link, in bytes per second, and makes this a recovery case. Its commands
	// arrive at constant intervals, and the times of its faults are relative to the first election.
	// It runs until the cluster must have recovered, whatever Load, Span and Events are.
	Bandwidth int64 `json:"bandwidth,omitempty"`

	Sessions int     `json:"sessions"`
	Workers  int     `json:"workers,omitempty"` // load generators that share the sessions; 0 = 1
	Open     int     `json:"open"`              // maximum commands in flight per session
	Size     int     `json:"size"`              // payload bytes; with Sizes, the largest
	Sizes    string  `json:"sizes,omitempty"`   // mixed sizes, as for --size
	Keys     int     `json:"keys"`              // 0 = commands without keys
	Rate     float64 `json:"rate"`              // commands a second; 0 = closed loop
	Retry    Time    `json:"retry"`             // timeout after which a client retries
	Spread   bool    `json:"spread"`            // without a leader, spread the sessions over all replicas

	RateTrace *loadtrace.Trace `json:"rate_trace,omitempty"` // replaces Rate in the phase with faults

	KeyValue KeyValue `json:"key_value,omitzero"` // zero = the replicas store no values

	ExtraReads Time `json:"extra_reads,omitempty"` // least interval at which each replica is asked for a read index without a client; 0 = never
	EveryVoter bool `json:"every_voter,omitempty"` // after healing, each voter must serve a command, as the leader if there is one

	ExtraSnapshots float64 `json:"extra_snapshots,omitempty"` // the fraction of Readys that may send a snapshot that the core has not asked for

	Load     Time    `json:"load"`               // when the clients stop sending
	Span     Time    `json:"span"`               // length of the phase with faults
	Events   uint64  `json:"events"`             // maximum number of events in that phase
	Patience Time    `json:"patience,omitempty"` // how long a healed cluster may take to make progress; 0 = a thousand elections
	Faults   []Fault `json:"faults"`
	Lasting  []Fault `json:"lasting,omitempty"` // faults that leave a healthy quorum; At is relative to when Faults are healed

	Operations []Operation `json:"operations,omitempty"` // transfers and membership changes in the phase with faults
	Trials     []Trial     `json:"trials,omitempty"`     // run one at a time after all faults are healed
}

// Time is a time or duration that is saved as text.
type Time smr.Time

func (t Time) String() string { return time.Duration(t).String() }

// MarshalText implements encoding.TextMarshaler.
func (t Time) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *Time) UnmarshalText(text []byte) error {
	d, err := time.ParseDuration(string(text))
	if err != nil {
		return fmt.Errorf("%q is not a duration; use a value such as 150ms or 1.5s", text)
	}
	*t = Time(d)
	return nil
}

// Limits of a case. Generated cases stay far from them.
const (
	maxNodes   = 128
	leastDelay = 10 * us // without any delay, a closed loop would never advance the simulated time
	maxFaults  = 10_000
	maxSpan    = Time(time.Hour)
	maxBytes   = 64 << 20
)

// Validate returns an error for the first invalid field.
func (c *Case) Validate() error {
	bad := func(field, want string) error { return fmt.Errorf("case: %s must be %s", field, want) }
	core := c.core()
	core.ID = 1
	switch {
	case c.Nodes < 2 || c.Nodes > maxNodes:
		return bad("nodes", "between 2 and 128")
	case c.Spares < 0 || c.Spares >= c.Nodes || c.Alpha < 0:
		return bad("spares and alpha", "in range: spares from 0 to one less than nodes, alpha not negative")
	case !c.Reconfigures && (c.Spares > 0 || c.Alpha > 0):
		return bad("reconfigures", "true if spares or alpha is set")
	case c.ElectionMax > maxSpan || c.Sync < 0 || c.Sync > maxSpan:
		return bad("election_max and sync", "at most an hour")
	case c.Heartbeat < leastDelay:
		return bad("heartbeat", "at least 10us")
	case c.Q2 == 1 && c.Sync < leastDelay:
		return bad("sync", "at least 10us if q2 is 1, because a command would otherwise take no time")
	case c.DelayMin < 0 || c.DelayMax < c.DelayMin || c.DelayMax < leastDelay || c.DelayMax > maxSpan:
		return bad("delay_min and delay_max", "in ascending order, with delay_max between 10us and an hour")
	case !share(c.Loss) || !share(c.Duplicate) || !share(c.Reorder) || !share(c.ExtraSnapshots):
		return bad("loss, duplicate, reorder and extra_snapshots", "between 0 and 1")
	case c.MaxFrame > maxBytes || c.Inflight > maxBytes || c.Retain > maxBytes || c.Compact < 0:
		return bad("max_frame, inflight, retain and compact", "at most 64 MiB and not negative")
	case c.OutOfOrder && c.KeyValue.ApplyLatency > 0:
		return bad("out_of_order", "false if key_value.apply_latency is set")
	case c.OutOfOrder && c.Storage.Database > 0:
		return bad("out_of_order", "false if storage.database is set")
	case c.Throttle < 0:
		return bad("throttle", "at least 0")
	case c.Batch < 1 || c.Batch > 1<<16:
		return bad("batch", "between 1 and 65536")
	case c.BatchWait < 0 || c.BatchWait > maxSpan || c.Pipeline < 0:
		return bad("batch_wait and pipeline", "in range: batch_wait from 0 to an hour, pipeline not negative")
	case c.Sessions < 1 || c.Sessions > 1<<16 || c.Open < 1 || c.Open > 64:
		return bad("sessions and open", "in range: sessions from 1 to 65536, open from 1 to 64")
	case c.Size < 0 || c.Size > maxPayload || c.Keys < 0 || c.Keys > 1<<16:
		return bad("size and keys", "in range: size from 0 to 1024, keys from 0 to 65536")
	case !(c.Rate >= 0 && c.Rate <= 1e6) || c.Retry <= 0 || c.Retry > maxSpan:
		return bad("rate and retry", "in range: rate from 0 to 1000000, retry above 0 and at most an hour")
	case !c.traceIsValid():
		return bad("rate_trace", "absent if rate is 0 or bandwidth is set, and have no rate above 1000000")
	case c.Load < 0 || c.Load > maxSpan || c.Span < 0 || c.Span > maxSpan:
		return bad("load and span", "between 0 and an hour")
	case c.Patience < 0 || c.Patience > maxSpan || c.ExtraReads < 0 || c.ExtraReads > maxSpan:
		return bad("patience and extra_reads", "between 0 and an hour")
	case len(c.Faults) > maxFaults:
		return bad("faults", "at most 10000")
	}
	for i := range c.Faults {
		if err := c.Faults[i].validate(c.Nodes); err != nil {
			return fmt.Errorf("case: faults[%d]: %w", i, err)
		}
		if k := c.Faults[i].Kind; !c.Files && (k == DiskTear || k == DiskCorrupt) {
			return fmt.Errorf("case: faults[%d]: a %s fault requires \"files\": true", i, k)
		}
	}
	for _, validate := range []func() error{c.validateKeyValue, core.Validate, c.validateRecovery, c.validateLasting, c.validateOperations, c.validateGroups, c.Storage.validate, c.validateHost, c.validateTrials, c.validateSizes} {
		if err := validate(); err != nil {
			return err
		}
	}
	if mayLoseLog, most := c.mayLoseLog(), c.spare(); mayLoseLog.Len() > most {
		return fmt.Errorf("case: %d nodes lose their logs, but a quorum remains only if at most %d do", mayLoseLog.Len(), most)
	}
	return nil
}

// mayLoseLog returns the nodes that may permanently lose their logs.
func (c *Case) mayLoseLog() (nodes smr.Set) {
	for i := range c.Faults {
		if f := &c.Faults[i]; f.losing() {
			nodes.Add(f.Node - 1)
		}
	}
	return nodes
}

// spare returns how many of the initial voters can fail while both quorums remain available.
func (c *Case) spare() int {
	core := c.core()
	q1, q2 := core.Quorums()
	return c.voters() - max(q1, q2)
}

// core returns the configuration of the case's replicas, without an ID.
func (c *Case) core() smr.Config {
	return smr.Config{
		Peers:       cluster.Members(min(c.Nodes, maxNodes)),
		Seed:        c.Seed,
		ElectionMin: smr.Time(c.ElectionMin), ElectionMax: smr.Time(c.ElectionMax), Heartbeat: smr.Time(c.Heartbeat),
		MaxFrame: c.MaxFrame, Inflight: c.Inflight, Pipeline: c.Pipeline, Retain: c.Retain, Bandwidth: c.Bandwidth,
		PreVote: c.PreVote, CheckQuorum: c.CheckQuorum, Q1: c.Q1, Q2: c.Q2, OutOfOrder: c.OutOfOrder,
		ReadMode: c.KeyValue.ReadMode, MaxClockDrift: c.KeyValue.MaxClockDrift,
		Reconfigures: c.Reconfigures, Spares: c.Spares, Alpha: c.Alpha,
		Accesses: command.Accesses,
	}
}

func pointName(b int) string { return replica.Boundary(b).String() }
