package described

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/workload"
)

var format = strictyaml.Format{
	Noun: "server config", FirstKey: "start: my-server --listen {client}", Pair: "http: GET /{key}", Hint: suggest.Hint,
	Aliases: true,
}

// The keys of the file. examples/servers/server.schema.json has them too.
var (
	topKeys = append([]string{
		"ports", "peer-ports", "lists", "files", "unset", "start", "join", "restart", "start-timeout", "stop-timeout",
		"setup", "joined", "status", "write", "read", "cas", "refused", "operations", "sql", "witnesses", "commands",
		"quorum", staleRead, readMany,
		"preflight", roomSection, identitySection, "cleanup", "connections", "tls",
	}, lists.Map(withLoginSection(), keyOf)...)
	listKeys    = []string{"each", "of", "separator"}
	requestKeys = append(protocolKeys(), "port", "ok")

	// furtherKeys has the keys that a request may have in addition, by its section.
	furtherKeys = map[string][]string{
		"setup":   {"command", "user", "password", "database"},
		"joined":  {"command", "user", "password", "database", "voters"},
		"status":  {"command", "user", "password", "database", "leads", "leader", "id", "term", "applied"},
		"write":   {},
		"read":    {"value", "decode", "absent"},
		"cas":     {"mismatch", "absent"},
		"cleanup": {"command", "user", "password", "database"},
		"members": {"command", "user", "password", "database", "each", "is", "id", "learner"},
		"step":    {"command", "user", "password", "database"},

		readMany:         {"item", "each", "entry-key", "entry-value", "decode"},
		preflightSection: {"command", "user", "password", "database", "forbidden", "message", "repeat"},
		roomSection:      roomKeys,
		identitySection:  {"id", "uptime"},
	}
)

// textKeys are the further keys of a request that are not selectors.
var textKeys = append([]string{shell.Key, "decode", "message", "item", "repeat", "setting", "in-place", "repair"}, loginKeys...)

// staleRead is the key of the request that replaces read for the clients with --read-mode stale.
const staleRead = "stale-read"

// requestKeysOf returns all keys that a request of a section may have.
func requestKeysOf(section string) []string { return slices.Concat(requestKeys, furtherKeys[section]) }

// The ports that every node has.
const clientPort, peerPort = "client", "peer"

// decoder reads a description for one node of a cluster.
type decoder struct {
	*strictyaml.Decoder
	Description
	layout *Layout
	server Server
	target smr.NodeID // the node for which a step of an operation is being read, or None

	leader      smr.NodeID // the leader for which an entry of the section commands is being read, or None
	namesLeader bool       // that entry has one of its placeholders

	login         protocol.Login // of the section sql
	sqlPort       string         // of that section, or ""
	sqlUnknown    selectors      // of that section
	sqlWritable   string         // of that section, or ""
	hasStatements bool           // some request is an SQL statement

	tls         tlsSection
	portLogins  map[*protocol.Protocol]portLogin
	token       *token            // nil unless requests need one
	loginValues map[string]string // the placeholders that only the request http.login has
	flagErr     error             // a mistake in a file that a flag names

	keepsVariables bool     // {env.NAME} stands for itself
	variablesUsed  int      // how often it has occurred
	secrets        []string // see [decoder.addSecret]
	allRequests    []*request

	lists    map[string]list
	reported map[string]bool // see [decoder.misplaced]
}

func newDecoder(path string, text []byte, l *Layout, id smr.NodeID) *decoder {
	d := &decoder{
		Decoder:     strictyaml.NewDecoder(path, text, format),
		Description: Description{Path: path, Ports: []string{clientPort}, PeerPorts: []string{peerPort}, text: text},
		layout:      l,
		server:      Server{ID: id, pools: map[poolKey]*pool{}},
		lists:       map[string]list{},
		reported:    map[string]bool{},
	}
	d.hidden = new(secret.Set)
	d.hidden.AddConfiguration(string(text))
	return d
}

// entries calls read for each key of a mapping. n is nil if the mapping is missing, and names is nil if any key is allowed.
func (d *decoder) entries(n *yaml.Node, path string, names []string, read func(key string, n *yaml.Node, path string)) {
	if n != nil {
		d.Fields(n, path, names, read)
	}
}

// fields returns the values of a mapping by their keys. n is nil if the mapping is missing.
func (d *decoder) fields(n *yaml.Node, path string, names []string) map[string]*yaml.Node {
	values := map[string]*yaml.Node{}
	d.entries(n, path, names, func(key string, value *yaml.Node, _ string) { values[key] = value })
	return values
}

// items calls read for a single value, or for each item of a list. n is nil if the key is missing.
func (d *decoder) items(n *yaml.Node, path string, read func(n *yaml.Node, path string)) {
	switch {
	case n == nil:
	case n.Kind != yaml.SequenceNode:
		read(n, path)
	case len(n.Content) == 0:
		d.At(n, path, "the list is empty")
	default:
		d.Each(n, path, read)
	}
}

// scalar returns the text of a single value, which is "" after an error or if n is nil.
func (d *decoder) scalar(n *yaml.Node, path string) string {
	if n == nil || !d.Plain(n, yaml.ScalarNode, path, "; put a value that begins with { or [ in quotes") {
		return ""
	}
	if n.ShortTag() == "!!null" || n.Value == "" {
		d.At(n, path, "has no value")
		return ""
	}
	return n.Value
}

// fixed returns a single value that has no operands, with its placeholders replaced.
func (d *decoder) fixed(n *yaml.Node, path string, escape protocol.Escape) string {
	return d.expand(n, path, d.scalar(n, path), escape, nil).Tail
}

// decode reads the file. It takes the keys that define placeholders first.
func (d *decoder) decode() {
	root := d.Document()
	if root == nil {
		return
	}
	top := d.fields(root, "", topKeys)
	d.declareRunning(top)
	if top["start"] == nil && !d.Running && root.Kind == yaml.MappingNode {
		d.At(root, "", "the key start is missing, or cleanup if the servers are already running; see docs/your-system/server-config.md")
	}
	for _, key := range []string{"write", "read"} {
		if top[key] == nil && root.Kind == yaml.MappingNode {
			d.At(root, "", "the key %s is missing; see docs/your-system/server-config.md", key)
		}
	}
	d.items(top["ports"], "ports", func(n *yaml.Node, path string) { d.addPort(&d.Ports, n, path) })
	d.items(top["peer-ports"], "peer-ports", func(n *yaml.Node, path string) { d.addPort(&d.PeerPorts, n, path) })
	witnesses := d.declareWitnesses(top["witnesses"])
	d.entries(top["lists"], "lists", nil, d.addList)
	d.server.Files = d.files(top["files"], "files")
	d.items(top["unset"], "unset", d.addUnset)
	d.StartTimeout = d.timeout(top["start-timeout"], "start-timeout")
	d.StopTimeout = d.timeout(top["stop-timeout"], "stop-timeout")
	operations := d.fields(top["operations"], "operations", operationKeys)
	d.decodeCommands(top, operations["start"])
	d.decodeAccess(top)
	d.decodeRequests(top)
	d.decodeOperations(top["operations"], operations)
	d.decodeNamedCommands(top["commands"])
	d.decodeWitnesses(witnesses)
	d.decodeQuorum(top["quorum"])
	sqlConnections := d.Connections
	d.limitConnections(top["sql"])
	d.decodeRunning(top, sqlConnections)
}

// timeout returns a time limit, or 0 if n is nil.
func (d *decoder) timeout(n *yaml.Node, path string) time.Duration {
	text := d.scalar(n, path)
	if text == "" {
		return 0
	}
	limit, err := workload.ParseDuration(text)
	if err != nil || limit < time.Second || limit > time.Hour {
		d.At(n, path, "%q is not a time from 1s to 1h, such as 90s or 5m", strictyaml.Clip(text))
	}
	return limit
}

var validName = regexp.MustCompile(`^[a-z]\w*$`)

// isFree reports whether a new port or list can have a name. Otherwise it records an error.
func (d *decoder) isFree(name string, n *yaml.Node, path string) bool {
	_, isTaken := d.placeholders(d.layout, 1)[name]
	switch {
	case !validName.MatchString(name):
		d.At(n, path, "%q is not a name such as admin or raft_2", strictyaml.Clip(name))
	case isTaken || name == "first" || slices.Contains(operandNames, name):
		d.At(n, path, "{%s} already has a meaning; choose another name", name)
	default:
		return true
	}
	return false
}

// maxPorts limits the ports of each kind, because all clusters on a machine share one range.
const maxPorts = 8

func (d *decoder) addPort(ports *[]string, n *yaml.Node, path string) {
	name := d.scalar(n, path)
	switch {
	case len(*ports) == maxPorts:
		d.At(n, path, "a node can have at most %d such ports, including %s", maxPorts, (*ports)[0])
	case name != "" && d.isFree(name, n, path):
		*ports = append(*ports, name)
	}
}

func (d *decoder) addList(name string, n *yaml.Node, path string) {
	l := list{each: n, path: path, separator: ","}
	if n.Kind == yaml.MappingNode {
		keys := d.fields(n, path, listKeys)
		l.each, l.path = keys["each"], path+".each"
		if keys["separator"] != nil {
			l.separator = d.scalar(keys["separator"], path+".separator")
		}
		l.others = d.choice(keys["of"], path+".of", "all", "others") == "others"
	}
	if l.each == nil {
		d.At(n, path, "the key each is missing; put a text that begins with { in quotes")
	} else if d.scalar(l.each, l.path) != "" && d.isFree(name, n, path) {
		d.lists[name] = l
	}
}

// choice returns a value that must be one of the given words, or "" if n is nil.
func (d *decoder) choice(n *yaml.Node, path string, words ...string) string {
	word := d.scalar(n, path)
	if word != "" && !slices.Contains(words, word) {
		d.At(n, path, "%q is not one of %s", strictyaml.Clip(word), strings.Join(words, ", "))
	}
	return word
}

// files returns the contents of configuration files by their names. n is nil if the key is missing.
func (d *decoder) files(n *yaml.Node, path string) map[string]string {
	files := map[string]string{}
	d.entries(n, path, nil, func(name string, n *yaml.Node, path string) {
		if !filepath.IsLocal(name) || name != filepath.Base(name) || name == "." {
			d.At(n, path, "the file is written to {dir}, so give only a name, such as server.conf")
		}
		files[name] = d.fixed(n, path, protocol.Verbatim)
	})
	return files
}

var variablePattern = regexp.MustCompile(`^[\w*]+$`)

func (d *decoder) addUnset(n *yaml.Node, path string) {
	pattern := d.scalar(n, path)
	if pattern != "" && !variablePattern.MatchString(pattern) {
		d.At(n, path, "%q is not the name of a variable, or a pattern such as ETCD_*_DIR; put several in a list",
			strictyaml.Clip(pattern))
	}
	d.unset = append(d.unset, pattern)
}

// shellCommands reads the commands that start a node. n is nil if the key is missing.
func (d *decoder) shellCommands(n *yaml.Node, path string) (all []string) {
	d.items(n, path, func(n *yaml.Node, path string) {
		all = append(all, strings.TrimSpace(d.fixed(n, path, inShell)))
	})
	return all
}

// decodeCommands chooses the commands of the node. ofAdded is the value of operations.start, or nil.
func (d *decoder) decodeCommands(top map[string]*yaml.Node, ofAdded *yaml.Node) {
	s := &d.server
	s.Start, s.Restart = d.shellCommands(top["start"], "start"), d.shellCommands(top["restart"], "restart")
	join, added := d.shellCommands(top["join"], "join"), d.shellCommands(ofAdded, "operations.start")
	d.JoinsInTurn = join != nil
	if join != nil && s.ID > 1 {
		s.Start = join
	}
	if added != nil && d.layout.Adds {
		s.Start = added
	}
	if s.Restart == nil {
		s.Restart = s.Start
	}
}

// requests reads one request without operands, or a list of them. n is nil if the key is missing.
func (d *decoder) requests(n *yaml.Node, section, path string) (all []*request) {
	d.items(n, path, func(n *yaml.Node, path string) { all = append(all, d.request(n, section, path, nil)) })
	return all
}

func (d *decoder) decodeRequests(top map[string]*yaml.Node) {
	several := func(section string) []*request { return d.requests(top[section], section, section) }
	one := func(section string, operands int) *request {
		if top[section] == nil {
			return nil
		}
		return d.request(top[section], section, section, operandNames[:operands])
	}
	s := &d.server
	s.setup, s.joined, s.status = several("setup"), several("joined"), several("status")
	s.read, s.write, s.cas = one("read", 1), one("write", 2), one("cas", 3)
	if n := top[staleRead]; n != nil {
		s.staleRead = d.request(n, "read", staleRead, operandNames[:1])
	}
	s.refused = d.selectors(top["refused"], "refused")
	d.HasCAS, d.ChecksMembers = s.cas != nil, s.joined != nil
	d.HasStatus = s.status != nil
	if slices.ContainsFunc(s.joined, func(r *request) bool { return r.finds["voters"] != nil }) {
		d.Quorum = QuorumMajority
	}
	for _, r := range s.status {
		d.FindsLeader = d.FindsLeader || r.findsLeader()
		d.FindsApplied = d.FindsApplied || r.finds["applied"] != nil
		d.PollsCommand = d.PollsCommand || r.isCommand()
	}
}

// request reads a request, which must use all the given operands except the ID of a member and the key of a cleanup.
func (d *decoder) request(n *yaml.Node, section, path string, operands []string) *request {
	names := requestKeysOf(section)
	keys := d.fields(n, path, names)
	r := &request{origin: fmt.Sprintf("%s:%d:%d: %s", d.Path, n.Line, n.Column, path), finds: map[string]selectors{}}
	d.allRequests = append(d.allRequests, r)
	allowed := protocols
	if slices.Contains(names, shell.Key) {
		allowed = append(slices.Clip(protocols), shell)
	}
	given := lists.Filter(allowed, func(p *protocol.Protocol) bool { return keys[p.Key] != nil })
	if len(given) != 1 {
		if n.Kind == yaml.MappingNode {
			d.At(n, path, "needs exactly one of the keys %s", strings.Join(lists.Map(allowed, keyOf), ", "))
		}
		return r
	}
	r.protocol = given[0]
	r.section = section
	d.decodeMessage(r, keys, path, operands)
	for _, name := range operands {
		if name != memberID && section != "cleanup" && !r.uses(name) {
			d.At(n, path, "the request does not contain {%s}", name)
		}
	}
	for _, key := range append([]string{"ok"}, furtherKeys[section]...) {
		if !slices.Contains(textKeys, key) {
			r.finds[key] = d.selectors(keys[key], path+"."+key)
		}
	}
	r.base64 = d.choice(keys["decode"], path+".decode", "base64") != ""
	if section == "status" && (keys["leader"] == nil) != (keys["id"] == nil) {
		d.At(n, path, "leader and id need each other, because a node leads if the two are equal; or use leads")
	}
	if section == "cas" && keys["mismatch"] == nil && !r.isSQL() {
		d.At(n, path, "the key mismatch is missing; it recognizes the reply if the key has another value")
	}
	return r
}

// findsLeader reports whether the reply to a request of the section status shows if the node leads.
func (r *request) findsLeader() bool { return r.finds["leads"] != nil || r.finds["leader"] != nil }

// uses reports whether the request contains an operand.
func (r *request) uses(operand string) bool { return slices.Contains(r.operands, operand) }

// decodeMessage reads what a request sends, and where.
func (d *decoder) decodeMessage(r *request, keys map[string]*yaml.Node, path string, operands []string) {
	p := r.protocol
	r.secrets = d.hidden
	applies := map[string]bool{"port": !r.isCommand(), "user": p.HasLogin, "password": p.HasLogin, "database": p.IsSQL}
	values := map[string]protocol.Value{}
	for _, key := range keysOf(p) {
		applies[key] = true
		if keys[key] != nil {
			values[key] = requestValue{d, r, keys[key], path + "." + key, operands}
		}
	}
	for _, key := range slices.Concat(protocolKeys(), loginKeys, []string{"port"}) {
		if keys[key] != nil && !applies[key] {
			d.At(keys[key], path+"."+key, "cannot be combined with %s", p.Key)
		}
	}
	if r.isCommand() {
		r.message = d.compileCommand(values[shell.Key])
		return
	}
	variablesBefore := d.variablesUsed
	port := d.choice(keys["port"], path+".port", d.AllPorts()...)
	source := protocol.Source{Values: values, Reads: r.section == "read", NeedsMatch: r.section == "cas" && keys["mismatch"] == nil}
	if p.IsSQL {
		port = cmp.Or(port, d.sqlPort)
		d.applySQLSection(r, &source)
	}
	r.port = cmp.Or(port, clientPort)
	r.pool = d.server.poolFor(r, d.layout.Listen(d.server.ID, r.port), d.loginOf(r, keys, path))
	source.Address, source.Login = r.pool.address, &r.pool.login
	d.authorize(r, &source)
	r.message = p.Compile(source)
	d.noteExposure(r, d.variablesUsed > variablesBefore)
}

// compileCommand reads a shell command.
func (d *decoder) compileCommand(v protocol.Value) *shellCommand {
	env, _ := d.Environment()
	return &shellCommand{text: v.Expand(v.Text(), inShell), dir: d.Dir(), env: env}
}

func (d *decoder) selectors(n *yaml.Node, path string) (all selectors) {
	d.items(n, path, func(n *yaml.Node, path string) {
		escape := inPattern
		if strings.HasPrefix(n.Value, "$") {
			escape = protocol.Verbatim
		}
		s, err := parseSelector(d.fixed(n, path, escape))
		if err != nil {
			d.At(n, path, "%v", d.hidden.Error(err))
		}
		s.origin = fmt.Sprintf("%s:%d", d.Path, n.Line)
		all = append(all, s)
	})
	return all
}
