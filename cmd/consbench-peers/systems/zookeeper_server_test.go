//go:build unix

package systems

import (
	"os"
	"path/filepath"
	"testing"
)

func TestZooKeeperProgram(t *testing.T) {
	for installed, want := range map[string]string{"zkServer.sh": "zkServer.sh", "zkServer": "zkServer", "java": "zkServer.sh"} {
		dir := t.TempDir()
		t.Setenv("PATH", dir)
		if err := os.WriteFile(filepath.Join(dir, installed), nil, 0o755); err != nil {
			t.Fatal(err)
		}
		if got := zooKeeperProgram(); got != want {
			t.Errorf("with %s: got %s, want %s", installed, got, want)
		}
	}
}
