// Package invariant checks the safety properties of a replicated log. A [Judge] receives
// the inputs and outputs of all replicas as events. It does not trust their claims: it
// counts quorums itself, from the acceptances, votes and promises that became durable under
// a single term or ballot. If the membership may change, it derives the membership in force from
// the entries that the replicas write and commit, by the protocol's [smr.ChangeRule].
//
// A protocol with [smr.Protocol.OwnedSlots] may choose no-ops without a quorum. A protocol with an
// [smr.PartialOrder] is checked per instance and per key instead of per index.
package invariant

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
)

// Invariant names a rule. Its [Class] says what a violation means.
type Invariant string

// The invariants.
const (
	OneValue      Invariant = "one value per slot"
	OneLeader     Invariant = "one leader per term"
	LogMatching   Invariant = "log matching"
	Completeness  Invariant = "leader completeness"
	Durability    Invariant = "committed is durable on a quorum"
	Regression    Invariant = "nothing regresses"
	Beliefs       Invariant = "beliefs about peers are true"
	Members       Invariant = "membership changes are legal"
	Once          Invariant = "acknowledged once"
	Agreement     Invariant = "equal digests"
	Linearizable  Invariant = "linearizable"
	FreshReads    Invariant = "read index is up to date"
	ResolvedReads Invariant = "reads are resolved"
	Leases        Invariant = "leases exclude rivals"
	Progress      Invariant = "progress after healing"
	Recovery      Invariant = "recovery in time"
	Contract      Invariant = "contract"
	Convention    Invariant = "convention of the built-in cores"

	// The invariants of a protocol with [smr.Protocol.OwnedSlots] or an [smr.PartialOrder].
	Ownership   Invariant = "only the owner proposes"
	ChosenStays Invariant = "higher ballots keep the chosen value"

	// The further invariants of an [smr.PartialOrder] protocol.
	OneInstanceValue Invariant = "one value per instance"
	OneBallotValue   Invariant = "one value per instance and ballot"
	Dependencies     Invariant = "conflicting instances are linked"
	ExecutionOrder   Invariant = "conflicting instances execute in one order"
	ExecutedOnce     Invariant = "executed once"
)

// Violation describes a violated invariant.
type Violation struct {
	Invariant Invariant
	Check     Check
	At        smr.Time
	Node      smr.NodeID // None if no single replica is responsible
	Text      string     // what happened; if Node is set, it is the subject of this sentence

	Entries []uint64 // the indexes of the entries involved
	Terms   []uint64 // the terms or ballots involved

	Instances []smr.Instance // the instances involved, in an [smr.PartialOrder] protocol
}

// Check identifies one of the checks of an invariant. A check that formats its own message is identified
// by the format, and any other by a name. Neither contains a value of the run. Checks are only compared
// within one process, and never stored.
type Check string

// Kind is equal for violations that the same check has found, whatever replicas, entries and times they
// involve.
type Kind struct {
	Invariant Invariant
	Check     Check
}

// Kind returns the kind of the violation.
func (v *Violation) Kind() Kind { return Kind{v.Invariant, v.Check} }

func (v *Violation) Error() string {
	who := ""
	if v.Node != smr.None {
		who = v.Node.String() + " "
	}
	return fmt.Sprintf("%s: at %.3f ms %s%s", v.Invariant, float64(v.At)/1e6, who, v.Text)
}

// entry and ballot mark the arguments of fail that it copies to Violation.Entries and
// Violation.Terms. It also copies each [smr.Instance], and prints it by its name.
type (
	entry  uint64
	ballot uint64
)

// value identifies the data of an entry: checksum and length.
type value struct{ sum, size uint32 }

func valueOf(data []byte) value { return value{window.Sum(data), uint32(len(data))} }

func (v value) String() string {
	if v.size == 0 {
		return "a no-op"
	}
	return fmt.Sprintf("%d bytes with checksum %08x", v.size, v.sum)
}

// Judge checks the events of all replicas of a cluster, across restarts.
type Judge struct {
	protocol  smr.Protocol
	cfg       smr.Config
	q1, q2    int          // in the initial membership
	initial   []change     // only the initial membership
	members   *memberships // nil unless the membership may change
	owned     *ownedSlots  // nil unless the replicas own the slots
	partial   *instances   // nil unless the protocol has a partial order
	hasLeader bool         // the replicas have roles, and one term or ballot for the whole log
	nodes     []*node
	now       smr.Time

	chosen   []value // chosen[i-1] is the value first committed at index i
	proposed map[value]int
	leader   map[uint64]smr.NodeID // by term or ballot
	elected  map[uint64]uint64     // by term or ballot: the last index chosen in earlier terms when it was won
	terms    []uint64              // terms[i-1] is an upper bound on the term or ballot in which index i was chosen
	ballots
	proposers map[value]smr.Set // the replicas that proposed each value; nil unless slots or instances have owners
	decides   bool              // a replica has used Ready.Decided

	voteRequests map[value]bool // the election messages of candidates; nil unless the membership may change

	reports []uint64 // scratch
	skipped []Skip
}

// New returns a judge for a cluster of p. It uses only the fields of cfg that all replicas
// share.
func New(p smr.Protocol, cfg smr.Config) *Judge {
	majority := (len(cfg.Peers)-cfg.Spares)/2 + 1
	q1, q2 := majority, majority
	if p.Flexible {
		q1, q2 = cmp.Or(cfg.Q1, majority), cmp.Or(cfg.Q2, majority)
	}
	j := &Judge{
		protocol: p, cfg: cfg, q1: q1, q2: q2, hasLeader: p.Routing().HasLeader(),
		proposed: make(map[value]int), leader: make(map[uint64]smr.NodeID),
		elected: make(map[uint64]uint64), ballots: newBallots(), initial: initialMembership(&cfg),
	}
	if cfg.Reconfigures {
		j.members, j.voteRequests = &memberships{history: j.initial}, make(map[value]bool)
	}
	switch p.Ordering() {
	case smr.PerKey:
		j.partial, j.proposers = newInstances(j), make(map[value]smr.Set)
	case smr.OwnedLog:
		j.owned, j.proposers = &ownedSlots{Judge: j}, make(map[value]smr.Set)
	}
	for i, id := range cfg.Peers {
		j.nodes = append(j.nodes, &node{Judge: j, id: id, pos: i})
	}
	return j
}

// Chosen returns the number of chosen entries. In an [smr.PartialOrder] protocol, that is the number
// of instances that at least one replica has executed.
func (j *Judge) Chosen() uint64 {
	if j.partial != nil {
		return j.partial.executed
	}
	return uint64(len(j.chosen))
}

// Before returns the number of entries chosen in earlier terms when term was won.
func (j *Judge) Before(term uint64) uint64 { return j.elected[term] }

// HasJoined reports whether a replica has made term or a later one durable. It is true without a leader.
func (j *Judge) HasJoined(id smr.NodeID, term uint64) bool {
	return !j.hasLeader || j.nodes[id-1].durableVote.term >= term
}

// Tell checks an event and returns the violation that it causes, or nil. After a violation,
// further results are meaningless.
func (j *Judge) Tell(e *watch.Event) (broken *Violation) {
	defer func() {
		if v := recover(); v != nil {
			var ok bool
			if broken, ok = v.(*Violation); !ok {
				panic(v)
			}
		}
	}()
	j.now = e.At
	j.nodes[e.Node-1].tell(e)
	return nil
}

func (j *Judge) fail(what Invariant, node smr.NodeID, format string, args ...any) {
	v := &Violation{Invariant: what, Check: Check(format), At: j.now, Node: node}
	for i, a := range args {
		switch a := a.(type) {
		case entry:
			v.Entries = append(v.Entries, uint64(a))
		case smr.Instance:
			v.Instances, args[i] = append(v.Instances, a), a.Name(j.cfg.Peers)
		case ballot:
			v.Terms, args[i] = append(v.Terms, uint64(a)), j.termed(uint64(a))
		}
	}
	v.Text = fmt.Sprintf(format, args...)
	panic(v)
}

func (j *Judge) termed(v uint64) string { return Term(&j.protocol, v) }

// Term formats a term or ballot in the protocol's own vocabulary.
func Term(p *smr.Protocol, v uint64) string {
	what, name := "ballot ", fmt.Sprint(v)
	if p.LogMatching || p.Command != "" {
		what = "term "
	}
	if p.DescribeTerm != nil && (v != 0 || p.Ordering() != smr.PerKey) { // Ballot 0 of an instance is its owner's.
		name = p.DescribeTerm(v)
	}
	return what + name
}

// commit checks an entry that n returned as committed.
func (j *Judge) commit(n *node, e *smr.Entry) {
	v := value{e.Sum, uint32(len(e.Data))}
	switch last := uint64(len(j.chosen)); {
	case e.Index == 0 || e.Index > last+1:
		j.fail(Contract, n.id, "committed index %v, but the last chosen index is %d", entry(e.Index), last)
	case e.Index <= last:
		if was := j.chosen[e.Index-1]; was != v {
			j.fail(OneValue, n.id, "committed a different value at index %v: it was chosen as %v and is now %v", entry(e.Index), was, v)
		}
	default:
		if e.Membership {
			n.choosesMembers(e)
		} else if v.size > 0 {
			switch left, proposed := j.proposed[v]; {
			case !proposed:
				j.fail(OneValue, n.id, "committed index %v as %v, which was never proposed", entry(e.Index), v)
			case left == 0: // The sessions would discard the repeated commands.
				j.fail(Contract, n.id, "committed index %v as %v, which was chosen more often than proposed; a proposal must become at most one entry", entry(e.Index), v)
			}
			j.proposed[v]--
		}
		j.chosen, j.terms = append(j.chosen, v), append(j.terms, n.status.Term)
		if j.owned != nil {
			j.owned.chooses(n, e.Index, v)
		} else {
			j.quorum(n, e.Index, v)
		}
	}
	if j.members != nil {
		n.commitsMembers(e)
	}
}

// hasWon reports whether a replica has been elected in term.
func (j *Judge) hasWon(id smr.NodeID, term uint64) bool {
	_, won := j.elected[term]
	return won && j.leader[term] == id
}

// leads records whom an event names as the leader of term, and checks that no event has named another.
func (j *Judge) leads(n *node, term uint64, leader smr.NodeID) {
	if other, ok := j.leader[term]; ok && other != leader {
		j.fail(Contract, n.id, "shows that both %v and %v are leaders of %v according to the events; Following must name the replica that won the term", other, leader, ballot(term))
	}
	j.leader[term] = leader
}

// event checks one step of an election.
func (j *Judge) event(n *node, e *smr.Event) {
	switch e.Type {
	case smr.Campaign:
		n.heard, n.sought = smr.Set{}, e.Term
		n.view.campaign, n.view.answered = n.view.commit, smr.Set{}
		if e.Term <= n.durableVote.term {
			n.unusual("campaigned in %s, but had already made %v durable", j.termed(e.Term), ballot(n.durableVote.term))
		}
	case smr.Elected:
		// If the membership may change, phase 1 continues later, so rule P2c is checked for each proposal.
		if by := j.elects(n, e.Term); j.members == nil && !j.protocol.LogMatching {
			j.adopts(n, e.Term, by)
		}
		last := uint64(len(j.chosen))
		for last > 0 && j.terms[last-1] >= e.Term {
			last--
		}
		if j.hasWon(n.id, e.Term) {
			j.fail(Contract, n.id, "reported twice that it won %v; each election needs a new term and one Elected event", ballot(e.Term))
		}
		if _, ok := j.elected[e.Term]; ok {
			j.fail(OneLeader, n.id, "won %v, which had already been won", ballot(e.Term))
		}
		j.elected[e.Term] = last
		j.leads(n, e.Term, n.id)
		if j.protocol.LogMatching && n.status.Last < last {
			j.fail(Completeness, n.id, "was elected in %v with a log that ends at index %d, but index %v is chosen", ballot(e.Term), n.status.Last, entry(last))
		}
	case smr.Following:
		j.leads(n, e.Term, e.Node)
	case smr.SteppedDown:
		if e.Term != n.sought {
			j.fail(Contract, n.id, "stepped down from %v, but last campaigned in %v", ballot(e.Term), ballot(n.sought))
		}
	case smr.Serving:
		if !j.hasWon(n.id, e.Term) {
			j.fail(Contract, n.id, "started serving in %v, which it did not win; Serving must follow Elected", ballot(e.Term))
		}
		if before := j.elected[e.Term]; n.status.Commit < before {
			j.fail(Contract, n.id, "started serving in %v with commit index %d, but index %v was chosen before its election; Serving must wait until Status.Commit covers the earlier terms", ballot(e.Term), n.status.Commit, entry(before))
		}
	}
}

// write checks an entry that n writes to its log. One term or ballot may write only one
// entry to an index. With log matching, that entry must also always have the same
// predecessor.
func (j *Judge) write(n *node, s *watch.Slot) (id int32) {
	before := uint64(0)
	if j.protocol.LogMatching {
		before = n.ballotAt(s.Index - 1)
	}
	if j.owned != nil {
		j.owned.writes(n, s)
	}
	id, isNew := j.propose(place{s.Index, s.Ballot}, s.Sum, before)
	switch was := &j.all[id]; {
	case isNew:
	case was.sum != s.Sum:
		j.fail(LogMatching, n.id, "wrote a second, different entry to index %v in %v", entry(s.Index), ballot(s.Ballot))
	case was.before != before && was.before != 0 && before != 0:
		j.fail(LogMatching, n.id, "wrote index %v of %v after an entry of %v, but elsewhere it follows an entry of %v", entry(s.Index), ballot(s.Ballot), ballot(before), ballot(was.before))
	case was.before == 0:
		was.before = before
	}
	if j.members != nil {
		n.writesMembers(s, isNew)
	}
	return id
}
