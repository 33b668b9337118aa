//go:build long

package platformtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestIntegrationCheckoutKeepsLineEndings uses the usual setting of Git for Windows.
func TestIntegrationCheckoutKeepsLineEndings(t *testing.T) {
	dir := t.TempDir()
	names := []string{".gitattributes", "examples/python/raft.py", "bench/config/scenario/testdata/bad/crlf.yaml"}
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(read(t, filepath.Join(root, name))), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{{"init"}, {"add", "."}, {"checkout-index", "--all", "--prefix=copy/"}} {
		git := exec.Command("git", append([]string{"-C", dir, "-c", "core.autocrlf=true"}, args...)...)
		if output, err := git.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", git, err, output)
		}
	}
	for _, name := range names {
		if read(t, filepath.Join(dir, "copy", name)) != read(t, filepath.Join(dir, name)) {
			t.Errorf("the checkout changed %s", name)
		}
	}
}
