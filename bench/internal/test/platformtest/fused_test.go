//go:build long

package platformtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"testing"
)

// outsideRuns matches the files whose figures decide nothing in a run: they draw or evaluate finished runs.
var outsideRuns = regexp.MustCompile(`/(play/diagram|doc|measure/stat)/\w+\.go$|/fit\.go$`)

// fusable returns the floating-point products that are a term of a sum. On arm64, the compiler rounds such a product
// and its sum only once.
func fusable(file *ast.File, info *types.Info) (products []ast.Expr) {
	for node := range ast.Preorder(file) {
		for _, term := range terms(node) {
			product, ok := ast.Unparen(term).(*ast.BinaryExpr)
			if !ok || product.Op != token.MUL || info.Types[product].Value != nil {
				continue
			}
			if basic, ok := info.TypeOf(product).Underlying().(*types.Basic); ok && basic.Info()&types.IsFloat != 0 {
				products = append(products, product)
			}
		}
	}
	return products
}

// terms returns the expressions that a node adds or subtracts.
func terms(node ast.Node) []ast.Expr {
	switch n := node.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.ADD || n.Op == token.SUB {
			return []ast.Expr{n.X, n.Y}
		}
	case *ast.AssignStmt:
		if n.Tok == token.ADD_ASSIGN || n.Tok == token.SUB_ASSIGN {
			return n.Rhs
		}
	}
	return nil
}

// TestIntegrationNoFusedProducts keeps simulated figures equal on amd64 and arm64. The build for WebAssembly has exactly
// the code that a simulation needs. Only TestFused in tools/dist, which reads the machine code, also finds a product
// that reaches a sum through a variable or a call.
func TestIntegrationNoFusedProducts(t *testing.T) {
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	for _, file := range typeCheck(t, "js/wasm", info, "./cmd/consbench") {
		for _, product := range fusable(file, info) {
			if at := positions.Position(product.Pos()); !outsideRuns.MatchString(filepath.ToSlash(at.Filename)) {
				t.Errorf("%v: write float64(%s), so that arm64 rounds as amd64 does", at, types.ExprString(product))
			}
		}
	}

	const example = `package p; func f(a, b float64, n int) { a += a*b; a = 1 - (a*b); a += float64(a*b); n += n*n }`
	file, err := parser.ParseFile(positions, "example.go", example, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := new(types.Config).Check("p", positions, []*ast.File{file}, info); err != nil {
		t.Fatal(err)
	}
	if found := fusable(file, info); len(found) != 2 {
		t.Errorf("found %d products in the example, want 2", len(found))
	}
}
