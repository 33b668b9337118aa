package window

import (
	"slices"
	"testing"
)

func TestMembershipFlag(t *testing.T) {
	for _, flag := range []bool{false, true} {
		w := New[struct{}](0, 0)
		w.Keep(0, &Encoded{Ballot: 1, Index: 1, Membership: flag, Data: []byte("data")})
		w.SetBallot(1, 2)
		run, _ := w.Run(1, 1, 1<<10)
		if e, _, err := Decode(run); err != nil || e.Membership != flag || w.At(1).Membership != flag {
			t.Errorf("the flag %v was decoded as %v, with error %v", flag, e.Membership, err)
		}
		damaged := slices.Clone(run)
		damaged[28] ^= flagMembership
		if _, _, err := Decode(damaged); err != ErrChecksum {
			t.Errorf("flipping the flag %v gives %v, want ErrChecksum", flag, err)
		}
	}
}
