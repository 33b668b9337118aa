package described

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	runningGuide = "docs/your-system/running-clusters.md"

	// defaultRunningConnections leaves most connections of a small database to its other users.
	defaultRunningConnections = 10

	// sampleRunID stands for {run_id} while a description is validated. Each ID has this length, which is a multiple of
	// three, so that its base64 has no padding and can be a part of a longer text in base64.
	sampleRunID = "sample0run0i"

	// connectLimit is how long a running server may take to accept a connection and a login. The next attempt resolves
	// its name again.
	connectLimit = 2 * time.Second
)

// startKeys are the keys that concern only servers that consbench starts.
var startKeys = []string{"join", "restart", "files", "peer-ports", "stop-timeout", "operations", "witnesses"}

// declareRunning decides whether the file describes running servers. It must be called before any text is expanded.
func (d *decoder) declareRunning(top map[string]*yaml.Node) {
	d.Running = top["start"] == nil && top["cleanup"] != nil
	if d.Running {
		d.PeerPorts = nil
	}
	for _, key := range startKeys {
		if d.Running && top[key] != nil {
			d.At(top[key], key, "applies only to servers that consbench starts; remove it, or replace cleanup with start")
		}
	}
	for _, key := range []string{preflightSection, roomSection, identitySection, "cleanup", "connections", readMany} {
		if top["start"] != nil && top[key] != nil {
			d.At(top[key], key, "applies only to running servers, whose server config has no key start (see %s)", runningGuide)
		}
	}
}

// decodeRunning reads the keys of running servers, and checks that the requests keep to the data of one run. It is
// called when all other requests have been read. sqlConnections is the value of sql.connections, or 0.
func (d *decoder) decodeRunning(top map[string]*yaml.Node, sqlConnections int) {
	if !d.Running {
		return
	}
	s := &d.server
	d.decodePreflight(top[preflightSection])
	d.decodeRoom(top[roomSection])
	d.decodeIdentity(top[identitySection])
	d.decodeBatchRead(top[readMany])
	d.items(top["cleanup"], "cleanup", func(n *yaml.Node, path string) {
		s.cleanup = append(s.cleanup, d.request(n, "cleanup", path, operandNames[:1]))
	})
	d.Connections = cmp.Or(sqlConnections, defaultRunningConnections)
	d.decodeConnections(top["connections"], "connections")
	if d.Err() != nil {
		return
	}
	id := d.layout.runID()
	for _, r := range s.dataRequests() {
		text, key := r.describe(Operands{}), r.section
		if r == s.staleRead {
			key = staleRead
		} else if key == readMany {
			text = r.describe(s.Batch([]uint32{0}))
		}
		if !strings.Contains(text, id) && !strings.Contains(text, encodings["base64"](id)) {
			d.At(top[key], key, "a request does not contain {run_id}; put that into its key or the name of its table, "+
				"so that it cannot touch other data")
		}
	}
}

// dataRequests returns the requests that read or change data.
func (s *Server) dataRequests() []*request {
	all := slices.Concat(s.setup, []*request{s.write, s.read, s.cas, s.staleRead}, s.cleanup)
	if s.batch != nil {
		all = append(all, s.batch.request)
	}
	return lists.Filter(all, func(r *request) bool { return r != nil })
}

// runID returns the value of {run_id}.
func (l *Layout) runID() string {
	if l.Visit == nil {
		return sampleRunID
	}
	return l.Visit.RunID
}

// adaptToRunning changes the placeholders of a node to those of a running server.
func (l *Layout) adaptToRunning(values map[string]string, id smr.NodeID) {
	delete(values, "dir")
	values["run_id"] = l.runID()
	if l.Visit != nil {
		e := l.Visit.Endpoints[id-1]
		values["host"], values["name"] = e.Host, e.Name
	}
}

// LoadRunning reads the description of the running servers at some endpoints. name is that of a built-in description, or
// a path. One address may lead to another node at any time, so its status and its membership are not used.
func LoadRunning(name string, endpoints []Endpoint, access Access) (d *Description, err error) {
	if err := access.adopt(endpoints[0].connection); err != nil {
		return nil, err
	}
	if text := Builtin(name); text != nil {
		d, err = parseWith(name, text, &access)
	} else {
		d, err = LoadWith(name, &access)
	}
	if err == nil && len(endpoints) == 1 {
		d.HasStatus, d.FindsLeader, d.FindsApplied, d.ChecksMembers, d.PollsCommand = false, false, false, false, false
	}
	return d, err
}

// CheckEndpoints returns an error if the description does not suit the endpoints, which are nil for servers that
// consbench is to start.
func (d *Description) CheckEndpoints(endpoints []Endpoint) error {
	switch {
	case !d.Running && endpoints == nil:
		return nil
	case endpoints == nil:
		return fmt.Errorf("is required, because %s has no key start; give the address of the running cluster", d.Path)
	case !d.Running:
		return fmt.Errorf("%s has the key start, so it is for servers of consbench's own, and could overwrite your data; "+
			"use --server %s, or write a server config with {run_id} and cleanup (see %s)",
			d.Path, strings.Join(BuiltinNames(), "|"), runningGuide)
	}
	for _, e := range endpoints {
		for _, port := range d.Ports {
			if e.Ports[port] == "" {
				return fmt.Errorf("%s has the port %s; add its number to each address, as in %s/%[2]s=8008", d.Path, port, e.Address())
			}
		}
		for _, port := range slices.Sorted(maps.Keys(e.Ports)) {
			if !slices.Contains(d.Ports, port) {
				return fmt.Errorf("%s does not list %q under ports; remove it from the address", d.Path, port)
			}
		}
	}
	first := endpoints[0]
	scheme, database := first.connection.protocol, first.connection.Database
	if scheme != nil && scheme != d.clients && (scheme.HasDatabases || d.isBuiltin()) {
		return fmt.Errorf("the scheme is that of %s, but %s uses %s; correct it or --server", scheme.Title, d.Path, d.clients.Title)
	}
	if database != "" && !d.clients.HasDatabases {
		return fmt.Errorf("%s has no databases; remove the path from the address", d.Path)
	}
	if d.isBuiltin() && d.Path == "mysql" && database == "" {
		return fmt.Errorf("MySQL needs a database for the table of the run; add yours to the address, as in %s/app", first.Address())
	}
	return nil
}
