//go:build long

package platformtest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/child"
)

// sourcePackage is a package as go list describes it.
type sourcePackage struct {
	ImportPath string
	Dir        string
	GoFiles    []string
	ImportMap  map[string]string
	Module     struct{ Main bool }

	checked map[string]*types.Package // its dependencies, by import path
}

// Import implements [types.Importer].
func (p *sourcePackage) Import(path string) (*types.Package, error) {
	if imported := p.checked[cmp.Or(p.ImportMap[path], path)]; imported != nil {
		return imported, nil
	}
	return nil, fmt.Errorf("go list did not name %s", path)
}

// The platforms share the parsed files.
var (
	positions = token.NewFileSet()
	parsed    = map[string]*ast.File{}
)

func (p *sourcePackage) parse(t *testing.T) (files []*ast.File) {
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		if parsed[path] == nil {
			file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			parsed[path] = file
		}
		files = append(files, parsed[path])
	}
	return files
}

// typeCheck checks the packages that the arguments of go list select on a platform such as linux/arm64. It returns
// the files that belong to this module, and records their types in info, which may be nil.
func typeCheck(t *testing.T, platform string, info *types.Info, args ...string) (own []*ast.File) {
	goos, goarch, _ := strings.Cut(platform, "/")
	list := exec.Command("go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap,Module")
	list.Args = append(list.Args, args...)
	list.Dir = root
	list.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+goarch)
	output, err := child.Output(list)
	if err != nil {
		t.Fatal(err)
	}
	checked := map[string]*types.Package{"unsafe": types.Unsafe}
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		p := &sourcePackage{checked: checked}
		if err := decoder.Decode(p); err != nil {
			t.Fatal(err)
		}
		if p.ImportPath == "unsafe" || strings.HasSuffix(p.ImportPath, ".test") {
			continue
		}
		files := p.parse(t)
		if p.Module.Main {
			own = append(own, files...)
		}
		config := types.Config{Importer: p, IgnoreFuncBodies: !p.Module.Main, Sizes: types.SizesFor("gc", goarch)}
		path, _, _ := strings.Cut(p.ImportPath, " ") // The rest names the test that this variant is built for.
		if checked[p.ImportPath], err = config.Check(path, positions, files, info); err != nil {
			t.Fatalf("%s: %v", platform, err)
		}
	}
	if len(own) < 100 {
		t.Fatalf("%s: found only %d files", platform, len(own))
	}
	return own
}

func TestIntegrationOtherSystemsCompile(t *testing.T) {
	for _, platform := range []string{"windows/amd64", "darwin/arm64"} {
		typeCheck(t, platform, nil, "-test", "-tags=long", "./...")
	}
}
