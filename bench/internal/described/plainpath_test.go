//go:build unix

package described

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSocketFitsIntoALongDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), strings.Repeat("d", 110))
	if err := os.MkdirAll(filepath.Join(dir, "n12", "data"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", dir)
	path, remove, err := PlainPath(dir)
	if err != nil {
		t.Fatal(err)
	}
	const socket = "n12/data/.s.PGSQL.65535"
	listener, err := net.Listen("unix", filepath.Join(path, socket))
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if err := remove(); err != nil {
		t.Error(err)
	}
	if _, err := os.Lstat(path); err == nil {
		t.Errorf("the link %s remains", path)
	}
	if _, err := os.Stat(filepath.Join(dir, socket)); err != nil {
		t.Errorf("the socket is not in the data directory: %v", err)
	}
}
