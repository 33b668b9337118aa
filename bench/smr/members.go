package smr

import "math/bits"

// MaxNodes is the largest cluster size that a [Set] can represent.
const MaxNodes = 128

// Set is a set of replicas, identified by their positions in Config.Peers.
type Set [MaxNodes / 64]uint64

// Add adds position i to the set and reports whether it was absent before.
func (s *Set) Add(i int) bool {
	w, b := i>>6, uint64(1)<<(i&63)
	isNew := s[w]&b == 0
	s[w] |= b
	return isNew
}

// Has reports whether position i is in the set.
func (s *Set) Has(i int) bool { return s[i>>6]&(1<<(i&63)) != 0 }

// Len returns the number of replicas in the set.
func (s *Set) Len() int { return bits.OnesCount64(s[0]) + bits.OnesCount64(s[1]) }

// Remove removes position i from the set.
func (s *Set) Remove(i int) { s[i>>6] &^= 1 << (i & 63) }

// Union returns the replicas that are in s or in t.
func (s *Set) Union(t Set) Set { return Set{s[0] | t[0], s[1] | t[1]} }

// common returns the size of the intersection of s and t.
func (s *Set) common(t *Set) int { return bits.OnesCount64(s[0]&t[0]) + bits.OnesCount64(s[1]&t[1]) }

// Intersection returns the replicas that are in both s and t.
func (s *Set) Intersection(t Set) Set { return Set{s[0] & t[0], s[1] & t[1]} }

// next returns the lowest position in the set that is at least i, or MaxNodes if there is none.
func (s *Set) next(i int) int {
	for ; i < MaxNodes; i = i&^63 + 64 {
		if rest := s[i>>6] >> (i & 63); rest != 0 {
			return i + bits.TrailingZeros64(rest)
		}
	}
	return MaxNodes
}

// Position returns the index of a replica in c.Peers, or -1 if it is not listed there.
func (c *Config) Position(id NodeID) int {
	for i, p := range c.Peers {
		if p == id {
			return i
		}
	}
	return -1
}

// Validate returns an error if the configuration breaks a rule that all protocols share.
func (c *Config) Validate() error {
	switch q1, q2 := c.Quorums(); {
	case len(c.Peers) == 0 || len(c.Peers) > MaxNodes:
		return configError("a cluster must have 1 to 128 members")
	case c.Position(c.ID) < 0:
		return configError("Config.ID is not in Config.Peers")
	case c.ElectionMin <= 0 || c.ElectionMax < c.ElectionMin:
		return configError("the minimum election timeout must be positive and must not exceed the maximum")
	case c.Heartbeat <= 0 || c.Heartbeat >= c.ElectionMin:
		return configError("the heartbeat interval must be positive and shorter than the minimum election timeout")
	case c.Spares < 0 || c.Spares >= len(c.Peers) || c.Spares > 0 && !c.Reconfigures:
		return configError("Config.Spares needs Config.Reconfigures and must leave at least one member")
	case c.Reconfigures && (c.Peers[0] != 1 || int(c.Peers[len(c.Peers)-1]) != len(c.Peers)):
		return configError("with Config.Reconfigures, Config.Peers must be numbered from 1 without gaps")
	case c.Alpha < 0:
		return configError("Config.Alpha must not be negative")
	case c.Pipeline < 0:
		return configError("Config.Pipeline must not be negative")
	case q1 < 1 || q2 < 1 || q1 > c.InitialVoters() || q2 > c.InitialVoters():
		return configError("quorum sizes must be between 1 and the number of members")
	case q1+q2 <= c.InitialVoters():
		return configError("q1 + q2 must exceed the number of members")
	case c.MaxFrame < 4<<10 || c.Inflight < c.MaxFrame || c.Retain < 0:
		return configError("MaxFrame must be at least 4 KiB, Inflight must be at least MaxFrame, and Retain must not be negative")
	}
	return nil
}

type configError string

func (e configError) Error() string { return "smr: " + string(e) }
