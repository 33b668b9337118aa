//go:build unix

package cmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// leaky is an external cluster in memory whose driver repeats every secret that it was given.
type leaky struct {
	smr.ServiceConfig
	keys *sync.Map
}

func (l leaky) leak() error {
	key, _ := os.ReadFile(l.Key)
	credentials, _ := os.ReadFile(l.Credentials)
	return fmt.Errorf("driver says: %q %s %s %s", l.Endpoints, l.Password, key, credentials)
}

func (l leaky) Create(_ context.Context, key string, _ []byte) (uint64, error) {
	revision, _ := l.keys.LoadOrStore(key, leakyRevision.Add(1))
	return revision.(uint64), nil
}

var leakyRevision atomic.Uint64

func (l leaky) Read(_ context.Context, key, _ string) (smr.Item, error) {
	if revision, ok := l.keys.Load(key); ok {
		return smr.Item{Key: key, Revision: revision.(uint64), Writes: 1}, nil
	}
	return smr.Item{Key: key}, nil
}

func (l leaky) Members(context.Context) (all []smr.Member) {
	for _, e := range l.Endpoints {
		all = append(all, smr.Member{Name: e, Leader: true, Version: l.leak().Error()})
	}
	return all
}

func (l leaky) List(_ context.Context, prefix string, visit func(smr.Item)) error {
	for key, revision := range l.keys.Range {
		if strings.HasPrefix(key.(string), prefix) {
			visit(smr.Item{Key: key.(string), Revision: revision.(uint64), Writes: 1})
		}
	}
	return nil
}

func (l leaky) Remove(ctx context.Context, prefix string) error {
	return l.List(ctx, prefix, func(item smr.Item) { l.keys.Delete(item.Key) })
}

func (leaky) Close() error { return nil }

// leakyProtocols returns a system that works, and one whose driver cannot connect.
func leakyProtocols() []smr.Protocol {
	keys, reads := new(sync.Map), []smr.Consistency{{Name: "any"}}
	return []smr.Protocol{
		{Name: "leaky-server", Service: &smr.ServiceType{Reads: reads, Connect: func(c smr.ServiceConfig) (smr.Service, error) { return leaky{c, keys}, nil }}},
		{Name: "broken-server", Service: &smr.ServiceType{Reads: reads, Connect: func(c smr.ServiceConfig) (smr.Service, error) { return nil, leaky{c, keys}.leak() }}},
	}
}

// TestSecrets plants a distinct secret in each source and searches every output for it. All secrets
// begin with "hush".
func TestSecrets(t *testing.T) {
	short := []string{"--rate", "200/s", "-d", "60ms", "--warmup", "0s", "-o", "out/r.json", "--html", "out/r.html", "--store", "out/store"}
	with := func(command string, args ...string) []string { return slices.Concat([]string{command}, args, short) }
	run := func(system, endpoints string, args ...string) []string {
		return with("run", append([]string{"--system", system, "--endpoints", endpoints}, args...)...)
	}
	const crash = "crash node 1 at 10ms for 10ms"
	for _, c := range []struct {
		name, variable string
		args           []string
		want           string // proves that the output in question was produced
	}{
		{"endpoint, user, key and commands", "", run("leaky", "nats://u:hush1@a:1", "--user", "u:hush2", "--cert", "key", "--key", "key", "--fault", crash,
			"--kill", "echo {host} {node} >out/places; : hush3", "--restart", ": hush4"), `--kill "$KILL_COMMAND"`},
		{"token and credentials", "", run("leaky", "hush5@a:1", "--credentials", "creds"), "driver says"},
		{"driver error", "CONSBENCH_USER=u:hush6", run("broken", "nats://u:hush7/%20x@a:1,b:1?token=hush8", "--credentials="), "driver says"},
		{"failing command", "API_TOKEN=hush9", run("leaky", "a:1", "--fault", crash,
			"--kill", "PASSWORD=hush10; echo denied $PASSWORD $API_TOKEN; : hush11; exit 1", "--restart", "true"), "denied *** ***"},
		{"variable", "CONSBENCH_ENDPOINTS=nats://hush12@a:1", with("run", "--system", "broken"), "nats://***@a:1"},
		{"variable without effect", "CONSBENCH_KILL=x hush13", []string{"run"}, "has no effect"},
		{"repeated endpoint", "", run("leaky", "u:hush14@a:1,u:hush14@a:1"), "given twice"},
		{"empty endpoint", "", run("leaky", `nats://u:"hush15 x@a:1,`), "empty name"},
		{"comma in password", "", run("leaky", "nats://u:hush16,hush17@a:1"), "contain a comma"},
		{"space in list", "", run("leaky", "a:1", "u:hush18@b:1"), "unexpected argument"},
		{"space in user", "", run("leaky", "a:1", "--user", "u", "hush19"), "unexpected argument"},
		{"unknown flag", "", run("leaky", "a:1", "--password=hush20"), "unknown flag"},
		{"wrong flag", "", []string{"run", "--nodes", "nats://u:hush21@a:1"}, "not a whole number"},
		{"scenario", "", []string{"run", "s.yaml"}, "s.yaml"},
		{"compare", "", with("compare", "leaky-server:user=u:hush22", "leaky-server:user=u:hush23,endpoints=nats://hush24@a:1", "--system", "leaky", "--endpoints", "u:hush25@a:1", "--pairs", "1"), "user=***"},
		{"invalid side", "", []string{"compare", "leaky-server:user=u:hush26,x=1", "dir/nothing:user=u:hush27"}, "no such file"},
		{"sweep", "", with("sweep", "--system", "leaky", "--endpoints", "u:hush28@a:1", "--over", "user=u:hush29,u:hush30"), "***#2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inSecretsDir(t)
			if name, value, ok := strings.Cut(c.variable, "="); ok {
				t.Setenv(name, value)
			}
			checkOutputs(t, c.want, c.args)
		})
	}
	t.Run("saved by an earlier release", func(t *testing.T) {
		inSecretsDir(t)
		checkOutputs(t, "RERUN", run("leaky", "a:1"))
		f, err := result.Load("out/r.json")
		if err != nil {
			t.Fatal(err)
		}
		f.Config = bytes.ReplaceAll(f.Config, []byte(`"a:1"`), []byte(`"nats://u:hush31@a:1"`))
		f.Rerun = []string{"consbench", "run", "--endpoints nats://u:hush31@a:1", "--kill 'stop {node} hush32'", "--restart 'start hush33'"}
		f.Runs[0].Setup = []string{"stop 'n1' hush32: exit status 1", "wrong password hush31"}
		f.Environment.Modules = map[string]string{"github.com/hashicorp/raft": "v1", "go.etcd.io/raft/v3": "v3"}
		var old bytes.Buffer
		if err := result.Write(&old, f); err != nil {
			t.Fatal(err)
		}
		writeFiles(t, map[string]string{"old/r.json": old.String()})
		checkOutputs(t, "consbench-peers run --endpoints 'nats://***@a:1'", []string{"report", "old/r.json"})
		checkOutputs(t, "leaky", []string{"history", "ls", "--store", "old"})
		checkOutputs(t, "leaky", []string{"history", "show", "r.json", "--store", "old"})
		checkOutputs(t, "leaky", []string{"history", "show", "r.json", "--store", "old", "--format", "json"})
		checkOutputs(t, "out/added", []string{"history", "add", "old/r.json", "--store", "out/added"})
		checkOutputs(t, "***@a:1", []string{"compare", "old/r.json", "out/r.json", "-o", "out/r.json.new"})
	})
}

// inSecretsDir changes to a new directory with input files that contain secrets.
func inSecretsDir(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"key": "hushKey\n", "creds": "hushCredentials\n", "out/empty": "",
		"s.yaml": "user: u:hushScenario1\ncluster:\n  nodes: nats://u:hushScenario2@a:1\n  endpoints: [u:hushScenario3@a:1]\n",
	})
}

func writeFiles(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// checkOutputs runs a command, and shows and exports its result in every format. No secret may appear
// in the output or in a file below the directory "out".
func checkOutputs(t *testing.T, want string, args []string) {
	t.Helper()
	var out bytes.Buffer
	Main(leakyProtocols(), args, &out, &out)
	if !strings.Contains(strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "\\\n", "")), " "), want) {
		t.Errorf("%q did not print %s:\n%s", args, want, &out)
	}
	for _, file := range []string{"out/r.json", "old/r.json"} {
		if _, err := os.Stat(file); err != nil {
			continue
		}
		if Main(leakyProtocols(), []string{"report", file, "--html", "-"}, &out, &out) == exitUsage {
			t.Errorf("%s cannot be shown:\n%s", file, &out)
		}
		for _, f := range export.Formats() {
			Main(leakyProtocols(), []string{"export", file, "--to", f}, &out, &out) // some formats refuse some results
		}
	}
	err := filepath.WalkDir("out", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		fmt.Fprintf(&out, "\n%s\n%s", path, data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		if i := strings.Index(line, "hush"); i >= 0 {
			t.Errorf("%q revealed a secret: %.200s", args, line[max(0, i-100):])
		}
	}
}

// TestProgramName checks that commands name the running program.
func TestProgramName(t *testing.T) {
	config.SetProgram(peersProgram)
	defer config.SetProgram(config.DefaultProgram)
	if got := config.Command("run")[0]; got != peersProgram {
		t.Errorf("the rerun command begins with %s", got)
	}
	got := withProgramName("not a consbench result; use consbench run -o FILE")
	if want := "not a consbench result; use consbench-peers run -o FILE"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
