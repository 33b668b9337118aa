// Command exposed lists the types that the API of some packages exposes, but that other packages of their module
// define. A program can use the fields and methods of such a type even if its package is internal, so .ci/api compares
// them too.
//
//	exposed ./bench ./cmd
//
// Each line has the directory of a package and the name of a type.
package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/child"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "Usage: exposed PACKAGE...")
		os.Exit(2)
	}
	lines, err := exposedTypes(".", os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "exposed:", err)
		os.Exit(1)
	}
	for _, line := range lines {
		fmt.Println(line)
	}
}

// exposedTypes returns the sorted lines for some packages of the module in dir.
func exposedTypes(dir string, patterns []string) ([]string, error) {
	const format = "{{.ImportPath}}\t{{.Export}}\t{{.DepOnly}}\t{{with .Module}}{{if .Main}}{{.Path}}{{end}}{{end}}"
	list := exec.Command("go", append([]string{"list", "-export", "-deps", "-f", format}, patterns...)...)
	list.Dir = dir
	output, err := child.Output(list)
	if err != nil {
		return nil, err
	}
	var promised []string
	compiled := map[string]string{} // files by import path
	w := walk{others: map[string]string{}, seen: map[*types.Named]bool{}, found: map[string]bool{}}
	for line := range strings.Lines(string(output)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		path, isDependency, mainModule := fields[0], fields[2] == "true", fields[3]
		compiled[path] = fields[1]
		if !isDependency {
			promised = append(promised, path)
		} else if mainModule != "" {
			w.others[path] = strings.TrimPrefix(path, mainModule+"/")
		}
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(compiled[path]) }
	packages := importer.ForCompiler(token.NewFileSet(), "gc", open)
	for _, path := range promised {
		p, err := packages.Import(path)
		if err != nil {
			return nil, err
		}
		for _, name := range p.Scope().Names() {
			w.visitIfExported(p.Scope().Lookup(name))
		}
	}
	return slices.Sorted(maps.Keys(w.found)), nil
}

// walk follows everything that another package can reach from an exported name.
type walk struct {
	others map[string]string // the directories of the module's remaining packages, by import path
	seen   map[*types.Named]bool
	found  map[string]bool // the lines of the output
}

func (w *walk) visitIfExported(object types.Object) {
	if object.Exported() {
		w.visit(object.Type())
	}
}

func (w *walk) visit(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		w.visitNamed(t)
	case *types.Struct:
		for field := range t.Fields() {
			if field.Exported() || field.Embedded() {
				w.visit(field.Type())
			}
		}
	case *types.Interface:
		for method := range t.Methods() {
			w.visitIfExported(method)
		}
	case *types.Signature:
		w.visit(t.Params())
		w.visit(t.Results())
	case *types.Tuple:
		for v := range t.Variables() {
			w.visit(v.Type())
		}
	case *types.Map:
		w.visit(t.Key())
		w.visit(t.Elem())
	case interface{ Elem() types.Type }: // a pointer, slice, array or channel
		w.visit(t.Elem())
	}
}

func (w *walk) visitNamed(t *types.Named) {
	for argument := range t.TypeArgs().Types() {
		w.visit(argument)
	}
	t = t.Origin()
	name := t.Obj()
	if w.seen[t] || name.Pkg() == nil { // Predeclared types have no package.
		return
	}
	w.seen[t] = true
	if dir, isOther := w.others[name.Pkg().Path()]; isOther {
		w.found[dir+" "+name.Name()] = true
	}
	w.visit(t.Underlying())
	for method := range t.Methods() {
		w.visitIfExported(method)
	}
}
