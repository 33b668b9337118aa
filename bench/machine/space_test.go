package machine

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckSpace(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "not", "yet")
	if err := CheckSpace(dir, 1, "fix"); err != nil {
		t.Error(err)
	}
	if err := CheckSpace(dir, 1<<62, "fix"); err == nil || !strings.HasPrefix(err.Error(), "not enough disk space") {
		t.Errorf("got %v, want a lack of disk space", err)
	}
}
