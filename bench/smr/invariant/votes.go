package invariant

import (
	"hash/maphash"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// participant is the judge's view of one replica of an [smr.PartialOrder] protocol.
type participant struct {
	acceptor
	executor
	attempts map[value]attempts // of this incarnation, until all are in Ready.Decided
}

// acceptor is what a replica has logged.
type acceptor struct {
	written []vote                  // written[i-1] is for instance i
	durable []vote                  // the same, for writes known to be durable
	pending fifo.Queue[loggedState] // not yet known to be durable, in the order of their Readys
	unsure  []loggedState           // what was pending when the last incarnation ended; the log may have kept it
}

// vote is the state of an instance on one replica.
type vote struct {
	promised  uint64
	ballot    uint64            // of the latest vote
	sum       uint64            // the hash of the attributes in the latest vote
	phase     smr.InstancePhase // of the latest vote, so never InstanceCommitted
	committed bool
}

// follows reports whether the latest vote of v is later than that of w.
func (v *vote) follows(w *vote) bool {
	return v.phase > w.phase || v.phase == w.phase && v.ballot > w.ballot
}

// merge adds what another record says about the same instance.
func (v *vote) merge(w *vote) {
	v.promised, v.committed = max(v.promised, w.promised), v.committed || w.committed
	if w.follows(v) {
		v.phase, v.ballot, v.sum = w.phase, w.ballot, w.sum
	}
}

// loggedState is one state in a log record.
type loggedState struct {
	number uint64 // of the Ready
	record uint64 // the hash of the record
	in     *instance
	round  *round // the ballot in which it accepts a value, or nil
	vote
	unchanged bool // it pre-accepts the initial dependencies
	fast      bool // it is the owner's commit on the fast path
}

// restart forgets the writes that may have been lost in a crash.
func (r *participant) restart() {
	for _, s := range r.pending.Items() {
		*grown(&r.written, s.in.id) = *grown(&r.durable, s.in.id)
	}
	r.unsure = append(r.unsure, r.pending.Items()...)
	r.pending.Clear()
	r.attempts = make(map[value]attempts)
}

// logs records and checks what a Ready writes to the log.
func (p *instances) logs(n *node, rd *smr.Ready) {
	r := &p.replicas[n.pos]
	first := r.pending.Len()
	var hash maphash.Hash
	hash.SetSeed(p.seed)
	var record uint64
	visit := func(s *smr.InstanceState) {
		logged := p.states(n, s)
		logged.number, logged.record = rd.Number, record
		r.pending.Push(logged)
		if !rd.Baseline {
			p.advances(n, logged.in, &logged.vote)
		}
	}
	for i := range rd.Records {
		head, body := rd.Records[i].Head, rd.Records[i].Body
		hash.Reset()
		_, _ = hash.Write(head) // It never fails.
		_, _ = hash.Write(body)
		record = hash.Sum64()
		if err := p.readRecord(head, body, visit); err != nil {
			p.fail(Contract, n.id, "wrote a record that its own RecordReader rejects: %v", err)
		}
	}
	if rd.Baseline {
		p.checkpoints(n, r.pending.Items()[first:])
	}
}

// states checks a logged state against what the other replicas have logged.
func (p *instances) states(n *node, s *smr.InstanceState) loggedState {
	in := p.get(n, s.Instance)
	a := &p.current
	a.noop, a.deps = s.Noop, s.Deps
	switch {
	case s.Phase > smr.InstanceCommitted:
		p.fail(Contract, n.id, "logged instance %v in the unknown phase %d", in.id, s.Phase)
	case s.Phase != smr.InstanceUnknown && len(s.Deps) != len(p.nodes):
		p.fail(Contract, n.id, "logged instance %v with %d dependencies, but there must be one for each of the %d replicas", in.id, len(s.Deps), len(p.nodes))
	case s.Phase == smr.InstancePreAccepted && (s.Accepted != 0 || s.Noop):
		p.fail(Contract, n.id, "pre-accepted %v for instance %v in %v, but only the owner's proposal in ballot 0 can be pre-accepted", a, in.id, ballot(s.Accepted))
	}
	p.proposal(n, in, s, a)
	logged := loggedState{in: in, vote: vote{promised: s.Promised}}
	switch s.Phase {
	case smr.InstancePreAccepted:
		logged.phase, logged.sum, logged.unchanged = s.Phase, a.hash(), in.initial.equal(a)
	case smr.InstanceAccepted:
		logged.vote = vote{promised: max(s.Promised, s.Accepted), ballot: s.Accepted, sum: a.hash(), phase: s.Phase}
		logged.round = p.accepts(n, in, s.Accepted, a)
	case smr.InstanceCommitted:
		p.commits(n, in, a)
		logged.committed, logged.fast = true, in.chosen == nil
	}
	return logged
}

func (a *attributes) hash() (h uint64) {
	if a.noop {
		h = 1
	}
	for _, d := range a.deps {
		h = (h ^ h>>29 ^ d + 1) * 0x9e3779b97f4a7c15
	}
	return h
}

// advances checks a new state of an instance against the replica's previous one, and records it. A
// state without a vote leaves the latest vote in place.
func (p *instances) advances(n *node, in *instance, is *vote) {
	was := grown(&p.replicas[n.pos].written, in.id)
	switch {
	case n.lost || is.committed:
	case is.phase != smr.InstanceUnknown && was.follows(is):
		p.fail(Regression, n.id, "went back to an earlier vote in %v for instance %v after accepting a value in %v", ballot(is.ballot), in.id, ballot(was.ballot))
	case is.follows(was) && is.ballot < was.promised:
		p.fail(Regression, n.id, "voted for instance %v in %v after promising %v", in.id, ballot(is.ballot), ballot(was.promised))
	case is.phase == smr.InstancePreAccepted && was.phase == is.phase && was.sum != is.sum:
		p.fail(Regression, n.id, "pre-accepted instance %v twice, with different dependencies", in.id)
	case is.promised < was.promised:
		p.fail(Regression, n.id, "lowered its promise for instance %v from %v to %v", in.id, ballot(was.promised), ballot(is.promised))
	}
	was.merge(is)
}

// checkpoints checks the states of a checkpoint. It replaces all earlier records, so it must repeat the
// promise and the vote for each instance that no snapshot can include.
func (p *instances) checkpoints(n *node, states []loggedState) {
	for i := range states {
		states[i].in.restated.merge(&states[i].vote)
	}
	p.open = slices.DeleteFunc(p.open, func(in *instance) bool { return in.rank > 0 })
	for _, in := range p.open {
		was, is := grown(&p.replicas[n.pos].written, in.id), &in.restated
		if !n.lost && !is.committed && (was.follows(is) || is.promised < was.promised) {
			p.fail(Regression, n.id, "wrote a checkpoint that lacks its latest vote or promise for instance %v, which no replica has executed", in.id)
		}
	}
	for i := range states {
		p.advances(n, states[i].in, &states[i].in.restated)
	}
	for i := range states {
		states[i].in.restated = vote{}
	}
}

// persisted handles the records up to a Ready, which are now durable.
func (p *instances) persisted(n *node, number uint64) {
	for q := &p.replicas[n.pos].pending; q.Len() > 0 && q.Front().number <= number; q.Drop(1) {
		p.keeps(n, q.Front())
	}
}

// replays handles a record that has survived a crash, perhaps without a call of Persisted.
func (p *instances) replays(n *node, record []byte) {
	r := &p.replicas[n.pos]
	if len(r.unsure) == 0 {
		return
	}
	hash := maphash.Bytes(p.seed, record)
	for i := range r.unsure {
		if s := &r.unsure[i]; s.record == hash {
			grown(&r.written, s.in.id).merge(&s.vote)
			p.keeps(n, s)
		}
	}
}

// keeps records a durable state, and chooses its instance if that completes a decision. A replica that
// has lost its log does not count.
func (p *instances) keeps(n *node, s *loggedState) {
	in := s.in
	grown(&p.replicas[n.pos].durable, in.id).merge(&s.vote)
	switch {
	case s.fast:
		p.choose(n, in, in.initial)
	case n.lost:
	case s.unchanged:
		in.unchanged.Add(n.pos)
		in.fixed = true
		p.keepsFast(n, in)
	case s.round != nil && s.round.holders.Add(n.pos) && s.round.holders.Len() == p.q2:
		p.choose(n, in, s.round.attributes)
		p.keepsChosen(n, in)
	}
}
