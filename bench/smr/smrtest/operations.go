package smrtest

import (
	"errors"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/consbench/consbench/bench/smr"
)

// ErrUnavailable is returned for a request to a replica that is down or paused.
var ErrUnavailable = errors.New("smrtest: the replica is down or paused")

// Members returns the last membership that any replica has committed, or the initial one.
func (w *World) Members() smr.Membership { return w.members }

// Membership returns what replica i reports through [smr.Reconfigurer]. If the membership is fixed,
// it returns that membership, and a replica that is down reports the zero value.
func (w *World) Membership(i int) (m smr.Membership, stable bool) {
	r := w.replicas[i]
	if !r.up {
		return m, false
	}
	if c, ok := smr.As[smr.Reconfigurer](r.core); ok && r.config.Reconfigures {
		return c.Membership()
	}
	return w.members, r.status.Role == smr.Leader
}

// Reconfigure asks replica i to change the membership, runs its event loop and returns the core's
// answer. Options.Config.Reconfigures must be set.
func (w *World) Reconfigure(i int, target smr.Membership) error {
	r := w.replicas[i]
	return r.accepted(r.reconfigure(target))
}

// TransferLeadership asks replica i to hand over to the replica at position to, runs its event loop
// and returns the core's answer.
func (w *World) TransferLeadership(i, to int) error {
	r := w.replicas[i]
	return r.accepted(r.handOver(smr.NodeID(to + 1)))
}

// accepted processes the core's output if it has accepted a request. It returns err.
func (r *replica) accepted(err error) error {
	if err == nil {
		r.input()
	}
	return err
}

// reconfigure is like World.Reconfigure, but does not process the core's output.
func (r *replica) reconfigure(target smr.Membership) error {
	if !r.up || r.paused {
		return ErrUnavailable
	}
	c, ok := smr.As[smr.Reconfigurer](r.core)
	if !ok || !r.config.Reconfigures {
		r.fail("a membership change needs Config.Reconfigures and a core that is an smr.Reconfigurer")
		return r.w.err
	}
	err := c.Reconfigure(target)
	if err == nil && (!target.Valid(r.w.Nodes()) || target.Joint()) {
		r.fail("Reconfigure accepted the impossible %v", target)
	}
	return r.answered("Reconfigure", err)
}

// handOver is like World.TransferLeadership, but does not process the core's output.
func (r *replica) handOver(to smr.NodeID) error {
	if !r.up || r.paused {
		return ErrUnavailable
	}
	c, ok := smr.As[smr.Transferer](r.core)
	if !ok {
		r.fail("a leadership transfer needs a core that is an smr.Transferer")
		return r.w.err
	}
	m, stable := r.w.Membership(r.pos)
	err := c.TransferLeadership(to)
	if err == nil && stable && !m.Votes(to) {
		r.fail("TransferLeadership accepted %v, which is not one of the %v", to, m)
	}
	return r.answered("TransferLeadership", err)
}

// answered checks that err is an error that the contract allows, and returns it.
func (r *replica) answered(method string, err error) error {
	switch {
	case err == nil:
		r.w.note(uint64(len(method))<<8 | uint64(r.pos))
	case !errors.Is(err, smr.ErrNotLeader) && !errors.Is(err, smr.ErrFull) && !errors.Is(err, smr.ErrBusy) && !errors.Is(err, smr.ErrBadTarget):
		r.fail("%s: %v", method, err)
	}
	return err
}

// describeMembers describes the membership that replica i reports.
func (w *World) describeMembers(i int) string {
	m, stable := w.Membership(i)
	switch {
	case !w.Up(i):
		return "down"
	case stable:
		return m.String() + ", stable"
	}
	return m.String()
}

func (s *script) reconfigure(t *testing.T, d *datadriven.TestData) {
	i := s.replica(t, d)
	var target smr.Membership
	for _, arg := range d.CmdArgs[1:] {
		set := map[string]*smr.Set{"voters": &target.Voters, "learners": &target.Learners}[arg.Key]
		if set == nil {
			d.Fatalf(t, "%q is neither voters=(...) nor learners=(...)", arg.Key)
		}
		for _, id := range arg.Vals {
			set.Add(s.id(t, d, id))
		}
	}
	if err := s.w.Reconfigure(i, target); err != nil {
		s.printf("%v\n", err)
	}
}

func (s *script) transfer(t *testing.T, d *datadriven.TestData) {
	if err := s.w.TransferLeadership(s.link(t, d)); err != nil {
		s.printf("%v\n", err)
	}
}

func (s *script) members(*testing.T, *datadriven.TestData) {
	for i := range s.w.replicas {
		s.printf("n%d %s\n", i+1, s.w.describeMembers(i))
	}
}
