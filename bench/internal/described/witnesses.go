package described

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Witness is a node without data, such as an arbiter or a monitor. It gets no requests of clients.
type Witness struct {
	Name        string
	Votes       bool // it counts towards the quorum
	StartsFirst bool // the nodes with data start when it is ready; otherwise it starts when they listen
}

var witnessKeys = []string{"start", "restart", "files", "joined", "votes", "starts"}

// maxWitnesses limits the witnesses of a description.
const maxWitnesses = 8

// CountWitnesses returns the number of witnesses for a value of the setting exec. It returns 0 for a program, and for a
// description with mistakes, which [Load] reports.
func CountWitnesses(exec string) int { return len(loadOrEmpty(exec).Witnesses) }

// loadOrEmpty returns the description that a value of the setting exec names, or an empty one if there is no valid one.
func loadOrEmpty(exec string) *Description {
	path, isDescribed := strings.CutPrefix(exec, smr.DescribedPrefix)
	if !isDescribed {
		return new(Description)
	}
	d, err := Load(path)
	if err != nil {
		return new(Description)
	}
	return d
}

// Voters returns the number of voters in a cluster with the given number of nodes with data.
func (d *Description) Voters(nodes int) int {
	return nodes + lists.Count(d.Witnesses, func(w Witness) bool { return w.Votes })
}

// witnessID returns the number of the witness that has the given index.
func (l *Layout) witnessID(index int) smr.NodeID { return smr.NodeID(len(l.Members) + index + 1) }

// witnessPlaceholders returns the placeholders that only a description with witnesses has. Any other one may use their
// names for its own lists.
func (d *Description) witnessPlaceholders(l *Layout) map[string]string {
	if len(d.Witnesses) == 0 {
		return nil
	}
	values := map[string]string{"voters": strconv.Itoa(d.Voters(len(l.Members)))}
	for i, w := range d.Witnesses {
		for name, value := range d.ownPlaceholders(l, l.witnessID(i)) {
			values[w.Name+"."+name] = value
		}
	}
	return values
}

// declareWitnesses reads the part of the section witnesses that defines placeholders, and returns the keys of each
// witness. section is nil if it is missing.
func (d *decoder) declareWitnesses(section *yaml.Node) (all []map[string]*yaml.Node) {
	d.entries(section, "witnesses", nil, func(name string, n *yaml.Node, path string) {
		switch {
		case slices.Contains(witnessKeys, name):
			d.At(n, path, "give the witness a name first, as in witnesses: {arbiter: {%s: ...}}", name)
		case len(d.Witnesses) == maxWitnesses:
			d.At(n, path, "a cluster can have at most %d witnesses", maxWitnesses)
		case name == "target":
			d.At(n, path, "{target} already has a meaning; choose another name")
		case d.isFree(name, n, path):
			keys := d.fields(n, path, witnessKeys)
			if keys["start"] == nil && n.Kind == yaml.MappingNode {
				d.At(n, path, "the key start is missing; it has the command that starts the witness")
			}
			d.Witnesses = append(d.Witnesses, Witness{
				Name:        name,
				Votes:       d.choice(keys["votes"], path+".votes", "true", "false") != "false",
				StartsFirst: d.choice(keys["starts"], path+".starts", "first", "last") == "first",
			})
			all = append(all, keys)
		}
	})
	return all
}

// decodeWitnesses reads the other keys of all witnesses. If the node is one of them, they replace those of the top level.
func (d *decoder) decodeWitnesses(all []map[string]*yaml.Node) {
	s := &d.server
	for i, keys := range all {
		path := "witnesses." + d.Witnesses[i].Name + "."
		start := d.shellCommands(keys["start"], path+"start")
		restart := d.shellCommands(keys["restart"], path+"restart")
		files := d.files(keys["files"], path+"files")
		joined := d.requests(keys["joined"], "joined", path+"joined")
		if s.ID != d.layout.witnessID(i) {
			continue
		}
		s.Witness, s.Start, s.Restart = &d.Witnesses[i], start, restart
		if restart == nil {
			s.Restart = start
		}
		maps.Copy(s.Files, files)
		s.joined, s.status = joined, nil
		for _, port := range d.AllPorts() {
			s.addresses = append(s.addresses, d.layout.Listen(s.ID, port))
		}
	}
}

// AwaitWitness returns when the requests of a witness under joined succeed. Without any, one that starts first must
// listen on some port, and nothing is required of the others.
func (s *Server) AwaitWitness(ctx context.Context, voters int, p Patience) error {
	return p.repeat(ctx, func(ctx context.Context) error {
		if s.joined != nil || !s.Witness.StartsFirst || s.Listens(ctx) {
			return s.checkJoined(ctx, voters)
		}
		return &Failure{
			Node: s.ID, Origin: fmt.Sprintf("%s: witnesses.%s", s.Description.Path, s.Witness.Name), Passing: true,
			What:    "does not listen on any of its ports; pass it {peer} or {client}, or add the key joined to show that it is ready",
			Request: "a connection to " + strings.Join(s.addresses, " or "), Reply: "none",
		}
	})
}
