package described

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// maxEarlier limits [Failure.Earlier].
const maxEarlier = 3

// setUp repeats the request of the section setup that has the given index, until one server accepts it.
func (t *trial) setUp(ctx context.Context, index int, p Patience) error {
	var distinct []*Failure // the first failure with each reply
	return p.repeatUnlimited(ctx, func() error {
		failures := t.offerSetup(ctx, index, p)
		if failures == nil {
			return nil
		}
		for _, f := range failures {
			isNew := !slices.ContainsFunc(distinct, f.hasSameReply)
			if isNew && len(distinct) <= maxEarlier {
				distinct = append(distinct, f)
			}
		}
		// A reply that the description does not foresee says more than the refusal of a follower.
		unforeseen := slices.IndexFunc(failures, func(f *Failure) bool { return !f.Passing })
		chosen := failures[max(unforeseen, 0)]
		others := slices.DeleteFunc(slices.Clone(distinct), chosen.hasSameReply)
		chosen.Earlier = others[:min(len(others), maxEarlier)]
		return chosen
	})
}

func (f *Failure) hasSameReply(other *Failure) bool { return f.Reply == other.Reply }

// offerSetup sends a request of the section setup to the first server, and then to the others that may lead. It
// returns nil as soon as one accepts it.
func (t *trial) offerSetup(ctx context.Context, index int, p Patience) (failures []*Failure) {
	first := t.servers[0]
	failure := first.sendSetup(ctx, index, p)
	if failure == nil {
		return nil
	}
	failures = append(failures, failure)
	limited, cancel := p.limit(ctx, p.Request)
	defer cancel()
	candidates, _ := t.findLeader(limited) // There may be no leader before the setup.
	for _, s := range candidates {
		isSameRequest := s.setup[index].isCommand() && s.setup[index].describe(Operands{}) == failures[0].Request
		if s == first || isSameRequest {
			continue
		}
		if failure = s.sendSetup(ctx, index, p); failure == nil {
			return nil
		}
		failures = append(failures, failure)
	}
	return failures
}

// sendSetup sends a request of the section setup once. A command that creates a cluster may be impossible to repeat,
// so it gets the whole time that the description allows for the start.
func (s *Server) sendSetup(ctx context.Context, index int, p Patience) *Failure {
	r, limit := s.setup[index], p.Request
	if r.isCommand() {
		limit = max(limit, s.Description.StartTimeout)
	}
	began := time.Now()
	limited, cancel := p.limit(ctx, limit)
	defer cancel()
	if p.Waiting != nil && r.isCommand() {
		timer := time.AfterFunc(MistakeLimit, func() { p.Waiting(s.stillRunning(r)) })
		defer timer.Stop()
	}
	a := s.ask(limited, r, Operands{})
	if a.Outcome == Done {
		return nil
	}
	failure := s.failure(&a, "did not accept the request; correct the request or its key ok")
	if r.isCommand() && limited.Err() != nil {
		failure.Reply = fmt.Sprintf("none, because consbench killed the command after %s; start-timeout gives it longer",
			workload.FormatDuration(time.Since(began).Round(time.Second)))
		if a.reply != nil && len(a.reply.Body) > 0 {
			failure.Reply += ". Its output was: " + s.Redact(string(a.reply.Body))
		}
	}
	return failure
}

// stillRunning returns the failure of a command under setup that has run for [MistakeLimit].
func (s *Server) stillRunning(r *request) *Failure {
	return &Failure{
		Node: s.ID, Origin: r.origin, Request: r.describe(Operands{}), Reply: "none yet", Lasted: MistakeLimit,
		What: "has not finished this command; a command under setup must exit, so start a server under start instead",
	}
}
