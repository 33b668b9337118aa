package result

// SlowMoment is a time at which responses were much slower than usual, with what was under way while the slowest
// command waited. Its times are only as precise as the intervals of [Run.Series].
type SlowMoment struct {
	At       int64 `json:"at_ns"`       // the start of the interval in which that command was answered
	Response int64 `json:"response_ns"` // its response time
	AtLeast  bool  `json:"at_least,omitempty"`

	InForce   []string `json:"in_force,omitempty"` // as in [Period]
	Election  bool     `json:"election,omitempty"`
	Overload  bool     `json:"overload,omitempty"`
	Snapshots []uint32 `json:"snapshots,omitempty"` // the replicas that were writing a snapshot of their own
	Transfers []uint32 `json:"transfers,omitempty"` // those that were receiving one
}
