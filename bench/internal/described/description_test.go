package described

import (
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
)

const examplesDir = "../../../examples/servers"

// minimal is the shortest valid description. Its requests begin on the lines 2 and 3.
const minimal = `start: s
write: {http: "PUT /{key}", body: "{value}"}
read: {http: "GET /{key}"}
`

// testLayout gives port P of node N the address 127.0.0.1:L0N, where L is the length of P. The proxy's is 9L0N.
func testLayout(dir string) *Layout {
	return &Layout{
		Dirs:    append([]string{"/1", dir, "/3"}, slices.Repeat([]string{"/w"}, maxWitnesses)...),
		Members: []smr.NodeID{1, 2, 3}, First: 1,
		Listen:      func(id smr.NodeID, port string) string { return fmt.Sprintf("127.0.0.1:%d0%d", len(port), uint64(id)) },
		Advertised:  func(id smr.NodeID, port string) string { return fmt.Sprintf("127.0.0.1:9%d0%d", len(port), uint64(id)) },
		ElectionMin: time.Second, ElectionMax: 2 * time.Second, Heartbeat: 100 * time.Millisecond,
	}
}

func mustServer(t testing.TB, text string, l *Layout, id smr.NodeID) (*Description, *Server) {
	t.Helper()
	d, err := parse("s.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	s, err := d.Server(l, id)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Disconnect)
	return d, s
}

func TestWitnessHasItsOwnCommands(t *testing.T) {
	const text = minimal + `
lists: {all: "{name}"}
restart: r {arbiter.name} {arbiter.peer.advertised} {voters} {nodes} {all}
files: {shared: "{name}", own: data}
witnesses:
  proxy: {start: p, votes: false}
  arbiter: {start: "a {name} {peer} {first.name}", files: {own: arbiter}}
`
	_, node := mustServer(t, text, testLayout("/2"), 2)
	if want := []string{"r n5 127.0.0.1:9405 4 3 n1,n2,n3"}; node.Witness != nil || !slices.Equal(node.Restart, want) {
		t.Errorf("n2 restarts with %q, want %q", node.Restart, want)
	}
	_, arbiter := mustServer(t, text, testLayout("/2"), 5)
	if want := []string{"a n5 127.0.0.1:405 n1"}; !slices.Equal(arbiter.Start, want) || !slices.Equal(arbiter.Restart, want) {
		t.Errorf("n5 has the commands %q and %q, want %q", arbiter.Start, arbiter.Restart, want)
	}
	if want := map[string]string{"shared": "n5", "own": "arbiter"}; !maps.Equal(arbiter.Files, want) {
		t.Errorf("n5 has the files %q, want %q", arbiter.Files, want)
	}
	mustServer(t, minimal+`lists: {voters: "{id}"}`, testLayout("/2"), 1) // Only witnesses reserve this name.
}

func TestAliasHasThePlaceholdersOfItsOwnNode(t *testing.T) {
	const text = minimal + `
witnesses:
  s1: &sentinel {start: &command "sentinel {name}"}
  s2: *sentinel
restart: *command
`
	for _, id := range []smr.NodeID{1, 4, 5} {
		_, s := mustServer(t, text, testLayout("/2"), id)
		if want := []string{"sentinel " + id.String()}; !slices.Equal(s.Restart, want) {
			t.Errorf("%v restarts with %q, want %q", id, s.Restart, want)
		}
	}
}

func TestMistakes(t *testing.T) {
	replace := func(old, with string) string { return strings.Replace(minimal, old, with, 1) }
	for _, c := range []struct{ text, want string }{
		{"", "s.yaml:1:1: the server config is empty"},
		{"start: s\nread: {http: 'GET /{key}'}", "s.yaml:1:1: the key write is missing"},
		{minimal + "stauts: {}", `s.yaml:4:1: stauts: unknown key; did you mean "status"?`},
		{minimal + "start: t", "s.yaml:4:1: start: duplicate key"},
		{minimal + "witnesses: {start: w}", "witnesses.start: give the witness a name first"},
		{minimal + "witnesses: {w: {votes: true}}", "witnesses.w: the key start is missing"},
		{minimal + "witnesses: {w: {start: w, starts: early}}", `"early" is not one of first, last`},
		{minimal + "witnesses: {w: {start: '{v.peer}'}}", "witnesses.w.start: {v.peer}: unknown placeholder"},
		{minimal + "witnesses: {peer: {start: w}}", "{peer} already has a meaning"},
		{minimal + "commands: {Fail over: x}", "is not a name in lower case"},
		{minimal + "commands: {failover: {command: x}}", "commands.failover: expected one shell command"},
		{minimal + "join: s --to {frist.peer}", `s.yaml:4:14: join: {frist.peer}: unknown placeholder; did you mean "first.peer"?`},
		{minimal + "join: awk '{print}'", "for the text itself, write {{print}}"},
		{minimal + "join: s {client.advertised}", "unknown placeholder"},
		{minimal + "join: s {key}", "s.yaml:4:9: join: {key}: it has no value here"},
		{minimal + "start-timeout: 90", `s.yaml:4:16: start-timeout: "90" is not a time from 1s to 1h`},
		{minimal + "stop-timeout: 2h", "is not a time from 1s to 1h"},
		{minimal + "join: []", "the list is empty"},
		{minimal + "join:", "join: has no value"},
		{minimal + "ports: [peer]", "{peer} already has a meaning"},
		{minimal + "ports: [Admin]", "is not a name such as"},
		{minimal + "ports: [a, b, c, d, e, f, g, h]", "at most 8"},
		{minimal + "files: {../x: y}", "give only a name"},
		{minimal + "lists: {all: {of: all}}", "the key each is missing"},
		{minimal + "lists: {all: {each: x, of: some}}", `"some" is not one of all, others`},
		{minimal + "lists: {all: '{all}'}\njoin: s {all}", "s.yaml:4:15: lists.all: {all}: unknown placeholder"},
		{minimal + "lists: {all: x}\njoin: s {all:json}", "a list has no encoding"},
		{minimal + "refused: '('", "s.yaml:4:10: refused: error parsing regexp"},
		{minimal + "refused: '$.items[*].x'", `s.yaml:4:10: refused: a JSON path cannot have the step "[*]"`},
		{minimal + "refused: '$[-1]'", `the step "[-1]"`},
		{minimal + "refused: $['a']", `the step "['a']"`},
		{minimal + "refused: '$.*.a'", `the step "*"`},
		{minimal + "status: {http: GET /, leader: $.a}", "leader and id need each other"},
		{minimal + "status: {command: x, port: peer}", "status.port: cannot be combined with command"},
		{minimal + "cas: {redis: 'CAS {key} {expected} {value}'}", "the key mismatch is missing"},
		{minimal + "operations: {remove: {command: x}}", "s.yaml:4:13: operations: the key members is missing"},
		{minimal + "operations: {transfer: {command: 'x {target.member_id}'}}", "the key members is missing"},
		{minimal + "operations: {members: {command: x, each: a}}", "needs the keys each and is"},
		{minimal + "operations: {members: {command: x, each: a, is: b}, remove: {command: 'x {target.member_id}'}}", "the key id is missing"},
		{minimal + "operations: {add: {command: 'x {target.member_id}'}}", "has a value only in the requests promote"},
		{minimal + "operations: {transfer: {comand: x}}", `did you mean "command"?`},
		{minimal + "join: s {target.name}", "unknown placeholder"},
		{replace(`"{value}"`, "{value}"), "put a value that begins with { or [ in quotes"},
		{replace("{value}", "x"), "s.yaml:2:8: write: the request does not contain {value}"},
		{replace("{value}", "{value} {value:hex}"), "the encodings are base64 and json"},
		{replace("GET /", "GET http://127.0.0.1:80/"), "consbench chooses the host and the port"},
		{replace(`http: "GET /{key}"`, `command: "get {key}"`), "needs exactly one of the keys http, redis"},
		{replace(`http: "GET /{key}"`, `redis: "GET '{key}'"`), "use a list of arguments"},
		{replace(`"GET /{key}"`, `"GET /{key}", port: admin`), `"admin" is not one of client, peer`},
		{replace(`"GET /{key}"`, `"GET /{key}", headers: {"a b": c}`), "is not the name of a header"},
		{replace(`"GET /{key}"`, `"GET /{key}", headers: {a: "b\r\nc: d"}`), "read.headers.a: contains a line break"},
		{replace("GET /{key}", "GET /%zz/{key}"), `read.http: cannot be sent: invalid URL escape "%zz"`},
		{minimal + "join: &j s {frist.peer}", "s.yaml:4:12: join: {frist.peer}: unknown placeholder"},
		{minimal + "joined: &j {http: GET /}\nstatus: {<<: *j, http: GET /}", "s.yaml:5:10: status: <<: merge keys are not supported"},
		{minimal + "join: &j [*j]", "s.yaml:4:11: *j: an alias cannot be a part of the value that it names"},
		{minimal + "join: [&a " + strings.Repeat("x", 5000) + ", &b [" + strings.Repeat("*a, ", 9) + "], [" + strings.Repeat("*b, ", 9) + "]]",
			"*b: with its aliases written out, the file is larger than 256KiB"},
	} {
		if _, err := parse("s.yaml", []byte(c.text)); err == nil || strings.Count(err.Error(), c.want) != 1 {
			t.Errorf("%s\ngot the error %v, want %q once", c.text, err, c.want)
		}
	}
}

func TestPlaceholders(t *testing.T) {
	const head = `
peer-ports: [gossip]
ports: [admin]
lists:
  all: "{name}={peer.advertised}"
  seeds: {each: "--seed {gossip.port}", of: others, separator: " "}
files: {a.conf: "{dir:json} {name:base64} {host} {nodes} {majority} {followers}"}
restart: [a, b]
join: s {id} {client} {admin.port} {first.peer} {all} {seeds} {election_ms}-{election_max_ms}/{heartbeat_ms} ${x} {{id}} {"a":{id}}
`
	d, s := mustServer(t, head+minimal, testLayout(`/a"b`), 2)
	const want = "s 2 127.0.0.1:602 502 127.0.0.1:401 n1=127.0.0.1:9401,n2=127.0.0.1:9402,n3=127.0.0.1:9403 " +
		`--seed 601 --seed 603 1000-2000/100 ${x} {id} {"a":2}`
	if !slices.Equal(s.Start, []string{want}) || !slices.Equal(s.Restart, []string{"a", "b"}) {
		t.Errorf("n2 starts with %q and restarts with %q, want %q", s.Start, s.Restart, want)
	}
	if got := s.Files["a.conf"]; got != `"/a\"b" bjI= 127.0.0.1 3 2 2` {
		t.Errorf("the file has %s", got)
	}
	if !d.Advertises || !d.UsesTimers || !d.JoinsInTurn {
		t.Errorf("the description has the properties %+v", d)
	}
	d, s = mustServer(t, minimal, testLayout("/2"), 2)
	if d.Advertises || d.UsesTimers || d.JoinsInTurn || d.FindsLeader || d.HasCAS || s.Restart[0] != "s" {
		t.Errorf("the minimal description has the properties %+v", d)
	}
}

func TestValuesStayText(t *testing.T) {
	if !child.HasJobControl {
		t.Skip("it needs a Unix shell")
	}
	const dir = "/a b'c\"$(d)`e`\\;*"
	const text = `join: |
  printf '%s\n' {dir}/x 'a {dir} b' "a \" {dir} b" \'{dir}
status: {http: "GET /{dir}?{name:base64}", leads: "^{dir}$"}
`
	_, s := mustServer(t, minimal+text, testLayout(dir), 2)
	out, err := exec.Command("/bin/sh", "-c", s.Start[0]).Output()
	if want := fmt.Sprintf("%s/x\na %[1]s b\na \" %[1]s b\n'%[1]s\n", dir); string(out) != want {
		t.Errorf("the shell printed %q (%v), want %q", out, err, want)
	}
	status := s.status[0]
	if got := status.describe(Operands{}); !strings.HasSuffix(got, "/%2Fa%20b%27c%22%24%28d%29%60e%60%5C%3B%2A?bjI%3D ") {
		t.Errorf("the path is %s", got)
	}
	if leads := status.finds["leads"]; !leads.match(&protocol.Reply{Body: []byte(dir)}) {
		t.Errorf("%v does not match the directory", leads[0].pattern)
	}
}

// parse validates the description of servers that consbench starts.
func parse(path string, text []byte) (*Description, error) { return parseWith(path, text, nil) }

// FuzzParse requires that a file is either valid for every node, or has errors with positions.
func FuzzParse(f *testing.F) {
	paths, _ := filepath.Glob(filepath.Join(examplesDir, "*.yaml"))
	if len(paths) == 0 {
		f.Fatal("there are no examples")
	}
	for _, path := range paths {
		d, err := Load(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(d.text)
	}
	f.Add([]byte(minimal + "lists: {a: {each: '{dir}', of: others}}\nsetup: [{command: 'x \"{a}'}, {redis: [a, 1]}]"))
	f.Add([]byte("- start\n- &a [*a]"))
	f.Fuzz(func(t *testing.T, text []byte) {
		d, err := parse("s.yaml", text)
		if err != nil {
			if _, ok := errors.AsType[*strictyaml.Error](err); !ok {
				t.Fatalf("the error has no position: %v", err)
			}
			return
		}
		s, err := d.Server(testLayout("/a b"), 2)
		if err == nil && (len(s.Start) == 0 || s.write.describe(Operands{Key: "1", Value: "2"}) == "") {
			t.Fatalf("a valid description has the commands %q", s.Start)
		}
	})
}
