// Package wasm finds, builds and caches the WebAssembly simulator that a page of consbench play contains.
package wasm

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/atomicfile"
)

// Simulator is the WebAssembly simulator that a page contains.
type Simulator struct {
	Code    []byte // WebAssembly, compressed with gzip
	Support []byte // wasm_exec.js of the Go that built it
}

// The simulator's file names, next to the executable and in the user's cache.
const (
	codeName    = "consbench-page.wasm.gz"
	supportName = "consbench-page.js"
)

// Find returns the simulator that is installed in one of dirs, or a cached one,
// or builds it. progress is called before slow steps.
func Find(dirs []string, progress func(string)) (*Simulator, error) {
	for _, dir := range dirs {
		p, err := read(dir)
		if err == nil {
			return p, nil
		}
		if errors.Is(err, errFormat) {
			progress(fmt.Sprintf("ignoring %s: %v", filepath.Join(dir, codeName), err))
		}
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil, errNoBuildInfo
	}
	cached := ""
	if cache, err := os.UserCacheDir(); err == nil && IsReleased(info) {
		sum := sha256.Sum256([]byte(info.String()))
		cached = filepath.Join(cache, "consbench", hex.EncodeToString(sum[:8]))
		if p, err := read(cached); err == nil {
			return p, nil
		}
	}
	progress("building the WebAssembly simulator for the page")
	p, err := build(info)
	if err != nil || cached == "" {
		return p, err
	}
	if err := p.Write(cached); err != nil {
		progress("could not cache the WebAssembly simulator: " + err.Error())
	}
	return p, nil
}

var errNoBuildInfo = errors.New("cannot build the WebAssembly simulator, because this executable has no Go module information")

// Build builds the simulator for this executable, even if one is installed or cached.
func Build() (*Simulator, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil, errNoBuildInfo
	}
	return build(info)
}

// magic begins every WebAssembly module.
const magic = "\x00asm"

var errFormat = errors.New("it is damaged or belongs to another release; consbench play --build-wasm DIR replaces it")

// read reads the files that [Simulator.Write] wrote.
func read(dir string) (*Simulator, error) {
	code, err := os.ReadFile(filepath.Join(dir, codeName))
	if err != nil {
		return nil, err
	}
	if !holdsModule(code) {
		return nil, errFormat
	}
	support, err := os.ReadFile(filepath.Join(dir, supportName))
	return &Simulator{code, support}, err
}

// holdsModule reports whether code is a complete gzip stream that holds a WebAssembly module.
func holdsModule(code []byte) bool {
	z, err := gzip.NewReader(bytes.NewReader(code))
	if err != nil {
		return false
	}
	module, err := io.ReadAll(z)
	return err == nil && bytes.HasPrefix(module, []byte(magic))
}

func compress(module []byte) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = z.Write(module) // Writing to memory cannot fail.
	_ = z.Close()
	return out.Bytes()
}

// Write installs the simulator in dir, which it creates if necessary.
func (p *Simulator) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	put := func(name string, data []byte) error { return atomicfile.WriteFile(filepath.Join(dir, name), data) }
	return errors.Join(put(supportName, p.Support), put(codeName, p.Code))
}

// IsReleased reports whether the executable was built from a module version that Go can download
// again, as opposed to a local checkout.
func IsReleased(info *debug.BuildInfo) bool {
	v := info.Main.Version
	return v != "" && v != "(devel)" && !strings.Contains(v, "+dirty") && info.Main.Replace == nil && info.Main.Sum != ""
}

// wasmFlags keep the simulator small by disabling inlining outside the runtime.
var wasmFlags = []string{"-trimpath", "-ldflags=-s -w", "-gcflags=all=-l", "-gcflags=runtime=", "-gcflags=internal/runtime/...="}

// build builds the simulator with the installed Go. It uses the main package and module
// of this executable, so that the simulator has the same protocols.
func build(info *debug.BuildInfo) (*Simulator, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, errors.New("the page needs the WebAssembly simulator, but no usable " + codeName + " is next to this executable and Go is not installed to build it; install Go (https://go.dev/dl), or use a release archive")
	}
	dir, err := os.MkdirTemp("", "consbench-page-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	env := []string{"GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0"}
	from, mode := ".", "-mod=readonly" // a checkout of consbench or of a third-party protocol
	if IsReleased(info) {
		from, mode = dir, "-mod=mod"
		module := fmt.Sprintf("module page\n\ngo 1.27\n\nrequire %s %s\n", info.Main.Path, info.Main.Version)
		if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte(module), 0o644); err != nil {
			return nil, err
		}
		if _, err := runGo(from, env, "list", mode, "-deps", info.Path); err != nil {
			return nil, fmt.Errorf("cannot download or verify %[1]s@%[2]s, which is needed to build the page's WebAssembly simulator. "+
				"If the repository is private, set GOPRIVATE=%[1]s and run this command again. "+
				"Otherwise, run \"go mod download %[1]s@%[2]s\" to see the cause", info.Main.Path, info.Main.Version)
		}
	} else if _, err := runGo(from, nil, "list", info.Path); err != nil {
		return nil, fmt.Errorf("the page needs the WebAssembly simulator, but no usable %s is next to this executable. "+
			"Run this command in the source directory of %s, or run \"consbench play --build-wasm DIR\" there once, where DIR is the directory of this executable", codeName, info.Main.Path)
	}
	file := filepath.Join(dir, "page.wasm")
	args := slices.Concat([]string{"build", mode, "-buildvcs=false"}, wasmFlags, []string{"-o", file, info.Path})
	if _, err := runGo(from, env, args...); err != nil {
		return nil, fmt.Errorf("cannot build the WebAssembly simulator: %w", err)
	}
	code, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	root, err := runGo(from, nil, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	support, err := os.ReadFile(filepath.Join(strings.TrimSpace(root), "lib", "wasm", "wasm_exec.js"))
	return &Simulator{compress(code), support}, err
}

// runGo runs the Go tool. An error includes its standard error.
func runGo(dir string, env []string, args ...string) (string, error) {
	c := exec.Command("go", args...)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return string(out), nil
}
