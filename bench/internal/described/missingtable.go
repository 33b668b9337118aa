package described

import (
	"context"
	"slices"
)

// RestoreTable repeats the preflight and the setup of a running server if a, the answer to a write, says that the table of
// the run does not exist. A standby that was promoted before it had received the table can then serve the clients, as it
// would serve an application whose tables are older, and the final reads show what it has lost.
func (s *Server) RestoreTable(ctx context.Context, a *Answer) {
	lacksTable := a.reply != nil && a.reply.Cause.MissingTable && a.request == s.write
	if !lacksTable || slices.ContainsFunc(s.setup, func(r *request) bool { return !r.isSQL() }) {
		return
	}
	if !s.visit.restoring.TryLock() {
		return
	}
	defer s.visit.restoring.Unlock()
	ctx, cancel := context.WithTimeout(ctx, MistakeLimit)
	defer cancel()
	for _, c := range s.preflight {
		if s.check(ctx, c) != nil {
			return
		}
	}
	for _, r := range s.setup {
		s.ask(ctx, r, Operands{}) // The next write shows whether it has worked.
	}
}
