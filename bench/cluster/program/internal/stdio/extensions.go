package stdio

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/smr"
)

// declare takes the extensions from the body of an init_ok, and checks them against the other nodes and the run.
func (c *Cluster) declare(id smr.NodeID, body []byte) error {
	var answer struct{ Extensions []extension.Extension }
	err := json.Unmarshal(body, &answer)
	isUnknown := func(e extension.Extension) bool { return !slices.Contains(extension.All, e) }
	if err != nil || slices.ContainsFunc(answer.Extensions, isUnknown) {
		return fmt.Errorf("extensions that are not a list of some of %q", extension.All)
	}
	if err := c.agree(c.nodes[id-1], answer.Extensions); err != nil {
		return err
	}
	const lacks = "a node does not declare the extension %q (see docs/your-system/node-protocol.md), so "
	switch o := &c.Opts; {
	case o.Simulated && !c.Uses(extension.Simulation):
		c.Refuse(lacks+"it cannot be simulated; without it, use run, check, elections, compare or gate --against, with --network inproc", extension.Simulation)
	case o.NeedsStatus && !c.Uses(extension.Status):
		c.Refuse(lacks+"its elections cannot be observed; use --network inproc to measure only the first commit", extension.Status)
	case o.NeedsTimers && !c.Uses(extension.Timers):
		c.Refuse(lacks+"it would ignore the timeouts on which this command relies", extension.Timers)
	case c.Sized != nil && !c.Uses(extension.SizedValues):
		c.Refuse("%w", gateway.ErrNoSizedValues)
	case o.NeedsRestarts && !c.Uses(extension.DataDir):
		c.Refuse("--fault: "+lacks+"a restart would lose its log; use a pause, such as 'pause leader at 2s for 1s', or a lasting crash, such as 'crash leader at 2s'", extension.DataDir)
	case c.Uses(extension.Transport) || c.Uses(extension.Proxy):
		c.CheckTransport()
	case o.Packets != "" && !o.Simulated:
		c.Refuse("--packets: a node declares neither %q nor %q (see docs/your-system/node-protocol.md), so it has no TCP connections "+
			"of its own; remove the flag%s", extension.Transport, extension.Proxy, c.orSimulate())
	}
	return nil
}

// orSimulate returns the alternative to a live run with --packets, or "" if the nodes cannot be simulated.
func (c *Cluster) orSimulate() string {
	if !c.Uses(extension.Simulation) {
		return ""
	}
	return ", or use --network sim --packets cubic"
}

// dispensable lists the extensions that consbench can ignore in a node that declares them. The others
// change the route of the node's messages, so delays, faults and counts would apply to only some links.
var dispensable = []extension.Extension{
	extension.DataDir, extension.Status, extension.Timers, extension.Simulation, extension.Reuse, extension.SizedValues,
	extension.Progress,
}

// agree reduces the extensions of the cluster to those that n has declared too. Its error describes them.
func (c *Cluster) agree(n *node, declared []extension.Extension) error {
	if c.Opts.Maelstrom { // The other extensions depend on fields of init that were not sent.
		declared = slices.DeleteFunc(declared, func(e extension.Extension) bool {
			return e != extension.Status && e != extension.Transport
		})
	}
	n.reportsStatus = slices.Contains(declared, extension.Status)
	n.reportsProgress = slices.Contains(declared, extension.Progress)
	if c.declaredBy == smr.None {
		c.Extensions = declared
		c.declaredBy = n.ID
	}
	for _, e := range extension.All {
		if c.Uses(e) == slices.Contains(declared, e) || slices.Contains(c.partial, e) {
			continue
		}
		if !slices.Contains(dispensable, e) {
			return fmt.Errorf("extensions that differ from those of %v in %q, which all nodes or none must declare", c.declaredBy, e)
		}
		c.partial = append(c.partial, e)
		c.Extensions = slices.DeleteFunc(slices.Clone(c.Extensions), func(used extension.Extension) bool { return used == e })
		if e == extension.Status {
			c.forgetStatus()
		}
	}
	return nil
}

// forgetStatus discards the roles that nodes have reported, because the leader is inferred from now on.
func (c *Cluster) forgetStatus() {
	for _, n := range c.nodes {
		n.Status = smr.Status{}
	}
	if c.CurrentLeader != nil {
		c.Presume(c.CurrentLeader)
	}
}

// PartialExtensions describes the extensions that only some nodes have declared, or returns "".
func (c *Cluster) PartialExtensions() string {
	if len(c.partial) == 0 {
		return ""
	}
	return fmt.Sprintf("only some nodes declare %q, so consbench used only the extensions that all of them declare", slices.Sorted(slices.Values(c.partial)))
}
