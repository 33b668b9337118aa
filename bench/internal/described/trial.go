package described

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Failure is a request that did not work as the description says.
type Failure struct {
	Node           smr.NodeID
	Origin         string // the place of the request in the file
	What           string // what the node did, as a predicate
	Request, Reply string // they may contain any bytes

	// Passing is set if a cluster that is still starting behaves like this. Otherwise the description is probably wrong.
	Passing bool
}

func (f *Failure) Error() string { return fmt.Sprintf("%s: %v %s", f.Origin, f.Node, f.What) }

func (s *Server) failure(a *Answer, what string) *Failure {
	return &Failure{
		Node: s.ID, Origin: a.request.origin, What: what, Request: a.request.describe(a.operands), Reply: a.Text(),
		Passing: a.err != nil || a.Outcome == Refused,
	}
}

// passing returns a failure that is normal while the cluster starts.
func (s *Server) passing(a *Answer, what string) *Failure {
	f := s.failure(a, what)
	f.Passing = true
	return f
}

// Patience says how long a step of the start is repeated.
type Patience struct {
	Start   time.Duration // while it fails in any way
	Mistake time.Duration // while it fails in a way that the description does not foresee
}

const (
	attemptLimit = 2 * time.Second // A server may never answer a request that it got before it had a leader.
	attemptPause = 20 * time.Millisecond
)

// repeat calls attempt until that succeeds, and otherwise returns its last error.
func (p Patience) repeat(ctx context.Context, attempt func(context.Context) error) error {
	began := time.Now()
	foreseen := began // the last time that it failed in a foreseen way
	for {
		limited, cancel := context.WithTimeout(ctx, attemptLimit)
		err := attempt(limited)
		cancel()
		if f, ok := errors.AsType[*Failure](err); ok && f.Passing {
			foreseen = time.Now()
		}
		if err == nil || time.Since(began) > p.Start || time.Since(foreseen) > p.Mistake {
			return err
		}
		async.Sleep(ctx, attemptPause+time.Since(began)/20)
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

// AwaitListening returns when the server accepts a connection for writes.
func (s *Server) AwaitListening(ctx context.Context, p Patience) error {
	return p.repeat(ctx, func(ctx context.Context) error {
		conn, err := s.write.pool.get(ctx)
		if err != nil {
			return s.failure(&Answer{request: s.write, operands: trialOperands(0), err: err}, "does not listen on its port")
		}
		s.write.pool.put(conn)
		return nil
	})
}

// AwaitRejoining returns when a restarted server has joined again, and gives a read a known answer.
// nodes is 0 if the number of voters can change.
func (s *Server) AwaitRejoining(ctx context.Context, nodes int, p Patience) error {
	return p.repeat(ctx, func(ctx context.Context) error {
		if a := s.Do(ctx, command.Read, trialOperands(0)); a.Outcome == Unknown {
			return s.passing(&a, "does not answer reads")
		}
		return s.checkJoined(ctx, nodes)
	})
}

// checkJoined sends the requests of the section joined.
func (s *Server) checkJoined(ctx context.Context, nodes int) error {
	for _, r := range s.joined {
		a := s.ask(ctx, r, Operands{})
		if a.Outcome != Done {
			return s.passing(&a, "has not joined the cluster")
		}
		voters := r.finds["voters"]
		if listed := len(voters.each(a.reply)); voters != nil && nodes > 0 && listed != nodes {
			return s.passing(&a, fmt.Sprintf("lists %d of the %d nodes as voters", listed, nodes))
		}
	}
	return nil
}

// trialOperands returns a key that no client uses, and a value for it. The key number 0 is never written.
func trialOperands(number int) Operands {
	const firstKey = 2_000_000_000 // It fits into 32 bits with a sign.
	return Operands{Key: strconv.Itoa(firstKey + number), Value: "1trialAA"}
}

// trial is the state of [Try].
type trial struct {
	*Description
	servers  []*Server
	leader   *Server // or any server that accepts writes, if the description finds no leader
	writes   int
	written  Operands // of the last write that succeeded
	refusals int      // the servers that have refused to read it
}

// Try waits until servers that listen have formed one cluster, and tries each request. It reports whether only one of
// them serves reads. Unless ctx has ended, an error is a [*Failure].
func (d *Description) Try(ctx context.Context, servers []*Server, p Patience) (onlyLeaderReads bool, _ error) {
	t := &trial{Description: d, servers: servers}
	var steps []func(context.Context) error
	for _, r := range servers[0].setup {
		steps = append(steps, func(ctx context.Context) error {
			return servers[0].expect(servers[0].ask(ctx, r, Operands{}), Done, "did not accept the request")
		})
	}
	for _, s := range servers {
		steps = append(steps, func(ctx context.Context) error { return s.checkJoined(ctx, len(servers)) })
	}
	steps = append(steps, t.write, t.read, t.readAbsent)
	for _, s := range servers {
		steps = append(steps, func(ctx context.Context) error { return t.readAt(ctx, s) })
	}
	if d.operations["members"] {
		steps = append(steps, t.listMembers)
	}
	if d.HasCAS {
		steps = append(steps, t.swap)
	}
	for _, step := range steps {
		if err := p.repeat(ctx, step); err != nil {
			return false, err
		}
	}
	return t.refusals == len(servers)-1, nil
}

// expect returns a failure unless an answer of s has the wanted outcome.
func (s *Server) expect(a Answer, want Outcome, otherwise string) error {
	if a.Outcome != want {
		return s.failure(&a, otherwise)
	}
	return nil
}

// findLeader asks all servers for their status, and returns those that may accept writes.
func (t *trial) findLeader(ctx context.Context) ([]*Server, error) {
	var leaders []*Server
	for _, s := range t.servers {
		status, err := s.Status(ctx)
		if err != nil {
			return nil, err
		}
		if status.Leads || !t.FindsLeader {
			leaders = append(leaders, s)
		}
	}
	if !t.FindsLeader || len(leaders) == 1 {
		return leaders, nil
	}
	s := t.servers[0]
	a := s.ask(ctx, s.status[0], Operands{})
	return nil, s.passing(&a, fmt.Sprintf("is in a cluster in which %d nodes appear to lead, instead of one", len(leaders)))
}

// write writes a new key, because an earlier attempt may still take effect.
func (t *trial) write(ctx context.Context) error {
	candidates, err := t.findLeader(ctx)
	for _, s := range candidates {
		t.writes++
		t.leader, t.written = s, trialOperands(t.writes)
		a := s.Do(ctx, command.Write, t.written)
		if a.Outcome == Done {
			return nil
		}
		if err == nil || a.Outcome == Unknown {
			err = s.failure(&a, "did not acknowledge a write; correct the request or its key ok, "+
				"or list the reply under refused if it is normal at the start")
		}
	}
	return err
}

func (t *trial) read(ctx context.Context) error {
	a := t.leader.Do(ctx, command.Read, t.written)
	if a.Outcome != Done || string(a.Value) != t.written.Value {
		return t.leader.failure(&a, fmt.Sprintf("did not return the value %s that it had acknowledged; "+
			"correct the request, or its keys value and decode, or the write", t.written.Value))
	}
	return nil
}

func (t *trial) readAbsent(ctx context.Context) error {
	return t.leader.expect(t.leader.Do(ctx, command.Read, trialOperands(0)), Absent,
		"gave a reply for a key without a value that is not recognized as such; set absent, and value if the status is no error")
}

// readAt shows that s belongs to the cluster, unless it refuses reads.
func (t *trial) readAt(ctx context.Context, s *Server) error {
	a := s.Do(ctx, command.Read, t.written)
	switch {
	case a.Outcome == Done && string(a.Value) == t.written.Value:
		return nil
	case a.Outcome == Refused && a.err == nil:
		t.refusals++
		return nil
	case a.Outcome == Absent:
		return s.passing(&a, fmt.Sprintf("has not joined the cluster: it lacks a write that %v has acknowledged", t.leader.ID))
	}
	return s.failure(&a, "neither served nor refused a read; list the reply under refused if it is normal for a follower")
}

// listMembers shows that the list of members is understood.
func (t *trial) listMembers(ctx context.Context) error {
	list, err := t.leader.Members(ctx)
	if err == nil && list.Voters.Len() != len(t.servers) {
		return t.leader.failure(&list.answer, fmt.Sprintf("gave a list in which %d of the %d nodes are recognized as voters; "+
			"correct the keys each, is and learner", list.Voters.Len(), len(t.servers)))
	}
	return err
}

// swap tries a compare-and-set that must fail, and one that must succeed.
func (t *trial) swap(ctx context.Context) error {
	if err := t.write(ctx); err != nil {
		return err
	}
	s, o := t.leader, t.written
	o.Value, o.Expected = "2trialBB", "3trialCC"
	err := s.expect(s.Do(ctx, command.CompareAndSwap, o), Mismatch,
		"gave a reply to a wrong expected value that is not recognized as such; correct the request, or its keys ok and mismatch")
	if err != nil {
		return err
	}
	o.Expected = t.written.Value
	return s.expect(s.Do(ctx, command.CompareAndSwap, o), Done,
		"did not acknowledge a compare-and-set with the right expected value; correct the request or its key ok")
}
