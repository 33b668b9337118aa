package main

import (
	"bufio"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// fused are instructions of arm64 that round a product and a sum once.
var fused = regexp.MustCompile(`\bFN?M(ADD|SUB)[SD]\b`)

// outsideRuns matches the code whose figures decide nothing in a run: it draws or evaluates finished runs.
var outsideRuns = regexp.MustCompile(`/(play/diagram|doc|measure/stat)\.|\bfit\.go:`)

// TestFused: a virtual run on arm64 is that of amd64, which has no such instructions. An explicit
// conversion of the product, float64(a*b) + c, keeps the compiler from fusing.
func TestFused(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles everything for another processor")
	}
	page, err := output("../..", []string{"GOOS=js", "GOARCH=wasm"}, "go", "list", "-deps", "./cmd/consbench")
	if err != nil {
		t.Fatal(err)
	}
	var packages []string // what a page has is what a virtual run needs
	for p := range strings.FieldsSeq(string(page)) {
		if strings.HasPrefix(p, "github.com/consbench/") {
			packages = append(packages, regexp.QuoteMeta(p))
		}
	}
	path := filepath.Join(t.TempDir(), "consbench")
	if _, err := output("../..", []string{"CGO_ENABLED=0", "GOOS=linux", "GOARCH=arm64"}, "go", "build", "-trimpath", "-o", path, "./cmd/consbench"); err != nil {
		t.Fatal(err)
	}
	code, err := output(".", nil, "go", "tool", "objdump", "-s", "^("+strings.Join(packages, "|")+`)\.`, path)
	if err != nil {
		t.Fatal(err)
	}
	function, functions := "", 0
	for s := bufio.NewScanner(strings.NewReader(string(code))); s.Scan(); {
		line := s.Text()
		if strings.HasPrefix(line, "TEXT ") {
			function = strings.Fields(line)[1]
			functions++
		} else if fused.MatchString(line) && !outsideRuns.MatchString(function+" "+line) {
			t.Errorf("%s: %s", function, strings.TrimSpace(line))
		}
	}
	if functions < 1000 {
		t.Errorf("only %d functions were looked at", functions)
	}
}
