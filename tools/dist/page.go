package main

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/consbench/consbench/bench/support/wasmpack"
)

// page builds the WebAssembly program that consbench play embeds in its pages. It is the same for
// every platform. consbench looks for these file names next to its binary and in lib/consbench.
func page(source string) ([]file, error) {
	dir, err := os.MkdirTemp("", "consbench-dist-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "page.wasm")
	if _, err := output(source, []string{"CGO_ENABLED=0", "GOOS=js", "GOARCH=wasm"}, "go", "build", "-trimpath", "-buildvcs=false", "-o", path,
		"-ldflags=-s -w -buildid=", "-gcflags=all=-l", "-gcflags=runtime=", "-gcflags=internal/runtime/...=", "./cmd/consbench"); err != nil {
		return nil, err
	}
	code, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	root, err := output(source, nil, "go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	support, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
	return []file{{"consbench-page.wasm.gz", 0o644, wasmpack.Compress(code)}, {"consbench-page.js", 0o644, support}}, err
}
