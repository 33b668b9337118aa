package fault

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// View is the state of the cluster that [Action.Resolve] needs to choose replicas.
type View interface {
	Members() []smr.NodeID    // all replicas, ascending
	Live(smr.NodeID) bool     // neither crashed nor paused
	Leader() smr.NodeID       // None if there is none
	Region(smr.NodeID) string // "" if replicas have none
}

// VoterView is an optional interface for a [View] of a cluster whose membership can change. Without
// it, all replicas are voters.
type VoterView interface {
	Voters() []smr.NodeID // the current voters, ascending
}

// WitnessView is an optional interface for a [View] of a cluster that may have nodes without data.
type WitnessView interface {
	Witnesses() []smr.NodeID
}

// Errors returned by [Action.Resolve] when no replica matches a target.
var (
	ErrNoLeader = errors.New("there is no leader at this time")
	ErrNobody   = errors.New("no live replica matches the target")
	errSameEnds = errors.New("both ends of the link are the same replica")
)

// noTarget is an [ErrNobody] with a more precise message.
type noTarget string

func (e noTarget) Error() string { return string(e) }
func (noTarget) Unwrap() error   { return ErrNobody }

// Link is one direction between two replicas.
type Link struct{ From, To smr.NodeID }

// Effect lists the replicas and links that an action affects.
type Effect struct {
	Nodes  []smr.NodeID   // affected replicas, ascending; for a link, its source; for a partition, the first group
	Groups [][]smr.NodeID // partition, or isolate with a region: at least two, each ascending
	Links  []Link         // directed links that are cut or changed; empty if the fault affects only replicas
	Text   string         // n2, {n1 n3}, n1 -> n3, {n1 n2} | {n3 n4 n5}

	ClientLinks []ClientLink // those that are cut; see [Fault.CutsRegions]

	voters []smr.NodeID // the voters at the time; nil if all replicas are voters
}

// Resolve chooses the replicas and links that a affects in the current state of the cluster. The
// result depends only on a and v. Each random choice goes through the replicas in an order
// determined by the action's seed and takes the first that qualify. Two protocols therefore lose
// the same replica whenever their leaders allow it.
//
// The target of an operation is a single replica, except in a drain or a restart in turn. For a follower or a
// region, it is a live voter other than the leader. Only a command can choose a follower while there is no leader.
func (a *Action) Resolve(v View) (Effect, error) {
	c := chooser{view: v, seed: a.Seed}
	f := a.Fault
	if changing, ok := v.(VoterView); ok {
		c.voters = changing.Voters()
	}
	if witnessed, ok := v.(WitnessView); ok {
		c.witnesses = witnessed.Witnesses()
	}
	if placed, ok := v.(ClientView); ok {
		c.clients = placed.ClientRegions()
	}
	e := Effect{voters: c.voters}
	var err error
	switch {
	case f.CutsRegions():
		err = c.cutRegions(f, &e)
	case f.Verb.Operation() && f.Verb != Drain && !f.InTurn() && !f.Verb.RunsCommand():
		e.Nodes, err = c.operand(f.Target)
		if err == nil {
			e.Text = Names(e.Nodes)
		}
	case f.Verb.takesGroups():
		err = c.partition(f.Groups, &e)
	case f.Arrow != NoLink:
		err = c.link(f, &e)
	default:
		e.Nodes, err = c.choose(f.Target, nil)
		if err == nil {
			e.Text = Names(e.Nodes)
			if f.Verb.Subject() == OnLinks {
				touches := func(l Link) bool { return slices.Contains(e.Nodes, l.From) || slices.Contains(e.Nodes, l.To) }
				e.Links = lists.Filter(links(v.Members(), v.Members()), touches)
			}
		}
	}
	return e, err
}

// Hits reports whether f, which has this effect, targets a replica. A fault on links targets both of their
// ends, and a partition targets the replicas that it leaves without a majority.
func (e *Effect) Hits(f *Fault, id smr.NodeID, members []smr.NodeID) bool {
	switch {
	case len(e.Groups) > 0:
		return slices.Contains(e.Out(f, members), id)
	case f.Arrow != NoLink:
		return slices.ContainsFunc(e.Links, func(l Link) bool { return l.From == id || l.To == id })
	}
	return slices.Contains(e.Nodes, id)
}

// Out returns, in ascending order, the replicas that the effect takes out of service: those that
// crash, pause or stop at their next write, and those that no longer have two-way links to a
// majority of the voters. Callers use it to find out whether a fault removes the leader.
func (e *Effect) Out(f *Fault, members []smr.NodeID) []smr.NodeID {
	if f.Verb.Stops() || f.Verb.Impact() == Suspends {
		return e.Nodes
	}
	if !f.Silences() {
		return nil
	}
	silent := map[[2]smr.NodeID]bool{}
	for _, l := range e.Links {
		silent[[2]smr.NodeID{min(l.From, l.To), max(l.From, l.To)}] = true
	}
	voters := e.voters
	if voters == nil {
		voters = members
	}
	return lists.Filter(members, func(id smr.NodeID) bool {
		hears := func(other smr.NodeID) bool { return !silent[[2]smr.NodeID{min(id, other), max(id, other)}] }
		return lists.Count(voters, hears) <= len(voters)/2
	})
}

// chooser picks the targets of one action. Each target has its own random stream.
type chooser struct {
	view      View
	voters    []smr.NodeID // nil if all replicas are voters
	witnesses []smr.NodeID
	clients   []string // the regions that have clients
	seed      uint64
	stream    uint64
}

// operand returns the one replica that the target of an operation names.
func (c *chooser) operand(t Target) ([]smr.NodeID, error) {
	if t.Role != Follower && t.Role != Region {
		return c.choose(t, nil)
	}
	leader := c.view.Leader()
	if leader == smr.None { // any choice could be the next leader
		return nil, ErrNoLeader
	}
	elsewhere := lists.Filter(c.view.Members(), func(id smr.NodeID) bool { return t.Role == Region && !t.Names(id, c.view.Region(id)) })
	chosen, err := c.choose(Target{Role: Follower}, elsewhere)
	switch {
	case t.Role != Region || !errors.Is(err, ErrNobody):
		return chosen, err
	case t.Names(leader, c.view.Region(leader)):
		return nil, noTarget(fmt.Sprintf("%v already leads, and no other voter is running in %s; "+
			"to keep the leader there, use prefer %[2]s", leader, t))
	}
	return nil, noTarget(fmt.Sprintf("no voter is running in %s", t))
}

// choose returns the replicas that t names, ascending and at least one, none of
// them in taken.
func (c *chooser) choose(t Target, taken []smr.NodeID) ([]smr.NodeID, error) {
	c.stream++
	members := c.view.Members()
	leader := c.view.Leader()
	if leader == smr.None && (t.Role == Leader || t.Side == WithLeader) {
		return nil, ErrNoLeader
	}
	voters := c.voters
	if voters == nil {
		voters = members
	}
	var out []smr.NodeID
	size := len(members)
	qualifies := func(id smr.NodeID) bool { return true }
	switch t.Role {
	case Leader:
		qualifies = func(id smr.NodeID) bool { return id == leader }
	case Follower:
		size = 1
		qualifies = func(id smr.NodeID) bool { return id != leader && !slices.Contains(c.witnesses, id) }
	case Witness:
		size = 1
		qualifies = func(id smr.NodeID) bool { return slices.Contains(c.witnesses, id) }
	case Any:
		size = 1
	case Minority, Majority:
		size = (len(voters) - 1) / 2
		if t.Role == Majority {
			size = len(voters)/2 + 1
		}
		switch {
		case t.Side == WithoutLeader:
			qualifies = func(id smr.NodeID) bool { return id != leader }
		case t.Side == WithLeader && size > 0 && !slices.Contains(taken, leader):
			out = append(out, leader)
		}
	case Node, Nodes:
		for _, id := range t.Nodes {
			if !slices.Contains(members, id) {
				return nil, fmt.Errorf("there is no node %d", id)
			}
		}
		qualifies = func(id smr.NodeID) bool { return slices.Contains(t.Nodes, id) }
	case Region:
		qualifies = func(id smr.NodeID) bool { return t.Names(id, c.view.Region(id)) }
	}
	rng := rand.New(rand.NewPCG(c.seed, c.stream))
	for _, i := range rng.Perm(len(members)) {
		id := members[i]
		lacksVote := t.Role != Witness && !slices.Contains(voters, id)
		if t.drawn() && (lacksVote || !c.view.Live(id)) {
			continue
		}
		if len(out) < size && qualifies(id) && !slices.Contains(taken, id) && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	if len(out) == 0 {
		return nil, ErrNobody
	}
	slices.Sort(out)
	return out, nil
}

func (c *chooser) partition(targets []Target, e *Effect) error {
	var taken []smr.NodeID
	for _, t := range targets {
		g, err := c.choose(t, taken)
		if err != nil {
			return err
		}
		taken = append(taken, g...)
		e.Groups = append(e.Groups, g)
	}
	if len(e.Groups) == 1 {
		rest := without(c.view.Members(), taken)
		if len(rest) == 0 {
			return errors.New("no replica is on the other side of the partition")
		}
		e.Groups = append(e.Groups, rest)
	}
	e.Nodes = e.Groups[0]
	for i, g := range e.Groups {
		for _, other := range slices.Concat(e.Groups[:i], e.Groups[i+1:]) {
			e.Links = append(e.Links, links(g, other)...)
		}
	}
	e.Text = strings.Join(lists.Map(e.Groups, Names), " | ")
	return nil
}

// link selects every link from a replica at the source to a different replica at the destination.
func (c *chooser) link(f *Fault, e *Effect) error {
	near, far, err := c.ends(f.Target, f.To)
	if err != nil {
		return err
	}
	for _, forward := range links(near, far) {
		e.Links = append(e.Links, forward)
		if f.Arrow == BothWays {
			e.Links = append(e.Links, Link{forward.To, forward.From})
		}
	}
	e.Links = lists.Unique(e.Links)
	if len(e.Links) == 0 {
		return errSameEnds
	}
	// Omit a replica if it is the only one at the other end, because it has no link to itself.
	alone := func(others []smr.NodeID) func(smr.NodeID) bool {
		return func(id smr.NodeID) bool { return len(others) == 1 && others[0] == id }
	}
	e.Nodes = slices.DeleteFunc(slices.Clone(near), alone(far))
	e.Text = Names(e.Nodes) + " " + f.Arrow.String() + " " + Names(slices.DeleteFunc(far, alone(near)))
	return nil
}

// ends chooses both ends of a link. A randomly chosen end avoids the other end if it can.
func (c *chooser) ends(from, to Target) (near, far []smr.NodeID, err error) {
	if from.drawn() && !to.drawn() {
		far, near, err = c.ends(to, from)
		return near, far, err
	}
	near, err = c.choose(from, nil)
	if err != nil {
		return nil, nil, err
	}
	if to.drawn() {
		far, err = c.choose(to, near)
		if err == nil {
			return near, far, nil
		}
	}
	far, err = c.choose(to, nil)
	return near, far, err
}

// links returns the links from each source to each destination other than itself.
func links(sources, destinations []smr.NodeID) (all []Link) {
	for _, from := range sources {
		for _, to := range destinations {
			if from != to {
				all = append(all, Link{from, to})
			}
		}
	}
	return all
}

// Names returns the names of replicas as in [Effect.Text].
func Names(ids []smr.NodeID) string {
	if len(ids) == 1 {
		return ids[0].String()
	}
	return "{" + strings.Join(lists.Map(ids, smr.NodeID.String), " ") + "}"
}
