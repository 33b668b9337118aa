package main

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// notice matches the names of licence and notice files.
var notice = regexp.MustCompile(`(?i)^(licen[cs]e|notice|copying|copyright|patents)`)

// notices returns the licences of Go and of each module in the binary for t, which must be distributed
// with it.
func (r *release) notices(t target) ([]byte, error) {
	toolchain, err := output(r.source, nil, "go", "env", "GOVERSION", "GOROOT")
	if err != nil {
		return nil, err
	}
	const format = "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}\t{{.Dir}}{{end}}{{end}}"
	packages, err := output(r.source, t.env(), "go", "list", "-deps", "-f", format, "./cmd/consbench")
	if err != nil {
		return nil, err
	}
	// Each component is a line with its name, a tab and its directory.
	components := slices.Compact(slices.Sorted(strings.Lines(string(packages))))
	components = slices.Insert(components, 0, "Go "+strings.Replace(string(toolchain), "\n", "\t", 1))
	out := []byte("consbench includes the following third-party software, each under its own licence.\n")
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
