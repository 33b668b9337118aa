package replica

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"regexp"
	"testing"
)

func TestGroupUsesOnlyTheStateMachineInterface(t *testing.T) {
	unused := map[string]bool{} // has an element for each method of the interface
	methods := reflect.TypeFor[stateMachine]()
	for i := range methods.NumMethod() {
		unused[methods.Method(i).Name] = true
	}
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	stateOrTest := regexp.MustCompile(`^(state|stream|partial|values|compare|machine)|_test`)
	files := token.NewFileSet()
	for _, name := range names {
		if stateOrTest.MatchString(name) {
			continue
		}
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if use, ok := n.(*ast.SelectorExpr); ok && namesState(use.X) {
				if _, ok := unused[use.Sel.Name]; !ok {
					t.Errorf("%v: %s is not a method of stateMachine", files.Position(use.Pos()), use.Sel.Name)
				}
				unused[use.Sel.Name] = false
			}
			return true
		})
	}
	for name := range unused {
		if unused[name] {
			t.Errorf("the group does not use stateMachine.%s", name)
		}
	}
}

// namesState reports whether e is a variable or a field named state.
func namesState(e ast.Expr) bool {
	if field, ok := e.(*ast.SelectorExpr); ok {
		e = field.Sel
	}
	name, ok := e.(*ast.Ident)
	return ok && name.Name == "state"
}
