package smr

import (
	"errors"
	"testing"
)

func set(ids ...NodeID) (s Set) {
	for _, id := range ids {
		s.Add(int(id) - 1)
	}
	return s
}

func TestMembershipEncoding(t *testing.T) {
	m := Membership{Voters: set(1, 2, 128), Outgoing: set(1, 2, 3), Learners: set(3, 65)}
	data := m.Append(nil)
	if got, err := ParseMembership(data, MaxNodes); got != m || err != nil || len(data) != MembershipSize {
		t.Errorf("%d bytes decode to %v, %v; want %v", len(data), got, err, m)
	}
	if got, want := m.String(), "voters {n1 n2 n128} and {n1 n2 n3}, learners {n3 n65}"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for name, data := range map[string][]byte{
		"truncated":         Membership{Voters: set(1)}.Append(nil)[1:],
		"unknown replica":   Membership{Voters: set(1), Learners: set(4)}.Append(nil),
		"no voter":          Membership{Learners: set(1)}.Append(nil),
		"voter and learner": Membership{Voters: set(1), Learners: set(1)}.Append(nil),
	} {
		if _, err := ParseMembership(data, 3); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: got %v, want ErrMalformed", name, err)
		}
	}
}

func TestJointQuorum(t *testing.T) {
	cfg := Config{Peers: []NodeID{1, 2, 3, 4, 5, 6}, Reconfigures: true, Spares: 3}
	q := cfg.CommitQuorum(Membership{Voters: set(3, 4, 5), Outgoing: set(1, 2, 3), Learners: set(6)})
	for s, want := range map[Set]bool{
		set(1, 2, 3): false, set(3, 4, 5): false, set(2, 3, 6): false, set(2, 3, 4): true, set(1, 2, 4, 5): true,
	} {
		if got := q.Reached(s); got != want {
			t.Errorf("%v: got %v, want %v", s.IDs(), got, want)
		}
	}
	ends := []Time{50, 40, 10, 30, Never, Never}
	if got := q.Until(func(i int) Time { return ends[i] }); got != 30 {
		t.Errorf("the quorum lasts until %d, want 30", got)
	}
}

// Whatever the initial sizes, the quorums of every later membership must intersect.
func TestQuorumSizesIntersect(t *testing.T) {
	for q1 := range 6 {
		for q2 := range 6 {
			cfg := Config{Peers: []NodeID{1, 2, 3, 4, 5}, Q1: q1, Q2: q2}
			if a, b := cfg.Quorums(); a+b <= 5 {
				continue
			}
			for n := 1; n <= 9; n++ {
				if a, b := cfg.QuorumSizes(n); a+b <= n || min(a, b) < 1 || max(a, b) > n {
					t.Errorf("--q1 %d --q2 %d: %d voters get the quorums %d and %d", q1, q2, n, a, b)
				}
			}
		}
	}
}
