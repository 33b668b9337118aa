package node

import "time"

// status is the body of a status message.
type status struct {
	Type   string `json:"type"`
	Role   string `json:"role"`
	Term   int    `json:"term"`
	Leader string `json:"leader,omitempty"`
}

// pollInterval is the time after which a change without any RPC is noticed.
const pollInterval = 10 * time.Millisecond

// statusReporter implements the status extension. The term and the leadership come from GetState alone. RPCs show
// whether another node is a candidate or whom it follows.
//
// It has its own goroutine, because a solution may hold its lock during Call, and GetState needs that lock.
type statusReporter struct {
	id       string
	send     sender
	observed chan observation
}

func newStatusReporter(id string, send sender) *statusReporter {
	return &statusReporter{id: id, send: send, observed: make(chan observation, 1024)}
}

// observe never blocks. If GetState is stuck for so long that the queue fills, later RPCs correct the status.
func (r *statusReporter) observe(o observation) {
	select {
	case r.observed <- o:
	default:
	}
}

// follow reports each change of the status. It does not return.
func (r *statusReporter) follow(raft Raft) {
	var last status
	poll := time.NewTicker(pollInterval)
	for {
		var o observation
		select {
		case o = <-r.observed:
		case <-poll.C:
		}
		term, leads := stableState(raft)
		if next := last.after(r.id, term, leads, o); next != last {
			last = next
			r.send("consbench", "", next)
		}
	}
}

// stableState calls GetState until two results agree, because a solution may read its term and its role separately.
func stableState(raft Raft) (term int, leads bool) {
	for {
		term, leads = raft.GetState()
		if termAgain, leadsAgain := raft.GetState(); termAgain == term && leadsAgain == leads {
			return max(term, 0), leads // The protocol has no negative terms.
		}
	}
}

// after returns the status of node id that follows from a result of GetState and from the preceding RPC, if any.
func (s status) after(id string, term int, leads bool, o observation) status {
	if s.Term != term || s.Role == "leader" || s.Role == "" {
		s = status{Type: "status", Role: "follower", Term: term}
	}
	inThisTerm := o.term == term || o.term == unknownTerm
	asksForVote := o.from == "" && o.kind == election
	hearsLeader := o.from != "" && o.from != id && o.kind != election
	switch {
	case leads:
		s.Role, s.Leader = "leader", id
	case hearsLeader && inThisTerm:
		s.Role, s.Leader = "follower", o.from
	case asksForVote && o.term > term, asksForVote && o.preVote && inThisTerm && s.Role != "candidate":
		s.Role, s.Leader = "pre-candidate", ""
	case asksForVote && inThisTerm && s.Leader == "":
		s.Role = "candidate"
	}
	return s
}
