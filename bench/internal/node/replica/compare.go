package replica

import (
	"fmt"

	"github.com/consbench/consbench/bench/internal/node/consistency"
)

// Position identifies the entries that a state has applied. States at the same position must be equal.
type Position struct {
	Index    uint64 // the number of entries
	Executed uint64 // see [State.Executed]
}

// Position returns the position of s.
func (s *State) Position() Position { return Position{s.Index, s.Executed} }

// Unordered reports whether s belongs to a protocol with a partial order.
func (s *State) Unordered() bool { return s.partial != nil }

// Histories returns the number of keys whose writes s counts, so that it can be compared per key with
// a state at another position. It is 0 unless s is [State.Unordered].
func (s *State) Histories() int {
	if s.partial == nil {
		return 0
	}
	return len(s.partial.all)
}

// Compare compares the final states of the named replicas, and describes the first difference. If the
// replicas have settled, they must be at the same position and have equal states. Otherwise only
// unordered states are compared: in full if they are at the same position, and else on each key to
// which they have executed the same number of writes.
func Compare(names []string, states []*State, settled bool) error {
	if len(states) == 0 {
		return nil
	}
	if !settled && !states[0].Unordered() {
		return nil
	}
	sums := make([]uint32, len(states))
	for i, s := range states {
		sums[i] = s.ValuesSum()
	}
	for j, b := range states {
		for i, a := range states[:j] {
			same := a.Position() == b.Position()
			if a.Unordered() {
				if err := compareUnordered(a, b, settled); err != nil {
					return fmt.Errorf("%s and %s %w", names[i], names[j], err)
				}
			} else if !same || a.Digest != b.Digest {
				return fmt.Errorf("%s and %s differ at the end: entry %d, digest %016x; entry %d, digest %016x",
					names[i], names[j], a.Index, a.Digest, b.Index, b.Digest)
			}
			if same && sums[i] != sums[j] {
				return fmt.Errorf("%s and %s applied the same entries, but store different values: checksum %08x; checksum %08x",
					names[i], names[j], sums[i], sums[j])
			}
			if same {
				break // Comparing the others with a has covered b.
			}
		}
	}
	return nil
}

// compareUnordered returns an error that continues a sentence about the two replicas.
func compareUnordered(a, b *State, settled bool) error {
	same := a.Position() == b.Position()
	for i, va := range a.Keys {
		key := uint32(i + 1)
		vb := b.Keys[i]
		var ha, hb history
		if h := a.partial.history(key); h != nil {
			ha, hb = *h, *b.partial.history(key)
		} else if !same {
			continue
		}
		switch {
		case ha.writes() != hb.writes():
			if same {
				return fmt.Errorf("differ on key %d: the same instances wrote it %d times and %d times", key, ha.writes(), hb.writes())
			}
		case va != vb:
			return fmt.Errorf("differ on key %d: it ends at version %s and at version %s", key, consistency.ValueName(va), consistency.ValueName(vb))
		case ha.written() != hb.written():
			return fmt.Errorf("differ on key %d: they executed different commands, or used a different order, up to write %d", key, ha.writes())
		case same && ha != hb:
			return fmt.Errorf("differ on key %d: they executed different reads after write %d", key, ha.writes())
		}
	}
	switch {
	case settled && !same:
		return fmt.Errorf("executed different sets of instances: %d with checksum %016x; %d with checksum %016x", a.Index, a.Executed, b.Index, b.Executed)
	case same && a.Digest != b.Digest:
		return fmt.Errorf("executed the same %d instances, but with different commands or results: digest %016x; digest %016x", a.Index, a.Digest, b.Digest)
	}
	return nil
}
