//go:build long

package wasm

import (
	"archive/zip"
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// TestIntegrationPrivateModule builds the simulator for an executable that was installed from a
// module that the checksum database does not know. The error must give advice that works.
func TestIntegrationPrivateModule(t *testing.T) {
	nightly.Only(t)
	if testing.Short() {
		t.Skip("compiles the Go runtime for WebAssembly")
	}
	const path, version, goMod = "private.example/bench", "v1.0.0", "module private.example/bench\n\ngo 1.27\n"
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	for name, text := range map[string]string{"go.mod": goMod, "main.go": "package main\n\nfunc main() {}\n"} {
		w, err := z.Create(path + "@" + version + "/" + name)
		if err == nil {
			_, err = io.WriteString(w, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	// The server is both the module proxy and a checksum database without entries.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch strings.TrimPrefix(r.URL.Path, "/"+path+"/@v/"+version) {
		case ".info":
			io.WriteString(w, `{"Version":"`+version+`"}`)
		case ".mod":
			io.WriteString(w, goMod)
		case ".zip":
			w.Write(archive.Bytes())
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	for name, value := range map[string]string{
		"GOPROXY": server.URL, "GONOPROXY": "none", "GOSUMDB": "sum.golang.org " + server.URL, "GONOSUMDB": "", "GOPRIVATE": "", "GOENV": "off",
		"GOPATH": t.TempDir(), "GOMODCACHE": t.TempDir(), "GOFLAGS": "-modcacherw", "GOWORK": "off",
	} {
		t.Setenv(name, value)
	}
	info := &debug.BuildInfo{Path: path, Main: debug.Module{Path: path, Version: version, Sum: "h1:"}}
	if _, err := build(info); err == nil || !strings.Contains(err.Error(), "GOPRIVATE="+path+" ") || strings.Contains(err.Error(), server.URL) {
		t.Fatalf("want advice instead of Go's error, got: %v", err)
	}

	t.Setenv("GOPRIVATE", path)
	built, err := build(info)
	if err != nil {
		t.Fatalf("the advice does not work: %v", err)
	}
	dir := filepath.Join(t.TempDir(), "bin")
	if err := built.Write(dir); err != nil {
		t.Fatal(err)
	}
	if got, err := read(dir); err != nil || len(got.Code) == 0 || !bytes.Equal(got.Code, built.Code) || !bytes.Equal(got.Support, built.Support) {
		t.Errorf("the simulator was not read back as written: %v", err)
	}
}
