package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"testing"
)

func TestDeniedSyncFailsExceptOnWindows(t *testing.T) {
	denied := func(*os.File) error { return fs.ErrPermission }
	for goos, want := range map[string]error{"linux": fs.ErrPermission, "darwin": fs.ErrPermission, "windows": nil} {
		if err := syncDir(goos, t.TempDir(), denied); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", goos, err, want)
		}
	}
}
