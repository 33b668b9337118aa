package main

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// notice matches the names of licence and notice files.
var notice = regexp.MustCompile(`(?i)^(licen[cs]e|notice|copying|copyright|patents)`)

// notices returns the licences of Go and of each module in the programs for t, which must be distributed
// with them.
func notices(t target) ([]byte, error) {
	toolchain, err := output(sourceDir, nil, "go", "env", "GOVERSION", "GOROOT")
	if err != nil {
		return nil, err
	}
	// Each component is a line with its name, a tab and its directory.
	const format = `{{with .Module}}{{if not (or .Main (eq .Path "github.com/consbench/consbench"))}}{{.Path}} {{.Version}}{{"\t"}}{{.Dir}}{{end}}{{end}}`
	var components []string
	for _, program := range programDirs {
		packages, err := output(filepath.Join(sourceDir, program), t.env(), "go", "list", "-deps", "-f", format, ".")
		if err != nil {
			return nil, err
		}
		components = slices.AppendSeq(components, strings.Lines(string(packages)))
	}
	slices.Sort(components)
	components = slices.Compact(components)
	components = slices.Insert(components, 0, "Go "+strings.Replace(string(toolchain), "\n", "\t", 1))
	out := []byte("consbench and consbench-peers include the following third-party software, each under its own\n" +
		"licence. To get the source code of a module, run: go mod download MODULE@VERSION\n")
	for _, line := range components {
		name, dir, _ := strings.Cut(strings.TrimSpace(line), "\t")
		files, err := readFiles(dir, notice.MatchString)
		if err != nil {
			return nil, fmt.Errorf("cannot read the licence of %s: %w", name, err)
		}
		for _, f := range files {
			out = fmt.Appendf(out, "\n%s\n%s: %s\n\n%s\n", strings.Repeat("=", 80), name, f.name, bytes.TrimSpace(f.data))
		}
	}
	return out, nil
}
