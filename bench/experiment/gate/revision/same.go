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
	return checksumWith(ctx, addCode, dir, main, flags)
}

// addGoFile adds a Go file of the package with import path pkg to a checksum.
type addGoFile func(sum hash.Hash, pkg, dir, name string) error

// checksumWith is [sourceChecksum] with another function for Go files.
func checksumWith(ctx context.Context, add addGoFile, dir, main string, flags []string) (string, error) {
	sum := sha256.New()
	compiler, err := output(ctx, dir, "go", "env", "GOVERSION")
	if err != nil {
		return "", err
	}
	list, err := output(ctx, dir, "go", slices.Concat([]string{"list", "-deps", "-json=ImportPath,Name,Dir,Standard,Module,DefaultGODEBUG," +
		"GoFiles,CgoFiles,CFiles,CXXFiles,MFiles,HFiles,FFiles,SFiles,SwigFiles,SwigCXXFiles,SysoFiles,EmbedFiles"}, flags, []string{main})...)
	if err != nil {
		return "", err
	}
	fmt.Fprintln(sum, compiler)
	for packages := json.NewDecoder(strings.NewReader(list)); ; {
		var p struct {
			ImportPath, Name, Dir, DefaultGODEBUG string
			Standard                              bool
			Module                                struct{ GoVersion string }

			GoFiles, CgoFiles, CFiles, CXXFiles, MFiles, HFiles, FFiles, SFiles, SwigFiles, SwigCXXFiles, SysoFiles, EmbedFiles []string
		}
		if err := packages.Decode(&p); err == io.EOF {
			return string(sum.Sum(nil)), nil
		} else if err != nil {
			return "", err
		}
		if p.Standard {
			continue
		}
		fmt.Fprintln(sum, p.ImportPath, p.Module.GoVersion, p.DefaultGODEBUG)
		for _, name := range p.GoFiles {
			if err := add(sum, p.ImportPath, p.Dir, name); err != nil {
				return "", err
			}
		}
		for _, name := range slices.Concat(p.CgoFiles, p.CFiles, p.CXXFiles, p.MFiles, p.HFiles, p.FFiles, p.SFiles, p.SwigFiles, p.SwigCXXFiles, p.SysoFiles, p.EmbedFiles) {
			if err := addFile(sum, p.Dir, name); err != nil {
				return "", err
			}
		}
		if p.Name == "main" { // the profile for profile-guided optimization
			if err := addFile(sum, p.Dir, "default.pgo"); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return "", err
			}
		}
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
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, scanner.ScanComments)
	for {
		_, kind, text := s.Scan()
		switch {
		case kind == token.EOF:
			return out.String()
		case kind == token.SEMICOLON:
			out.WriteString(semicolon)
		case kind != token.COMMENT || directive.MatchString(text):
			out.WriteString(kind.String() + " " + strconv.Quote(text) + "\n")
		}
	}
}
