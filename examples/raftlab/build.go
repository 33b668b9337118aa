// Command raftlab builds a consbench node from a solution of MIT's Raft lab (6.824 or 6.5840, 2021 to 2025).
//
//	go run examples/raftlab/build.go ~/6.5840
//
// It changes no file of the lab. With go build -overlay, it adds package node to the lab's module, and inserts calls
// of that package into the lab's RPC client and persister. It is one file, so that go run finds it from any directory.
package main

import (
	"bytes"
	"embed"
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"
)

//go:embed main.go.tmpl node/*.go
var sources embed.FS

// added is the directory that the overlay adds to the lab's module.
const added = "consbench-adapter"

// A layout names the packages that declare Make, ApplyMsg and Persister.
type layout struct{ Years, Raft, API, Persister string }

var layouts = []layout{
	{Years: "2025", Raft: "raft1", API: "raftapi", Persister: "tester1"},
	{Years: "2021 to 2024", Raft: "raft", API: "raft", Persister: "raft"},
}

const rpcFile = "labrpc/labrpc.go"

func (l layout) persisterFile() string { return l.Persister + "/persister.go" }

// paths returns the files and directories by which the layout is recognized.
func (l layout) paths() []string {
	return slices.Compact([]string{"go.mod", rpcFile, l.Raft + "/", l.API + "/", l.persisterFile()})
}

// A lab is the user's Go module.
type lab struct {
	layout
	dir    string
	Module string
}

// Adapter returns the import path of package node.
func (l *lab) Adapter() string { return l.Module + "/" + added + "/node" }

func main() {
	log.SetFlags(0)
	log.SetPrefix("raftlab: ")
	output := flag.String("o", "lab-node", "the `file` to write")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "Usage: go run build.go [-o FILE] LAB-DIRECTORY")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() != 1 {
		flag.Usage()
		os.Exit(2)
	}
	l, err := findLab(flag.Arg(0))
	if err != nil {
		log.Fatal(err)
	}
	if err := l.build(*output); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("Built %s from %s (the layout of %s).\n", *output, filepath.Join(l.dir, l.Raft), l.Years)
}

// findLab accepts the lab's repository, its src directory or its Raft package.
func findLab(given string) (*lab, error) {
	dir, err := filepath.Abs(given)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir) // The paths of an overlay must be those that the go command sees.
	}
	if err != nil {
		return nil, fmt.Errorf("cannot open the lab's directory: %w", err)
	}
	var expected string
	for _, l := range layouts {
		roots := []string{dir, filepath.Join(dir, "src")}
		if filepath.Base(dir) == l.Raft {
			roots = append(roots, filepath.Dir(dir))
		}
		for _, root := range roots {
			if hasAll(root, l.paths()) {
				module, err := modulePath(filepath.Join(root, "go.mod"))
				return &lab{layout: l, dir: root, Module: module}, err
			}
		}
		expected += fmt.Sprintf("\n  %s: %s", l.Years, strings.Join(l.paths(), ", "))
	}
	return nil, fmt.Errorf("%s has no known layout of the lab.\nIt or its src directory must have one of these:%s",
		given, expected)
}

func hasAll(dir string, paths []string) bool {
	return !slices.ContainsFunc(paths, func(path string) bool {
		_, err := os.Stat(filepath.Join(dir, path))
		return err != nil
	})
}

var moduleLine = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)

func modulePath(file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	match := moduleLine.FindSubmatch(text)
	if match == nil {
		return "", fmt.Errorf("%s has no module line; restore the course's version of this file", file)
	}
	return string(match[1]), nil
}

// build compiles the node.
func (l *lab) build(output string) error {
	output, err := filepath.Abs(output)
	if err != nil {
		return err
	}
	files, err := l.overlay()
	if err != nil {
		return err
	}
	temporary, err := os.MkdirTemp("", "raftlab")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	replace := map[string]string{}
	for name, text := range files {
		stored := filepath.Join(temporary, strconv.Itoa(len(replace))+".go")
		replace[filepath.Join(l.dir, name)] = stored
		if err := os.WriteFile(stored, text, 0o600); err != nil {
			return err
		}
	}
	index, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	indexFile := filepath.Join(temporary, "overlay.json")
	if err := os.WriteFile(indexFile, index, 0o600); err != nil {
		return err
	}
	build := exec.Command("go", "build", "-mod=readonly", "-buildvcs=false", "-overlay", indexFile, "-o", output, "./"+added)
	build.Dir = l.dir
	build.Stderr = os.Stderr
	if err := build.Run(); err != nil {
		return fmt.Errorf("go build failed: %w.\nCheck that go build ./%s works in %s, and that Make, Start, GetState, "+
			"ApplyMsg and Persister are declared as in the course's skeleton", err, l.Raft, l.dir)
	}
	return nil
}

// overlay returns the files that are added or replaced, by their paths in the module.
func (l *lab) overlay() (map[string][]byte, error) {
	var program bytes.Buffer
	if err := template.Must(template.ParseFS(sources, "main.go.tmpl")).Execute(&program, l); err != nil {
		return nil, err
	}
	files := map[string][]byte{added + "/main.go": program.Bytes()}
	names, err := fs.Glob(sources, "node/*.go")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		text, err := sources.ReadFile(name)
		if err != nil {
			return nil, err
		}
		// The lab's go.mod may select a language as old as Go 1.15. The constraint raises that for this file alone.
		files[added+"/"+name] = fmt.Appendf(nil, "//go:build go1.22\n\n//line %s:1\n%s", filepath.Base(name), text)
	}
	files[rpcFile], err = l.insert(rpcFile, "ClientEnd", "Call", "return consbench.Call(ARGUMENTS);")
	if err != nil {
		return nil, err
	}
	// The first deferred call runs last, when the persister has released its lock.
	files[l.persisterFile()], err = l.insert(l.persisterFile(), "Persister", "Save*", "defer consbench.Saved();")
	return files, err
}

// insert returns a file of the lab with a statement at the start of each method that matches a pattern. In the
// statement, ARGUMENTS stands for the receiver and the parameters. All lines keep their numbers.
func (l *lab) insert(name, receiver, pattern, statement string) ([]byte, error) {
	path := filepath.Join(l.dir, name)
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), path, text, 0)
	if err != nil {
		return nil, err
	}
	insertAt := func(at token.Pos, code string) { text = slices.Insert(text, int(at-file.FileStart), []byte(code)...) }
	found := false
	slices.Reverse(file.Decls) // An insertion moves everything after it.
	for _, declaration := range file.Decls {
		method, ok := declaration.(*ast.FuncDecl)
		if !ok || method.Recv.NumFields() != 1 || method.Body == nil {
			continue
		}
		matches, _ := filepath.Match(pattern, method.Name.Name)
		if matches && types.ExprString(method.Recv.List[0].Type) == "*"+receiver {
			insertAt(method.Body.Lbrace+1, strings.ReplaceAll(statement, "ARGUMENTS", arguments(method)))
			found = true
		}
	}
	if !found {
		return nil, fmt.Errorf("%s has no method %s.%s; restore the course's version of this file", path, receiver, pattern)
	}
	insertAt(file.Name.End(), "; import consbench "+strconv.Quote(l.Adapter()))
	return fmt.Appendf(nil, "//line %s:1:1\n%s", path, text), nil // Errors then name the user's file.
}

// arguments lists the names of a method's receiver and parameters.
func arguments(method *ast.FuncDecl) string {
	var names []string
	for _, field := range slices.Concat(method.Recv.List, method.Type.Params.List) {
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return strings.Join(names, ", ")
}
