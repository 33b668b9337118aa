package smr

// Quorum decides whether a set of replicas is enough for an election, a commit or a read. It
// requires a number of replicas from one set of voters, or from each of two.
type Quorum struct {
	voters [2]Set
	need   [2]int
}

// QuorumSizes returns the quorum sizes for phase 1 and phase 2 among the given number of voters.
// Config.Q1 and Config.Q2 apply to the initial number of voters. For another number, majorities
// remain majorities. Flexible quorums keep q2 as far as there are enough voters, and q1 is the
// smallest size that intersects it.
func (c *Config) QuorumSizes(voters int) (q1, q2 int) {
	q1, q2 = c.Quorums()
	switch {
	case voters == c.InitialVoters():
		return q1, q2
	case c.Q1 == 0 && c.Q2 == 0:
		return voters/2 + 1, voters/2 + 1
	}
	q2 = min(q2, voters)
	return voters - q2 + 1, q2
}

// Viable reports whether the given voters can still elect a leader and commit entries if the replicas
// in lost count toward no quorum.
func (c *Config) Viable(voters, lost Set) bool {
	gone := voters.Intersection(lost)
	q1, q2 := c.QuorumSizes(voters.Len())
	return voters.Len() > 0 && voters.Len()-gone.Len() >= max(q1, q2)
}

// ElectionQuorum returns the quorum that elects a leader in m.
func (c *Config) ElectionQuorum(m Membership) Quorum {
	return c.quorum(m, func(_, q1, _ int) int { return q1 })
}

// CommitQuorum returns the quorum that commits an entry in m.
func (c *Config) CommitQuorum(m Membership) Quorum {
	return c.quorum(m, func(_, _, q2 int) int { return q2 })
}

// ConfirmationQuorum returns the quorum that confirms a leader for a read in m. It intersects every
// election quorum of m.Voters and every election quorum of m.Outgoing.
func (c *Config) ConfirmationQuorum(m Membership) Quorum {
	return c.quorum(m, func(voters, q1, _ int) int { return voters - q1 + 1 })
}

func (c *Config) quorum(m Membership, need func(voters, q1, q2 int) int) Quorum {
	q := Quorum{voters: [2]Set{m.Voters, m.Outgoing}}
	for i := range q.voters {
		if n := q.voters[i].Len(); n > 0 {
			q1, q2 := c.QuorumSizes(n)
			q.need[i] = need(n, q1, q2)
		}
	}
	return q
}

// Counts reports whether the replica at position i can contribute to the quorum.
func (q *Quorum) Counts(i int) bool { return q.voters[0].Has(i) || q.voters[1].Has(i) }

// Reached reports whether s is a quorum.
func (q *Quorum) Reached(s Set) bool {
	return s.common(&q.voters[0]) >= q.need[0] && s.common(&q.voters[1]) >= q.need[1]
}

// Until returns the time at which the quorum is lost, if the replica at position i counts until
// end(i).
func (q *Quorum) Until(end func(i int) Time) (until Time) {
	all := q.voters[0].Union(q.voters[1])
	for i := all.next(0); i < MaxNodes; i = all.next(i + 1) {
		t := end(i)
		if t <= until {
			continue
		}
		var lasting Set
		for j := all.next(0); j < MaxNodes; j = all.next(j + 1) {
			if end(j) >= t {
				lasting.Add(j)
			}
		}
		if q.Reached(lasting) {
			until = t
		}
	}
	return until
}
