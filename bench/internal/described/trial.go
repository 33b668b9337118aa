package described

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// AwaitListening returns when the server accepts a connection for writes.
func (s *Server) AwaitListening(ctx context.Context, p Patience) error {
	return p.repeat(ctx, s.checkListening)
}

func (s *Server) checkListening(ctx context.Context) error {
	if err := s.write.pool.knock(ctx); err != nil {
		a := Answer{request: s.write, operands: trialOperands(0), err: protocol.NotSent(err)}
		return s.failure(&a, "does not listen on its port")
	}
	return nil
}

// AwaitRejoining returns when a restarted server has joined again, and gives a read a known answer.
// nodes is 0 if the number of voters can change. It then opens the connections of the clients, if they use SQL.
func (s *Server) AwaitRejoining(ctx context.Context, nodes int, p Patience) error {
	return p.repeat(ctx, func(ctx context.Context) error {
		if a := s.Do(ctx, command.Read, trialOperands(0)); a.Outcome == Unknown {
			return s.passing(&a, "does not answer reads")
		}
		if err := s.checkJoined(ctx, nodes); err != nil {
			return err
		}
		s.openConnections(ctx)
		return nil
	})
}

// checkPeers ends the message about a node that is not in the cluster.
const checkPeers = "check that the commands give each node the addresses of the others"

// checkJoined sends the requests of the section joined.
func (s *Server) checkJoined(ctx context.Context, nodes int) error {
	for _, r := range s.joined {
		a := s.ask(ctx, r, Operands{})
		if r.isSQL() && a.err == nil && !a.reply.Failed && a.reply.Empty {
			return s.passing(&a, "has not joined the cluster, because the query returns no row; correct the query, "+
				"check that its user has the privileges to see that row, or "+checkPeers)
		}
		if a.Outcome != Done {
			return s.passing(&a, "has not joined the cluster; correct the request or its key ok, or "+checkPeers)
		}
		voters := r.finds["voters"]
		if listed := len(voters.each(a.reply)); voters != nil && nodes > 0 && listed != nodes {
			return s.passing(&a, fmt.Sprintf("lists %d of the %d nodes as voters; correct the key voters, or %s",
				listed, nodes, checkPeers))
		}
	}
	return nil
}

// The values that the trial writes, and one that it never writes.
const firstValue, secondValue, unusedValue = "1trialAA", "2trialBB", "3trialCC"

const firstTrialKey = 2_000_000_000 // It fits into 32 bits with a sign.

// trialOperands returns a key that no client uses, and a value for it. The key number 0 is never written.
func trialOperands(number int) Operands {
	return Operands{Key: strconv.Itoa(firstTrialKey + number), Value: firstValue}
}

// trial is the state of [Description.Try].
type trial struct {
	*Description
	servers  []*Server
	leader   *Server // or any server that accepts writes, if the description finds no leader
	writes   int
	written  Operands // of the last write that succeeded
	refusals int      // the servers that have refused to read it

	// The least time that all requests of the sections status and joined have taken at one server.
	statusTime, joinedTime time.Duration
}

// Findings are what a successful trial has shown. PollLimit is three times as long as the requests of the section
// status or joined took in the trial, but at least [Patience.Attempt].
type Findings struct {
	OnlyLeaderReads bool          // the other servers refuse reads
	PollLimit       time.Duration // a time limit that suits the requests of the sections status and joined
}

// Try waits until servers that listen have formed one cluster, and tries each request. Unless ctx has ended, an error
// is a [*Failure], or comes from [Visit.CheckRoom].
func (d *Description) Try(ctx context.Context, servers []*Server, p Patience) (Findings, error) {
	t := &trial{Description: d, servers: servers}
	starting := p // A server that is still starting may reply with anything.
	starting.Mistake = max(p.Mistake, d.StartTimeout)
	if err := t.awaitFirstWrite(ctx, starting); err != nil {
		if f, ok := errors.AsType[*Failure](err); ok {
			f.Starting = true
		}
		return Findings{}, err
	}
	steps := []step{t.read, t.readAbsent}
	if servers[0].staleRead != nil {
		steps = append(steps, t.readStale)
	}
	if d.ReadsMany {
		steps = append(steps, t.readBatch)
	}
	if !d.Running { // Those have had their reads before the first write.
		steps = append(steps, t.readClientKeys)
	}
	for _, s := range servers {
		steps = append(steps, func(ctx context.Context) error { return t.readAt(ctx, s) })
	}
	steps = append(steps, t.write, t.overwrite, t.readOverwritten) // The key is new, so no cache has its first value.
	if d.operations["members"] {
		steps = append(steps, t.listMembers)
	}
	if d.HasCAS {
		steps = append(steps, t.swap)
	}
	if err := p.repeatEach(ctx, steps...); err != nil {
		return Findings{}, err
	}
	if err := t.tryLargestValue(ctx, p); err != nil {
		return Findings{}, err
	}
	limited, cancel := context.WithTimeout(ctx, p.Request)
	defer cancel()
	async.Each(servers, func(_ int, s *Server) { s.openConnections(limited) })
	const margin = 3 // for a machine under load
	limit := max(p.Attempt, margin*max(t.statusTime, t.joinedTime))
	return Findings{OnlyLeaderReads: t.refusals == len(servers)-1, PollLimit: limit}, nil
}

// A step is one attempt at a part of the trial.
type step = func(context.Context) error

// repeatEach repeats each step in turn until it succeeds.
func (p Patience) repeatEach(ctx context.Context, steps ...step) error {
	for _, attempt := range steps {
		if err := p.repeat(ctx, attempt); err != nil {
			return err
		}
	}
	return nil
}

// awaitFirstWrite sends the requests of the sections preflight, setup and joined, and then a write.
func (t *trial) awaitFirstWrite(ctx context.Context, p Patience) error {
	if err := t.checkPreconditions(ctx, p); err != nil {
		return err
	}
	setup := t.servers[0].setup
	if t.Running {
		if err := t.findNoData(ctx, p, setup != nil); err != nil {
			return err
		}
		if err := t.checkRoom(ctx, p); err != nil {
			return err
		}
	}
	for i := range setup {
		if err := t.setUp(ctx, i, p); err != nil {
			return err
		}
	}
	if t.Running && setup != nil {
		if err := t.findNoData(ctx, p, false); err != nil {
			return err
		}
	}
	if !t.ChecksMembers {
		return p.repeat(ctx, t.write)
	}
	var mu sync.Mutex // guards t.joinedTime
	join := advance(t.servers, Joined, func(s *Server, ctx context.Context) error {
		began := time.Now()
		if err := s.checkJoined(ctx, t.Voters(len(t.servers))); err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		keepLeast(&t.joinedTime, time.Since(began))
		return nil
	})
	return p.repeatEach(ctx, join, t.write)
}

// keepLeast lowers *least to took. Zero stands for no time yet.
func keepLeast(least *time.Duration, took time.Duration) { *least = min(cmp.Or(*least, took), took) }

// expect returns a failure unless an answer of s has the wanted outcome.
func (s *Server) expect(a Answer, want Outcome, otherwise string) error {
	if a.Outcome != want {
		return s.failure(&a, otherwise)
	}
	return nil
}

// oneGroup ends the message about a cluster that seems to have several shards.
const oneGroup = "consbench measures one replicated group, so start a single shard and make the other nodes its replicas"

// findLeader asks all servers for their status, and returns those that may accept writes.
func (t *trial) findLeader(ctx context.Context) ([]*Server, error) {
	statuses, errs := make([]Status, len(t.servers)), make([]error, len(t.servers))
	began := time.Now()
	async.Each(t.servers, func(i int, s *Server) { statuses[i], errs[i] = s.Status(ctx) })
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	keepLeast(&t.statusTime, time.Since(began))
	var leaders []*Server
	for i, s := range t.servers {
		if statuses[i].Leads || !t.FindsLeader {
			leaders = append(leaders, s)
		}
	}
	if !t.FindsLeader || len(leaders) == 1 {
		return leaders, nil
	}
	what := fmt.Sprintf("is in a cluster in which %d nodes appear to lead, instead of one; "+
		"correct the key leads or leader, or remove it if these servers have no leader, or correct the request", len(leaders))
	if len(leaders) > 1 {
		what += "; if each of them leads a shard: " + oneGroup
	}
	s := t.servers[0]
	a := s.ask(ctx, s.status[slices.IndexFunc(s.status, (*request).findsLeader)], Operands{})
	f := s.passing(&a, what)
	if len(leaders) > 1 && t.Running { // A built-in server config has replaced the advice above.
		f.What += "; if all of them accept writes, as in Galera, give --endpoints only the address that your application " +
			"uses, which is that of one node or of the proxy"
	}
	return nil, f
}

// write writes a new key, because an earlier attempt may still take effect.
func (t *trial) write(ctx context.Context) error {
	candidates, err := t.findLeader(ctx)
	for _, s := range candidates {
		t.writes++
		t.leader, t.written = s, trialOperands(t.writes)
		a := s.Do(ctx, command.Write, t.written)
		switch {
		case a.Outcome == Done:
			return nil
		case t.FindsLeader && a.isMoved():
			err = s.sharded(&a)
		case err == nil && a.isRefusal():
			err = s.refusal(&a, "writes")
		case err == nil || a.Outcome == Unknown:
			err = s.failure(&a, "did not acknowledge a write; correct the request or its key ok, "+
				"or list the reply under refused if it is normal at the start")
		}
	}
	return err
}

// refusal returns the failure of a server that should serve the clients, but refuses their requests. requests
// names their kind.
func (s *Server) refusal(a *Answer, requests string) *Failure {
	fix := "if only the leader serves them, add status with the key leads"
	if s.Description.FindsLeader {
		fix = "it appears to lead, so correct the key leads or leader of the status"
	}
	if s.visit != nil && len(s.visit.Endpoints) == 1 {
		fix = primaryAdvice
	}
	if a.Rule != "" {
		fix += "; if the reply is no refusal, correct refused in " + a.Rule
	}
	return s.failure(a, "refuses "+requests+"; "+fix)
}

// isRefusal reports whether the server has replied that the request had no effect.
func (a *Answer) isRefusal() bool { return a.Outcome == Refused && a.err == nil }

// isMoved reports whether the server has replied that another shard serves the key.
func (a *Answer) isMoved() bool { return a.cause().OtherShard }

// sharded returns the failure of a leader that does not serve all keys. Waiting does not help, even if the
// description lists the reply under refused.
func (s *Server) sharded(a *Answer) *Failure {
	f := s.failure(a, "serves only some keys, so the cluster has several shards; "+oneGroup)
	f.Passing = false
	return f
}

// askLeader sends a request to the server that has accepted the last write. After a refusal, it looks for a new
// leader for the next attempt. It returns an error only if the reply points to another shard.
func (t *trial) askLeader(ctx context.Context, op command.Op, o Operands) (*Server, Answer, error) {
	s := t.leader
	a := s.Do(ctx, op, o)
	if t.FindsLeader && a.HasFailed() {
		if leaders, err := t.findLeader(ctx); err == nil {
			t.leader = leaders[0]
		}
	}
	if a.isMoved() {
		return s, a, s.sharded(&a)
	}
	return s, a, nil
}

func (t *trial) read(ctx context.Context) error { return t.readWritten(ctx, command.Read) }

func (t *trial) readStale(ctx context.Context) error {
	if err := t.readWritten(ctx, command.Get); err != nil {
		return err
	}
	return t.leader.expectAbsent(t.leader.Do(ctx, command.Get, trialOperands(0)))
}

// readWritten shows that a kind of read returns the value of the last write.
func (t *trial) readWritten(ctx context.Context, op command.Op) error {
	s, a, err := t.askLeader(ctx, op, t.written)
	if err == nil && a.isRefusal() {
		return s.refusal(&a, "reads")
	}
	if err == nil && (a.Outcome != Done || string(a.Value) != t.written.Value) {
		fix := "correct the request, or its keys value and decode, or the write"
		if s.read.isSQL() {
			fix = "correct the request or the write, or give the column a type that keeps a text unchanged"
		}
		return s.failure(&a, fmt.Sprintf("did not return the value %s that it had acknowledged; %s", t.written.Value, fix))
	}
	return err
}

func (t *trial) readAbsent(ctx context.Context) error {
	s, a, err := t.askLeader(ctx, command.Read, trialOperands(0))
	if err != nil {
		return err
	}
	return s.expectAbsent(a)
}

func (s *Server) expectAbsent(a Answer) error {
	if a.isRefusal() {
		return s.failure(&a, "refused to read a key without a value, although it served another key; "+
			"refused must not match that reply; if the key belongs to another shard: "+oneGroup)
	}
	return s.expect(a, Absent,
		"gave a reply for a key without a value that is not recognized as such; if that reply says so, set absent, "+
			"and value if the status is no error")
}

// readClientKeys shows that the servers have no data from an earlier run, which would have written the key 0. If
// the replies can show that another shard serves a key, it tries several keys.
func (t *trial) readClientKeys(ctx context.Context) error {
	keys := 1
	if t.leader.read.protocol.NamesShards {
		keys = 4
	}
	for key := range keys {
		s, a, err := t.askLeader(ctx, command.Read, Operands{Key: strconv.Itoa(key)})
		if a.Outcome == Done {
			return s.oldData(&a)
		}
		if err := cmp.Or(err, s.expectAbsent(a)); err != nil {
			return err
		}
	}
	return nil
}

// oldData returns the failure of a server that has a value which nobody has written in this run.
func (s *Server) oldData(a *Answer) *Failure {
	fix := "make it keep all its data in {dir}"
	if !s.Description.UsesDir {
		fix = "the server config does not use {dir}, which is the directory in which a node must keep its data"
	}
	f := s.failure(a, "has data from an earlier run; "+fix)
	f.Final = true
	return f
}

// readAt shows that s belongs to the cluster, unless it refuses reads.
func (t *trial) readAt(ctx context.Context, s *Server) error {
	a := s.Do(ctx, command.Read, t.written)
	switch {
	case a.Outcome == Done && string(a.Value) == t.written.Value:
		return nil
	case a.isRefusal():
		t.refusals++
		return nil
	case a.Outcome == Absent:
		return s.passing(&a, fmt.Sprintf("has not joined the cluster: it lacks a write that %v has acknowledged; %s, "+
			"or if a follower refuses reads with this reply, list its text under refused", t.leader.ID, checkPeers))
	}
	return s.failure(&a, "neither served nor refused a read; list the reply under refused if it is normal for a follower")
}

// mustReplace ends the message about a write that only creates keys.
const mustReplace = "the write must also replace an existing value, as an upsert does"

// overwrite writes another value to the key of the last write.
func (t *trial) overwrite(ctx context.Context) error {
	t.written.Value = secondValue
	s, a, err := t.askLeader(ctx, command.Write, t.written)
	return cmp.Or(err, s.expect(a, Done, "did not acknowledge the second write of a key; "+mustReplace))
}

// readOverwritten shows that the second write has had an effect.
func (t *trial) readOverwritten(ctx context.Context) error {
	s, a, err := t.askLeader(ctx, command.Read, t.written)
	if err != nil || a.Outcome == Done && string(a.Value) == secondValue {
		return err
	}
	f := s.failure(&a, fmt.Sprintf("did not return the value %s of the second write of a key; %s", secondValue, mustReplace))
	if a.Outcome == Done {
		f.Origin = s.write.origin
	}
	return f
}

// listMembers shows that the list of members is understood.
func (t *trial) listMembers(ctx context.Context) error {
	list, err := t.leader.Members(ctx)
	if err != nil {
		return err
	}
	if voters := lists.Count(t.servers, func(s *Server) bool { return list.Votes(s.ID) }); voters != len(t.servers) {
		return t.leader.failure(&list.answer, fmt.Sprintf("gave a list in which %d of the %d nodes are recognized as voters; "+
			"correct the keys each, is and learner", voters, len(t.servers)))
	}
	return nil
}

// swap tries a compare-and-set that must fail, and one that must succeed.
func (t *trial) swap(ctx context.Context) error {
	if err := t.write(ctx); err != nil {
		return err
	}
	s, o := t.leader, t.written
	o.Value, o.Expected = secondValue, unusedValue
	err := s.expect(s.Do(ctx, command.CompareAndSwap, o), Mismatch,
		"gave a reply to a wrong expected value that is not recognized as such; correct the request, or its keys ok and mismatch")
	if err != nil {
		return err
	}
	o.Expected = t.written.Value
	return s.expect(s.Do(ctx, command.CompareAndSwap, o), Done,
		"did not acknowledge a compare-and-set with the right expected value; correct the request or its key ok")
}
