package replica

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// reconfigurable is a scripted core whose membership is set by a test.
type reconfigurable struct {
	*scripted
	members smr.Membership
	stable  bool
}

func (c *reconfigurable) Reconfigure(smr.Membership) error   { return nil }
func (c *reconfigurable) Membership() (smr.Membership, bool) { return c.members, c.stable }

// newMemberRig returns a follower in a cluster whose only initial voter is replica 1.
func newMemberRig(t *testing.T, id smr.NodeID, mode smr.ReadMode) (*rig, *reconfigurable) {
	core := new(reconfigurable)
	r := newRig(t, mode, func(o *Options) {
		o.Core.ID, o.Core.Reconfigures, o.Core.Spares, o.Core.ElectionMin = id, true, 1, 100
		inner, _ := o.Protocol.New(o.Core)
		core.scripted, core.members = inner.(*scripted), o.Core.InitialMembership()
		core.leader = smr.None
		o.Protocol.New = func(smr.Config) (smr.Core, error) { return core, nil }
	})
	return r, core
}

func expectStatuses(t *testing.T, when string, got []command.Answer, want ...command.Status) {
	t.Helper()
	if !slices.EqualFunc(got, want, func(a command.Answer, s command.Status) bool { return a.Status == s }) {
		t.Fatalf("%s: got %+v, want the statuses %v", when, got, want)
	}
}

func TestOnlyMembersServeReads(t *testing.T) {
	r, core := newMemberRig(t, 2, smr.ReadStale)
	expectStatuses(t, "as a spare", r.step(getOf(0, 0, 1)), command.Refused)
	if n := len(r.state.values.segments); n != 0 {
		t.Errorf("a spare has %d segments of values", n)
	}

	core.members = core.members.WithVoter(2)
	r.step()
	expectStatuses(t, "before it has a state", r.step(getOf(0, 1, 1)), command.Refused)
	state := r.NewState()
	state.Index = 1
	r.snapshot.install(0, state)
	r.step()
	expectStatuses(t, "as a member", r.step(getOf(0, 2, 1)), command.Value)

	core.members = core.members.Without(2)
	expectStatuses(t, "after its removal", r.step(getOf(0, 3, 1)), command.Refused)
}

func TestARemovedReplicaRefusesTheReadsThatWait(t *testing.T) {
	r, core := newMemberRig(t, 1, smr.ReadFollower)
	r.step(getOf(0, 0, 1))
	core.results = []smr.ReadResult{{Tag: core.request, Index: 5}}
	expectStatuses(t, "before the read index is applied", r.step())
	core.members = smr.Membership{}.WithVoter(2)
	expectStatuses(t, "after its removal", r.step(), command.Refused)
}

func TestTheLeaderRepeatsItsMembership(t *testing.T) {
	r, core := newMemberRig(t, 1, "")
	expectStatuses(t, "at the start", r.step(), command.Members)
	core.leader, core.stable = 1, true
	expectStatuses(t, "as a new leader", r.step(), command.Members)
	expectStatuses(t, "without a change", r.step())
	core.members, core.stable = core.members.WithLearner(2), false
	expectStatuses(t, "during a change", r.step())
	core.stable = true
	core.commit(1, 0, nil)
	if got := r.step(); !slices.Equal(got, []command.Answer{{Status: command.Members, From: 1, Index: 1}}) {
		t.Fatalf("after a change: got %+v", got)
	}
	r.host.Turn(r.Core.ElectionMin)
	if m, err := command.MembersOf(r.answers.Swap(), 2); err != nil || m != core.members {
		t.Fatalf("the repeated notice has %v, %v; want %v", m, err, core.members)
	}
}

func TestALeaderThatHandsOverRedirectsItsQueueAtOnce(t *testing.T) {
	r := newRig(t, "", nil)
	r.Request(Request{Transfer: 2})
	r.core.rejects = smr.ErrFull
	expectStatuses(t, "during the transfer", r.step(writeOf(0, 0, 1)))
	r.core.leader, r.core.events = 2, []smr.Event{{Type: smr.SteppedDown}}
	if got := r.step(); !slices.Equal(got, []command.Answer{{Status: command.NotLeader, From: 1, Node: 2}}) {
		t.Fatalf("after stepping down: got %+v", got)
	}
}
