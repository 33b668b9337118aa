package main

import (
	"sync"

	"github.com/hashicorp/raft"
)

// status is the body of a status message.
type status struct {
	Type   string        `json:"type"`
	Role   string        `json:"role"`
	Term   uint64        `json:"term"`
	Leader raft.ServerID `json:"leader,omitempty"`
}

// statusReporter implements the status extension.
type statusReporter struct {
	node *node

	mu      sync.Mutex
	started bool
	last    status
}

// start begins the reports. Call it after the answer to init.
func (s *statusReporter) start() {
	s.mu.Lock()
	s.started = true
	s.mu.Unlock()
	// The library calls a filter before it acts on a change, whereas a channel would deliver it later.
	s.node.raft.RegisterObserver(raft.NewObserver(nil, false, func(*raft.Observation) bool {
		s.report()
		return false
	}))
	s.report()
}

// report sends the status if it has changed.
func (s *statusReporter) report() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.started {
		return
	}
	if now := s.read(); now != s.last {
		s.last = now
		s.node.send("consbench", now)
	}
}

// read returns the current status.
func (s *statusReporter) read() status {
	r := s.node.raft
	for {
		now := status{Type: "status", Role: "follower", Term: r.CurrentTerm()}
		_, now.Leader = r.LeaderWithID()
		// The library calls a node a candidate before it has increased its term.
		campaigns := now.Term > s.last.Term || s.last.Role == "candidate"
		switch state := r.State(); {
		case state == raft.Leader:
			now.Role, now.Leader = "leader", raft.ServerID(s.node.id)
		case state == raft.Candidate && campaigns:
			now.Role = "candidate"
		case state == raft.Candidate:
			now.Role = "pre-candidate"
		}
		if r.CurrentTerm() == now.Term { // Otherwise, the role may belong to another term.
			return now
		}
	}
}

// reportingTransport reports the new term of a candidate, which the library does not tell its observers.
type reportingTransport struct {
	*raft.NetworkTransport
	status *statusReporter
}

// RequestVote implements [raft.Transport].
func (t reportingTransport) RequestVote(
	id raft.ServerID, target raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse,
) error {
	t.status.report()
	return t.NetworkTransport.RequestVote(id, target, request, response)
}
