package revision

import (
	"bytes"
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Changes describes how the code of the working tree differs from that of a revision. Comments and the
// place of a function within its package do not count.
type Changes struct {
	functions []*function // those that are new or whose code differs

	packages        map[string]packageInputs // of the working tree
	changedPackages []string

	// Widespread is true if something else differs that can affect unchanged functions, such as a
	// type, a constant, a dependency or the compiler.
	Widespread bool
}

// function is a function or method in a source tree.
type function struct {
	result.GateFunction
	pkg      string // import path
	cover    string // the name of its file in a coverage profile
	lastLine int
	source   [][]byte // the lines of its file
	code     string   // its tokens; see [tokens]
	added    []bool   // for each of its lines, whether the revision lacks it
}

// Compare returns the changes from the source of old to that of now.
func Compare(ctx context.Context, old, now *Binary) (*Changes, error) {
	before, oldRest, err := old.readFunctions(ctx)
	if err != nil {
		return nil, err
	}
	after, newRest, err := now.readFunctions(ctx)
	if err != nil {
		return nil, err
	}
	type key struct{ pkg, name string }
	namesakes := map[key][]*function{} // a package can have several functions named init
	for _, f := range before {
		namesakes[key{f.pkg, f.Name}] = append(namesakes[key{f.pkg, f.Name}], f)
	}
	changes := &Changes{packages: newRest}
	kept := map[key]bool{}
	for _, f := range after {
		earlier := namesakes[key{f.pkg, f.Name}]
		if !slices.ContainsFunc(earlier, func(old *function) bool { return old.code == f.code }) {
			f.added = addedLines(lists.FlatMap(earlier, (*function).codeLines), f.codeLines())
			changes.functions = append(changes.functions, f)
		}
		kept[key{f.pkg, f.Name}] = true
	}
	var others []string // the packages with other changes
	for k := range namesakes {
		if !kept[k] { // without a method, a type may no longer implement an optional interface
			others = append(others, k.pkg)
		}
	}
	for pkg, inputs := range newRest {
		if inputs.sum != oldRest[pkg].sum {
			others = append(others, pkg)
		}
	}
	for pkg := range oldRest {
		if _, exists := newRest[pkg]; !exists {
			others = append(others, pkg)
		}
	}
	changes.Widespread = others != nil
	changes.changedPackages = lists.Unique(append(others, changes.Packages()...))
	return changes, nil
}

// readFunctions returns the functions that the program has in b's tree, and the other inputs of its packages.
func (b *Binary) readFunctions(ctx context.Context) (functions []*function, rest map[string]packageInputs, _ error) {
	info := ownBuild()
	module, main, err := findMain(ctx, b.tree, info)
	if err != nil {
		return nil, nil, err
	}
	top, err := filepath.EvalSymlinks(b.tree)
	if err != nil {
		return nil, nil, err
	}
	add := func(sum hash.Hash, pkg, dir, name string) error {
		realDir, err := filepath.EvalSymlinks(dir) // The go command keeps the symbolic links of $PWD.
		if err != nil {
			return err
		}
		path, err := filepath.Rel(top, filepath.Join(realDir, name))
		path = filepath.ToSlash(path)
		isDependency := err != nil || !filepath.IsLocal(path) || strings.Contains("/"+path, "/vendor/")
		if isDependency {
			return addCode(sum, pkg, dir, name)
		}
		found, err := parseFunctions(sum, filepath.Join(dir, name))
		for _, f := range found {
			f.File = path
			f.pkg = pkg
			f.cover = pkg + "/" + name
		}
		functions = append(functions, found...)
		return err
	}
	rest, err = readPackages(ctx, add, module, main, tags(info))
	return functions, rest, err
}

// parseFunctions returns the functions of a Go file. It writes the other declarations, except imports, to rest.
func parseFunctions(rest io.Writer, path string) (functions []*function, _ error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, data, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	lines := bytes.SplitAfter(data, []byte("\n"))
	for _, declaration := range file.Decls {
		start := files.PositionFor(declaration.Pos(), false)
		end := files.PositionFor(declaration.End(), false)
		code := tokens(data[start.Offset:end.Offset])
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			f := &function{lastLine: end.Line, source: lines, code: code}
			f.Name = functionName(d)
			f.Line = start.Line
			functions = append(functions, f)
		case *ast.GenDecl:
			if d.Tok != token.IMPORT {
				fmt.Fprint(rest, code)
			}
		}
	}
	return functions, nil
}

// functionName returns the name of a function, or TYPE.NAME for a method.
func functionName(d *ast.FuncDecl) string {
	if d.Recv == nil || len(d.Recv.List) == 0 {
		return d.Name.Name
	}
	receiver := strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*")
	receiver, _, _ = strings.Cut(receiver, "[")
	return receiver + "." + d.Name.Name
}
