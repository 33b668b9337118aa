package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/consbench/consbench/"

// layers reads the table in bench/doc.go. It maps each entry to its layer, counted from the bottom.
func layers(t *testing.T) map[string]int {
	text, err := os.ReadFile("../../bench/doc.go")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "// # Packages\n")
	all, layer := map[string]int{}, 0
	for line := range strings.Lines(table) {
		if row, ok := strings.CutPrefix(line, "//\t"); ok {
			all[strings.Fields(row)[0]] = layer
		} else {
			layer++
		}
	}
	return all
}

// narrowImports lists the entries that may import only some of the lower layers. The cores
// depend on the contract alone, and reports do not depend on the code that runs benchmarks.
var narrowImports = map[string][]string{
	"raft":   {"smr"},
	"paxos":  {"smr"},
	"netsim": {"smr", "support"},
	"report": {
		"capability", "config", "cost", "fault", "internal/harm", "loadtrace", "measure", "result", "smr", "support",
		"synctime", "topology", "workload",
	},
}

// dependOnSource makes Go's test cache track the source of all packages. A test that runs the go command must call
// it, because the cache knows only the files that the test's own process has used.
func dependOnSource(t *testing.T) {
	t.Helper()
	const format = `{{.Dir}}/..{{"\n"}}{{.Dir}}{{range .GoFiles}}{{"\n"}}{{$.Dir}}/{{.}}{{end}}` +
		`{{range .IgnoredGoFiles}}{{"\n"}}{{$.Dir}}/{{.}}{{end}}{{"\n"}}{{.Module.GoMod}}`
	out, err := exec.Command("go", "list", "-f", format, module+"...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	// The modification time of a directory shows a new file or package in it.
	for line := range strings.Lines(string(out)) {
		if _, err := os.Stat(strings.TrimSpace(line)); err != nil {
			t.Fatal(err)
		}
	}
}

// TestLayers checks the imports of all packages against the table in bench/doc.go.
func TestLayers(t *testing.T) {
	dependOnSource(t)
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}}{{range .Imports}} {{.}}{{end}}`, module+"...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	table := layers(t)
	entryOf := func(importPath string) string {
		for dir := strings.TrimPrefix(strings.TrimPrefix(importPath, module), "bench/"); dir != "."; dir = path.Dir(dir) {
			if _, ok := table[dir]; ok {
				return dir
			}
		}
		t.Fatalf("%s is not in the table of bench/doc.go", importPath)
		return ""
	}
	used := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		own := entryOf(words[0])
		used[own] = true
		for _, imported := range words[1:] {
			if !strings.HasPrefix(imported, module) || entryOf(imported) == own {
				continue
			}
			if table[entryOf(imported)] >= table[own] {
				t.Errorf("%s imports %s, which is not in a lower layer of bench/doc.go", words[0], imported)
			}
			if allowed, ok := narrowImports[own]; ok && !slices.Contains(allowed, entryOf(imported)) {
				t.Errorf("%s imports %s, but may import only %v", words[0], imported, allowed)
			}
		}
	}
	for entry := range table {
		if !used[entry] {
			t.Errorf("%s is in the table of bench/doc.go, but has no package", entry)
		}
		// An entry for all of internal, or for a part of one folder, would let two folders import each other.
		isInternal := entry == "internal" || strings.HasPrefix(entry, "internal/")
		if isInternal && strings.Count(entry, "/") != 1 {
			t.Errorf("%s is in the table of bench/doc.go, but the entries of internal must be its folders", entry)
		}
	}
}

// pureImports are the packages of the standard library that a core may use. From context, only the
// type Context is allowed, which the interface for external clusters needs. Package embed reads
// files only at compile time.
var pureImports = []string{
	"bytes", "cmp", "context", "embed", "encoding/binary", "errors", "fmt", "hash/crc32", "iter", "math", "math/bits", "math/rand/v2", "slices", "sort", "strconv", "strings", "time",
}

// TestCoresArePure checks that the cores and the contract start no goroutine, take no lock, do no
// I/O, read no clock and use only seeded randomness. It covers every package under raft and paxos.
func TestCoresArePure(t *testing.T) {
	dependOnSource(t)
	list := exec.Command("go", "list", "-f", `{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`,
		"./raft/...", "./paxos/...", "./bench/smr", "./bench/smr/flow", "./bench/smr/probe", "./bench/smr/readindex", "./bench/smr/timer", "./bench/smr/window", "./bench/smr/fifo", "./bench/smr/minheap")
	list.Dir = "../.."
	out, err := list.Output()
	if err != nil || !strings.Contains(filepath.ToSlash(string(out)), "paxos/internal/") {
		t.Fatalf("go list did not find the cores: %v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		name := strings.TrimSpace(line)
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		inspect(t, name, file)
	}
}

func inspect(t *testing.T, name string, file *ast.File) {
	for _, i := range file.Imports {
		path, _ := strconv.Unquote(i.Path.Value)
		if !strings.HasPrefix(path, module) && !slices.Contains(pureImports, path) {
			t.Errorf("%s imports %s", name, path)
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			t.Errorf("%s starts a goroutine", name)
		case *ast.ChanType, *ast.SelectStmt:
			t.Errorf("%s uses channels", name)
		case *ast.SelectorExpr:
			x, ok := n.X.(*ast.Ident)
			if !ok {
				break
			}
			pure := map[string][]string{
				"time":    {"Duration", "Nanosecond", "Microsecond", "Millisecond", "Second", "Minute", "Hour"},
				"rand":    {"New", "NewPCG", "PCG", "Rand", "Source"},
				"context": {"Context"},
			}
			if allowed, checked := pure[x.Name]; checked && x.Obj == nil && !slices.Contains(allowed, n.Sel.Name) {
				t.Errorf("%s uses %s.%s", name, x.Name, n.Sel.Name)
			}
			if x.Name == "fmt" && x.Obj == nil && strings.HasPrefix(n.Sel.Name, "Print") {
				t.Errorf("%s prints", name)
			}
		}
		return true
	})
}

// TestPagesHaveNoNetworks checks that the WebAssembly build, which only simulates, omits TCP, TLS and the SQL drivers.
// They would be a fifth of its size.
func TestPagesHaveNoNetworks(t *testing.T) {
	dependOnSource(t)
	c := exec.Command("go", "list", "-deps", ".")
	c.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	out, err := c.Output()
	if err != nil {
		t.Fatal(err)
	}
	deps := strings.Fields(string(out))
	for _, heavy := range []string{
		"crypto/tls", module + "netsim/tcp", "github.com/jackc/pgx/v5/pgconn", "github.com/go-sql-driver/mysql",
		module + "bench/report/finding",
	} {
		if slices.Contains(deps, heavy) {
			t.Errorf("the WebAssembly build imports %s", heavy)
		}
	}
	if !slices.Contains(deps, module+"bench/cluster") {
		t.Errorf("the WebAssembly build does not import bench/cluster: %q", deps)
	}
}
