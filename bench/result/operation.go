package result

// Operation is one occurrence of a scheduled leadership transfer or membership change. Times are in
// nanoseconds since the start of the measured period.
type Operation struct {
	Action   string `json:"action"`      // transfer, add, add learner, promote, remove or replace
	Role     string `json:"role"`        // the target as written in the schedule: leader, node 3 ...
	Intended int64  `json:"intended_ns"` // scheduled start
	At       *int64 `json:"at_ns"`       // actual start, after earlier operations have ended; null if it never started
	Until    *int64 `json:"until_ns"`    // when it ended or, if it is unfinished, when observation ended; null if it never started

	Node uint32 `json:"node,omitempty"` // the target as resolved; 0 if it never was
	With uint32 `json:"with,omitempty"` // replace: the new replica

	Status OperationStatus `json:"status"`
	Reason string          `json:"reason,omitempty"` // why it is not done, or why it had nothing to do

	CatchUp *CatchUp           `json:"catch_up,omitempty"` // nil unless a learner had to catch up
	Changes []MembershipChange `json:"changes,omitempty"`  // the memberships that it put in force, in order
}

// OperationStatus says how an [Operation] ended.
type OperationStatus string

// Values of [Operation.Status].
const (
	OperationDone       OperationStatus = "done"
	OperationFailed     OperationStatus = "failed"      // it was impossible when its turn came, or was given up
	OperationUnfinished OperationStatus = "unfinished"  // it was still in progress when the measured period ended
	OperationNotStarted OperationStatus = "not started" // it was still waiting for an earlier operation or a leader
)

// CatchUp describes how a learner caught up with the leader.
type CatchUp struct {
	Time     int64  `json:"time_ns"`  // from the start of the operation until the learner had caught up, or until the operation ended
	Bytes    uint64 `json:"bytes"`    // what the learner received from other replicas in that time
	Rounds   int    `json:"rounds"`   // in each round, the learner applies what was committed when the round began
	Complete bool   `json:"complete"` // the learner caught up; otherwise the figures are lower bounds
}

// MembershipChange is a membership that has come into force.
type MembershipChange struct {
	At       int64    `json:"at_ns"`
	Voters   []uint32 `json:"voters"`
	Learners []uint32 `json:"learners,omitempty"`
}
