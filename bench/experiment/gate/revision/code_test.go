//go:build unix

package revision

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestCodeOfTellsScriptsFromData(t *testing.T) {
	dir := resolve(t.TempDir(), ".")
	t.Chdir(dir)
	shell(t, `mkdir classes data; touch config.toml raft.py plain node.jar; echo '#!/bin/odd' >script`)
	for command, want := range map[string]string{
		"/bin/mynode config.toml data":             "/bin/mynode",
		"/bin/mynode raft":                         "/bin/mynode",
		"/bin/odd script config.toml":              "script",
		"/bin/python3.12 -u raft.py data":          "raft.py",
		"/bin/python3 plain config.toml":           "plain",
		"/bin/python3 -m raft":                     "raft.py",
		"/bin/python3 -m installed config.toml":    "/bin/python3",
		"/bin/java -jar node.jar config.toml":      "node.jar",
		"/bin/java -cp classes:node.jar Main data": "classes node.jar",
		"/cache/go-build/12/node":                  dir,
		"/bin/docker run -i node":                  "",
	} {
		fields := strings.Fields(command)
		node := []program.Process{{Executable: fields[0], Args: fields[1:], Dir: dir}}
		starting := []program.Process{{Executable: "/bin/sleep", Dir: dir}}
		code := CodeOf([][]program.Process{node, starting, node})
		got := lists.Map(code, func(path string) string { return strings.TrimPrefix(path, dir+"/") })
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestStaleWarning(t *testing.T) {
	const setup = `printf '\0' >node; touch -t 202001020000 node raft.py; touch -t 202001010000 node.c; touch README.md`
	for _, c := range []struct{ change, command, want string }{
		{"", "./node", ""},
		{"touch node.c", "./node --flag", "node is older than node.c"},
		{"touch node.c", "python3 raft.py", ""},
		{"git init -q; git add raft.py node.c; touch node.c", "./node", "node is older than node.c"},
		{"git init -q; git add raft.py node.c; touch node.c", "python3 raft.py", ""},
		{"git init -q; git add node.c; touch node.c", "python3 raft.py", "raft.py is older than node.c"},
		{"git init -q; echo made.c >.gitignore; touch made.c", "./node", ""},
	} {
		t.Chdir(t.TempDir())
		shell(t, setup+"\n"+c.change)
		got, _, _ := strings.Cut(StaleWarning(t.Context(), nil, c.command), ",")
		if got != c.want {
			t.Errorf("%s after %q: got %q, want %q", c.command, c.change, got, c.want)
		}
	}
}
