package program

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// errorLog keeps the latest error answers. The writes are apart, so that many refused reads cannot displace one whose
// value may yet show up.
type errorLog struct {
	reads, writes []consistency.ErrorAnswer
	raw, text     string // the text of the latest one, and its excerpt; most errors repeat it
}

// maxErrors is the length at which a list of an [errorLog] loses its older half.
const maxErrors = 1 << 15

// keepError remembers the error with which the node has answered r. refused says whether it promises that r had no effect.
func (n *node) keepError(now smr.Time, r request, a *answer, refused bool) {
	l := &n.cluster.errorLog
	if string(a.text) != l.raw {
		l.raw, l.text = string(a.text), excerpt(a.text)
	}
	r.Return = now
	e := consistency.ErrorAnswer{Operation: r.Checked(0), Refused: refused, Text: l.text}
	e.Node, e.Rule = n.id, a.rule
	if a.codeText != nil { // A described server has no codes.
		e.Code = a.code
	}
	list := &l.writes
	if r.Op == command.Read {
		list = &l.reads
	}
	if len(*list) == maxErrors {
		*list = slices.Delete(*list, 0, maxErrors/2)
	}
	*list = append(*list, e)
}

// recordStart adds the commands of the latest incarnation of a described server and its files to
// n.starts, unless they are those of the previous one.
func (n *node) recordStart() {
	var text strings.Builder
	for _, command := range n.serverCommands() {
		fmt.Fprintf(&text, "  command: %s\n", indented(command))
	}
	for _, name := range slices.Sorted(maps.Keys(n.server.Files)) {
		fmt.Fprintf(&text, "  file %s:\n    %s\n", name, indented(n.server.Files[name]))
	}
	if text.String() != n.lastStart {
		n.lastStart = text.String()
		n.starts += fmt.Sprintf("from its start number %d, with %s:\n%s", n.life, n.server.Description.Path, n.lastStart)
	}
}

// indented indents all lines of a text but the first.
func indented(text string) string {
	return strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n    ")
}

// reportSetup adds to o what somebody needs to start the described servers again. That leaves out the environment,
// which may hold secrets of any form.
func (c *Cluster) reportSetup(o *cluster.Outcome) {
	d := c.opts.Description
	var nodes strings.Builder
	for _, n := range c.nodes {
		dir := filepath.Join(c.dir, filepath.Base(n.dir))
		fmt.Fprintf(&nodes, "%v\ndirectory: %s\n", n.id, dir)
		if n.dir != dir {
			fmt.Fprintf(&nodes, "link to it during the run: %s\n", n.dir)
		}
		if n.isWitness() {
			fmt.Fprintf(&nodes, "witness: %s\n", n.server.Witness.Name)
		}
		for _, port := range slices.Concat(d.Ports, d.PeerPorts) {
			address := n.layout.Listen(n.id, port)
			fmt.Fprintf(&nodes, "port %s: %s", port, address)
			if slices.Contains(d.PeerPorts, port) && n.layout.Advertised(n.id, port) != address {
				fmt.Fprintf(&nodes, ", advertised as %s", n.layout.Advertised(n.id, port))
			}
			nodes.WriteString("\n")
		}
		nodes.WriteString(n.starts + "\n")
	}
	o.Files = map[string]string{cluster.DescriptionFile: d.Text(), cluster.NodesFile: nodes.String()}
	if next := c.opts.NewDescription; next != nil {
		o.Files[cluster.UpgradeFile] = next.Text()
	}
}
