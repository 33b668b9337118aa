//go:build long || mutants

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/testdir"
)

var (
	binaryDir string                // removed when the tests end
	binaries  = map[string]string{} // paths by build flags
)

func TestMain(m *testing.M) {
	var err error
	if binaryDir, err = os.MkdirTemp("", "consbench-test"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(binaryDir)
	testdir.Tests{M: m}.Run()
}

// built returns the path of a consbench binary that was built with the given flags. It builds each
// binary only once, so parallel tests must not call it.
func built(t *testing.T, flags string) string {
	t.Helper()
	if binaries[flags] == "" {
		dependOnSource(t)
		path := filepath.Join(binaryDir, fmt.Sprint(len(binaries)), "consbench")
		build := exec.Command("go", append(append([]string{"build"}, strings.Fields(flags)...), "-o", path, "./cmd/consbench")...)
		build.Dir = "../.."
		build.Env = append(build.Environ(), "CGO_ENABLED=0") // Under the race detector, cgo would compile all packages again.
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", build, err, out)
		}
		binaries[flags] = path
	}
	return binaries[flags]
}
