package result

// Running is what only a run on described servers at --endpoints has.
type Running struct {
	// RunID is the random part of the keys and tables that the run has written.
	RunID string `json:"run_id"`
	// Leftover says what the run may have left in the cluster, and how to remove it. It is empty if the cleanup succeeded.
	Leftover string `json:"leftover,omitempty"`
	// LeaderChanges lists the changes of server, whatever caused them. With several addresses, they need a status that
	// finds the leader. With one address, they need Identified.
	LeaderChanges []LeaderChange `json:"leader_changes,omitempty"`
	// Identified says that the identity of the server behind a single address was followed throughout the run.
	Identified bool `json:"identified,omitempty"`
	// Undisturbed says that no request of the clients failed, that no server closed a connection, and that the clients'
	// address did not move.
	Undisturbed bool `json:"undisturbed,omitempty"`
	// NoFailoverExpected is set by --fault none.
	NoFailoverExpected bool `json:"no_failover_expected,omitempty"`
	// RequestTimeout is that of the application, which the clients have kept to. It is 0 if the user has not stated it.
	RequestTimeout int64 `json:"request_timeout_ns,omitempty"`
	// HungRequests is nil if no request has hung.
	HungRequests *HungRequests `json:"hung_requests,omitempty"`
	// StaleConnections is nil unless the clients have shortened an outage by replacing connections that were still open.
	StaleConnections *StaleConnections `json:"stale_connections,omitempty"`
	// SilentHostWait is the time that the application's driver spends on a silent host of its connection string before it
	// tries the next one. It is 0 unless the clients had to reconnect in a run with such a host. They did not wait for it.
	SilentHostWait int64 `json:"silent_host_wait_ns,omitempty"`
	// SilentHostBlocks takes the place of SilentHostWait if no timeout of the driver ends that wait.
	SilentHostBlocks bool `json:"silent_host_blocks,omitempty"`
	// NewConnections is nil if they were not tried, or if a login or a quota ended the attempts.
	NewConnections *NewConnections `json:"new_connections,omitempty"`
}

// HungRequests sums up the requests to which a server neither replied nor closed the connection in time.
type HungRequests struct {
	// GivenUp is the number of those that the clients gave up.
	GivenUp uint64 `json:"given_up"`
	// Excess is an upper bound of how much longer than the clients the application would have waited in total. It is 0 if
	// giving up has not shortened any outage.
	Excess int64 `json:"excess_ns,omitempty"`
	// Unanswered says that such a wait had not ended when the run did, so that Excess is no bound.
	Unanswered bool `json:"unanswered,omitempty"`
}

// StaleConnections sums up the connections to a single address that refused writes while new ones accepted them.
type StaleConnections struct {
	// Excess is an upper bound of how much longer than the clients a driver that keeps them would have failed in total.
	Excess int64 `json:"excess_ns"`
	// StillOpen says that one still refused writes when the run ended, so that Excess is no bound.
	StillOpen bool `json:"still_open,omitempty"`
}

// ExcessWait returns at most how much longer than the clients the application would have waited for hung requests, stale
// connections and silent hosts. isBounded is false if that is unknown. r may be nil.
func (r *Running) ExcessWait() (excess int64, isBounded bool) {
	if r == nil || r.HungRequests == nil && r.StaleConnections == nil {
		return 0, false
	}
	excess, isBounded = r.SilentHostWait, !r.SilentHostBlocks
	if hung := r.HungRequests; hung != nil {
		excess, isBounded = excess+hung.Excess, isBounded && !hung.Unanswered
	}
	if stale := r.StaleConnections; stale != nil {
		excess, isBounded = excess+stale.Excess, isBounded && !stale.StillOpen
	}
	return excess, isBounded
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

// LeaderChange is a change of leader that a poll has shown, or a change of the server behind a single address.
type LeaderChange struct {
	From uint32 `json:"from"` // the former leader
	PolledLeader
	// Former and Successor are the addresses of the two servers, or their identities behind a single address. Older files
	// lack them.
	Former    string `json:"former,omitempty"`
	Successor string `json:"successor,omitempty"`
	// Moved is when the clients left the former server, which may have kept serving them. Older files lack it.
	Moved int64 `json:"moved_ns,omitempty"`
	// InWarmup says that it happened before the measured period, so that its outage is unknown.
	InWarmup bool `json:"in_warmup,omitempty"`
}

// Latest returns the time by which the change was complete.
func (c LeaderChange) Latest() int64 { return max(c.Seen, c.Moved) }
