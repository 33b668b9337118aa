package fault

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file resolves the faults that cut off regions. Only these affect the links of clients.

// ClientView is an optional interface for a [View] of a cluster whose clients are in regions.
type ClientView interface {
	ClientRegions() []string
}

// ClientLink is one direction between the clients of a region and a replica.
type ClientLink struct {
	Region    string
	Node      smr.NodeID
	Responses bool // it leads from the replica to the clients
}

// CutsRegions reports whether f is an isolate, a partition or a cut with a region as a target.
func (f Fault) CutsRegions() bool {
	return f.Verb.Impact() == Cuts && slices.ContainsFunc(f.targets(), func(t Target) bool { return t.Role == Region })
}

// OnNodes returns f with the numbers of the replicas in place of each region, so that it leaves the clients connected.
// regions has the region of each replica. ok is false if a target would have no replica.
func (f Fault) OnNodes(regions []string) (_ Fault, ok bool) {
	targets := slices.Clone(f.targets())
	var taken []smr.NodeID // A replica belongs to the first group of a partition that names it.
	for i, t := range targets {
		if t.Role != Region && len(t.Nodes) == 0 {
			continue
		}
		var nodes []smr.NodeID
		for k, region := range regions {
			if id := smr.NodeID(k + 1); t.Names(id, region) && !slices.Contains(taken, id) {
				nodes = append(nodes, id)
			}
		}
		if len(nodes) == 0 {
			return f, false
		}
		if t.Role != Node {
			targets[i] = Target{Role: Nodes, Nodes: nodes}
		}
		if f.Verb.takesGroups() {
			taken = append(taken, nodes...)
		}
	}
	switch {
	case f.Verb.takesGroups():
		f.Groups = targets
	case f.Arrow != NoLink:
		f.Target, f.To = targets[0], targets[1]
	default:
		f.Target = targets[0]
	}
	return f, true
}

// namedRegions returns the regions in all targets of f.
func (f Fault) namedRegions() []string {
	return lists.FlatMap(f.targets(), func(t Target) []string { return t.Regions })
}

// side is the replicas and the clients on one side of a cut.
type side struct {
	nodes   []smr.NodeID
	clients []string // their regions
	text    string
}

// cutRegions resolves a fault for which [Fault.CutsRegions] is true.
func (c *chooser) cutRegions(f *Fault, e *Effect) error {
	sides, err := c.sides(f)
	if err != nil {
		return err
	}
	for i, from := range sides {
		for k, to := range sides {
			isBackward := f.Arrow == OneWay && i > k
			if i != k && !isBackward {
				e.cut(from, to)
			}
		}
	}
	e.Links, e.ClientLinks = lists.Unique(e.Links), lists.Unique(e.ClientLinks) // The ends of a link may overlap.
	if len(e.Links)+len(e.ClientLinks) == 0 {
		return errors.New("there is no link between the targets")
	}
	e.Nodes = sides[0].nodes
	texts := lists.Map(sides[:len(f.targets())], func(s side) string { return s.text })
	if f.Arrow != NoLink {
		e.Text = strings.Join(texts, " "+f.Arrow.String()+" ")
		return nil
	}
	e.Groups = lists.Map(sides, func(s side) []smr.NodeID { return s.nodes })
	e.Text = strings.Join(texts, " | ")
	return nil
}

// cut adds the links that lead from one side to another.
func (e *Effect) cut(from, to side) {
	e.Links = append(e.Links, links(from.nodes, to.nodes)...)
	for _, region := range from.clients {
		for _, id := range to.nodes {
			e.ClientLinks = append(e.ClientLinks, ClientLink{Region: region, Node: id})
		}
	}
	for _, region := range to.clients {
		for _, id := range from.nodes {
			e.ClientLinks = append(e.ClientLinks, ClientLink{Region: region, Node: id, Responses: true})
		}
	}
}

// sides returns a side for each target of f. The target all means the replicas and the clients outside the named
// regions, and a single target is separated from those.
func (c *chooser) sides(f *Fault) (sides []side, _ error) {
	targets := f.targets()
	if len(targets) == 1 {
		targets = []Target{targets[0], {Role: All}}
	}
	named := c.regionSide(f.namedRegions())
	var taken []smr.NodeID
	for _, t := range targets {
		var s side
		var err error
		switch {
		case t.Role == Region:
			s = c.regionSide(t.Regions)
			s.text = t.regionList()
		case t.Role == All:
			s = side{nodes: without(c.view.Members(), named.nodes), clients: without(c.clients, named.clients), text: "the rest"}
		default:
			s.nodes, err = c.chooseOutside(t, named.nodes, taken)
			s.text = Names(s.nodes)
		}
		if err != nil {
			return nil, err
		}
		if f.Arrow == NoLink {
			s.nodes = without(s.nodes, taken)
			taken = append(taken, s.nodes...)
		}
		sides = append(sides, s)
	}
	return sides, nil
}

// regionSide returns the replicas and the clients in some regions.
func (c *chooser) regionSide(regions []string) side {
	isThere := func(region string) bool { return slices.Contains(regions, region) }
	return side{
		nodes:   lists.Filter(c.view.Members(), func(id smr.NodeID) bool { return isThere(c.view.Region(id)) }),
		clients: lists.Filter(c.clients, isThere),
	}
}

// chooseOutside is like [chooser.choose], but a random choice also leaves out the avoided replicas if it can.
func (c *chooser) chooseOutside(t Target, avoided, taken []smr.NodeID) ([]smr.NodeID, error) {
	if t.drawn() {
		if chosen, err := c.choose(t, slices.Concat(avoided, taken)); err == nil {
			return chosen, nil
		}
	}
	return c.choose(t, taken)
}

func without[T comparable](all, others []T) []T {
	return lists.Filter(all, func(one T) bool { return !slices.Contains(others, one) })
}

// wrongRegions returns why a cluster cannot have the regions in the targets of f, or "".
func (f Fault) wrongRegions(l Limits) string {
	named := f.namedRegions()
	if len(named) == 0 {
		return ""
	}
	if strings.Join(l.Regions, "") == "" {
		return noRegions
	}
	occupied, nobody := l.Regions, "no replica is"
	if f.CutsRegions() {
		occupied, nobody = slices.Concat(l.Regions, l.ClientRegions), "no replica and no client is"
	}
	for i, name := range named {
		if !slices.Contains(occupied, name) {
			return fmt.Sprintf("%s in region %s%s", nobody, name, didYouMean(name, occupied))
		}
		if f.Arrow == NoLink && slices.Contains(named[:i], name) {
			return fmt.Sprintf("region %s is named twice", name)
		}
	}
	if !f.CutsRegions() {
		return ""
	}
	targets := f.targets()
	hasRest := len(targets) == 1 || slices.ContainsFunc(targets, func(t Target) bool { return t.Role == All })
	hasReplicas := func(t Target) bool { return t.Role != Region || len(without(t.Regions, l.Regions)) < len(t.Regions) }
	switch {
	case hasRest && len(without(occupied, named)) == 0:
		return "no replica and no client is on the other side; name fewer regions"
	case !hasRest && !slices.ContainsFunc(targets, hasReplicas):
		return "these regions have only clients, so there is no link between them; name a region with a replica"
	}
	return ""
}
