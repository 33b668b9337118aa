package result

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/support/lists"
)

// Operation is one occurrence of a scheduled leadership transfer, membership change, restart or command. A restart in
// turn has one for each replica, and prefer has one for each transfer that it starts.
// Times are in nanoseconds since the start of the measured period.
type Operation struct {
	Action   string `json:"action"`      // transfer, prefer, drain, add, add learner, promote, remove, replace, restart or run
	Role     string `json:"role"`        // the target as written in the schedule: leader, node 3 ...
	Intended int64  `json:"intended_ns"` // scheduled start
	At       *int64 `json:"at_ns"`       // actual start, after earlier operations have ended; null if it never started
	Until    *int64 `json:"until_ns"`    // when it ended or, if it is unfinished, when observation ended; null if it never started

	Node uint32 `json:"node,omitempty"` // the target as resolved; 0 if it never was
	With uint32 `json:"with,omitempty"` // replace: the new replica

	Nodes []uint32 `json:"nodes,omitempty"` // the targets of a drain, if there are several; Node is then 0

	// These fields are set only in a run with several groups. Node is then 0 for a transfer to a region.
	Groups  *int     `json:"groups,omitempty"`  // the groups that had to move when it started
	Targets []uint32 `json:"targets,omitempty"` // the nodes that were to take them

	Status OperationStatus `json:"status"`
	Reason string          `json:"reason,omitempty"` // why it is not done, or why it had nothing to do

	Forced    bool `json:"forced,omitempty"`    // the schedule said to skip the check for unresponsive replicas
	Unchecked bool `json:"unchecked,omitempty"` // that check was impossible, because the system does not report acknowledgements

	CatchUp *CatchUp           `json:"catch_up,omitempty"` // nil unless a learner or a restarted replica had to catch up
	Changes []MembershipChange `json:"changes,omitempty"`  // the memberships that it put in force, in order

	For        int64           `json:"for_ns,omitempty"`      // restart: how long the schedule keeps the replica down
	Restart    *OrderlyRestart `json:"restart,omitempty"`     // nil unless it has begun to shut its replica down
	LagUnknown bool            `json:"lag_unknown,omitempty"` // it needed only an answer from its replica, and has no CatchUp

	Command    string `json:"command,omitempty"`     // run: its name in the description
	ExitStatus *int   `json:"exit_status,omitempty"` // run: nil unless the command exited by itself in the measured period
	Output     string `json:"output,omitempty"`      // run: an excerpt of what it printed, if it ended in that period

	// The remaining fields say what the clients saw. They are nil if the operation never started, or if
	// the run had no commands.
	Pause        *int64  `json:"pause_ns,omitempty"`       // longest gap of any set of clients; see the metric operation.pause
	PauseAtLeast bool    `json:"pause_at_least,omitempty"` // the operation or the pause had not ended
	Before       *Window `json:"before,omitempty"`         // commands that were due and answered in the undisturbed time before it
	During       *Window `json:"during,omitempty"`         // commands that were waiting at any time during it
}

// Name describes the operation in a few words, such as "replace n2 with n4".
func (o *Operation) Name() string {
	name := o.Action + " "
	if o.IsTransfer() {
		name = "transfer to "
	}
	if o.Command != "" {
		name += o.Command + " on "
	}
	switch {
	case o.Node == 0:
		return name + o.Role
	case o.With != 0:
		return fmt.Sprintf("%sn%d with n%d", name, o.Node, o.With)
	}
	return fmt.Sprintf("%sn%d", name, o.Node)
}

// IsTransfer reports whether the operation hands the leadership to its target.
func (o *Operation) IsTransfer() bool { return o.Action == "transfer" || o.Action == "prefer" }

// Start returns when the operation started or, if it never did, when it was due.
func (o *Operation) Start() int64 {
	return *cmp.Or(o.At, &o.Intended)
}

// OperationsNotDone returns the number of operations that failed, were refused, did not finish or did not start.
func (r *Run) OperationsNotDone() int {
	return lists.Count(r.Operations, func(o Operation) bool { return o.Status != OperationDone })
}

// Window summarises the response times of the commands before or during an [Operation].
type Window struct {
	From  int64  `json:"from_ns"`
	Until int64  `json:"until_ns"`
	Count uint64 `json:"count"`  // the commands on which the figures rest
	P99   *int64 `json:"p99_ns"` // null if Count is below 1000
	Max   *int64 `json:"max_ns"` // null if Count is 0; a lower bound if Sampled, Unanswered or RankedLast is set

	Sampled    bool   `json:"sampled,omitempty"`      // the commands are a random sample of those in the window
	Unanswered uint64 `json:"unanswered,omitempty"`   // the part of Count that was never answered
	RankedLast uint64 `json:"ranked_last,omitempty"`  // as in [Latency]
	P99AtLeast bool   `json:"p99_at_least,omitempty"` // unanswered commands make P99 a lower bound
}

// OperationStatus says how an [Operation] ended.
type OperationStatus string

// Values of [Operation.Status].
const (
	OperationDone       OperationStatus = "done"
	OperationFailed     OperationStatus = "failed"      // it was impossible when its turn came, or was given up
	OperationRefused    OperationStatus = "refused"     // it depended on replicas that were unresponsive or behind
	OperationUnfinished OperationStatus = "unfinished"  // it was still in progress when the measured period ended
	OperationNotStarted OperationStatus = "not started" // it was still waiting for an earlier operation or a leader
)

// CatchUp describes how a learner caught up with the leader. For a restarted replica, Time begins with its new start.
type CatchUp struct {
	Time     int64  `json:"time_ns"`  // from the start of the operation until the learner had caught up, or until the operation ended
	Bytes    uint64 `json:"bytes"`    // what the learner received from other replicas in that time
	Rounds   int    `json:"rounds"`   // in each round, the learner applies what was committed when the round began
	Complete bool   `json:"complete"` // the learner caught up; otherwise the figures are lower bounds

	BytesUnknown bool `json:"bytes_unknown,omitempty"` // the system does not count Bytes
}

// OrderlyRestart describes how a replica was stopped and started again.
type OrderlyRestart struct {
	Shutdown int64 `json:"shutdown_ns"`        // from SIGTERM until its processes had ended; 0 if it has no processes to signal
	Down     int64 `json:"down_ns,omitempty"`  // from then until it was started again
	Started  int64 `json:"started_ns"`         // when it was started again, which may be after the measured period
	Killed   bool  `json:"killed,omitempty"`   // it did not exit in time
	Upgraded bool  `json:"upgraded,omitempty"` // it was started with the version of --upgrade-to
}

// Stopped returns when the replica had ended.
func (r *OrderlyRestart) Stopped() int64 { return r.Started - r.Down }

// MembershipChange is a membership that has come into force.
type MembershipChange struct {
	At       int64    `json:"at_ns"`
	Voters   []uint32 `json:"voters"`
	Learners []uint32 `json:"learners,omitempty"`
}
