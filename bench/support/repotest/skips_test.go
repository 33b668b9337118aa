package repotest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestNoSkipOnError rejects tests that skip after an error, because they would pass when their own
// set-up is broken. A test may skip only after it has looked for a program that is not installed.
func TestNoSkipOnError(t *testing.T) {
	skips := regexp.MustCompile(`\.Skip(f|Now)?\(`)
	lookups := regexp.MustCompile(`exec\.LookPath\(|os\.Stat\("/bin/sh"\)|exec\.Command\("docker", "info"\)`)
	allowed := 0
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		text := func(from, to token.Pos) string { return string(source[from-file.FileStart : to-file.FileStart]) }
		for n := range ast.Preorder(file) {
			block, ok := n.(*ast.BlockStmt)
			if !ok {
				continue
			}
			for i, statement := range block.List {
				s, ok := statement.(*ast.IfStmt)
				if !ok || !strings.Contains(text(s.Cond.Pos(), s.Cond.End()), "!= nil") || !skips.MatchString(text(s.Body.Pos(), s.End())) {
					continue
				}
				from := s.Pos()
				if s.Init == nil && i > 0 {
					from = block.List[i-1].Pos() // the statement that returned the error
				}
				if lookups.MatchString(text(from, s.Body.Pos())) {
					allowed++
				} else {
					t.Errorf("%v: the test skips after an error; make it fail", files.Position(s.Pos()))
				}
			}
		}
		return nil
	})
	if err != nil || allowed == 0 {
		t.Fatalf("found %d skips for missing programs, want some; error: %v", allowed, err)
	}
}
