package result

// Groups summarises a run with several consensus groups. Its size does not depend on their number. The counts
// cover all nodes and the measured period. See also [Fault.GroupRecovery].
type Groups struct {
	Count  int `json:"count"`
	Active int `json:"active"`
	Loops  int `json:"loops"` // worker loops per node

	Leaders           []GroupsLed  `json:"leaders"`            // node n is at n-1
	NeedlessElections int          `json:"needless_elections"` // leaders replaced without a fault
	Slowest           SlowestGroup `json:"slowest,omitzero"`   // zero if no group got a command

	Messages     uint64 `json:"messages"`
	Frames       uint64 `json:"frames"`        // network frames that carried the messages
	IdleMessages uint64 `json:"idle_messages"` // of all idle groups together
	IdleBytes    uint64 `json:"idle_bytes"`
}

// GroupsLed is the number of groups that a node led at the start and at the end of the measured period.
type GroupsLed struct {
	Start int `json:"start"`
	End   int `json:"end"`
}

// SlowestGroup is the group with the highest mean response time. If it has unanswered commands, Mean and
// Max are lower bounds.
type SlowestGroup struct {
	Group      int     `json:"group"` // counted from 1
	Offered    uint64  `json:"offered"`
	Unanswered uint64  `json:"unanswered,omitempty"`
	Mean       float64 `json:"mean_ns"`
	Max        int64   `json:"max_ns"`
}
