package program

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// dispensable lists the extensions that consbench can ignore in a node that declares them. The others
// change the route of the node's messages, so delays, faults and counts would apply to only some links.
var dispensable = []Extension{DataDir, Status, Timers, Simulation, Reuse, SizedValues, Progress}

// agree reduces the extensions of the cluster to those that n has declared too. Its error describes them.
func (c *Cluster) agree(n *node, declared []Extension) error {
	if c.opts.Maelstrom { // The other extensions depend on fields of init that were not sent.
		declared = slices.DeleteFunc(declared, func(e Extension) bool { return e != Status && e != Transport })
	}
	n.reportsStatus = slices.Contains(declared, Status)
	n.reportsProgress = slices.Contains(declared, Progress)
	if c.declaredBy == smr.None {
		c.extensions = declared
		c.declaredBy = n.id
	}
	for _, e := range allExtensions {
		if c.Uses(e) == slices.Contains(declared, e) || slices.Contains(c.partial, e) {
			continue
		}
		if !slices.Contains(dispensable, e) {
			return fmt.Errorf("extensions that differ from those of %v in %q, which all nodes or none must declare", c.declaredBy, e)
		}
		c.partial = append(c.partial, e)
		c.extensions = slices.DeleteFunc(slices.Clone(c.extensions), func(used Extension) bool { return used == e })
		if e == Status {
			c.forgetStatus()
		}
	}
	return nil
}

// forgetStatus discards the roles that nodes have reported, because the leader is inferred from now on.
func (c *Cluster) forgetStatus() {
	for _, n := range c.nodes {
		n.status = smr.Status{}
	}
	if c.leader != nil {
		c.presume(c.leader)
	}
}

// PartialExtensions describes the extensions that only some nodes have declared, or returns "".
func (c *Cluster) PartialExtensions() string {
	if len(c.partial) == 0 {
		return ""
	}
	return fmt.Sprintf("only some nodes declare %q, so consbench used only the extensions that all of them declare", slices.Sorted(slices.Values(c.partial)))
}
