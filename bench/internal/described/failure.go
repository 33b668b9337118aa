package described

import (
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/smr"
)

// Failure is a request that did not work as the description says.
type Failure struct {
	Node           smr.NodeID
	Origin         string // the place of the request in the file
	What           string // what the node did, as a predicate
	Request, Reply string // they may contain any bytes; Request is empty if it has nothing to do with the failure

	// Earlier has the first attempts that got other replies. A repetition of a request that has had an effect often
	// fails for that reason alone.
	Earlier []*Failure

	// Passing is set if a cluster that is still starting behaves like this. Otherwise the description is probably wrong.
	Passing bool

	// Final is set if waiting cannot help, so that the start ends at once.
	Final bool

	Rejected bool // the server of a built-in description has replied with an error, which says more than What
	Starting bool // the servers had not yet acknowledged a write
	Late     bool // the step was not repeated because [Patience.Deadline] had passed

	// Lasted is how long ago the node first failed the current step of the start in this way.
	Lasted time.Duration

	server *Server // nil if answer is
	answer *Answer // nil if no single request has failed
}

func (f *Failure) Error() string {
	if f.server != nil && f.server.Description.isBuiltin() {
		return fmt.Sprintf("%v %s", f.Node, f.What)
	}
	return fmt.Sprintf("%s: %v %s", f.Origin, f.Node, f.What)
}

func (s *Server) failure(a *Answer, what string) *Failure {
	f := &Failure{
		Node: s.ID, Origin: a.request.origin, What: what, Request: a.request.describe(a.operands), Reply: a.Text(),
		Passing: (a.err != nil || a.Outcome == Refused) && !a.cause().WrongLogin, server: s, answer: a,
	}
	if s.visit != nil && errors.Is(a.err, protocol.ErrNotSent) {
		f.Request = ""
	}
	if s.Description.isBuiltin() {
		f.adviseForBuiltin()
	}
	f.blameSetting()
	if errors.Is(a.err, protocol.ErrLongReply) {
		f.What = "sent too long a reply on " + f.port() + "; check that this is the right server, and the right request"
		f.Passing, f.Final = false, true
	}
	return f
}

// passing returns a failure that is normal while the cluster starts.
func (s *Server) passing(a *Answer, what string) *Failure {
	f := s.failure(a, what)
	f.Passing = !f.Final
	return f
}
