package etcd

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func voters(ids ...smr.NodeID) (m smr.Membership) {
	for _, id := range ids {
		m = m.WithVoter(id)
	}
	return m
}

// reconfigure starts a change on the first replica and returns its messages.
func (r *trio) reconfigure(target smr.Membership) []message {
	r.Helper()
	if err := r.cores[1].Reconfigure(target); err != nil {
		r.Fatal(err)
	}
	return r.output(1)
}

// campaign lets the election timer of a replica expire, and delivers all messages that follow.
func (r *trio) campaign(id smr.NodeID) {
	r.now += r.cores[id].cfg.ElectionMax
	r.cores[id].Tick(r.now)
	r.settle(r.output(id))
}

// TestFormerVoterWithLongerLog checks that n2 is elected although it still needs the vote of n1,
// which has applied its own removal and has a longer log.
func TestFormerVoterWithLongerLog(t *testing.T) {
	r := newTrio(t)
	r.settle(r.reconfigure(voters(1, 2)))
	messages := r.reconfigure(voters(2))
	for !r.cores[2].members.current().Joint() || r.cores[2].log.last() < r.cores[1].log.last() {
		messages = r.deliver(messages...)
	}
	if err := r.cores[1].Propose(r.now, 1, []byte("lost")); err != nil {
		t.Fatal(err)
	}
	r.output(1)
	r.deliver(messages...) // n1 commits the second entry of the change, but n2 does not hear of it
	if r.cores[1].role == smr.Leader || !r.cores[2].members.current().Joint() {
		t.Fatalf("n1 is a %v, and n2 has the %v", r.cores[1].role, r.cores[2].members.current())
	}
	r.campaign(2)
	r.campaign(2)
	if m, stable := r.cores[2].Membership(); m != voters(2) || !stable {
		t.Errorf("n2 is a %v with the %v", r.cores[2].role, m)
	}
}

// TestRemovedReplicaCampaigns checks that the leader stays without PreVote and CheckQuorum.
func TestRemovedReplicaCampaigns(t *testing.T) {
	r := newTrio(t)
	for messages := r.reconfigure(voters(1, 2)); len(messages) > 0; {
		messages = r.deliver(slices.DeleteFunc(messages, func(m message) bool { return m.to == 3 })...)
	}
	r.cores[3].Tick(r.now + r.cores[3].cfg.ElectionMax)
	r.settle(r.output(3))
	if _, stable := r.cores[1].Membership(); !stable || r.cores[3].role != smr.Candidate {
		t.Errorf("n1 is a %v, and n3 is a %v", r.cores[1].role, r.cores[3].role)
	}
}

// TestSnapshotBeforeAnyMessage gives a spare a snapshot from before it joined, as its first input.
func TestSnapshotBeforeAnyMessage(t *testing.T) {
	r := newTrio(t)
	r.settle(r.reconfigure(voters(1, 2)))
	cfg := r.cores[3].cfg
	cfg.Spares = 1
	spare, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.cores[3] = spare.(*core)
	spare.Start(r.now)
	spare.Installed(r.now, r.cores[1].delivered, r.cores[1].Meta(r.cores[1].delivered, nil))
	r.settle(r.output(3))
	r.settle(r.reconfigure(voters(1, 2, 3)))
	if m, _ := r.cores[3].Membership(); m != voters(1, 2, 3) || r.cores[3].log.first() == 1 {
		t.Errorf("n3 has the %v, and its log starts at %d", m, r.cores[3].log.first())
	}
}

// TestSnapshotWithoutMembership checks that a snapshot of an earlier release, whose metadata is only
// a term, restores the initial membership.
func TestSnapshotWithoutMembership(t *testing.T) {
	c, err := New(newTrio(t).cores[1].cfg)
	if err == nil {
		err = c.Restore(7, binary.LittleEndian.AppendUint64(nil, 2))
	}
	if err != nil {
		t.Fatal(err)
	}
	if m, _ := c.(*core).Membership(); m != voters(1, 2, 3) {
		t.Errorf("it has the %v", m)
	}
}
