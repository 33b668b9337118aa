// Package described reads the YAML files that describe servers (--server), and sends the requests that they define.
// docs/your-system/server-config.md defines the format. Package program runs the processes, the clients and the checks.
//
//	description.go  the file as a whole, and the addresses and placeholders of a cluster
//	decode.go       the keys of the file
//	template.go     placeholders, and their escaping
//	variables.go    {env.NAME}, and keeping its value secret
//	access.go       logins, and the flags that override the file
//	token.go        HTTP logins that return a token
//	tls.go          the section tls and its files
//	plainpath.go    a short path that needs no escaping
//	selector.go     finding something in a reply
//	request.go      sending a request once, or running it as a command
//	pool.go         the idle connections to a port
//	dial.go         connecting to a name with several IP addresses
//	protocols.go    the table of client protocols; package protocol has their contract
//	sql.go          the section sql, and the sessions that it configures
//	sqlabandoned.go sessions that stay at a database after their clients have given up
//	sharedmemory.go what a killed PostgreSQL leaves outside its directory
//	server.go       what the replies of a server mean
//	operations.go   the steps of membership changes and transfers, and the list of members
//	witnesses.go    nodes without data
//	quorum.go       whose votes a new leader needs
//	commands.go     the commands that a schedule can run
//	sighting.go     asking a server whether it leads and has joined
//	failure.go      a request that did not work as the description says
//	silence.go      why a request got no reply; accessmistakes.go adds the mistakes in TLS and logins
//	stage.go        how far each node has come in the start
//	patience.go     repeating a step of the start
//	setup.go        finding the server that accepts a request of the section setup
//	trial.go        waiting for the cluster, and trying each request before the load
//	valuesize.go    finding out whether the largest value is too large
//	survival.go     asking a server that should be down
//	endpoints.go    the addresses of a cluster that is already running
//	connectionstring.go their logins and options
//	running.go      the descriptions of such clusters
//	builtin.go      those that are part of the program
//	preflight.go    the requests that show whether a run would harm such a cluster
//	room.go         asking it how much more it can take
//	identity.go     asking which server is behind its address
//	sessions.go     finding out when the sessions that a run has given up there have ended
//	logingate.go    not repeating a login that it rejects
//	visit.go        what one run has written to such a cluster
//	batch.go        reading many of its keys back with one request
//	cleanup.go      removing that
package described

import (
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Description is a valid file that describes a server.
type Description struct {
	Path string

	// Each node has these ports. The other nodes connect to PeerPorts.
	Ports, PeerPorts []string

	Running       bool // its servers are already running, so it has cleanup instead of start
	Advertises    bool // the nodes can be reached at other addresses than those on which they listen
	UsesDir       bool // it passes on the data directories
	UsesTimers    bool // it passes on the election timeout of the run
	HasStatus     bool
	FindsLeader   bool
	FindsApplied  bool
	ChecksMembers bool // it has requests that show whether a node has joined
	PollsCommand  bool // the status needs a command, which costs far more than a request
	HasCAS        bool
	ReadsMany     bool // it has the request read-many
	UsesSQL       bool // the clients send SQL statements
	LacksSQLUser  bool // some SQL statement has no user, so it would log in as postgres or root
	JoinsInTurn   bool // a node may start only when the previous one listens

	// Witnesses are the nodes without data. They are numbered after the others, in this order.
	Witnesses []Witness

	// Quorum says whose votes a new leader needs.
	Quorum Quorum

	// Connections is the most requests that the clients may have in progress at one node.
	Connections int

	// StartTimeout is how long the cluster may take to start, and StopTimeout how long a node may take to shut down.
	// Each is 0 unless the file sets it.
	StartTimeout, StopTimeout time.Duration

	operations map[string]bool // the keys in the section of that name, and learner if the list of members has it
	commands   []string        // the names in the section of that name
	unset      []string        // patterns for the names of variables
	text       []byte
	hidden     *secret.Set // see [Description.Redact]

	access       *Access            // nil for servers that consbench starts
	certificates *tls.Config        // nil without TLS
	tlsMode      protocol.TLSMode   // of the certificates
	clients      *protocol.Protocol // of the request write
}

// Load reads a description. Its error joins one [strictyaml.Error] per mistake.
func Load(path string) (*Description, error) { return LoadWith(path, nil) }

// LoadWith is like [Load], but lets the flags for a running cluster override the file. With an access that is not nil,
// the advice in errors names those flags too.
func LoadWith(path string, access *Access) (*Description, error) {
	text, err := textfile.Read(path, strictyaml.MaxSize, "a server config")
	if err != nil {
		return nil, err
	}
	return parseWith(path, text, access)
}

// sampleLayout returns a cluster that does not exist.
func sampleLayout() *Layout {
	const anyAddress = "127.0.0.1:1"
	sample := &Layout{Members: []smr.NodeID{1, 2, 3}, First: 1}
	sample.Dirs = slices.Repeat([]string{"dir"}, len(sample.Members)+maxWitnesses)
	sample.Listen = func(smr.NodeID, string) string { return anyAddress }
	sample.Advertised = sample.Listen
	return sample
}

// parseWith validates a description by decoding it for [sampleLayout].
func parseWith(path string, text []byte, access *Access) (*Description, error) {
	d := newDecoder(path, text, sampleLayout(), 1)
	d.access = access
	d.decode()
	if d.flagErr != nil {
		return nil, errors.Join(d.Err(), d.flagErr)
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	return &d.Description, nil
}

// CheckUpgrade returns an error if next cannot take the place of d while a cluster runs.
func (d *Description) CheckUpgrade(next *Description) error {
	for _, part := range []struct {
		name    string
		differs bool
	}{
		{"ports", !slices.Equal(d.Ports, next.Ports)},
		{"peer-ports", !slices.Equal(d.PeerPorts, next.PeerPorts)},
		{"advertised addresses", d.Advertises != next.Advertises},
		{"connections", d.Connections != next.Connections},
		{"witnesses", !slices.Equal(d.Witnesses, next.Witnesses)},
		{"quorum", d.Quorum != next.Quorum && d.Quorum != QuorumUnstated && next.Quorum != QuorumUnstated},
		{"cas", d.HasCAS != next.HasCAS},
		{"status", d.FindsLeader != next.FindsLeader || d.FindsApplied != next.FindsApplied},
	} {
		if part.differs {
			return fmt.Errorf("%s differs from %s in its use of %s; both versions need the same ports, and the same kinds of requests",
				next.Path, d.Path, part.name)
		}
	}
	return nil
}

// Repeats reports whether a restart of s runs the same commands with the same files as old, which has another
// description. Commands that name a file in the directory of their description differ if those directories do.
func (s *Server) Repeats(old *Server) bool {
	sameCommands := slices.Equal(s.Restart, old.Restart) || slices.Equal(s.Restart, old.Start)
	namesOtherFile := func(word string) bool {
		word = strings.Trim(word, `"';`)
		now, err := os.Stat(filepath.Join(s.Description.Dir(), word))
		before, _ := os.Stat(filepath.Join(old.Description.Dir(), word))
		return word != "" && err == nil && !os.SameFile(now, before)
	}
	words := strings.Fields(strings.Join(s.Restart, " "))
	return sameCommands && maps.Equal(s.Files, old.Files) && !slices.ContainsFunc(words, namesOtherFile)
}

// AllPorts returns the names of all ports of a node.
func (d *Description) AllPorts() []string { return slices.Concat(d.Ports, d.PeerPorts) }

// Text returns the contents of the file.
func (d *Description) Text() string { return string(d.text) }

// Dir returns the directory in which the commands of the description run.
func (d *Description) Dir() string { return filepath.Dir(d.Path) }

// Environment returns the environment of the description's commands, and the names of the variables that it removes.
func (d *Description) Environment() (env, removed []string) {
	return child.Environment(os.Environ(), d.unset)
}

// Layout is what consbench has chosen for one cluster.
type Layout struct {
	Dirs []string // the data directory of node i+1, for all nodes that the run may start; see [PlainPath]

	// Members and First are the nodes that lists and the placeholders of the first node stand for. None is a witness.
	Members []smr.NodeID
	First   smr.NodeID
	Adds    bool // the node is added to a running cluster

	// Listen returns the address of a named port, and Advertised the one that other nodes dial for a peer port.
	Listen, Advertised func(id smr.NodeID, port string) string

	ElectionMin, ElectionMax, Heartbeat time.Duration

	Visit *Visit // nil unless the servers are already running
}

// Server returns the commands and the requests of one node.
func (d *Description) Server(l *Layout, id smr.NodeID) (*Server, error) {
	decoder := d.decoderFor(l, id)
	decoder.decode()
	if decoder.variablesUsed > 0 {
		decoder.showUnexpanded(d.decoderFor(l, id))
	}
	if l.Visit != nil {
		l.Visit.admit(&decoder.server)
	}
	return &decoder.server, decoder.Err()
}

// decoderFor returns a decoder that reads the file again, for one node.
func (d *Description) decoderFor(l *Layout, id smr.NodeID) *decoder {
	decoder := newDecoder(d.Path, d.text, l, id)
	decoder.access, decoder.certificates, decoder.tlsMode = d.access, d.certificates, d.tlsMode
	decoder.server.Description = d
	return decoder
}

// placeholders returns the values of the placeholders that are fixed for a node.
func (d *Description) placeholders(l *Layout, id smr.NodeID) map[string]string {
	nodes := len(l.Members)
	values := map[string]string{}
	for name, value := range map[string]any{
		"host": "127.0.0.1", "nodes": nodes, "majority": nodes/2 + 1, "followers": nodes - 1,
		"election_ms": l.ElectionMin.Milliseconds(), "election_max_ms": l.ElectionMax.Milliseconds(),
		"heartbeat_ms": l.Heartbeat.Milliseconds(),
	} {
		values[name] = fmt.Sprint(value)
	}
	for name, value := range d.ownPlaceholders(l, l.First) {
		values["first."+name] = value
	}
	maps.Copy(values, d.witnessPlaceholders(l))
	maps.Copy(values, d.ownPlaceholders(l, id))
	return values
}

// ownPlaceholders returns the placeholders that differ between the nodes.
func (d *Description) ownPlaceholders(l *Layout, id smr.NodeID) map[string]string {
	values := map[string]string{"name": id.String(), "id": fmt.Sprint(uint64(id)), "dir": l.Dirs[id-1]}
	addAddress := func(name, address string) {
		values[name] = address
		_, values[name+".port"], _ = net.SplitHostPort(address) // consbench has chosen it.
	}
	for _, port := range d.AllPorts() {
		addAddress(port, l.Listen(id, port))
	}
	for _, port := range d.PeerPorts {
		addAddress(port+advertised, l.Advertised(id, port))
	}
	if d.Running {
		l.adaptToRunning(values, id)
	}
	return values
}

// advertised follows the name of a peer port in the placeholders for the address that other nodes dial.
const advertised = ".advertised"
