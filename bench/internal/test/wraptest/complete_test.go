package wraptest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

const root = "../../../.."

// inspect calls visit for each syntax node of each Go file under dir. pkg is the file's directory,
// relative to the module.
func inspect(t *testing.T, dir string, visit func(pkg string, test bool, n ast.Node)) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(root, dir), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != filepath.Join(root, dir) && (d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")) {
			return filepath.SkipDir
		}
		if filepath.Ext(path) != ".go" {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		pkg, err := filepath.Rel(root, filepath.Dir(path))
		for n := range ast.Preorder(file) {
			visit(filepath.ToSlash(pkg), strings.HasSuffix(path, "_test.go"), n)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// notOptional lists the interfaces of package smr that are not optional interfaces of a core.
var notOptional = []string{"Core", "Library", "StateMachine", "Service", "Register", "Auditor", "Surveyor", "Preparer", "Limited", "Scanner", "ReadBarrier", "GroupHost", "Updater", "LeaderMover"}

// TestEveryInterfaceIsListed fails when package smr gains an interface that Check does not know.
func TestEveryInterfaceIsListed(t *testing.T) {
	want := slices.Clone(notOptional)
	for _, c := range optional {
		want = append(want, c.Name())
		if !reflect.TypeFor[*Spy]().Implements(c.Type) {
			t.Errorf("Spy does not implement %v", c.Type)
		}
	}
	var got []string
	inspect(t, "bench/smr", func(pkg string, test bool, n ast.Node) {
		if spec, ok := n.(*ast.TypeSpec); ok && pkg == "bench/smr" && !test {
			if _, ok := spec.Type.(*ast.InterfaceType); ok {
				got = append(got, spec.Name.Name)
			}
		}
	})
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("package smr has the interfaces\n%v, but optional and notOptional list\n%v", got, want)
	}
}

// TestEveryWrapperIsChecked fails when a wrapper does not embed smr.Wrapper, is not passed to
// Check, or intercepts only one of Step and StepParts. It also rejects type assertions that would
// see only the outermost wrapper.
func TestEveryWrapperIsChecked(t *testing.T) {
	var wrappers, holders []string
	checked, methods := map[string]bool{}, map[string]bool{}
	name := func(pkg string, e ast.Expr) string { return pkg + "." + strings.TrimPrefix(types.ExprString(e), "*") }
	inspect(t, ".", func(pkg string, test bool, n ast.Node) {
		if call, ok := n.(*ast.IndexExpr); ok && types.ExprString(call.X) == "wraptest.Check" {
			checked[name(pkg, call.Index)] = true
		}
		if test || pkg == "bench/internal/test/wraptest" {
			return
		}
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv != nil {
				methods[name(pkg, n.Recv.List[0].Type)+"."+n.Name.Name] = true
			}
		case *ast.TypeAssertExpr:
			if n.Type != nil && slices.ContainsFunc(optional, func(c capability) bool { return c.String() == types.ExprString(n.Type) }) {
				t.Errorf("%s: %s misses a wrapped core; use smr.As", pkg, types.ExprString(n))
			}
		case *ast.TypeSpec:
			s, ok := n.Type.(*ast.StructType)
			if !ok {
				return
			}
			for _, f := range s.Fields.List {
				switch field, embedded := types.ExprString(f.Type), f.Names == nil; {
				case field == "smr.Wrapper" && embedded:
					wrappers = append(wrappers, name(pkg, n.Name))
				case field == "smr.Core" && embedded:
					t.Errorf("%s embeds smr.Core, which hides optional interfaces; embed smr.Wrapper", name(pkg, n.Name))
				case field == "smr.Core":
					holders = append(holders, name(pkg, n.Name))
				}
			}
		}
	})
	for _, h := range holders {
		if methods[h+".Replay"] && methods[h+".Ready"] {
			t.Errorf("%s is a core that holds another core; embed smr.Wrapper", h)
		}
	}
	if len(wrappers) == 0 {
		t.Fatal("no wrappers were found")
	}
	for _, w := range wrappers {
		if !checked[w] {
			t.Errorf("no test calls wraptest.Check for %s", w)
		}
		if methods[w+".Step"] != methods[w+".StepParts"] {
			t.Errorf("%s overrides only one of Step and StepParts, so some messages bypass it", w)
		}
	}
}
