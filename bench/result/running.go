package result

// Running is what only a run on described servers at --endpoints has.
type Running struct {
	// RunID is the random part of the keys and tables that the run has written.
	RunID string `json:"run_id"`
	// Leftover says what the run may have left in the cluster, and how to remove it. It is empty if the cleanup succeeded.
	Leftover string `json:"leftover,omitempty"`
	// LeaderChanges lists the changes that the polls showed after the measured period had begun, whatever caused them.
	// With one address, or without a status that finds the leader, they are unknown.
	LeaderChanges []LeaderChange `json:"leader_changes,omitempty"`
	// Undisturbed says that no request of the clients failed, that no server closed a connection, and that the clients'
	// address did not move.
	Undisturbed bool `json:"undisturbed,omitempty"`
	// NoFailoverExpected is set by --fault none.
	NoFailoverExpected bool `json:"no_failover_expected,omitempty"`
	// SilentHostWait is the time that the application's driver spends on a silent host of its connection string before it
	// tries the next one. It is 0 unless the clients met such a host. They did not wait for it.
	SilentHostWait int64 `json:"silent_host_wait_ns,omitempty"`
	// NewConnections is nil if they were not tried, or if a login or a quota ended the attempts.
	NewConnections *NewConnections `json:"new_connections,omitempty"`
}

// NewConnections sums up the attempts to connect, log in and read in the measured period.
type NewConnections struct {
	Attempts uint64 `json:"attempts"`
	Failed   uint64 `json:"failed"`
	// Unavailable is the longest time in which they failed. It began at From, with the error Reply.
	Unavailable int64  `json:"unavailable_ns"`
	From        int64  `json:"from_ns,omitempty"`
	Reply       string `json:"reply,omitempty"`
	// AtLeast says that the end of some failure was not seen.
	AtLeast bool `json:"at_least,omitempty"`
}

// LeaderChange is a change of leader that a poll has shown.
type LeaderChange struct {
	From uint32 `json:"from"` // the former leader
	PolledLeader
}
