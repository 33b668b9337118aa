package described

import (
	"context"
	"errors"
	"syscall"
)

// Sighting is what a server has said about its place in the cluster. The texts are replies, and may contain any bytes.
type Sighting struct {
	Leads    bool
	Silence  string // why it did not tell its status; empty if it did
	IsClosed bool   // that is because its port refuses connections
	Outside  string // why a request of the section joined failed; empty if none did
}

// ChecksJoining reports whether the server has requests that show whether it has joined the cluster.
func (s *Server) ChecksJoining() bool { return s.joined != nil }

// Look sends the requests of the sections status and joined once. A server with data but without a status only needs
// to listen. voters is 0 if the number of voters can change.
func (s *Server) Look(ctx context.Context, voters int) Sighting {
	if s.status == nil && s.Witness == nil && !s.Listens(ctx) {
		return Sighting{Silence: "it does not listen on its port", IsClosed: true}
	}
	status, err := s.Status(ctx)
	if f, failed := errors.AsType[*Failure](err); failed {
		return Sighting{Silence: "status: " + f.Reply, IsClosed: errors.Is(f.answer.err, syscall.ECONNREFUSED)}
	}
	seen := Sighting{Leads: status.Leads}
	if f, failed := errors.AsType[*Failure](s.checkJoined(ctx, voters)); failed {
		seen.Outside = "joined: " + f.Reply
	}
	return seen
}
