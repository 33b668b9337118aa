package consistency

import (
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// Table is one replica's record of a client session.
type Table struct {
	Seen    command.Seen
	Effects uint64

	// With a partial order, commands beyond the window of Seen can take effect. Overflow counts
	// them, and Highest is the sequence number of the last one.
	Overflow, Highest uint64
}

// Sessions compares the clients' records with the session tables of all replicas.
type Sessions struct {
	Unsettled bool // the replicas have applied different entries, so their tables may differ

	acknowledged uint64
	problems     []string
	more         uint64
}

// Check verifies one session. Its client received responses for the commands in acked and
// sent no command numbered next or higher. names[i] and tables[i] describe the i-th running
// replica.
func (s *Sessions) Check(session uint32, acked command.Seen, next uint64, names []string, tables []Table) {
	s.acknowledged += acked.Len()
	for i, t := range tables {
		switch n := t.Seen.Len() + t.Overflow; {
		case !t.Seen.Contains(acked) && !s.Unsettled:
			s.problem("session %d: %s is missing an acknowledged command (%d applied, %d acknowledged)", session, names[i], n, acked.Len())
		case !t.Seen.Below(next) || t.Overflow > 0 && t.Highest >= next:
			s.problem("session %d: %s applied a command that was never sent", session, names[i])
		case t.Effects != n:
			s.problem("session %d: %s recorded %d commands, but commands took effect %d times", session, names[i], n, t.Effects)
		case i > 0 && t != tables[0] && !s.Unsettled:
			s.problem("session %d: %s and %s applied different commands", session, names[0], names[i])
		}
	}
}

func (s *Sessions) problem(format string, args ...any) {
	if len(s.problems) == 4 {
		s.more++
		return
	}
	s.problems = append(s.problems, fmt.Sprintf(format, args...))
}

// Acknowledged returns the number of acknowledged commands in the sessions checked.
func (s *Sessions) Acknowledged() uint64 { return s.acknowledged }

// Problems describes the first few violations. If there were more, the last line gives
// their number.
func (s *Sessions) Problems() []string {
	if s.more > 0 {
		return append(s.problems[:len(s.problems):len(s.problems)], fmt.Sprintf("and %d more", s.more))
	}
	return s.problems
}
