package revision

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"hash"
	"io"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// SameProgram reports whether two source trees have the same compiler inputs. It returns false after
// any error, so that the caller builds and measures both.
func SameProgram(ctx context.Context, a, b *Binary) bool {
	info := ownBuild()
	var sums [2]string
	for i, side := range []*Binary{a, b} {
		module, main, err := findMain(ctx, side.tree, info)
		if err == nil {
			sums[i], err = sourceChecksum(ctx, module, main, tags(info)...)
		}
		if err != nil {
			return false
		}
	}
	return sums[0] == sums[1]
}

// directive matches comments that affect compilation.
var directive = regexp.MustCompile(`^(//[a-z0-9]+:[a-z0-9]|//(line|extern|export) |/\*line )`)

// sourceChecksum returns a checksum of the compiler inputs of package main on this machine. It
// covers the compiler version and, for every dependency outside the standard library, the language
// version and all files, including embedded and non-Go files. Comments and blank lines in Go files
// are ignored, except for directives and in cgo files, where comments are code.
func sourceChecksum(ctx context.Context, dir, main string, flags ...string) (string, error) {
	packages, err := readPackages(ctx, addCode, dir, main, flags)
	sum := sha256.New()
	for _, path := range slices.Sorted(maps.Keys(packages)) {
		fmt.Fprint(sum, packages[path].sum)
	}
	return string(sum.Sum(nil)), err
}

// packageInputs describes the compiler inputs of one package.
type packageInputs struct {
	sum  string
	deps []string // the packages that it imports, directly or indirectly
}

// addGoFile adds a Go file of the package with import path pkg to a checksum.
type addGoFile func(sum hash.Hash, pkg, dir, name string) error

// readPackages returns the parts of [sourceChecksum] by import path. add decides what counts in a Go file.
func readPackages(ctx context.Context, add addGoFile, dir, main string, flags []string) (map[string]packageInputs, error) {
	compiler, err := output(ctx, dir, "go", "env", "GOVERSION")
	if err != nil {
		return nil, err
	}
	list, err := output(ctx, dir, "go", slices.Concat([]string{"list", "-deps", "-json=ImportPath,Name,Dir,Deps,Standard,Module,DefaultGODEBUG," +
		"GoFiles,CgoFiles,CFiles,CXXFiles,MFiles,HFiles,FFiles,SFiles,SwigFiles,SwigCXXFiles,SysoFiles,EmbedFiles"}, flags, []string{main})...)
	if err != nil {
		return nil, err
	}
	all := map[string]packageInputs{}
	for packages := json.NewDecoder(strings.NewReader(list)); ; {
		var p struct {
			ImportPath, Name, Dir, DefaultGODEBUG string
			Standard                              bool
			Module                                struct{ GoVersion string }
			Deps                                  []string

			GoFiles, CgoFiles, CFiles, CXXFiles, MFiles, HFiles, FFiles, SFiles, SwigFiles, SwigCXXFiles, SysoFiles, EmbedFiles []string
		}
		if err := packages.Decode(&p); err == io.EOF {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		if p.Standard {
			continue
		}
		sum := sha256.New()
		fmt.Fprintln(sum, compiler, p.ImportPath, p.Module.GoVersion, p.DefaultGODEBUG)
		for _, name := range p.GoFiles {
			if err := add(sum, p.ImportPath, p.Dir, name); err != nil {
				return nil, err
			}
		}
		for _, name := range slices.Concat(p.CgoFiles, p.CFiles, p.CXXFiles, p.MFiles, p.HFiles, p.FFiles, p.SFiles, p.SwigFiles, p.SwigCXXFiles, p.SysoFiles, p.EmbedFiles) {
			if err := addFile(sum, p.Dir, name); err != nil {
				return nil, err
			}
		}
		if p.Name == "main" { // the profile for profile-guided optimization
			if err := addFile(sum, p.Dir, "default.pgo"); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
		}
		all[p.ImportPath] = packageInputs{sum: string(sum.Sum(nil)), deps: p.Deps}
	}
}

func addFile(sum hash.Hash, dir, name string) error {
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err == nil {
		fmt.Fprintf(sum, "%q %d\n%s", name, len(data), data)
	}
	return err
}

// addCode adds the tokens of a Go file to sum.
func addCode(sum hash.Hash, _, dir, name string) error {
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err == nil {
		fmt.Fprintf(sum, "%q\n%s", name, tokens(data))
	}
	return err
}

// semicolon stands for an explicit or an automatic semicolon in the result of [tokens].
const semicolon = ";\n"

// tokens returns the tokens of Go code, one on each line. It omits the comments, except for directives.
func tokens(code []byte) string {
	var out strings.Builder
	for _, text := range scan(code) {
		out.WriteString(text)
	}
	return out.String()
}

// scan yields the parts of [tokens], each with the number of its line in code.
func scan(code []byte) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		var s scanner.Scanner
		file := token.NewFileSet().AddFile("", -1, len(code))
		s.Init(file, code, nil, scanner.ScanComments)
		for more := true; more; {
			position, kind, text := s.Scan()
			line := file.PositionFor(position, false).Line
			switch {
			case kind == token.EOF:
				return
			case kind == token.SEMICOLON:
				more = yield(line, semicolon)
			case kind != token.COMMENT || directive.MatchString(text):
				more = yield(line, kind.String()+" "+strconv.Quote(text)+"\n")
			}
		}
	}
}
