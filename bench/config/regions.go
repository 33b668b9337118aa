package config

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/topology"
)

// World returns the topology of the run with its replicas placed in regions, or nil if the run has
// no topology.
func (c *Config) World() *topology.Matrix {
	m := c.homes()
	if m == nil {
		return nil
	}
	all := c.operations()
	if !c.plan(all, nil).Changes {
		return m
	}
	placed := *m
	for i, name := range c.plan(all, m).Regions {
		at := m.Index(name)
		if at < 0 { // Schedule reports it
			at = m.Of(smr.NodeID(i + 1))
		}
		placed.Placed = append(placed.Placed, at)
	}
	return &placed
}

// homes is like World, but ignores the regions that the schedule gives to new replicas.
func (c *Config) homes() *topology.Matrix {
	m := c.Matrix
	if m == nil {
		m = topology.Builtin(c.Topology)
	}
	if m == nil || len(c.ReplicaRegions) == 0 {
		return m
	}
	placed := *m
	placed.Homes, placed.Placed = nil, nil
	for _, name := range c.ReplicaRegions {
		if i := m.Index(name); i >= 0 { // ValidateRegions reports the others
			placed.Homes = append(placed.Homes, i)
		}
	}
	return &placed
}

// Regions returns the number of regions in the topology, or 0 if there is no topology.
func (c *Config) Regions() int {
	if m := c.homes(); m != nil {
		return len(m.Regions)
	}
	return 0
}

// LongestTrip returns the longest round-trip time between two replicas, including those that are
// added later. It excludes jitter.
func (c *Config) LongestTrip() time.Duration {
	if m := c.World(); m != nil {
		return m.Longest(c.Replicas())
	}
	return 2 * c.Delay
}

// Trip returns the longest round-trip time between two nodes, including jitter.
func (c *Config) Trip() time.Duration { return c.LongestTrip() + 2*c.Jitter }

// NodeRegions returns the region name of each replica, including those that are added later. The
// names are empty without a topology.
func (c *Config) NodeRegions() []string {
	out := make([]string, max(c.Replicas(), 0))
	if m := c.World(); m != nil {
		for i := range out {
			out[i] = m.Regions[m.Of(smr.NodeID(i+1))]
		}
	}
	return out
}

// ClientPlaces returns the indexes of the regions that have clients, one per load generator worker.
// It returns nil without a topology.
func (c *Config) ClientPlaces() (out []int) {
	m := c.World()
	if m == nil {
		return nil
	}
	switch {
	case everywhere(m, c.ClientRegions):
		for i := range m.Regions {
			out = append(out, i)
		}
	case len(c.ClientRegions) == 0:
		out = m.Occupied(c.Nodes)
	default:
		names, _ := c.clientRegions(m)
		out = lists.Map(names, m.Index)
	}
	return out
}

// RegionsOfClients returns the names of the regions in [Config.ClientPlaces]. It leaves out unknown ones.
func (c *Config) RegionsOfClients() (names []string) {
	m := c.homes()
	for _, place := range c.ClientPlaces() {
		if place >= 0 { // ValidateRegions reports the others.
			names = append(names, m.Regions[place])
		}
	}
	return names
}

const noRegions = "regions need a topology; add --topology, such as --topology wan5"

// everywhere reports whether names is the keyword "all" and no region has that name.
func everywhere(m *topology.Matrix, names []string) bool {
	return len(names) == 1 && names[0] == "all" && m.Index("all") < 0
}

// ValidateRegions checks the topology, the region lists and the first leader.
func (c *Config) ValidateRegions() (errs []error) {
	m := c.World()
	if c.Matrix != nil {
		if err := c.Matrix.Validate(); err != nil {
			return []error{wrong("topology", "%v", err)}
		}
	}
	switch {
	case c.Topology != "" && m == nil:
		return []error{wrong("topology", "%q is not %s, %s or a file%s", c.Topology, topology.WAN5, topology.WAN9, suggest.Hint(c.Topology, []string{topology.WAN5, topology.WAN9}))}
	case c.Topology == "" && len(c.ClientRegions) > 0:
		errs = append(errs, wrong("client-regions", noRegions))
	case c.Topology == "" && len(c.ReplicaRegions) > 0:
		errs = append(errs, wrong("replica-regions", noRegions))
	case c.Topology != "" && c.Delay != 0:
		errs = append(errs, wrong("delay", "cannot be combined with --topology %s, which defines the delays", c.Topology))
	}
	if m != nil {
		errs = append(errs, c.validateClientRegions(m)...)
		errs = append(errs, c.validateNames(m, "replica-regions", c.ReplicaRegions)...)
	}
	if c.Leader != "" && c.FirstLeader() == smr.None && c.Nodes > 0 {
		here := c.NodeRegions()
		n, err := strconv.Atoi(c.Leader)
		namesLaterNode := err == nil && n > c.Nodes && n <= len(here)
		namesLaterRegion := m != nil && slices.Contains(here, m.Name(c.Leader))
		if namesLaterNode || namesLaterRegion {
			errs = append(errs, wrong("leader", "%q is not a member at the start; choose one of the first %d nodes, and move the leader with --fault 'transfer to ...'", c.Leader, c.Nodes))
		} else if m == nil {
			errs = append(errs, wrong("leader", "%q is not a node from 1 to %d; a region name needs --topology", c.Leader, c.Nodes))
		} else {
			errs = append(errs, wrong("leader", "%q is neither a node from 1 to %d nor a region with a node%s", c.Leader, c.Nodes, suggest.TypoHint(c.Leader, here)))
		}
	}
	return errs
}

// validateNames reports unknown and duplicate regions in a list.
func (c *Config) validateNames(m *topology.Matrix, flag string, names []string) (errs []error) {
	for i, name := range names {
		switch {
		case m.Index(name) < 0:
			errs = append(errs, wrong(flag, "%q is not a region of %s: %s%s", name, c.Topology, strings.Join(m.Regions, ", "), suggest.TypoHint(name, m.Regions)))
		case slices.ContainsFunc(names[:i], func(other string) bool { return m.Index(other) == m.Index(name) }):
			if flag == "replica-regions" { // The advice covers all repetitions.
				return append(errs, wrong(flag, "%s is named twice; %s", name, layoutAdvice(m, names)))
			}
			errs = append(errs, wrong(flag, "%s is named twice", name))
		}
	}
	return errs
}

// layoutAdvice says how to get one node in each of the named regions, some of which are repeated.
func layoutAdvice(m *topology.Matrix, names []string) string {
	type region = lists.Group[string, string]
	regions := lists.GroupBy(names, m.Name)
	slices.SortStableFunc(regions, func(a, b region) int { return cmp.Compare(len(b.Values), len(a.Values)) })
	const rule = "nodes are assigned to the regions in turn, so "
	if most, fewest := len(regions[0].Values), len(regions[len(regions)-1].Values); most > fewest+1 {
		return rule + "for this uneven layout, write a --topology with several sites for that region, " +
			"such as 'a1 a2 1ms; a1 b 30ms; a2 b 30ms'"
	}
	sizes := lists.Map(regions, func(r region) string { return strconv.Itoa(len(r.Values)) })
	once := lists.Map(regions, func(r region) string { return r.Key })
	return fmt.Sprintf("%sfor the layout %s use --replica-regions %s --nodes %d",
		rule, strings.Join(sizes, "+"), strings.Join(once, ","), len(names))
}

// FirstLeader returns the node that should be the first leader. If Leader names a region, that is
// the first node in the region. It returns [smr.None] if Leader is empty or matches no initial voter.
func (c *Config) FirstLeader() smr.NodeID {
	if c.Leader == "" {
		return smr.None
	}
	if n, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(c.Leader, "node"))); err == nil && n >= 1 && n <= c.Nodes {
		return smr.NodeID(n)
	}
	if m := c.World(); m != nil {
		return smr.NodeID(slices.Index(c.NodeRegions()[:max(c.Nodes, 0)], m.Name(c.Leader)) + 1)
	}
	return smr.None
}

// MatrixNote describes what the parser inferred or skipped in the topology file. It is empty if
// there is nothing to report.
func (c *Config) MatrixNote() string {
	if c.Matrix == nil || c.Matrix.Note == "" {
		return ""
	}
	return c.Topology + ": " + c.Matrix.Note
}
