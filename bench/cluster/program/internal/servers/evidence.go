package servers

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
)

// recordStart adds the commands of the latest incarnation of a described server and its files to
// n.starts, unless they are those of the previous one.
func (n *startedNode) recordStart() {
	var text strings.Builder
	shown := n.server.Unexpanded()
	for _, command := range n.commandsOf(shown) {
		fmt.Fprintf(&text, "  command: %s\n", indented(command))
	}
	for _, name := range slices.Sorted(maps.Keys(shown.Files)) {
		fmt.Fprintf(&text, "  file %s:\n    %s\n", name, indented(shown.Files[name]))
	}
	if text.String() != n.lastStart {
		n.lastStart = text.String()
		n.starts += fmt.Sprintf("from its start number %d, with %s:\n%s", n.Life, n.server.Description.Path, n.lastStart)
	}
}

// indented indents all lines of a text but the first.
func indented(text string) string {
	return strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n    ")
}

// reportSetup adds to o what somebody needs to start the described servers again. That leaves out the environment,
// which may hold secrets of any form.
func (c *Started) reportSetup(o *cluster.Outcome) {
	d := c.Opts.Description
	var nodes strings.Builder
	for _, n := range c.started {
		dir := filepath.Join(c.Dir, filepath.Base(n.Dir))
		fmt.Fprintf(&nodes, "%v\ndirectory: %s\n", n.ID, dir)
		if n.Dir != dir {
			fmt.Fprintf(&nodes, "link to it during the run: %s\n", n.Dir)
		}
		if n.IsWitness() {
			fmt.Fprintf(&nodes, "witness: %s\n", n.server.Witness.Name)
		}
		for _, port := range d.AllPorts() {
			address := n.layout.Listen(n.ID, port)
			fmt.Fprintf(&nodes, "port %s: %s", port, address)
			if slices.Contains(d.PeerPorts, port) && n.layout.Advertised(n.ID, port) != address {
				fmt.Fprintf(&nodes, ", advertised as %s", n.layout.Advertised(n.ID, port))
			}
			nodes.WriteString("\n")
		}
		nodes.WriteString(n.starts + "\n")
	}
	o.Files = map[string]string{cluster.DescriptionFile: d.Text(), cluster.NodesFile: nodes.String()}
	if next := c.Opts.NewDescription; next != nil {
		o.Files[cluster.UpgradeFile] = next.Text()
	}
}
