package invariant

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// instances checks an [smr.PartialOrder] protocol. This file checks the agreement on each instance.
// votes.go follows the logs of the replicas, conflicts.go checks the dependencies, and execution.go
// checks the order of execution.
//
// An instance is chosen when a majority has durably accepted it in one ballot. A fast quorum alone
// does not choose it, because the owner may still take the slow path, and a recovery that hears from
// the owner may choose a no-op. On the fast path, the instance is chosen when the owner's decision can
// no longer be lost: the owner has reported or executed it, its commit record is durable, or another
// replica has logged the commit.
type instances struct {
	*Judge
	fastQuorum int
	readRecord smr.RecordReader
	accesses   func(dst []smr.Access, data []byte) []smr.Access

	byID     []*instance // byID[i-1] is instance i, or nil
	open     []*instance // includes all instances that no replica has executed
	replicas []participant
	keys     map[uint32]*key
	executed uint64 // the number of instances that any replica has executed

	snapshots map[snapshotID]instanceSet
	seed      maphash.Seed // for comparisons only, so it does not affect the results
	scratch   []smr.Access
	current   attributes // scratch: those of the state that is being checked
}

// instance is what all replicas together have logged about an instance.
type instance struct {
	id smr.Instance

	// What the owner proposed.
	data    value
	uses    []use
	initial *attributes // nil until the owner has pre-accepted the instance
	life    int         // the owner's incarnation at that time
	fixed   bool        // the proposal is durable on the owner, or another replica has logged it

	unchanged smr.Set // the voters that have durably pre-accepted the initial dependencies
	rounds    []*round
	chosen    *attributes // nil until it is chosen
	logged    bool        // a replica has logged its commit
	rank      uint64      // it was the rank-th instance that any replica executed; 0 if none has
	restated  vote        // scratch: all that the checkpoint being checked says about it
}

// attributes are what the replicas must agree on for an instance.
type attributes struct {
	noop bool
	deps []uint64
}

func (a *attributes) equal(b *attributes) bool {
	return a.noop == b.noop && slices.Equal(a.deps, b.deps)
}

func (a *attributes) clone() *attributes { return &attributes{a.noop, slices.Clone(a.deps)} }

func (a *attributes) String() string {
	what := "the proposal"
	if a.noop {
		what = "a no-op"
	}
	return what + " with " + DescribeDeps(a.deps)
}

// DescribeDeps formats [smr.InstanceState.Deps] by the last dependency among the instances of each
// replica. Like the judge, it assumes that the replicas are numbered from 1.
func DescribeDeps(deps []uint64) string {
	var names []string
	for owner, seq := range deps {
		if seq > 0 {
			names = append(names, fmt.Sprintf("%v.%d", smr.NodeID(owner+1), seq))
		}
	}
	if names == nil {
		return "no dependencies"
	}
	return "dependencies up to " + strings.Join(names, ", ")
}

// round is the value that is accepted in one ballot of an instance.
type round struct {
	ballot uint64
	*attributes
	holders smr.Set // the voters that have durably accepted it
}

func newInstances(j *Judge) *instances {
	return &instances{
		Judge: j, readRecord: j.protocol.PartialOrder.NewReader(), fastQuorum: j.protocol.PartialOrder.FastQuorum(len(j.cfg.Peers)), accesses: j.cfg.Accesses,
		replicas: make([]participant, len(j.cfg.Peers)), keys: make(map[uint32]*key),
		snapshots: make(map[snapshotID]instanceSet), seed: maphash.MakeSeed(),
	}
}

// tell handles the inputs of a replica. The node passes on the parts of each Ready.
func (p *instances) tell(n *node, e *watch.Event) {
	r := &p.replicas[n.pos]
	switch e.Kind {
	case watch.Created:
		if e.Config != nil { // The replica may add Accesses to the configuration that the judge was given.
			p.accesses = e.Config.Accesses
		}
		r.restart()
	case watch.Wiped:
		r.acceptor = acceptor{}
	case watch.Restored, watch.Installed:
		p.restores(n, e.Index, e.Data)
	case watch.Replayed:
		p.replays(n, e.Data)
	case watch.Started:
		r.unsure = r.unsure[:0]
	case watch.Persisted:
		p.persisted(n, e.Number)
	case watch.Captured:
		p.captures(n, e.Index, e.Data)
	}
}

// find returns an instance, or nil if no replica has logged it.
func (p *instances) find(id smr.Instance) *instance {
	if id == 0 || uint64(id) > uint64(len(p.byID)) {
		return nil
	}
	return p.byID[id-1]
}

// get returns an instance that n has logged, and creates it if necessary.
func (p *instances) get(n *node, id smr.Instance) *instance {
	if id == 0 || uint64(id) > uint64(len(p.byID))+1<<20 {
		p.fail(Contract, n.id, "logged the invalid instance number %d", uint64(id))
	}
	in := grown(&p.byID, id)
	if *in == nil {
		*in = &instance{id: id}
		p.open = append(p.open, *in)
	}
	return *in
}

// grown returns the element of s for an instance or an index, and grows s as needed.
func grown[T any, N smr.Instance | uint64](s *[]T, id N) *T {
	if missing := int(id) - len(*s); missing > 0 {
		if int(id) > cap(*s) {
			*s = append(make([]T, 0, 2*id), *s...)
		}
		*s = append(*s, make([]T, missing)...)
	}
	return &(*s)[id-1]
}

func (p *instances) owner(in *instance) *node { return p.nodes[in.id.Owner(len(p.nodes))] }

// proposal checks that the data and the initial dependencies of an instance come from its owner. The owner must log
// both before any other replica does. Its first pre-accepted record of the instance defines the initial dependencies.
func (p *instances) proposal(n *node, in *instance, s *smr.InstanceState, a *attributes) {
	owner, preAccepted := p.owner(in), s.Phase == smr.InstancePreAccepted
	if n == owner && !n.lost && !in.fixed && in.life < n.life && (preAccepted || len(s.Data) > 0 && valueOf(s.Data) != in.data) {
		// Any earlier proposal was lost in a crash. The owner may use the instance again if it had not
		// sent that proposal. If it had, the next write of that data is a violation.
		in.data, in.initial, in.life = value{}, nil, n.life
	}
	if len(s.Data) > 0 {
		switch v := valueOf(s.Data); {
		case in.data == v:
		case in.data.size > 0:
			p.fail(Ownership, n.id, "logged %v for instance %v, but its owner proposed %v", v, in.id, in.data)
		case n != owner:
			p.fail(Ownership, n.id, "logged %v for instance %v, but its owner has logged no data for it", v, in.id)
		case !n.hasProposed(v):
			p.fail(Ownership, n.id, "logged %v for its instance %v, but never accepted a proposal of that data", v, in.id)
		default:
			in.data, in.uses = v, p.usesOf(s.Data)
			r := &p.replicas[n.pos]
			r.attempts[v] = attempts{append(r.attempts[v].instances, in), r.attempts[v].decided}
		}
	}
	if preAccepted && in.initial == nil {
		if n != owner {
			p.fail(Ownership, n.id, "pre-accepted instance %v, but its owner has not", in.id)
		}
		in.initial = a.clone()
	}
	in.fixed = in.fixed || n != owner && (len(s.Data) > 0 || s.Phase != smr.InstanceUnknown && !s.Noop)
}

// accepts checks a value that n accepts in a ballot, and returns the round of that ballot.
func (p *instances) accepts(n *node, in *instance, b uint64, a *attributes) *round {
	for _, r := range in.rounds {
		if r.ballot == b {
			if !r.equal(a) {
				p.fail(OneBallotValue, n.id, "accepted %v for instance %v in %v, but %v was accepted in that ballot before", a, in.id, ballot(b), r.attributes)
			}
			return r
		}
	}
	r := &round{ballot: b, attributes: a.clone()}
	in.rounds = append(in.rounds, r)
	p.keepsChosen(n, in)
	return r
}

// keepsChosen checks that no ballot above one that has chosen the instance has another value. A
// decision on the fast path precedes all ballots.
func (p *instances) keepsChosen(n *node, in *instance) {
	if in.chosen == nil {
		p.keepsFast(n, in)
		return
	}
	for _, r := range in.rounds {
		switch {
		case r.equal(in.chosen):
		case in.chosen == in.initial:
			p.fail(ChosenStays, n.id, "shows that instance %v has %v accepted in %v, but %v is chosen on the fast path", in.id, r.attributes, ballot(r.ballot), in.chosen)
		default:
			for _, lower := range in.rounds {
				if lower.ballot < r.ballot && lower.holders.Len() >= p.q2 {
					p.fail(ChosenStays, n.id, "shows that instance %v has %v accepted in %v, but a majority has durably accepted %v in %v", in.id, r.attributes, ballot(r.ballot), lower.attributes, ballot(lower.ballot))
				}
			}
		}
	}
}

// keepsFast checks that recovery proposes only the initial value while the owner may still commit that on
// the fast path: a fast quorum has voted for it, and the owner has neither promised nor taken the slow path.
// The owner itself may accept anything, because its vote is also a promise.
func (p *instances) keepsFast(n *node, in *instance) {
	owner := p.owner(in)
	if len(in.rounds) == 0 || !p.hasFastQuorum(in) || n == owner || owner.lost || grown(&p.replicas[owner.pos].written, in.id).promised > 0 {
		return
	}
	// The first other value decides, because later ballots may adopt that of the slow path.
	if i := slices.IndexFunc(in.rounds, func(r *round) bool { return !r.equal(in.initial) }); i >= 0 && in.rounds[i].ballot > 0 {
		p.fail(ChosenStays, n.id, "shows that instance %v has %v accepted in %v, but its owner may have committed %v on the fast path", in.id, in.rounds[i].attributes, ballot(in.rounds[i].ballot), in.initial)
	}
}

// hasFastQuorum reports whether the owner may commit the instance on the fast path.
func (p *instances) hasFastQuorum(in *instance) bool {
	return in.unchanged.Len() >= p.fastQuorum && in.unchanged.Has(p.owner(in).pos)
}

// commits checks a commit that n logs.
func (p *instances) commits(n *node, in *instance, a *attributes) {
	in.logged = true
	if in.chosen != nil {
		p.choose(n, in, a)
		return
	}
	if !p.hasFastQuorum(in) || !in.initial.equal(a) {
		p.fail(Durability, n.id, "committed instance %v as %v, but %s", in.id, a, p.support(in))
	}
	if n != p.owner(in) {
		p.choose(n, in, in.initial)
	}
}

// support describes the durable votes for an instance that is not chosen.
func (p *instances) support(in *instance) string {
	most := 0
	for _, r := range in.rounds {
		most = max(most, r.holders.Len())
	}
	text := fmt.Sprintf("at most %d replicas durably accepted it in a single ballot (the quorum is %d)", most, p.q2)
	if in.initial != nil {
		text += fmt.Sprintf(", and %v durably pre-accepted %v (the fast quorum is %d and includes the owner)", in.unchanged.IDs(), in.initial, p.fastQuorum)
	}
	return text
}

// choose records that a is chosen for the instance. It keeps a if that is the first choice.
func (p *instances) choose(n *node, in *instance, a *attributes) {
	if in.chosen != nil {
		if !in.chosen.equal(a) {
			p.fail(OneInstanceValue, n.id, "decided %v for instance %v, but %v is chosen", a, in.id, in.chosen)
		}
		return
	}
	in.chosen = a
	p.keepsChosen(n, in)
	if a.noop {
		return
	}
	switch left, proposed := p.proposed[in.data]; {
	case !proposed:
		p.fail(OneInstanceValue, n.id, "decided instance %v with data (%v) that was never proposed", in.id, in.data)
	case left == 0:
		p.fail(Contract, n.id, "decided instance %v with data (%v) that was chosen more often than proposed; a proposal must become at most one entry", in.id, in.data)
	}
	p.proposed[in.data]--
	p.linked(n, in)
}

// attempts are the instances in which one incarnation has proposed the same data. There are several if
// a client retries a command, or if the replica proposes it again after a no-op.
type attempts struct {
	instances []*instance
	decided   int // how many of them it has listed in Ready.Decided
}

// decided checks that a proposal of n with the data v is chosen, on the path that d names. A decision
// does not name its instance, so it is enough that as many attempts may be chosen as were reported.
func (p *instances) decided(n *node, d smr.Decision, v value) {
	r := &p.replicas[n.pos]
	a := r.attempts[v]
	if len(a.instances) == 0 {
		p.fail(Durability, n.id, "reported proposal %d as decided, but has not logged it", d.Tag)
	}
	a.decided++
	backed, fast := 0, false
	var unbacked *instance
	for _, in := range a.instances {
		switch {
		case p.hasFastQuorum(in) && (in.chosen == nil || in.chosen.equal(in.initial)):
			backed, fast = backed+1, true
		case in.chosen != nil && !in.chosen.noop:
			backed++
		default:
			unbacked = in
		}
	}
	switch {
	case backed < a.decided && unbacked.chosen == nil:
		p.fail(Durability, n.id, "reported proposal %d in instance %v as decided, but %s", d.Tag, unbacked.id, p.support(unbacked))
	case backed < a.decided:
		p.fail(Durability, n.id, "reported proposal %d in instance %v as decided, but a no-op is chosen there", d.Tag, unbacked.id)
	case d.Path == smr.FastPath && !fast:
		p.fail(Contract, n.id, "reported proposal %d in instance %v as decided on the fast path, but no fast quorum pre-accepted the chosen dependencies", d.Tag, a.instances[len(a.instances)-1].id)
	case backed == a.decided: // Each attempt that may be chosen has been reported.
		for _, in := range a.instances {
			if in.chosen == nil && p.hasFastQuorum(in) {
				p.choose(n, in, in.initial)
			}
		}
	}
	if r.attempts[v] = a; a.decided == len(a.instances) {
		delete(r.attempts, v)
	}
}
