//go:build long

package revision

import (
	"path/filepath"
	"testing"
)

func TestIntegrationBinaryWithoutCgoIsUpToDate(t *testing.T) {
	t.Chdir(t.TempDir())
	binary := filepath.Join(t.TempDir(), "tool")
	t.Setenv("BINARY", binary)
	shell(t, `printf 'module example.org/tool\ngo 1.24\n' >go.mod; printf 'package main\nfunc main() {}\n' >main.go
		CGO_ENABLED=0 go build -o "$BINARY" .`)
	t.Setenv("CGO_ENABLED", "1")
	isOutdated := func() bool {
		b, err := buildIfOutdated(t.Context(), binary, func() {})
		if err != nil {
			t.Fatal(err)
		}
		if b != nil {
			defer b.Remove()
		}
		return b != nil
	}
	if isOutdated() {
		t.Error("a binary of the unchanged source counts as outdated")
	}
	shell(t, `printf 'package main\nfunc main() { println() }\n' >main.go`)
	if !isOutdated() {
		t.Error("a binary of other source counts as up to date")
	}
}
